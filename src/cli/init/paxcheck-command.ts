/** Determines how to invoke paxcheck from the user's project. */

import { existsSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { quoteArgument, singleQuote } from '../../base/shell.js';
import { packagePath } from '../terminal/shipped.js';
import { packageManagerOf } from './package-manager.js';
import { dependenciesOf } from './project.js';

/** Returns true if `npx --no paxcheck` would find an installation in this folder or above. */
function isInstalled(folder: string): boolean {
  const parentFolder = dirname(folder);
  return (
    existsSync(join(folder, 'node_modules/.bin/paxcheck')) ||
    (parentFolder !== folder && isInstalled(parentFolder))
  );
}

const CMD_ASSIGNMENT = 'set PAXCHECK=';

/** Returns the shell command that tells the starters how to run paxcheck. */
export const setPaxcheckVariable = (command: string, platform: string): string =>
  platform === 'win32' ? CMD_ASSIGNMENT + command : `export PAXCHECK=${singleQuote(command)}`;

/** No assignment works in both Windows shells, and npx hides which of them started paxcheck. */
export function powerShellAdvice(line: string): string[] {
  if (!line.startsWith(CMD_ASSIGNMENT)) return [];
  const value = line.slice(CMD_ASSIGNMENT.length).replaceAll("'", "''");
  return [`In PowerShell, replace the "set" line with: $env:PAXCHECK = '${value}'`];
}

/** Returns a shell command that starts paxcheck from this folder. */
export function paxcheckCommandFor(folder: string): { command: string; isInstalled: boolean } {
  if (isInstalled(resolve(folder))) return { command: 'npx paxcheck', isInstalled: true };
  const { exec } = packageManagerOf(folder);
  // Yarn's Plug'n'Play has no node_modules, and keeps the package in a zip file.
  if (exec === 'yarn run' && dependenciesOf(folder).has('paxcheck'))
    return { command: `${exec} paxcheck`, isInstalled: false };
  const compiledMain = packagePath('dist/src/cli/main.js');
  const isCheckout = existsSync(packagePath('src/cli/main.ts'));
  return {
    command: isCheckout
      ? `npm --prefix ${quoteArgument(resolve(packagePath('.')))} start --silent --`
      : `node ${quoteArgument(compiledMain)}`,
    isInstalled: false,
  };
}
