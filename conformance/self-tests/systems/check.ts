/** Runs `paxcheck check` from the sources, as a user would run it on a system's log files. */

import assert from 'node:assert/strict';
import { fileURLToPath } from 'node:url';
import { run } from './processes.js';

interface Verdict {
  readonly verdict: string;
  readonly findings: readonly { readonly slot?: number }[];
}

export interface CheckResult {
  readonly status: number | null;
  /** One verdict for each trace. */
  readonly verdicts: readonly Verdict[];
  /** The command and the start of its output, for the message of a failed assertion. */
  readonly report: string;
}

const PAXCHECK = [
  '--import',
  new URL('../../../src/cli/loader/register.mjs', import.meta.url).href,
  fileURLToPath(new URL('../../../src/cli/main.ts', import.meta.url)),
];

export async function check(folder: string, ...args: string[]): Promise<CheckResult> {
  const command = [...PAXCHECK, 'check', '--json', ...args];
  const { status, stdout, stderr } = await run(process.execPath, command, { cwd: folder });
  // The last line is the summary.
  const verdictLines = stdout.trim().split('\n').slice(0, -1);
  return {
    status,
    verdicts: verdictLines.map((line) => JSON.parse(line) as Verdict),
    report: `paxcheck check ${args.join(' ')} exited with ${status}:\n${stdout.slice(0, 4000)}\n${stderr}`,
  };
}

/** Checks log files that must form one trace. */
export async function checkOneTrace(
  folder: string,
  files: readonly string[],
): Promise<CheckResult & { readonly verdict: Verdict }> {
  const result = await check(folder, ...files);
  assert.equal(result.verdicts.length, 1, `expected one verdict\n${result.report}`);
  return { ...result, verdict: result.verdicts[0]! };
}
