/**
 * `paxcheck explore --protocol whole-log`: model-checks a small cluster in which a new leader
 * adopts an entire replicated log, as in Raft.
 */
import type { Protocol } from '../../../model/protocol.js';
import type { WholeLogMutant } from '../../../model/whole-log/mutants.js';
import { WHOLE_LOG_MUTANTS } from '../../../model/whole-log/mutants.js';
import { wholeCluster } from '../../../model/whole-log/cluster.js';
import type { Stamp } from '../../../model/whole-log/whole-log.js';
import { count } from '../../base/base.js';
import type { ProtocolExploration } from '../../engine/protocol.js';
import { exploreByKey } from '../../engine/protocol.js';
import { createSymmetryKey } from '../../engine/protocol-symmetry.js';
import {
  describeWholeLogExploration,
  wholeLogJson,
  wholeLogCounterexampleTrace,
} from '../../report/explore/whole-log-report.js';
import { exitCodeOf } from '../terminal/exit-code.js';
import { createProgressLine } from '../terminal/progress.js';
import { UsageError } from '../terminal/usage-error.js';
import { saveCounterexample } from './save-run.js';
import { textOptionsFor } from './text-options.js';

export interface WholeLogOptions {
  readonly stamp?: Stamp | undefined;
  readonly acceptors?: number | undefined;
  readonly ballots?: number | undefined;
  readonly entries?: number | undefined;
  readonly mutant?: string | undefined;
  readonly maxStates?: number | undefined;
  readonly trace?: string | undefined;
  readonly json?: true | undefined;
  readonly strict?: true | undefined;
  readonly verbose?: true | undefined;
}

/**
 * The default state limit. The generic model checker stores states as strings, so 2 million states
 * take about a gigabyte.
 */
const MAX_STATES = 2_000_000;

const mutantNamed = (id: string | undefined): WholeLogMutant | undefined =>
  WHOLE_LOG_MUTANTS.find((mutant) => mutant.id === id);
export const isWholeLogMutant = (id: string | undefined): boolean => mutantNamed(id) !== undefined;

function requireWholeLogMutant(id: string): WholeLogMutant {
  const mutant = mutantNamed(id);
  if (mutant === undefined)
    throw new UsageError(
      `The whole-log protocol has no mutant ${id}.`,
      `Name a rule to disable: ${WHOLE_LOG_MUTANTS.map((candidate) => candidate.id).join(', ')}.`,
    );
  return mutant;
}

/** Model-checks any protocol with the generic engine, showing progress on the terminal. */
export function exploreGenericProtocol<S, A>(
  protocol: Protocol<S, A>,
  { maxStates = MAX_STATES, json }: WholeLogOptions,
): { readonly exploration: ProtocolExploration<S, A>; readonly seconds: number } {
  const startMs = performance.now();
  const progressLine = createProgressLine(json);
  const exploration = exploreByKey(
    protocol,
    createSymmetryKey(protocol.exchanges ?? []),
    maxStates,
    (_, stateCount) => progressLine.update(() => `${count(stateCount)} states`),
  );
  progressLine.clear();
  return { exploration, seconds: Math.round(performance.now() - startMs) / 1000 };
}

export function exploreWholeLog(options: WholeLogOptions): void {
  const {
    stamp = 'entry',
    acceptors = 3,
    ballots,
    entries,
    mutant: id,
    maxStates,
    trace,
    json,
    strict,
  } = options;
  const mutant = id === undefined ? undefined : requireWholeLogMutant(id);
  const bounds = {
    stamp,
    acceptors,
    ballots: ballots ?? mutant?.ballots ?? 2,
    length: entries ?? mutant?.length ?? 1,
    ...(mutant && { without: mutant.id }),
  };
  const report = {
    bounds,
    mutant,
    ...exploreGenericProtocol(wholeCluster(bounds), { maxStates, json }),
  };
  if (trace !== undefined)
    saveCounterexample(
      wholeLogCounterexampleTrace(report)
        ?.map((line) => `${JSON.stringify(line)}\n`)
        .join(''),
      trace,
    );
  console.log(
    json
      ? JSON.stringify(wholeLogJson(report))
      : describeWholeLogExploration(report, textOptionsFor(options)).join('\n'),
  );
  process.exitCode = exitCodeOf(report.exploration.verdict, strict);
}
