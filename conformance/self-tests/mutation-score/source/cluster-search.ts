/** Tests a whole node with `drive --role cluster`, and classifies the result. */
import type {
  ClusterModule,
  ClusterReport,
  DriveClusterOptions,
} from '../../../../src/drive/drive.js';
import { CLUSTER_DEFAULTS, driveClusterModule, DriverError } from '../../../../src/drive/drive.js';
import { setupOf } from '../../../../src/report/schedule/schedule.js';

export interface SearchResult {
  /**
   * - `unsafe`: a safety violation whose schedule replays as `unsafe`.
   * - `error`: the node throws, hangs or gives a malformed answer, which ends the search.
   * - `stuck`: only the liveness check fails. The search continues after such a run.
   * - `undecided`: any other result, including a violation that does not replay.
   */
  readonly outcome: 'unsafe' | 'error' | 'stuck' | 'undecided' | 'conforms';
  readonly detail: string;
  readonly cpuSeconds: number;
}

/** The time limit of a default search. It counts CPU time, so that other load changes no score. */
const DEFAULT_CPU_SECONDS = 55;
const REFERENCE_FACTOR = 10;

export const SEARCHES = {
  default: { runs: CLUSTER_DEFAULTS.runs, seed: CLUSTER_DEFAULTS.seed },
  reference: {
    runs: REFERENCE_FACTOR * CLUSTER_DEFAULTS.runs,
    seed: CLUSTER_DEFAULTS.seed + 1,
    maxSeconds: REFERENCE_FACTOR * DEFAULT_CPU_SECONDS,
  },
} satisfies Record<string, DriveClusterOptions>;

async function classify(
  module: ClusterModule,
  { verdict, findings: [finding], bounds, cutShort }: ClusterReport,
): Promise<Omit<SearchResult, 'cpuSeconds'>> {
  if (verdict === 'unsafe') {
    const { rule, simulatedRun, actions } = finding!;
    const detail = `${rule}, ${simulatedRun === undefined ? 'not simulated' : `run ${simulatedRun}`}`;
    const replayed = await driveClusterModule(module, 'subject', {
      replay: { format: 'paxcheck-schedule', version: 1, ...setupOf(finding!), actions },
    });
    return replayed.verdict === 'unsafe'
      ? { outcome: 'unsafe', detail }
      : { outcome: 'undecided', detail: `${detail}, replays as ${replayed.verdict}` };
  }
  const detail = `${bounds.random?.runs ?? 0} runs${cutShort ? ', cut short' : ''}`;
  if (verdict === 'conforms') return { outcome: 'conforms', detail };
  if (finding?.severity === 'liveness') return { outcome: 'stuck', detail };
  return { outcome: 'undecided', detail: `${finding?.rule ?? verdict}, ${detail}` };
}

/**
 * Skips shrinking, which cannot change the verdict on a node that reports only decisions. The
 * liveness phase stays, because its decisions can expose a lost value.
 */
export async function searchCluster(
  module: ClusterModule,
  { maxSeconds = DEFAULT_CPU_SECONDS, ...options }: DriveClusterOptions,
): Promise<SearchResult> {
  const startUsage = process.cpuUsage();
  const cpuSeconds = (): number => process.cpuUsage(startUsage).user / 1e6;
  try {
    const report = await driveClusterModule(module, 'subject', {
      shrinkRuns: 0,
      isLate: (timeShare = 1) => cpuSeconds() > maxSeconds * timeShare,
      ...options,
    });
    return { ...(await classify(module, report)), cpuSeconds: cpuSeconds() };
  } catch (error) {
    if (!(error instanceof DriverError)) throw error;
    return { outcome: 'error', detail: error.message.split('\n')[0]!, cpuSeconds: cpuSeconds() };
  }
}
