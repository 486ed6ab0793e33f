/**
 * `paxcheck explore --protocol execution`: model-checks a few replicas that execute a replicated
 * log.
 */
import { REPLICA_MUTANTS } from '../../../model/replica/mutants.js';
import { replicas } from '../../../model/replica/replica.js';
import { describeReplicas, replicaJson } from '../../report/explore/replica-report.js';
import { exitCodeOf } from '../terminal/exit-code.js';
import { paintVerdict } from '../terminal/terminal.js';
import { UsageError } from '../terminal/usage-error.js';
import type { WholeLogOptions } from './whole-log.js';
import { exploreGenericProtocol } from './whole-log.js';

export const isExecutionMutant = (id: string | undefined): boolean =>
  REPLICA_MUTANTS.some((mutant) => mutant.id === id);

export function exploreExecution({
  acceptors: nodes = 2,
  slots = 2,
  mutant: id,
  ...options
}: WholeLogOptions & { readonly slots?: number | undefined }): void {
  const mutant = REPLICA_MUTANTS.find((candidate) => candidate.id === id);
  if (id !== undefined && mutant === undefined)
    throw new UsageError(
      `The execution protocol has no mutant ${id}.`,
      `Use one of: ${REPLICA_MUTANTS.map((candidate) => candidate.id).join(', ')}.`,
    );
  const report = {
    bounds: { nodes, slots },
    mutant,
    ...exploreGenericProtocol(replicas(nodes, slots, mutant?.parts), options),
  };
  console.log(
    options.json
      ? JSON.stringify(replicaJson(report))
      : describeReplicas(report, { paint: paintVerdict, verbose: options.verbose }).join('\n'),
  );
  process.exitCode = exitCodeOf(report.exploration.verdict, options.strict);
}
