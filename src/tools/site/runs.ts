/** Libraries whose logs are judged run by run: there is no acceptor in them that could be driven by itself. */
import { spawnSync } from 'node:child_process';
import { ruleNamed } from '../../../model/rules/rules.js';
import type { Verdict } from '../../../model/rules/rules.js';
import { plural } from '../../base/base.js';
import type { SubjectReport } from '../../report/formats/subject-report.js';

const SEEDS = 20;

export interface RunsReport {
  readonly role: 'log';
  readonly implementation: { readonly name: string; readonly version?: string };
  readonly verdict: Verdict;
  readonly runs: number;
  readonly events: number;
  /** How often each rule was put to the test. */
  readonly exercised: Readonly<Record<string, number>>;
  /** What was said of the first run that does not conform, or of the last one. */
  readonly told: readonly string[];
}

/** For each seed, until one run does not conform. `check`: a command with `$seed`. */
export const loopOver = (check: string): string =>
  `for seed in $(seq ${SEEDS}); do ${check} || break; done`;

interface Judged {
  readonly verdict: Verdict;
  readonly events: number;
  readonly exercised: Readonly<Record<string, number>>;
}

/** The report, or why there is none. `paxcheck`: the command. */
export function reportOfRuns(
  check: string,
  implementation: RunsReport['implementation'],
  cwd: string,
  paxcheck: string,
): RunsReport | string {
  const exercised: Record<string, number> = {};
  let [runs, events] = [0, 0];
  for (;;) {
    const run = (flag: string): ReturnType<typeof spawnSync> =>
      spawnSync('bash', ['-c', check.replace('npx paxcheck check', `${paxcheck} check ${flag}`)], {
        cwd,
        encoding: 'utf8',
        maxBuffer: 2 ** 28,
        env: { ...process.env, seed: String(runs + 1), NO_COLOR: '1' },
      });
    const { stdout, stderr } = run('--json');
    const [line = ''] = String(stdout).split('\n');
    const judged = JSON.parse(line === '' ? 'null' : line) as Judged | null;
    if (judged?.verdict === undefined)
      return String(stderr).trim().split('\n').at(-1) ?? 'no verdict';
    runs++;
    events += judged.events;
    for (const [id, times] of Object.entries(judged.exercised))
      exercised[id] = (exercised[id] ?? 0) + times;
    if (judged.verdict === 'conforms' && runs < SEEDS) continue;
    return {
      role: 'log',
      implementation,
      verdict: judged.verdict,
      runs,
      events,
      exercised,
      told: String(run('').stdout).trimEnd().split('\n'),
    };
  }
}

export function runsSubject({
  implementation: { name, version },
  role,
  verdict,
  runs,
  events,
  exercised,
  told,
}: RunsReport): SubjectReport {
  const rules = Object.entries(exercised).map(([id, times]) => ({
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
    within: `${plural(runs, 'run')} of 3 nodes, ${plural(events, 'event')}`,
    summary: told[0] ?? '',
    whole: [
      `${plural(runs, 'run')}, ${plural(events, 'event')}; how often each rule was put to the test:`,
      ...Object.entries(exercised).map(([id, times]) => `  ${id.padEnd(24)}${times}`),
      `the last run: ${told[0] ?? ''}`,
      ...told.slice(1),
    ],
  };
}
