/**
 * Turns a command into the arguments of `spawn`. On Windows, launchers such as npx and mvn are batch
 * files, which only cmd.exe can run. The package cross-spawn does not serve here: it lets a quote
 * and `&` in an argument start another command, and takes a file node.js for the program `node`.
 */

import { statSync } from 'node:fs';
import { win32 } from 'node:path';
import { doubleQuote } from './shell.js';

export interface Launch {
  readonly file: string;
  readonly args: readonly string[];
  readonly options: { readonly windowsVerbatimArguments?: boolean };
}

export interface System {
  readonly platform: string;
  readonly env: NodeJS.ProcessEnv;
  isFile(path: string): boolean;
}

const THIS_SYSTEM: System = {
  platform: process.platform,
  env: process.env,
  isFile(path) {
    try {
      return statSync(path).isFile();
    } catch {
      return false;
    }
  },
};

const PROGRAM_EXTENSIONS = ['.com', '.exe', '.bat', '.cmd'];

/** Searches as cmd.exe does: in the current folder, and then along PATH. */
function findWindowsProgram(program: string, system: System): string | undefined {
  const names = PROGRAM_EXTENSIONS.includes(win32.extname(program).toLowerCase())
    ? [program]
    : PROGRAM_EXTENSIONS.map((extension) => program + extension);
  // In a worker thread, the names of variables are case-sensitive, and Windows writes "Path".
  const pathName = Object.keys(system.env).find((name) => name.toUpperCase() === 'PATH') ?? '';
  const searchPath = /[\\/]/.test(program) ? '' : (system.env[pathName] ?? '');
  return ['', ...searchPath.replaceAll('"', '').split(';')]
    .flatMap((folder) => names.map((name) => win32.join(folder, name)))
    .find((path) => system.isFile(path));
}

function quoteForBatchFile(text: string): string {
  if (/[%\r\n]/.test(text))
    throw new Error(
      `a batch file would change the % or line break in ${JSON.stringify(text)}. ` +
        'Name the program that it starts instead, such as node or java',
    );
  // Batch files compare their arguments with unquoted words.
  return /^[\w./\\:@+-]+$/.test(text) ? text : doubleQuote(text);
}

/** Throws if an argument cannot reach the program unchanged. */
export function launchOf(command: readonly string[], system = THIS_SYSTEM): Launch {
  const [file = '', ...args] = command;
  const found = system.platform === 'win32' ? findWindowsProgram(file, system) : undefined;
  if (found === undefined || !/\.(bat|cmd)$/i.test(found)) return { file, args, options: {} };
  const line = [found, ...args].map(quoteForBatchFile).join(' ');
  return {
    file: system.env.ComSpec ?? 'cmd.exe',
    // With /q, a batch file does not echo its commands into the adapter's answers.
    args: ['/d', '/q', '/v:off', '/s', '/c', `"${line}"`],
    options: { windowsVerbatimArguments: true },
  };
}
