// Follows docs/tutorial.md in an empty project. With --write, it updates the page's report.

import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { followPage } from './tutorial-page.mjs';
import { applyDiff, newFolder, UserShell } from './user-shell.mjs';

const [source] = process.argv.slice(2);
assert(
  source !== undefined,
  'Usage: node conformance/self-tests/package/tutorial.mjs PACKED.tgz|GIT_URL [--write]',
);
const isArchive = source.endsWith('.tgz');
const shell = new UserShell(newFolder());
const program = 'paxos-cluster/node.mjs';
let viewing;

function runLine(line, status) {
  if (line.startsWith('npm pack '))
    return isArchive && copyFileSync(source, join(shell.folder, basename(source)));
  if (line.startsWith('npm install ') && !isArchive)
    return shell.run(`npm install --save-dev "${source}"`);
  if (line.startsWith('npx paxcheck web ')) {
    const args = line.split(' ').slice(2);
    return (viewing = { args, schedule: readFileSync(join(shell.folder, args.at(-1))) });
  }
  const output = shell.run(line, status);
  if (status !== 0) assert.match(output, /UNSAFE/);
  return output;
}

/** The server runs until it is stopped, so it is tested last. An empty PATH keeps browsers closed. */
async function checkViewer({ args, schedule }) {
  const cwd = newFolder();
  writeFileSync(join(cwd, args.at(-1)), schedule);
  const paxcheck = join(shell.folder, 'node_modules/.bin/paxcheck');
  const server = spawn(process.execPath, [paxcheck, ...args], { cwd, env: { PATH: cwd } });
  try {
    const [output] = await once(server.stdout, 'data');
    const response = await globalThis.fetch(/http:\/\/\S+/.exec(output)[0]);
    assert.match(await response.text(), /lastBallot/, "The page must have the nodes' states.");
  } finally {
    server.kill();
  }
}

followPage({ page: 'docs/tutorial.md', shell, program, runLine });
await checkViewer(viewing);

applyDiff(join(shell.folder, program), '-    this.host.disk.sync();\n');
assert.match(
  shell.run('node --test --test-name-pattern missing-sync paxos-cluster/cluster-test.mjs', 1),
  /UNSAFE/,
  'The kept schedule must catch the bug if it returns.',
);

// Installing from a git URL takes minutes, so the guide to programs shares this installation.
if (!isArchive) {
  const script = join(import.meta.dirname, 'program-starters.mjs');
  execFileSync(process.execPath, [script, join(shell.folder, 'node_modules')], {
    stdio: 'inherit',
  });
}
