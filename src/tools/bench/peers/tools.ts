/**
 * Finds and runs the external build tools that the benchmarked model checkers need. These runs are
 * not timed.
 */

import { execFile, spawnSync } from 'node:child_process';
import { accessSync, constants, statSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { promisify } from 'node:util';

/** Thrown if a build tool fails while a benchmarked program is being compiled. */
export class ToolError extends Error {
  override readonly name = 'ToolError';
}

const isExecutableFile = (file: string): boolean => {
  try {
    accessSync(file, constants.X_OK);
    return statSync(file).isFile();
  } catch {
    return false;
  }
};

const PROGRAM_SUFFIX = process.platform === 'win32' ? '.exe' : '';

const isInstalled = (program: string): boolean =>
  (process.env.PATH ?? '')
    .split(delimiter)
    .some((folder) => folder !== '' && isExecutableFile(join(folder, program + PROGRAM_SUFFIX)));

/**
 * Returns a message that names the missing programs and how to install them, or undefined.
 * `packages` maps each program to its Debian package.
 */
export function missingPrograms(packages: Readonly<Record<string, string>>): string | undefined {
  const missingNames = Object.keys(packages).filter((program) => !isInstalled(program));
  if (missingNames.length === 0) return undefined;
  return (
    `no ${missingNames.join(', ')} here; on Debian: apt-get install ` +
    missingNames.map((program) => packages[program]).join(' ')
  );
}

const execFileAsync = promisify(execFile);

/**
 * Runs a tool to completion with additional environment variables. Throws ToolError with the end of
 * its output.
 */
export async function runTool(
  folder: string,
  command: string,
  args: readonly string[],
  environment: Readonly<Record<string, string>> = {},
): Promise<void> {
  try {
    await execFileAsync(command, args, {
      cwd: folder,
      maxBuffer: 1 << 26,
      env: { ...process.env, ...environment },
    });
  } catch (error) {
    const {
      stdout = '',
      stderr = '',
      message,
    } = error as Error & { stdout?: string; stderr?: string };
    throw new ToolError(
      `${command} failed: ${`${stdout}${stderr}`.trim().slice(-1000) || message}`,
    );
  }
}

/**
 * Returns the first non-empty line that the tool prints, whatever its exit code, or an empty
 * string.
 */
export function firstLineOf(command: string, args: readonly string[]): string {
  const { error, stdout } = spawnSync(command, args, {
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'ignore'],
  });
  return error === undefined ? stdout.trim().split('\n')[0]!.trim() : '';
}

/** Returns the number that the pattern's first group matches. */
export function matchNumber(output: string, pattern: RegExp): number | undefined {
  const digits = pattern.exec(output)?.[1];
  return digits === undefined ? undefined : Number(digits.replaceAll(',', ''));
}
