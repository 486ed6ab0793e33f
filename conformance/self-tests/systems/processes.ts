/** Child processes that never outlive the test. */

import { type ChildProcess, type SpawnOptions, spawn } from 'node:child_process';
import { once } from 'node:events';

/**
 * This timeout only catches hangs. On a busy machine, everything may take many times longer than
 * usual.
 */
export const TIMEOUT_MS = 180_000;

const runningChildren = new Set<ChildProcess>();
process.on('exit', () => runningChildren.forEach((child) => child.kill('SIGKILL')));

export const isRunning = (child: ChildProcess): boolean => runningChildren.has(child);

export function start(
  program: string,
  args: readonly string[],
  options: SpawnOptions,
): ChildProcess {
  const child = spawn(program, args, options);
  runningChildren.add(child);
  for (const event of ['exit', 'error']) child.once(event, () => runningChildren.delete(child));
  return child;
}

/**
 * Sends the signal and waits for the process to exit. Sends SIGKILL if the process is still running
 * after TIMEOUT_MS.
 */
export async function stop(child: ChildProcess, signal: NodeJS.Signals): Promise<void> {
  if (!isRunning(child)) return;
  const timer = setTimeout(() => child.kill('SIGKILL'), TIMEOUT_MS);
  child.kill(signal);
  await once(child, 'exit').finally(() => clearTimeout(timer));
}

export const killAll = (): Promise<unknown> =>
  Promise.all([...runningChildren].map((child) => stop(child, 'SIGKILL')));

export interface Output {
  /** The exit status, or null after a timeout or a signal. */
  readonly status: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

/** Runs a program to completion and captures its output. */
export async function run(
  program: string,
  args: readonly string[],
  options: Pick<SpawnOptions, 'cwd' | 'env'>,
): Promise<Output> {
  const child = start(program, args, {
    ...options,
    stdio: ['ignore', 'pipe', 'pipe'],
    timeout: TIMEOUT_MS,
    killSignal: 'SIGKILL',
  });
  const output = { stdout: '', stderr: '' };
  for (const name of ['stdout', 'stderr'] as const)
    child[name]!.setEncoding('utf8').on('data', (text: string) => (output[name] += text));
  const [status] = (await once(child, 'close')) as [number | null];
  return { status, ...output };
}
