/** Lists the correct implementations whose source is mutated, and starts their mutants. */

import type { ClusterModule } from '../../../../src/drive/drive.js';
import { type LoadedSource, type SourceMutant, mutateSource } from './mutants.js';
import { nodeModuleOf } from './node-module.js';
import type { ClusterSubject } from './random-cluster.js';
import type { Start, StartNode } from './subjects/types.js';

export interface SourceSubject {
  /** The name of its file in subjects/. */
  readonly name: string;
  readonly isColocated: boolean;
}

export const SOURCE_SUBJECTS: readonly SourceSubject[] = [
  { name: 'pipelined-leader', isColocated: false },
  { name: 'shared-log-node', isColocated: true },
  { name: 'journal-node', isColocated: true },
];

/** The whole nodes in subjects/. Do not tune the search on the mutants of `held-out-node`. */
export const NODE_SUBJECTS: readonly string[] = ['multi-paxos-node', 'raft-node', 'held-out-node'];

export interface MutatedSubject<Loaded = ClusterSubject> {
  readonly mutants: readonly SourceMutant[];
  /** Returns one mutant, or the correct implementation. It throws instead of running for ever. */
  readonly load: (mutant?: SourceMutant) => Loaded;
}

const fileOf = (name: string): URL => new URL(`subjects/${name}.ts`, import.meta.url);

export async function mutateNode(name: string): Promise<MutatedSubject<ClusterModule>> {
  const { mutants, load } = await mutateSource<{ start: StartNode }>(fileOf(name));
  return { mutants, load: (mutant) => nodeModuleOf(load(mutant)) };
}

export async function mutateSubject(subject: SourceSubject): Promise<MutatedSubject> {
  const source = await mutateSource<{ start: Start }>(fileOf(subject.name));
  return {
    mutants: source.mutants,
    load: (mutant) => ({
      isColocated: subject.isColocated,
      start: boundedStart(source.load(mutant)),
    }),
  };
}

export function boundedStart({ exports, bounded }: LoadedSource<{ start: Start }>): Start {
  return (membership, disk) => {
    const process = bounded(() => exports.start(membership, disk));
    return {
      propose: (value) => bounded(() => process.propose(value)),
      timeout: () => bounded(() => process.timeout()),
      deliver: (message, from) => bounded(() => process.deliver(message, from)),
    };
  };
}
