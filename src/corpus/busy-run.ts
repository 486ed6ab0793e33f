/**
 * Long runs of a correct cluster, with crashes, decisions and messages that come late or twice: what it does is chosen by numbers,
 * and allowed by the rules of the model.
 */
import type { AcceptorState } from '../../model/acceptor.js';
import { mayPromise, mayVote, referenceParts } from '../../model/acceptor.js';
import { allows } from '../../model/guard.js';
import type { History } from '../../model/history.js';
import { EMPTY_HISTORY, say } from '../../model/history.js';
import { chosenVotes } from '../../model/learner.js';
import { lenientLeader, proposable } from '../../model/leader.js';
import type { Quorums } from '../../model/quorum.js';
import { includesQuorum, membersOf, setOf } from '../../model/quorum.js';
import type { PromiseMessage, Vote } from '../../model/words.js';
import type { TraceEvent } from '../trace/wire/wire.js';

interface Machine {
  state: AcceptorState;
  history: History;
  isDown: boolean;
}

/** What a step of each kind is worth, among ten. */
const KINDS = [
  'prepare',
  'promise',
  'promise',
  'promise',
  'accept',
  'accept',
  'vote',
  'vote',
  'vote',
  'vote',
  'decide',
  'crash',
] as const;

/** Events of `ballots` leaders at most, in the order in which they happen. `next`: a number below the one given. */
export function busyRun(
  quorums: Quorums,
  ballots: number,
  values: number,
  length: number,
  next: (below: number) => number,
): TraceEvent[] {
  const events: TraceEvent[] = [];
  const machines = Array.from({ length: quorums.acceptors }, (): Machine => ({
    state: referenceParts.initial,
    history: EMPTY_HISTORY,
    isDown: false,
  }));
  const [prepares, accepts]: [number[], Vote[]] = [[], []];
  const histories = (): History[] => machines.map(({ history }) => history);
  // Late messages are rarer than those of the last ballots.
  const recent = <T>(list: readonly T[]): T =>
    list[Math.max(0, list.length - 1 - next(next(4) === 0 ? list.length : 2))]!;
  const steps: Record<(typeof KINDS)[number], (acceptor: number) => void> = {
    prepare: () => {
      const ballot = Math.min(ballots, Math.max(0, ...prepares) + 1);
      if (next(3) > 0 && prepares.length > 0) return;
      if (!prepares.includes(ballot)) prepares.push(ballot);
      events.push({ at: 'p1', kind: 'prepare', ballot });
    },
    promise: (acceptor) => {
      const machine = machines[acceptor]!;
      const ballot = prepares.length === 0 ? 0 : recent(prepares);
      if (machine.isDown || ballot === 0 || !allows(mayPromise, { state: machine.state, ballot }))
        return;
      const promise: PromiseMessage = { kind: 'promise', ballot, vote: machine.state.vote };
      machine.state = { ...machine.state, promised: ballot };
      machine.history = say(machine.history, promise);
      events.push({
        at: `a${acceptor + 1}`,
        kind: 'promise',
        ballot,
        votes:
          promise.vote === null
            ? []
            : [{ ballot: promise.vote.ballot, value: `v${promise.vote.value}` }],
      });
    },
    accept: () => {
      if (prepares.length === 0) return;
      const ballot = recent(prepares);
      const heard = histories().map((history) => lenientLeader.hears(history, ballot));
      const proposed = accepts.filter((vote) => vote.ballot === ballot).map(({ value }) => value);
      const options = proposable(
        lenientLeader,
        { ballot, opened: true, proposed, heard, quorums },
        values,
      );
      if (options.length === 0) return;
      const value = options[next(options.length)]!;
      if (proposed.length === 0) accepts.push({ ballot, value });
      const promised = setOf(
        heard.flatMap((promises, acceptor) => (promises.length > 0 ? [acceptor] : [])),
      );
      const isNamed = next(3) === 0 && proposed.length === 0;
      events.push({
        at: 'p1',
        kind: 'accept',
        ballot,
        value: `v${value}`,
        ...(isNamed && { quorum: membersOf(promised).map((a) => `a${a + 1}`) }),
      });
    },
    vote: (acceptor) => {
      const machine = machines[acceptor]!;
      const vote = accepts.length === 0 ? null : recent(accepts);
      if (machine.isDown || vote === null || !allows(mayVote, { state: machine.state, ...vote }))
        return;
      machine.state = { promised: vote.ballot, vote };
      // The crash may come before the vote is announced.
      const isSwallowed = next(8) === 0;
      machine.history = say(machine.history, { kind: 'accepted', ...vote });
      if (isSwallowed) crash(acceptor);
      else
        events.push({
          at: `a${acceptor + 1}`,
          kind: 'accepted',
          ballot: vote.ballot,
          value: `v${vote.value}`,
        });
    },
    decide: () => {
      const [vote] = chosenVotes({
        accepts,
        histories: announced(events, machines, values),
        quorums,
      });
      if (vote === undefined || next(2) > 0) return;
      const isNamed = next(3) === 0;
      const voters = setOf(
        machines.flatMap((_, a) =>
          events.some(
            (event) =>
              event.kind === 'accepted' && event.at === `a${a + 1}` && event.ballot === vote.ballot,
          )
            ? [a]
            : [],
        ),
      );
      const names = includesQuorum(quorums.phase2, voters) && isNamed;
      events.push({
        at: `l${1 + next(2)}`,
        kind: 'decided',
        value: `v${vote.value}`,
        ...(names && { ballot: vote.ballot, quorum: membersOf(voters).map((a) => `a${a + 1}`) }),
      });
    },
    crash: (acceptor) => {
      if (machines[acceptor]!.isDown) restart(acceptor);
      else if (next(4) === 0) crash(acceptor);
    },
  };
  const crash = (acceptor: number): void => {
    machines[acceptor]!.isDown = true;
    events.push({ at: `a${acceptor + 1}`, kind: 'crash' });
  };
  const restart = (acceptor: number): void => {
    const {
      state: { promised, vote },
    } = machines[acceptor]!;
    machines[acceptor]!.isDown = false;
    const says = next(2) === 0;
    events.push({
      at: `a${acceptor + 1}`,
      kind: 'restart',
      ...(says && {
        promised: promised === 0 ? [] : promised,
        votes: vote === null ? [] : [{ ballot: vote.ballot, value: `v${vote.value}` }],
      }),
    });
  };
  for (let tries = 0; events.length < length && tries < length * 20; tries++)
    steps[KINDS[next(KINDS.length)]!](next(quorums.acceptors));
  return events;
}

/** The votes that learners have heard of. */
const announced = (
  events: readonly TraceEvent[],
  machines: readonly unknown[],
  values: number,
): History[] =>
  machines.map((_, a) => {
    const votes = events.flatMap((event): Vote[] =>
      event.kind === 'accepted' && event.at === `a${a + 1}`
        ? [{ ballot: Number(event.ballot), value: Number(String(event.value).slice(1)) % values }]
        : [],
    );
    return { ...EMPTY_HISTORY, votes };
  });
