/** What the report on a program says beyond that on any cluster. */

import { Terms } from '../../terms.js';
import type { SuiteFacts } from './facts.js';

export interface ProgramFacts {
  /** Unless the adapter says whether to restart nodes: the files that they write. */
  readonly writtenFiles?: readonly string[];
  /** The adapter's options that force restarts, and that end them. */
  readonly restartOptions: { readonly always: string; readonly never: string };
}

export const programFactsOf = ({ hello, traits }: SuiteFacts): ProgramFacts => ({
  ...(traits.writtenFiles && { writtenFiles: traits.writtenFiles }),
  restartOptions: new Terms(hello).restartOptions,
});
