/** What the report on a program says beyond that on any cluster. */

import { Terms } from '../../terms.js';
import type { ClusterHarness } from '../harness/harness.js';

export interface ProgramFacts {
  /** Unless the adapter says whether to restart nodes: the files that they write. */
  readonly writtenFiles?: readonly string[];
  /** The adapter's options that force restarts, and that end them. */
  readonly restartOptions: { readonly always: string; readonly never: string };
}

export const programFactsOf = ({ hosts, traits }: ClusterHarness): ProgramFacts => ({
  ...(traits.writtenFiles && { writtenFiles: traits.writtenFiles }),
  restartOptions: new Terms(hosts.hello).restartOptions,
});
