/** Reads the vector files in traces/vectors. */

import { fileURLToPath } from 'node:url';
import { type VectorFile, load } from '../../vectors/typescript/runner.js';

export const shippedVectorPath = (path: string): string =>
  fileURLToPath(new URL(`../../../traces/vectors/${path}`, import.meta.url));

export const loadShipped = (id: string): VectorFile => load(shippedVectorPath(`${id}.json`));
