/** Measures how many rotated and cut healthy runs conform after the printed advice is followed. */

import { randomBelow, randomSequence } from '../../../src/base/random.js';
import * as checker from '../../../src/index.js';
import { describeGap } from '../../../src/report/check/evidence.js';
import type { Case } from './cases.js';
import type { Erasure } from './erasures.js';
import { checkCase } from './properties.js';
import { follow } from './remedies.js';
import type { Run } from './run.js';

/** The nodes' files start, and end, up to this many lines of the whole run apart. */
const MAX_SKEW_LINES = 50;

function rotate(run: Run, seed: number): Case {
  const random = randomSequence(seed);
  const { length } = run.events;
  const start = Math.floor((length * (10 + randomBelow(random, 30))) / 100);
  const erasures = run.header.nodes.flatMap(({ id: node }): Erasure[] => [
    { type: 'prefix', node, line: start + randomBelow(random, MAX_SKEW_LINES) },
    { type: 'suffix', node, line: length - randomBelow(random, MAX_SKEW_LINES) },
  ]);
  return { run, erasures, order: 'per-node', hasFilePerNode: true, isCounted: false };
}

/** Follows the first remedy that is true and needs none of the missing lines. */
export async function conformsWhenRotated(run: Run, seed: number): Promise<boolean> {
  const rotated = rotate(run, seed);
  const result = (await checkCase(checker, rotated))[0]!;
  if (result.verdict !== 'inconclusive') return result.verdict === 'conforms';
  const advised = result
    .evidence!.gaps.flatMap(
      (gap) => describeGap(gap, result).remedy?.split(/; or |\. Also, /) ?? [],
    )
    .map((remedy) => follow(rotated, remedy))
    .filter((followed) => followed !== 'untrue')
    .find(({ erasures }) => erasures === rotated.erasures);
  return advised !== undefined && (await checkCase(checker, advised))[0]!.verdict === 'conforms';
}
