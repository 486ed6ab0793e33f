import { expect, it } from 'vitest';
import { below, randomSequence } from '../../src/base/random.js';
import { majorities } from '../quorum.js';
import type { WholeBounds, WholeState } from './cluster.js';
import { chosenLogs, logsOfOneLine, wholeCluster } from './cluster.js';
import { isSecure } from './secure.js';

const keyOf = ({ acceptors, leaders }: WholeState): string =>
  JSON.stringify([acceptors.map((acceptor) => JSON.stringify(acceptor)).sort(), leaders]);

/** The first states that such a cluster reaches, breadth first. */
function statesOf(bounds: WholeBounds, most: number): WholeState[] {
  const { initial, next } = wholeCluster(bounds);
  const seen = new Set([keyOf(initial)]);
  const states = [initial];
  for (const state of states) {
    for (const step of next(state)) {
      if (states.length >= most || seen.has(keyOf(step.next))) continue;
      seen.add(keyOf(step.next));
      states.push(step.next);
    }
  }
  return states;
}

/** States that random runs go through: deeper than the first ones. */
function walkedStates(bounds: WholeBounds, runs: number): WholeState[] {
  const { initial, next } = wholeCluster(bounds);
  const random = randomSequence(5);
  return Array.from({ length: runs }).flatMap(() => {
    const states = [initial];
    for (let step = 0; step < 30; step++) {
      const steps = next(states.at(-1)!);
      if (steps.length > 0) states.push(steps[below(random, steps.length)]!.next);
    }
    return states;
  });
}

const SMALL = { acceptors: 3, ballots: 3, length: 2 } as const;
const SLOW = process.env.PAXCHECK_SLOW;
const [most, walks] = SLOW === 'all' ? [5000, 40] : SLOW ? [500, 40] : [200, 10];

it.each(['entry', 'history'] as const)(
  'a correct cluster is secure in all of its states (%s)',
  (stamp) => {
    const rules = { stamp, quorums: majorities(3) };
    expect(statesOf({ ...SMALL, stamp }, most).filter((state) => !isSecure(rules, state))).toEqual(
      [],
    );
  },
);

const BROKEN = (
  [
    'leader-has-quorum',
    'adopts-most-up-to-date',
    'vote-keeps-promise',
    'vote-keeps-log',
    'chosen-has-votes',
  ] as const
).flatMap((without) => (['entry', 'history'] as const).map((stamp) => ({ without, stamp })));
it.each(BROKEN)(
  'whatever was broken before, from a secure state correct steps lead to secure ones, and there logs agree ($without, $stamp)',
  ({ without, stamp }) => {
    const rules = { stamp, quorums: majorities(3) };
    const correct = wholeCluster({ ...SMALL, stamp });
    const secure = [
      ...statesOf({ ...SMALL, stamp, without }, most),
      ...walkedStates({ ...SMALL, stamp, without }, walks),
    ].filter((state) => isSecure(rules, state));
    expect(secure.length).toBeGreaterThan(100);
    expect(
      secure.filter(
        (state) =>
          !logsOfOneLine(chosenLogs(state)) ||
          correct.next(state).some((step) => !isSecure(rules, step.next)),
      ),
    ).toEqual([]);
  },
);
