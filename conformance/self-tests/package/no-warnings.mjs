// Checks that the installed package loads users' TypeScript without a warning from this Node.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { newFolder } from './user-shell.mjs';

const [packageFolder] = process.argv.slice(2);
assert(
  packageFolder !== undefined,
  'Usage: node conformance/self-tests/package/no-warnings.mjs PACKAGE_FOLDER',
);
const main = resolve(packageFolder, 'dist/src/cli/main.js');
const correctNode = pathToFileURL(resolve(packageFolder, 'dist/conformance/subjects/node.js'));

/** Node alone can neither run an enum nor resolve an import that has no extension. */
const FILES = {
  'limit.cjs': "module.exports = require('./limit.json');",
  'limit.json': '3',
  'step.ts': 'export enum Step { Size = 1 }',
  'model.ts': `import 'paxcheck/model';
    import limit from './limit.cjs';
    import { Step } from './step';
    export default {
      initial: 0,
      next: (n: number) => (n < limit ? [{ action: 'add', next: n + Step.Size }] : []),
      properties: [{ name: 'Bounded', kind: 'state', holds: (n: number) => n <= limit }],
    };`,
  'node.ts': `import { writeFileSync } from 'node:fs';
    import { isMainThread } from 'node:worker_threads';
    import './step';
    if (!isMainThread) writeFileSync('loaded-in-worker', '');
    export * from ${JSON.stringify(correctNode)};`,
  'broken.ts': '\nconst answer: = 42;',
};

const QUIET_COMMANDS = [
  'explore --module model.ts',
  'drive --role cluster --module node.ts --threads 2 --random-runs 24 --max-schedules 3 --actions 80 --json',
];

for (const type of ['module', 'commonjs']) {
  const cwd = newFolder();
  writeFileSync(join(cwd, 'package.json'), JSON.stringify({ type }));
  for (const [name, text] of Object.entries(FILES)) writeFileSync(join(cwd, name), text);
  const run = (/** @type {string} */ command) =>
    spawnSync(process.execPath, [main, ...command.split(' ')], { cwd, encoding: 'utf8' });

  for (const command of QUIET_COMMANDS) {
    const { status, stderr } = run(command);
    assert.deepEqual({ type, command, status, stderr }, { type, command, status: 0, stderr: '' });
  }
  assert(existsSync(join(cwd, 'loaded-in-worker')), 'No worker thread loaded node.ts.');
  assert.match(run('explore --module broken.ts').stderr, /does not\s+compile\s+line 2:/);
}
