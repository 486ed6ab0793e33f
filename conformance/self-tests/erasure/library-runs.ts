/** Runs of etcd's Raft, TiKV's Raft and OmniPaxos, which `npm run test:subjects` builds. */
import type { ProgramName } from '../testing/whole-log-programs.js';
import { traceOf } from '../testing/whole-log-programs.js';
import type { Run, RunSource } from './run.js';
import { parseRun } from './run.js';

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

async function runOf(name: ProgramName, seed: number): Promise<Run> {
  // The mode `full` adds membership changes, snapshots and clients, which etcd's runs always have.
  const mode = name !== 'etcd-raft' && seed % 2 === 0 ? ['full'] : [];
  const lines = await traceOf(name, seed, ...mode);
  return parseRun(lines.slice(0, MAX_EVENTS).map(withIntegerBallots).join('\n'));
}

export const librarySourceOf = (name: ProgramName): RunSource => ({
  name,
  healthyRun: (seed) => runOf(name, seed),
  features: ['decision', 'several leaders', 'restart'],
  minConformingPercent: { total: 0, 'per-node': 0 },
});
