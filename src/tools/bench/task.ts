/** A task: something with one right answer, and those who are measured at it. */
import type { Answer, Contender, Peer, Text } from './peers/peers.js';
import type { Build } from './peers/ours.js';
import { oursAtA1, oursExploring } from './peers/ours.js';
import type { Bounds } from './peers/yardstick.js';
import { FASTEST } from './peers/stateright.js';
import { A1_ACTIONS, boundsId, depthOf } from './peers/yardstick.js';

/** What the first contender wants: at most so many seconds, or such a part of the time of this peer. */
export interface Goal {
  readonly most: number;
  readonly of: { readonly who: string; readonly mode: string } | 'seconds';
  /** Why it is out of reach so far, where that is known. */
  readonly reason?: string;
}

export interface Task {
  /** Unique, and the same in every version: results of different versions are compared by it. */
  readonly id: string;
  readonly title: string;
  readonly unit: 'states' | 'actions' | 'answers';
  readonly right: Answer;
  readonly goal?: Goal;
  /** The first is the one that ratios refer to. */
  readonly contenders: readonly Contender[];
}

const plural = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? '' : 's'}`;

const titleOf = ({ acceptors, ballots, slots, isRegister, values, symmetry }: Bounds): string =>
  [
    plural(acceptors, 'acceptor'),
    plural(ballots, 'ballot'),
    ...(slots === undefined ? [] : [`a log of ${plural(slots, 'slot')}`]),
    isRegister ? 'a register' : plural(values, 'value'),
    symmetry === 'none' ? 'every state' : 'up to renaming',
  ].join(', ');

const A1_SECONDS = 0.3;

/** Fewer states than this take a peer less time than Node takes to load our code. */
const MANY = 1_000_000;
const COLD =
  'the time is the start of Node, and code that runs once, before anything is compiled for speed';

export const exploring = (
  bounds: Bounds,
  peers: readonly Peer[],
  texts: readonly Text[],
  builds: readonly Build[],
): Task => ({
  id: boundsId(bounds),
  title: titleOf(bounds),
  unit: 'states',
  right: { count: bounds.states, depth: depthOf(bounds) },
  ...(bounds.goal !== undefined && {
    goal: { most: bounds.goal, of: FASTEST, ...(bounds.states < MANY && { reason: COLD }) },
  }),
  contenders: [
    ...builds.flatMap((build) => oursExploring(bounds, build)),
    ...peers
      .filter(
        ({ knowsAll }) =>
          knowsAll === true || (bounds.slots === undefined && bounds.isRegister !== true),
      )
      .flatMap((peer) => texts.flatMap((text) => peer.contenders(bounds, text))),
  ],
});

export const breakingA1 = (builds: readonly Build[]): Task => ({
  id: 'A1',
  title: 'the acceptor of the blog post (mutant A1) to its shortest violation',
  unit: 'actions',
  right: { count: A1_ACTIONS },
  goal: { most: A1_SECONDS, of: 'seconds', reason: COLD },
  contenders: builds.map(oursAtA1),
});
