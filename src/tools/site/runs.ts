/**
 * Reports on libraries that are tested by checking the traces of seeded runs. These libraries have
 * no acceptor that `paxcheck drive` could test in isolation.
 */
import { spawnSync } from 'node:child_process';
import { ruleNamed } from '../../../model/rules/rules.js';
import type { Verdict } from '../../../model/rules/rules.js';
import { plural } from '../../base/base.js';
import type { SubjectReport } from '../../report/formats/subject-report.js';

const SEED_COUNT = 20;

export interface RunsReport {
  readonly role: 'log';
  readonly implementation: { readonly name: string; readonly version?: string };
  readonly verdict: Verdict;
  readonly runs: number;
  readonly events: number;
  /** How often each rule was exercised. */
  readonly exercised: Readonly<Record<string, number>>;
  /** The text report of the first run that does not conform, or else of the last run. */
  readonly told: readonly string[];
}

/**
 * Returns a shell loop that runs the `check` command with successive values of `$seed`, until a run
 * does not conform.
 */
export const seedLoopCommand = (check: string): string =>
  `for seed in $(seq ${SEED_COUNT}); do ${check} || break; done`;

interface CheckSummary {
  readonly verdict: Verdict;
  readonly events: number;
  readonly exercised: Readonly<Record<string, number>>;
}

/**
 * Checks the traces of the seeded runs. Returns the report, or a message that says why no report
 * was produced. `paxcheckCommand` is the shell command that starts the CLI.
 */
export function checkSeededRuns(
  check: string,
  implementation: RunsReport['implementation'],
  cwd: string,
  paxcheckCommand: string,
): RunsReport | string {
  const exerciseCounts: Record<string, number> = {};
  let [runs, events] = [0, 0];
  for (;;) {
    const run = (flag: string): ReturnType<typeof spawnSync> =>
      spawnSync(
        'bash',
        ['-c', check.replace('npx paxcheck check', `${paxcheckCommand} check ${flag}`)],
        {
          cwd,
          encoding: 'utf8',
          maxBuffer: 2 ** 28,
          env: { ...process.env, seed: String(runs + 1), NO_COLOR: '1' },
        },
      );
    const { stdout, stderr } = run('--json');
    const [line = ''] = String(stdout).split('\n');
    const summary = JSON.parse(line === '' ? 'null' : line) as CheckSummary | null;
    if (summary?.verdict === undefined)
      return String(stderr).trim().split('\n').at(-1) ?? 'no verdict';
    runs++;
    events += summary.events;
    for (const [id, times] of Object.entries(summary.exercised))
      exerciseCounts[id] = (exerciseCounts[id] ?? 0) + times;
    if (summary.verdict === 'conforms' && runs < SEED_COUNT) continue;
    return {
      role: 'log',
      implementation,
      verdict: summary.verdict,
      runs,
      events,
      exercised: exerciseCounts,
      told: String(run('').stdout).trimEnd().split('\n'),
    };
  }
}

export function runsSubjectReport({
  implementation: { name, version },
  role,
  verdict,
  runs,
  events,
  exercised: exerciseCounts,
  told: reportLines,
}: RunsReport): SubjectReport {
  const rules = Object.entries(exerciseCounts).map(([id, times]) => ({
    id,
    sentence: ruleNamed(id).sentence,
    result: times > 0 ? ('kept' as const) : ('not tested' as const),
  }));
  return {
    name: version === undefined ? name : `${name} ${version}`,
    role,
    verdict,
    tested: events > 0,
    findings: [],
    rules,
    boundsText: `${plural(runs, 'run')} of 3 nodes, ${plural(events, 'event')}`,
    summary: reportLines[0] ?? '',
    textLines: [
      `${plural(runs, 'run')}, ${plural(events, 'event')}. Number of times each rule was exercised:`,
      ...Object.entries(exerciseCounts).map(([id, times]) => `  ${id.padEnd(24)}${times}`),
      `Last run: ${reportLines[0] ?? ''}`,
      ...reportLines.slice(1),
    ],
  };
}
