/** Loads the shipped leader files. */

import { fileURLToPath } from 'node:url';
import { type VectorFile, load } from '../../vectors/typescript/runner.js';

export const loadLeaderFiles = (prefix: 'leader' | 'multi-leader'): VectorFile[] =>
  [3, 4, 5, ...(prefix === 'leader' ? [] : ['progress'])].map((suffix) =>
    load(
      fileURLToPath(new URL(`../../../traces/vectors/${prefix}-${suffix}.json`, import.meta.url)),
    ),
  );
