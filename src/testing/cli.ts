/** Starts paxcheck's command line in a process of its own, for integration tests. */

import { type ChildProcessWithoutNullStreams, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import process from 'node:process';
import { bundled } from './bundled.mjs';

export const CLI_MAIN: string = bundled('src/cli/main.js');

interface LaunchOptions {
  readonly cwd?: string;
  /** Variables to add to the test's own environment. */
  readonly env?: NodeJS.ProcessEnv;
  readonly timeoutMs?: number;
  /** Node's options and the entry file. Default: only `CLI_MAIN`. */
  readonly nodeArgs?: readonly string[];
}

export interface CliResult {
  /** The exit code, or null if a signal ended the process. */
  readonly status: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

/** Runs a command to its end, with `input` as its standard input. */
export function runPaxcheck(
  args: readonly string[],
  {
    cwd,
    env,
    timeoutMs,
    nodeArgs = [CLI_MAIN],
    input,
  }: LaunchOptions & { readonly input?: string | undefined } = {},
): CliResult {
  const { status, stdout, stderr } = spawnSync(process.execPath, [...nodeArgs, ...args], {
    cwd,
    env: { ...process.env, ...env },
    timeout: timeoutMs,
    input,
    encoding: 'utf8',
  });
  return { status, stdout, stderr };
}

/** Starts a command, for a test that watches, feeds or interrupts it. */
export const startPaxcheck = (
  args: readonly string[],
  { cwd, env, timeoutMs, nodeArgs = [CLI_MAIN] }: LaunchOptions = {},
): ChildProcessWithoutNullStreams =>
  spawn(process.execPath, [...nodeArgs, ...args], {
    cwd,
    env: { ...process.env, ...env },
    timeout: timeoutMs,
  });

/** Collects the output of a command that has just started, until it ends. */
export async function resultOf(child: ChildProcessWithoutNullStreams): Promise<CliResult> {
  const output = { stdout: '', stderr: '' };
  for (const stream of ['stdout', 'stderr'] as const)
    child[stream].setEncoding('utf8').on('data', (text: string) => (output[stream] += text));
  await once(child, 'close');
  return { status: child.exitCode, ...output };
}
