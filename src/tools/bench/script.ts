/** The output, clean-up and exit codes that the npm scripts in src/tools share. */

import { CommanderError } from '@commander-js/extra-typings';
import { EXIT_CODES } from './exit.js';
import { TempDirs } from './peers/files.js';
import { Stopwatch } from './stopwatch.js';

const INTERRUPTED_EXIT_CODE = 130;

export const print = (line: string): void => void process.stdout.write(`${line}\n`);
export const log = (line: string): void => void process.stderr.write(`${line}\n`);

/** Ends a script that cannot work on Windows. The reason begins the sentence that it prints. */
export function exitOnWindows(reason: string, platform: string = process.platform): void {
  if (platform !== 'win32') return;
  log(`${reason}, so run this script on Linux or in WSL.`);
  process.exit(EXIT_CODES.usage);
}

/**
 * Runs `work` with a stopwatch and temporary folders. The folders are removed when the work ends or
 * is interrupted. An interruption also kills the program that is being measured.
 */
export async function withStopwatch<T>(
  maxSeconds: number,
  work: (stopwatch: Stopwatch, tempDirs: TempDirs) => Promise<T>,
): Promise<T> {
  exitOnWindows('The benchmarks build and measure programs with Unix tools');
  const tempDirs = new TempDirs();
  const stopwatch = new Stopwatch(tempDirs.folder, maxSeconds);
  const interrupt = (): void => {
    stopwatch.stop();
    tempDirs.removeAll();
    process.exit(INTERRUPTED_EXIT_CODE);
  };
  process.once('SIGINT', interrupt).once('SIGTERM', interrupt);
  try {
    return await work(stopwatch, tempDirs);
  } finally {
    process.off('SIGINT', interrupt).off('SIGTERM', interrupt);
    tempDirs.removeAll();
  }
}

/** Returns the exit code after Commander has printed the help or a usage error. Rethrows other errors. */
export function usageExitCode(error: unknown): number {
  if (!(error instanceof CommanderError)) throw error;
  return error.exitCode === 0 ? EXIT_CODES.done : EXIT_CODES.usage;
}
