// Builds and packs paxcheck with Windows Node under wine. Then follows the tutorial and runs
// cases.mjs with that package. Arguments name a command to run in the checkout instead:
//
//   node conformance/self-tests/windows/main.mjs npm test

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { followPage } from '../package/tutorial-page.mjs';
import { newFolder, UserShell } from '../package/user-shell.mjs';
import { runCases } from './cases.mjs';
import { installPackages, installWindows, runOnWindows } from './wine.mjs';

/** @param {string} target */
function copyCheckout(target) {
  const root = fileURLToPath(new URL('../../..', import.meta.url));
  const options = ['-z', '--cached', '--others', '--exclude-standard'];
  const listing = execFileSync('git', ['ls-files', ...options], { cwd: root, encoding: 'utf8' });
  for (const name of listing.split('\0'))
    if (name !== '' && existsSync(join(root, name)))
      cpSync(join(root, name), join(target, name), { dereference: true, recursive: true });
}

/** @param {UserShell} shell */
function followTutorial(shell) {
  const runLine = (line, status) => {
    console.log(line);
    if (line.startsWith('npm install '))
      return installPackages(shell.folder, line.split(' ').slice(1));
    // The server would wait for a browser.
    if (line.startsWith('npx paxcheck web ')) return undefined;
    // The commands for files are PowerShell's too, which wine lacks.
    if (!/^(node|npm|npx) /.test(line)) return shell.run(line);
    const output = runOnWindows(shell.folder, line.replace(/ +#.*/, ''), status);
    if (status !== 0) assert.match(output, /UNSAFE/);
    return output;
  };
  followPage({ page: 'docs/tutorial.md', shell, program: 'paxos-cluster/node.mjs', runLine });
}

const obstacle = installWindows();
if (obstacle === undefined) {
  const shell = new UserShell(join(newFolder(), 'Zoë Müller'));
  const checkout = join(shell.folder, 'paxcheck');
  copyCheckout(checkout);
  installPackages(checkout, ['ci']);
  const command = process.argv.slice(2).join(' ');
  if (command === '') {
    followTutorial(shell);
    runCases(shell.folder);
  } else console.log(runOnWindows(checkout, command));
} else console.log(`skipped: ${obstacle}`);
