/** Finds the `npx` or `npm run` that has started paxcheck in the foreground. */

import { readFileSync } from 'node:fs';
import { basename } from 'node:path';

export interface NpmLauncher {
  readonly npmPid: number;
  /** paxcheck's parent: npm, or the shell between the two. */
  readonly parentPid: number;
}

/** npm replaces its command line by a title, such as `npm exec paxcheck`. */
const isNpm = (command: string): boolean => command.startsWith('npm ');

const SHELL_COMMAND = /^\S*sh -c /;
/** An `&` that is not part of `&&` or `2>&1`. */
const BACKGROUND_OPERATOR = /(?<![&>])&(?!&)/;

function describeProcess(pid: number): { readonly parentPid: number; readonly command: string } {
  if (process.platform === 'linux')
    return {
      parentPid: Number(/^PPid:(.*)/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]),
      command: readFileSync(`/proc/${pid}/cmdline`, 'utf8').replaceAll('\0', ' '),
    };
  const { execFileSync } = process.getBuiltinModule('node:child_process');
  const args = ['-ww', '-o', 'ppid=', '-o', 'args=', '-p', String(pid)];
  const line = execFileSync('ps', args, { encoding: 'utf8', stdio: 'pipe' });
  return { parentPid: Number.parseInt(line), command: line.replace(/^\s*\d+\s+/, '') };
}

const waitsForPaxcheck = (command: string): boolean =>
  SHELL_COMMAND.test(command) &&
  command.includes(basename(process.argv[1]!)) &&
  !BACKGROUND_OPERATOR.test(command);

/** npm's variables do not suffice, because all its descendants inherit them. */
export function findNpmLauncher(): NpmLauncher | undefined {
  if (process.platform === 'win32' || process.env.npm_lifecycle_event === undefined) return;
  try {
    const parentPid = process.ppid;
    const { command, parentPid: grandparentPid } = describeProcess(parentPid);
    if (isNpm(command)) return { npmPid: parentPid, parentPid };
    return waitsForPaxcheck(command) && isNpm(describeProcess(grandparentPid).command)
      ? { npmPid: grandparentPid, parentPid }
      : undefined;
  } catch {
    // The process has ended, or may not be inspected.
    return undefined;
  }
}
