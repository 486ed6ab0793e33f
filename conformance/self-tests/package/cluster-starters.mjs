// Lints each cluster starter, and runs the test that `paxcheck init` generates: it must pass, find
// each planted bug, print a command that reproduces it, and replay a saved failure. Needs the
// TypeScript loader.
// Arguments: PAXCHECK [LANGUAGE...]

import assert from 'node:assert/strict';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { FAULTS, findLanguages } from '../hosts/languages.ts';
import { newFolder, runIfInstalled, UserShell, withFewRuns } from './user-shell.mjs';

const [paxcheck, ...names] = process.argv.slice(2);
assert(paxcheck !== undefined, 'Arguments: PAXCHECK [LANGUAGE...]');

const SAVED_SCHEDULE = 'planted-bug.json';

// Shrinking and warming up more threads cost more than finding a planted bug, and change no verdict.
const QUICK_PAXCHECK = join(newFolder(), 'quick-paxcheck.sh');
writeFileSync(
  QUICK_PAXCHECK,
  `command=$1\nshift\nexec '${resolve(paxcheck)}' "$command" --shrink-runs 0 --threads 1 "$@"\n`,
);

/** Unlike `runIfInstalled`, runs the command in the project, where it may install tools. */
function runIfPrepared(name, shell, command, action) {
  try {
    shell.run(`(${command ?? 'true'})`);
  } catch {
    console.log(`skipped: ${name}, because "${command}" failed`);
    return;
  }
  action();
}

function lintStarter({ name, lint, starterFolder, probeFolder }) {
  const shell = new UserShell(newFolder());
  for (const folder of [starterFolder, probeFolder])
    cpSync(folder, shell.folder, { recursive: true });
  // The parentheses make `bash -e` stop if any part of `a && b` fails.
  runIfPrepared(`lint of ${name}`, shell, lint.requires, () => shell.run(`(${lint.run})`));
}

/** Calls `action` with the edits in place, and then undoes them. */
function withEdits(folder, [edit, ...others], action) {
  if (edit === undefined) return action();
  const path = join(folder, edit.file);
  const original = readFileSync(path, 'utf8');
  assert(original.includes(edit.from), `${edit.file} must contain: ${edit.from}`);
  writeFileSync(path, original.split(edit.from).join(edit.to));
  withEdits(folder, others, action);
  writeFileSync(path, original);
}

/** Runs the report's command once the test has ended, in the folder that holds the schedule. */
function checkReproduceLine(shell, report, folder) {
  const command = /Reproduce: (.*)/.exec(report)?.[1];
  assert(command !== undefined, `The test must print a "Reproduce" line:\n${report}`);
  const output = shell.run(`paxcheck() { "$PAXCHECK" "$@"; }\ncd '${folder}'\n${command}`, 1);
  assert.match(output, /^UNSAFE/m, `${command} must reproduce the failure:\n${output}`);
}

function checkGeneratedTest(shell, { name, test, faults }) {
  /** @type {(fault: string, options: { isQuick: boolean }) => string} */
  function expectViolation(fault, { isQuick }) {
    const setup = isQuick ? `export PAXCHECK="sh '${QUICK_PAXCHECK}'"; ` : '';
    const output = shell.run(
      `! (${setup}${test.run}) || { echo 'The test passed with: ${fault}'; exit 1; }`,
    );
    assert.match(output, /\bunsafe\b/i, `The test must report "${fault}" as unsafe:\n${output}`);
    return output;
  }

  for (const fault of FAULTS) {
    withEdits(shell.folder, faults[fault], () => {
      shell.run('find . -name paxos-failure.json -delete');
      // The last fault takes a user's whole route, with the shrunk schedule.
      const isLast = fault === FAULTS.at(-1);
      const report = expectViolation(fault, { isQuick: !isLast });
      const failure = shell.run('find . -name paxos-failure.json').trim();
      assert(failure !== '', `The test must save a schedule for "${fault}".`);
      console.log(`${name}: found "${fault}"`);
      if (!isLast) return;

      const path = join(shell.folder, failure);
      checkReproduceLine(shell, report, dirname(path));
      cpSync(path, join(dirname(path), 'paxos-schedules', SAVED_SCHEDULE));
      writeFileSync(join(dirname(path), 'paxos-schedules/._from-macos.json'), '\0');
      const output = expectViolation(fault, { isQuick: true });
      assert(output.includes(SAVED_SCHEDULE), `The test must replay the schedule:\n${output}`);
    });
  }
  // The node is as generated again, so both the search and the replay must pass.
  const pass = shell.run(
    `(export PAXCHECK="${withFewRuns(`'${resolve(paxcheck)}'`)}"; ${test.run})`,
  );
  assert.match(pass, /CONFORMS.* 40 simulated[^]*Untested/, 'A pass must show its report.');
}

function testStarter(language) {
  const shell = new UserShell(newFolder());
  shell.run(`export PAXCHECK='${resolve(paxcheck)}'`);
  const { next } = JSON.parse(
    shell.run(`"$PAXCHECK" init --template cluster --language ${language.name} --ci none --json`),
  );
  // Of the suggested steps, only those that complete the build file are not in `language.test`.
  shell.run(next.filter((command) => /^(go mod|cargo init|cargo add) /.test(command)).join('\n'));
  runIfPrepared(`the test in ${language.name}`, shell, language.test.requires, () =>
    checkGeneratedTest(shell, language),
  );
}

for (const language of findLanguages(names)) {
  runIfInstalled(`the cluster starter for ${language.name}`, language.requires, () => {
    if (language.lint) lintStarter(language);
    testStarter(language);
  });
}
