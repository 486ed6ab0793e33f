/** The example models whose handlers are mutated, each in its safe variant. */

import { type MutatedSource, mutateSource } from '../source/mutants.js';
import type { AnyNodeModel } from './cluster-graph.js';

export type Params = Readonly<Record<string, number | boolean>>;

export interface ModelSubject {
  /** The name of the file in docs/examples, without its extension. */
  readonly name: string;
  readonly params: Params;
}

/** The bounds keep each state graph small enough to search it again for every mutant. */
export const MODEL_SUBJECTS: readonly ModelSubject[] = [
  { name: 'paxos-variant', params: { syncPromises: true } },
  { name: 'epaxos', params: { separateBallots: true, recoveries: 2 } },
  { name: 'viewstamped-replication', params: { truncate: false, lastView: 2, operations: 2 } },
  { name: 'paxos-commit', params: { managers: 1, ballots: 3 } },
];

export type ModelSource = MutatedSource<{ default: (params: Params) => AnyNodeModel }>;

/** The file's `nodeProtocol` returns its argument here, which exposes the handlers. */
export const mutateModel = (name: string): Promise<ModelSource> =>
  mutateSource(new URL(`../../../../docs/examples/${name}.ts`, import.meta.url), {
    'paxcheck/model': { nodeProtocol: (model: AnyNodeModel) => model },
  });
