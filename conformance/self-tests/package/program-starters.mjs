// Follows the guide to testing a program, in each language, with a read-only copy of an installation.
// The sample must pass a short test. With --full, the generated test must also find a planted bug,
// replay its schedule, and pass without it.
// Arguments: NODE_MODULES [--full] [LANGUAGE...]

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { cpSync, lstatSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { applyDiff, newFolder, runIfInstalled, UserShell, withFewRuns } from './user-shell.mjs';

const { values, positionals } = parseArgs({
  options: { full: { type: 'boolean' } },
  allowPositionals: true,
});
const [installation, ...names] = positionals;
assert(installation !== undefined, 'Arguments: NODE_MODULES [--full] [LANGUAGE...]');

const GUIDE = readFileSync(new URL('../../../docs/guides/programs.md', import.meta.url), 'utf8');
const PASS = /CONFORMS[^]*Safety: +the nodes agreed[^]*Progress:[^]*Restarts:/;

/** In each planted bug, a proposer ignores the votes that the promises report. */
const LANGUAGES = [
  {
    name: 'python',
    requires: 'python3 --version',
    setup: 'python3 -m venv .venv && . .venv/bin/activate && python3 -m pip install --quiet pytest',
    guideCommand: /^(npx paxcheck drive .*)adapter\.py$/m,
    adapter: 'paxos-program/paxos_adapter.py',
    sample: 'paxos-program/sample_node.py',
    schedulesParent: '.',
    bug: `-                value = latest["value"] if latest["ballot"] else own_value
+                value = own_value
`,
  },
  {
    name: 'go',
    requires: 'go version',
    setup: 'true',
    guideCommand: /^(npx paxcheck drive .*)paxos\/adapter\.go$/m,
    adapter: 'paxosprogram/sample/adapter.go',
    sample: 'paxosprogram/sample/paxos.go',
    schedulesParent: 'paxosprogram',
    bug: `-\t\t\thighest, args.Value = promise.Vote.Ballot, promise.Vote.Value
+\t\t\thighest = promise.Vote.Ballot
`,
  },
  {
    name: 'java',
    requires: 'javac -version',
    setup: 'true',
    guideCommand: /^(npx paxcheck drive .*)Adapter\.java$/m,
    adapter: 'paxos-program/PaxosAdapter.java',
    sample: 'paxos-program/SampleNode.java',
    schedulesParent: '.',
    bug: `-      Message proposal = new Message(Type.ACCEPT, ballot, latest.value());
+      Message proposal = new Message(Type.ACCEPT, ballot, ownValue);
`,
  },
  ...Object.entries({ javascript: 'mjs', typescript: 'mts' }).map(([name, extension]) => ({
    name,
    requires: 'node --version',
    setup: 'true',
    guideCommand: /^(npx paxcheck drive .*)adapter\.ts$/m,
    adapter: `paxos-program/adapter.${extension}`,
    sample: 'paxos-program/sample-node.mjs',
    schedulesParent: '.',
    bug: `-      const value = latest.ballot > 0 ? latest.value : ownValue;
+      const value = ownValue;
`,
  })),
  ...Object.entries({ c: 'c', 'c++': 'cpp', rust: 'rs' }).map(([name, extension]) => ({
    name,
    requires: `[ "$(uname -sm)" = 'Linux x86_64' ] && ${name === 'rust' ? 'rustc' : 'c++'} --version`,
    setup: 'true',
    guideCommand: /^(npx paxcheck drive .*)adapter\.mjs$/m,
    adapter: 'paxos-program/adapter.mjs',
    sample: `paxos-program/sample-node.${extension}`,
    schedulesParent: '.',
    bug:
      name === 'rust'
        ? `-        if let Some(value) = adopted.or(self.own_value.clone()) {
+        if let Some(value) = self.own_value.clone().or(adopted) {
`
        : `-  strcpy(proposal.value, latest.ballot > 0 ? latest.value : own_value);
+  strcpy(proposal.value, own_value[0] == 0 ? latest.value : own_value);
`,
  })),
];

/** Root may write anywhere, unless it gives up that capability. */
const OBEY_PERMISSIONS =
  process.getuid() === 0 ? 'setpriv --bounding-set=-dac_override --inh-caps=-dac_override' : '';
const canObeyPermissions = spawnSync(`${OBEY_PERMISSIONS} true`, { shell: true }).status === 0;

/** The kernel renews `ctime` at any change. */
const describeFiles = (folder) =>
  ['', ...readdirSync(folder, { recursive: true }).sort()].map(
    (name) => `${name}: ${lstatSync(join(folder, name)).ctimeMs}`,
  );

/** Where they can, Python and Node keep their compiled code there, in __pycache__ and dist/.cache. */
function runWithReadOnlyModules(shell, command) {
  if (!canObeyPermissions) {
    console.log('skipped: a read-only node_modules, because root cannot use setpriv here');
    return shell.run(command);
  }
  const modules = join(shell.folder, 'node_modules');
  shell.run('chmod -R a-w node_modules');
  try {
    const before = describeFiles(modules);
    const output = shell.run(`${OBEY_PERMISSIONS} env -u PYTHONDONTWRITEBYTECODE ${command}`);
    assert.deepEqual(describeFiles(modules), before);
    return output;
  } finally {
    shell.run('chmod -R u+w node_modules');
  }
}

function checkGeneratedTest(shell, test, { setup, sample, schedulesParent, bug }) {
  const path = join(shell.folder, sample);
  const original = readFileSync(path, 'utf8');
  shell.run(setup);

  applyDiff(path, bug);
  const report = shell.run(test, 1);
  const reproduce = /Reproduce: (paxcheck .*)/.exec(report)?.[1];
  assert(reproduce !== undefined, `The test must print a "Reproduce" line:\n${report}`);
  assert.match(shell.run(`npx ${reproduce}`, 1), /^UNSAFE/m);

  const parent = join(shell.folder, schedulesParent);
  cpSync(join(parent, 'paxos-failure.json'), join(parent, 'paxos-schedules/planted-bug.json'));
  shell.run(`export PAXCHECK="${withFewRuns('npx --no paxcheck')}"`);
  assert.match(
    shell.run(test, 1),
    /(FAIL|✖).*planted-bug\.json/,
    'The test must replay the schedule.',
  );

  writeFileSync(path, original);
  assert.match(shell.run(test), PASS, 'A pass must show its report.');
}

for (const language of LANGUAGES.filter(({ name }) => names.length === 0 || names.includes(name))) {
  const { name, requires, guideCommand, adapter } = language;
  runIfInstalled(`the sample program in ${name}`, requires, () => {
    const shell = new UserShell(newFolder());
    shell.run(`cp -RP '${resolve(installation)}' node_modules`);
    const { next } = JSON.parse(
      shell.run(`npx paxcheck init --template program --language ${name} --ci none --json`),
    );
    const command = guideCommand.exec(GUIDE)?.[1] + adapter;
    const builds = next.filter((line) => line.includes(' -o '));
    assert.equal(next[builds.length], command, 'init must suggest the command of the guide.');
    for (const build of builds) shell.run(build);
    assert.match(runWithReadOnlyModules(shell, `${command} --strict --random-runs 20`), PASS);
    if (values.full) checkGeneratedTest(shell, [...builds, next.at(-1)].join(' && '), language);
  });
}
