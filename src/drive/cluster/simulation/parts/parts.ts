/** The faults that come on top of a run's policy. */
import { RandomChoices } from '../../../../base/random-choices.js';
import type { HelloAnswer } from '../../../../trace/wire/wire.js';
import type { ClusterCoverage } from '../../coverage.js';
import type { Clients } from '../clients.js';
import type { Fault } from './part.js';
import { CRASHES_KEEPING_WRITES } from './kept-writes.js';
import type { Network } from '../network.js';
import { PROMPT_READS } from './prompt-reads.js';
import { CRASH_FREE_OFFSET, streamOf } from '../run-id.js';
import { CRASHES_WITHIN_STEPS } from './step-crashes.js';

const FAULTS: readonly Fault[] = [CRASHES_WITHIN_STEPS, CRASHES_KEEPING_WRITES, PROMPT_READS];

export function startFaults(
  network: Network,
  clients: Clients,
  seed: number,
  fullRunNumber: number,
): void {
  const runNumber = fullRunNumber % CRASH_FREE_OFFSET;
  for (const fault of FAULTS)
    if (fullRunNumber >= fault.firstRun)
      fault.start(network, new RandomChoices(seed, streamOf(fault.name, runNumber)), clients);
}

export const listUntestedFaults = (hello: HelloAnswer, { faults }: ClusterCoverage): string[] =>
  FAULTS.flatMap((fault) => fault.listUntested(hello, fault.name in faults));
