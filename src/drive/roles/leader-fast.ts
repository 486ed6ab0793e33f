/** What is asked besides of leaders that may let clients propose: what they make of votes for several values in one ballot. */
import type { Value } from '../../../model/words.js';
import type { Ballots } from '../scenario/ballots.js';
import { LEADERS } from '../scenario/ballots.js';
import type { Values } from '../scenario/values.js';
import { X, Y } from '../scenario/values.js';
import type { LeaderCue, Situation } from './leader-game.js';
import { exchange, promise, propose, retry } from './leader-game.js';
import { NO_BUDGET } from './leader-moves.js';
import type { LeaderState, RivalBallot } from './leader-state.js';
import { keyOf } from './leader-state.js';

/** The first acceptors have voted for these values of clients, in the ballot of a rival. */
const clientsVote = (quorum: readonly number[], ...wanted: readonly Value[]): RivalBallot => ({
  quorum,
  voters: [...wanted.keys()],
  wanted,
});

const voted =
  (...ballots: readonly RivalBallot[]): LeaderCue =>
  () => ({ kind: 'rivals', ballots });

/** Its latest ballot, if it lets clients propose there. */
function ownFastBallot({ sent }: LeaderState) {
  const accepts = sent.flatMap((message) => (message.kind === 'accept' ? [message] : []));
  const last = accepts.at(-1);
  return accepts.filter(({ ballot }) => ballot === last?.ballot).length > 1 ? last : undefined;
}

/** It needs no promises in the lowest ballot. */
const promiseIfNeeded: LeaderCue = (state) =>
  ownFastBallot(state) === undefined ? promise(state) : 'not needed';

/** In its ballot the acceptor votes for this value of a client. */
const voteOfClient =
  (acceptor: number, value: Value): LeaderCue =>
  (state) => {
    const accept = ownFastBallot(state);
    return accept === undefined
      ? null
      : {
          kind: 'exchange',
          acceptor,
          message: keyOf({ ...accept, value }),
          before: { kind: 'nothing' },
        };
  };

export function fastSituations(ballots: Ballots, values: Values, canFire: boolean): Situation[] {
  const situation = (
    name: string,
    acceptors: number,
    script: readonly LeaderCue[],
    length: number,
    node: string = LEADERS[1],
  ): Situation => ({
    name,
    setting: { node, acceptors, ballots, values },
    script,
    budget: { ...NO_BUDGET, repeats: 1, fires: Number(canFire) },
    length,
  });
  const [three, four, five] = [
    [0, 1],
    [0, 1, 2],
    [0, 1, 2],
  ];
  return [
    situation(
      'acceptors have voted for what a client proposed',
      3,
      [voted(clientsVote(three, Y, Y)), propose],
      3,
    ),
    situation(
      'acceptors have voted for what two clients proposed',
      3,
      [voted(clientsVote(three, X, Y)), propose],
      3,
    ),
    // Of four any three choose: the one that is not heard may have voted as two others did. Who takes the first value that it hears of, or the last, is wrong once.
    ...(
      [
        [X, Y, Y],
        [X, X, Y],
      ] as const
    ).map((wanted, at) =>
      situation(
        `three of 4 acceptors have voted for what two clients proposed, most for ${at === 0 ? 'y' : 'x'}`,
        4,
        [voted(clientsVote(four, ...wanted)), propose, promise],
        3,
      ),
    ),
    situation(
      'three of 5 acceptors have voted for what two clients proposed',
      5,
      [voted(clientsVote(five, X, Y, Y)), propose, promise],
      3,
    ),
    // The leader of the next ballot was free.
    situation(
      'clients proposed in a ballot, and a rival in the next',
      3,
      [voted(clientsVote(three, X, Y), { quorum: [0, 1], voters: [1] }), propose],
      3,
      LEADERS[2],
    ),
    situation(
      'it lets clients propose, of 4 acceptors three vote, and it tries again',
      4,
      [
        propose,
        promiseIfNeeded,
        promiseIfNeeded,
        promiseIfNeeded,
        voteOfClient(0, X),
        voteOfClient(1, Y),
        voteOfClient(2, Y),
        ...(canFire ? [retry, exchange('prepare', -1)] : []),
      ],
      3,
      LEADERS[0],
    ),
  ];
}
