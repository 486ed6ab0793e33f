import { expect, it } from 'vitest';
import { randomBelow, randomSequence } from '../../src/base/random.js';
import { majorities } from '../quorum.js';
import {
  type WholeBounds,
  type WholeState,
  chosenLogs,
  areLogsConsistent,
  wholeCluster,
} from './cluster.js';
import { holdsInductiveInvariant } from './inductive-invariant.js';

const keyOf = ({ acceptors, leaders }: WholeState): string =>
  JSON.stringify([acceptors.map((acceptor) => JSON.stringify(acceptor)).sort(), leaders]);

/** Returns the first `maxStates` reachable states in breadth-first order. */
function statesOf(bounds: WholeBounds, maxStates: number): WholeState[] {
  const { initial, next } = wholeCluster(bounds);
  const seenKeys = new Set([keyOf(initial)]);
  const states = [initial];
  for (const state of states) {
    for (const step of next(state)) {
      if (states.length >= maxStates || seenKeys.has(keyOf(step.next))) continue;
      seenKeys.add(keyOf(step.next));
      states.push(step.next);
    }
  }
  return states;
}

/** Returns the states visited by random walks, which reach deeper than the breadth-first sample. */
function walkedStates(bounds: WholeBounds, runs: number): WholeState[] {
  const { initial, next } = wholeCluster(bounds);
  const random = randomSequence(5);
  return Array.from({ length: runs }).flatMap(() => {
    const states = [initial];
    for (let step = 0; step < 30; step++) {
      const steps = next(states.at(-1)!);
      if (steps.length > 0) states.push(steps[randomBelow(random, steps.length)]!.next);
    }
    return states;
  });
}

const SMALL_BOUNDS = { acceptors: 3, ballots: 3, length: 2 } as const;
const maxStates = process.env.PAXCHECK_SLOW === 'all' ? 5000 : 500;
const walks = 40;

it.each(['entry', 'history'] as const)(
  'the inductive invariant holds in the states of a correct cluster (%s)',
  (stamp) => {
    const rules = { stamp, quorums: majorities(3) };
    expect(
      statesOf({ ...SMALL_BOUNDS, stamp }, maxStates).filter(
        (state) => !holdsInductiveInvariant(rules, state),
      ),
    ).toEqual([]);
  },
);

const MUTANT_CASES = (
  [
    'leader-has-quorum',
    'adopts-most-up-to-date',
    'vote-keeps-promise',
    'vote-keeps-log',
    'vote-cuts-stale-tail',
    'chosen-has-votes',
  ] as const
).flatMap((without) => (['entry', 'history'] as const).map((stamp) => ({ without, stamp })));
it.each(MUTANT_CASES)(
  'after any violation, the invariant implies agreement and correct steps preserve it ($without, $stamp)',
  ({ without, stamp }) => {
    const rules = { stamp, quorums: majorities(3) };
    const correctCluster = wholeCluster({ ...SMALL_BOUNDS, stamp });
    const invariantStates = [
      ...statesOf({ ...SMALL_BOUNDS, stamp, without }, maxStates),
      ...walkedStates({ ...SMALL_BOUNDS, stamp, without }, walks),
    ].filter((state) => holdsInductiveInvariant(rules, state));
    expect(invariantStates.length).toBeGreaterThan(100);
    expect(
      invariantStates.filter(
        (state) =>
          !areLogsConsistent(chosenLogs(state)) ||
          correctCluster.next(state).some((step) => !holdsInductiveInvariant(rules, step.next)),
      ),
    ).toEqual([]);
  },
);
