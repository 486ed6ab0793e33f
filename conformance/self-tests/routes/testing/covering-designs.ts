import { randomBelow, randomNumbers } from '../../../../src/base/random.js';
import {
  type LogSwitch,
  LOG_SWITCHES,
  OVERRIDING_SWITCHES,
} from '../../../subjects/log-designs.js';

const CANDIDATE_COUNT = 300;

const withoutOverridden = (switches: readonly LogSwitch[]): LogSwitch[] =>
  switches.filter(
    (name) =>
      !OVERRIDING_SWITCHES.some(([first, second]) => second === name && switches.includes(first)),
  );

const pairsIn = (switches: readonly LogSwitch[]): string[] =>
  switches.flatMap((name) =>
    LOG_SWITCHES.map(
      (other) => `${name} ${switches.includes(other) ? 'with' : 'without'} ${other}`,
    ),
  );

/** Returns a few sets of switches, in which each switch occurs with and without every other one. */
export function coveringDesigns(): LogSwitch[][] {
  const random = randomNumbers(1, 0);
  const uncovered = new Set(
    LOG_SWITCHES.flatMap((a) => LOG_SWITCHES.flatMap((b) => pairsIn(withoutOverridden([a, b])))),
  );
  const designs: LogSwitch[][] = [];
  while (uncovered.size > 0) {
    const candidates = Array.from({ length: CANDIDATE_COUNT }, () => {
      const switches = withoutOverridden(LOG_SWITCHES.filter(() => randomBelow(random, 5) < 3));
      return { switches, newPairs: pairsIn(switches).filter((pair) => uncovered.has(pair)) };
    });
    const best = candidates.reduce((a, b) => (b.newPairs.length > a.newPairs.length ? b : a));
    designs.push(best.switches);
    for (const pair of best.newPairs) uncovered.delete(pair);
  }
  return designs;
}
