/** Adapts the commands of a starter, which are written for CI's Linux, to the user's system. */

import { spawnSync } from 'node:child_process';
import { resolve, win32 } from 'node:path';
import { quoteArgument } from '../../base/shell.js';

const canStart = (program: string): boolean => spawnSync(program, ['--version']).status === 0;

/** Conda has only `python`. The installer from python.org puts only `py` on the PATH by default. */
export const findWindowsPython = (isUsable: (program: string) => boolean = canStart): string =>
  ['python', 'py'].find(isUsable) ?? 'python';

export function localCommand(line: string, platform: string): string {
  if (platform !== 'win32') return line;
  return line
    .replace(/\bpython3(?= )/, () => findWindowsPython())
    .replace(/^cc /, 'gcc ')
    .replace(/^\.\//, '.\\')
    .replace(/\S+\/acceptor(?= |$)/, (program) => `${win32.normalize(program)}.exe`);
}

/** Returns the command that enters the folder, if any. In cmd, `cd` would not change the drive. */
export function enterFolder(folder: string, platform: string): string[] {
  if (resolve(folder) === resolve('.')) return [];
  return platform === 'win32'
    ? [`pushd ${quoteArgument(win32.normalize(folder), platform)}`]
    : [`cd ${quoteArgument(folder, platform)}`];
}
