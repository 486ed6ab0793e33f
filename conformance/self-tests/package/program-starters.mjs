// Follows the guide to testing a program, in Python and Go. The sample must pass the guide's short
// test. With --full, the generated test must also find a planted bug, and pass without it.
// Arguments: PAXCHECK [--full]

import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { applyDiff, newFolder, runIfInstalled, UserShell } from './user-shell.mjs';

const [paxcheck, mode] = process.argv.slice(2);
assert(paxcheck !== undefined, 'Arguments: PAXCHECK [--full]');

const GUIDE = readFileSync(new URL('../../../docs/guides/programs.md', import.meta.url), 'utf8');

/** In each planted bug, a proposer ignores the votes that the promises report. */
const LANGUAGES = [
  {
    name: 'python',
    requires: 'python3 --version',
    setup: 'python3 -m venv .venv && . .venv/bin/activate && python3 -m pip install --quiet pytest',
    shortTest: /^npx paxcheck drive .* -- python3 .*/m,
    generatedTest: /^python3 -m pytest .*/m,
    sample: 'paxos-program/sample_node.py',
    bug: `-                value = latest["value"] if latest["ballot"] else own_value
+                value = own_value
`,
  },
  {
    name: 'go',
    requires: 'go version',
    setup: 'true',
    shortTest: /^npx paxcheck drive .* -- go run .*/m,
    generatedTest: /^go test .*/m,
    sample: 'paxosprogram/sample/paxos.go',
    bug: `-\t\t\thighest, args.Value = promise.Vote.Ballot, promise.Vote.Value
+\t\t\thighest = promise.Vote.Ballot
`,
  },
];

/** Returns a command of the guide, for the sample and for the paxcheck under test. */
function commandOf(pattern) {
  const command = pattern.exec(GUIDE)?.[0];
  assert(command !== undefined, `The guide must have a command that matches ${pattern}`);
  return command.replace('npx paxcheck', '"$PAXCHECK"').replace('../paxos', './sample');
}

function checkGeneratedTest(shell, { setup, generatedTest, sample, bug }) {
  const test = commandOf(generatedTest);
  const path = join(shell.folder, sample);
  const original = readFileSync(path, 'utf8');
  shell.run(setup);

  applyDiff(path, bug);
  const report = shell.run(test, 1);
  const reproduce = /Reproduce: paxcheck (.*)/.exec(report)?.[1];
  assert(reproduce !== undefined, `The test must print a "Reproduce" line:\n${report}`);
  assert.match(shell.run(`"$PAXCHECK" ${reproduce}`, 1), /^UNSAFE/m);

  writeFileSync(path, original);
  assert.match(shell.run(test), /CONFORMS[^]*Untested/, 'A pass must show its report.');
}

for (const language of LANGUAGES) {
  runIfInstalled(`the sample program in ${language.name}`, language.requires, () => {
    const shell = new UserShell(newFolder());
    shell.run(`export PAXCHECK='${resolve(paxcheck)}'`);
    shell.run(`"$PAXCHECK" init --template program --language ${language.name} --ci none`);
    assert.match(shell.run(commandOf(language.shortTest)), /^CONFORMS[^]*races between threads/m);
    if (mode === '--full') checkGeneratedTest(shell, language);
  });
}
