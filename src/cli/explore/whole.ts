/** `paxcheck explore --protocol whole-log`: every run of a small cluster whose logs are adopted as a whole. */
import type { Protocol } from '../../../model/protocol.js';
import type { WholeMutant } from '../../../model/whole-log/mutants.js';
import { WHOLE_MUTANTS } from '../../../model/whole-log/mutants.js';
import { wholeCluster } from '../../../model/whole-log/cluster.js';
import type { Stamp } from '../../../model/whole-log/whole.js';
import { count } from '../../base/base.js';
import type { ProtocolExploration } from '../../engine/protocol.js';
import { exploreClasses } from '../../engine/protocol.js';
import { classBy } from '../../engine/protocol-names.js';
import { describeWhole, wholeJson, wholeTraceOf } from '../../report/explore/whole-report.js';
import { exitCodeOf } from '../terminal/exit-code.js';
import { progress } from '../terminal/progress.js';
import { paintVerdict } from '../terminal/terminal.js';
import { UsageError } from '../terminal/usage-error.js';
import { saveRun } from './save-run.js';

export interface WholeOptions {
  readonly stamp?: Stamp | undefined;
  readonly acceptors?: number | undefined;
  readonly ballots?: number | undefined;
  readonly entries?: number | undefined;
  readonly mutant?: string | undefined;
  readonly maxStates?: number | undefined;
  readonly trace?: string | undefined;
  readonly json?: true | undefined;
  readonly strict?: true | undefined;
}

/** States are kept as text here: so many take about a gigabyte. */
const MAX_STATES = 2_000_000;

const mutantNamed = (id: string | undefined): WholeMutant | undefined =>
  WHOLE_MUTANTS.find((mutant) => mutant.id === id);
export const isWholeMutant = (id: string | undefined): boolean => mutantNamed(id) !== undefined;

function mutantFor(id: string): WholeMutant {
  const mutant = mutantNamed(id);
  if (mutant === undefined)
    throw new UsageError(
      `there is no mutant ${id} of logs that are adopted as a whole`,
      `one of ${WHOLE_MUTANTS.map((each) => each.id).join(', ')}: rules that nobody keeps then`,
    );
  return mutant;
}

/** Any protocol; the terminal shows how far it is. */
export function explorePlainly<S, A>(
  protocol: Protocol<S, A>,
  { maxStates = MAX_STATES, json }: WholeOptions,
): { readonly exploration: ProtocolExploration<S, A>; readonly seconds: number } {
  const started = performance.now();
  const bar = progress(json);
  const exploration = exploreClasses(
    protocol,
    classBy(protocol.exchanges ?? []),
    maxStates,
    (_, known) => bar.update(() => `${count(known)} states`),
  );
  bar.clear();
  return { exploration, seconds: Math.round(performance.now() - started) / 1000 };
}

export function exploreWhole({
  stamp = 'entry',
  acceptors = 3,
  ballots,
  entries,
  mutant: id,
  maxStates,
  trace,
  json,
  strict,
}: WholeOptions): void {
  const mutant = id === undefined ? undefined : mutantFor(id);
  const bounds = {
    stamp,
    acceptors,
    ballots: ballots ?? mutant?.ballots ?? 2,
    length: entries ?? mutant?.length ?? 1,
    ...(mutant && { without: mutant.id }),
  };
  const report = { bounds, mutant, ...explorePlainly(wholeCluster(bounds), { maxStates, json }) };
  if (trace !== undefined)
    saveRun(
      wholeTraceOf(report)
        ?.map((line) => `${JSON.stringify(line)}\n`)
        .join(''),
      trace,
    );
  console.log(
    json ? JSON.stringify(wholeJson(report)) : describeWhole(report, paintVerdict).join('\n'),
  );
  process.exitCode = exitCodeOf(report.exploration.verdict, strict);
}
