/** Determines how to invoke paxcheck from the user's project, and quotes shell arguments. */
import { existsSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { packagePath } from '../terminal/shipped.js';

/** Returns true if `npx --no paxcheck` would find an installation in this folder or above. */
function isInstalled(folder: string): boolean {
  const parentFolder = dirname(folder);
  return (
    existsSync(join(folder, 'node_modules/.bin/paxcheck')) ||
    (parentFolder !== folder && isInstalled(parentFolder))
  );
}

const singleQuote = (text: string): string => `'${text.replaceAll("'", "'\\''")}'`;

/** Quotes one argument for a POSIX shell. Prefers double quotes, which nest inside `PAXCHECK='…'`. */
export function quoteForSh(text: string): string {
  if (/^[\w./:@+-]+$/.test(text)) return text;
  return /["$`\\!]/.test(text) ? singleQuote(text) : `"${text}"`;
}

/** Quotes a path for the user's shell if it contains special characters. */
export function quotePath(path: string): string {
  if (process.platform !== 'win32') return quoteForSh(path);
  return /^[\w./\\:@+-]+$/.test(path) ? path : `"${path}"`;
}

/** Returns the shell command that tells the starters how to run paxcheck. */
export const setPaxcheckVariable = (command: string): string =>
  process.platform === 'win32'
    ? `$env:PAXCHECK = '${command.replaceAll("'", "''")}'`
    : `export PAXCHECK=${singleQuote(command)}`;

/** Returns a shell command that starts paxcheck from this folder. */
export function paxcheckCommandFor(folder: string): { command: string; isInstalled: boolean } {
  if (isInstalled(resolve(folder))) return { command: 'npx paxcheck', isInstalled: true };
  const compiledMain = packagePath('dist/src/cli/main.js');
  const isCheckout = existsSync(packagePath('src/cli/main.ts'));
  return {
    command: isCheckout
      ? `npm --prefix ${quotePath(resolve(packagePath('.')))} start --silent --`
      : `node ${quotePath(compiledMain)}`,
    isInstalled: false,
  };
}
