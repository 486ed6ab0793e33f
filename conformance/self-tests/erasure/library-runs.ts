/** Runs of etcd's Raft, TiKV's Raft and OmniPaxos, which `npm run test:subjects` builds. */

import { type ProgramName, traceOf } from '../testing/whole-log-programs.js';
import { type Run, type RunSource, parseRun, without } from './run.js';

/** The first events of a run are a run too, and are quicker to check. */
const MAX_EVENTS = 800;

/** OmniPaxos has ballots such as `[7,"n2"]`, which keep their order as 72. A map may quote numbers. */
const withIntegerBallots = (line: string): string =>
  line
    .replace(/\[(\d+),"n(\d)"\]/g, (_, round: string, node: string) => String(Number(round + node)))
    .replace(/"(?:promised|upto|from|last|log)":[^a-z]*(?="[a-z]|\}$)/g, (field) =>
      field.replace(/"(\d+)"/g, '$1'),
    )
    .replace('"kind":"pair"', '"kind":"integer"');

export async function libraryRunOf(
  name: ProgramName,
  seed: number,
  mode: readonly string[],
  maxLines: number,
): Promise<Run> {
  const lines = await traceOf(name, seed, ...mode);
  const { header, events } = parseRun(lines.slice(0, maxLines).map(withIntegerBallots).join('\n'));
  // The programs declare `since: 0`, which a cut would make untrue.
  return { header: without(header, 'since'), events };
}

/** The mode `full` adds membership changes, snapshots and clients, which etcd's runs always have. */
const modeOf = (name: ProgramName, seed: number): string[] =>
  name !== 'etcd-raft' && seed % 2 === 0 ? ['full'] : [];

export const librarySourceOf = (name: ProgramName): RunSource => ({
  name,
  healthyRun: (seed) => libraryRunOf(name, seed, modeOf(name, seed), MAX_EVENTS),
  features: ['decision', 'several leaders', 'restart'],
  minConformingPercent: { total: 0, 'per-node': 0 },
});
