/** What is asked of leaders of a log besides: two or three slots, for which one promise is enough. */
import type { Ballots } from '../scenario/ballots.js';
import { LEADERS } from '../scenario/ballots.js';
import type { Values } from '../scenario/values.js';
import type { LeaderCue, Situation } from './leader-game.js';
import { exchange, promise, propose, retry, vote } from './leader-game.js';
import type { Budget } from './leader-moves.js';
import { NO_BUDGET } from './leader-moves.js';
import type { RivalBallot } from './leader-state.js';

const rivals =
  (...ballots: readonly RivalBallot[]): LeaderCue =>
  () => ({ kind: 'rivals', ballots });

/** A value is chosen in the first of these slots, and the second acceptor knows only of its own vote in the other, which is in a higher ballot. */
const votesInSlots = (first: number, other: number): LeaderCue =>
  rivals(
    { quorum: [0, 2], voters: [0, 2], slot: first },
    { quorum: [1, 2], voters: [1], slot: other },
  );

/** An acceptor has voted in this slot, or in all. */
const voted = (slot?: number): LeaderCue =>
  rivals({ quorum: [0, 1], voters: [0], ...(slot !== undefined && { slot }) });

/** A value is chosen in slot 1 by the first acceptor and the last. */
const chosenInFirst: RivalBallot = { quorum: [0, 2], voters: [0, 2], slot: 1 };

/** The second acceptor has voted in slot 1 before: for another value. */
const outdated: RivalBallot = { quorum: [0, 1], voters: [1], slot: 1 };

/** An acceptor trims what is decided, and then promises. */
const trimmed = (by: 0 | -1 = 0): LeaderCue => exchange('prepare', by, { kind: 'trim' });

export function slotSituations(
  ballots: Ballots,
  values: Values,
  noop: unknown,
  canFire: boolean,
): Situation[] {
  const again = canFire ? [retry, promise, promise] : [];
  // Its first ballot is above those of both rivals.
  const setting = { node: LEADERS[2], acceptors: 3, ballots, values, noop };
  const situation = (
    name: string,
    script: readonly LeaderCue[],
    { slots = 2, ...parts }: Partial<Budget> & { readonly slots?: number } = {},
  ): Situation => ({
    name,
    setting: { ...setting, slots },
    script,
    budget: { ...NO_BUDGET, proposals: 2, rivals: 1, repeats: 1, fires: Number(canFire), ...parts },
    length: 2,
  });
  const few = { slots: 3, rivals: 0, fires: 0 };
  return [
    situation('two acceptors report votes in a slot each, the higher in slot 2', [
      votesInSlots(1, 2),
      propose,
      promise,
      promise,
    ]),
    situation('two acceptors report votes in a slot each, the higher in slot 1', [
      votesInSlots(2, 1),
      propose,
      promise,
      promise,
    ]),
    situation('an acceptor reports a vote in slot 2, and there is none in slot 1', [
      voted(2),
      propose,
      promise,
      promise,
    ]),
    situation('an acceptor reports votes in two slots', [voted(), propose, promise, promise]),
    situation('it goes on in the next slot', [propose, promise, promise, propose]),
    situation('a rival proposes in two slots before it goes on', [
      propose,
      promise,
      promise,
      vote,
      votesInSlots(1, 2),
      propose,
      ...again,
    ]),
    situation('an acceptor has trimmed slot 1, and the next one did not vote there', [
      rivals(chosenInFirst),
      propose,
      trimmed(),
      promise,
    ]),
    situation('an acceptor has trimmed slot 1, and the next one reports an older vote there', [
      rivals(outdated, chosenInFirst),
      propose,
      trimmed(),
      promise,
    ]),
    ...(canFire
      ? [
          situation(
            'a rival has its value chosen in slot 1, where it has proposed, and an acceptor trims that',
            [propose, promise, promise, rivals(chosenInFirst), retry, trimmed(), promise],
          ),
        ]
      : []),
    // Who looks at two slots, or at one gap, is right where there are no more.
    situation(
      'an acceptor reports votes in three slots',
      [voted(), propose, promise, promise],
      few,
    ),
    situation(
      'an acceptor reports a vote in slot 3, and there is none in slots 1 and 2',
      [voted(3), propose, promise, promise],
      few,
    ),
    situation(
      'an acceptor has trimmed slot 1, and the next one reports a vote in slot 3',
      [
        rivals(chosenInFirst, { quorum: [1, 2], voters: [1], slot: 3 }),
        propose,
        trimmed(),
        promise,
      ],
      few,
    ),
  ];
}
