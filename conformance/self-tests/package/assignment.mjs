// Follows docs/guides/assignment.md, and grades solutions with the commands in teaching.md.
// Usage: node conformance/self-tests/package/assignment.mjs PACKED.tgz

import assert from 'node:assert/strict';
import { copyFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { newFolder, runIfInstalled, UserShell } from './user-shell.mjs';

const [archive] = process.argv.slice(2);
assert(
  archive !== undefined,
  'Usage: node conformance/self-tests/package/assignment.mjs PACKED.tgz',
);

const read = (path) => readFileSync(new URL(path, import.meta.url), 'utf8');
const commandsOf = (guide) =>
  [...read(`../../../docs/guides/${guide}`).matchAll(/^```bash\n([^]*?)^```$/gm)].map(
    ([, commands]) => commands,
  );

const [setUp, ...studentCommands] = commandsOf('assignment.md');
const [gradingCommand, classCommand] = commandsOf('teaching.md');
const solution = read('assignment/solution.py');

function solutionWith(correct, faulty) {
  const parts = solution.split(correct);
  assert.equal(parts.length, 2, `The solution must contain exactly once: ${correct}`);
  return parts.join(faulty);
}

const ALL_PARTS = ['acceptor', 'cluster', 'leader', 'learner'];
const SUBMISSIONS = [
  { name: 'an empty file', source: '', failedParts: ALL_PARTS },
  {
    name: 'the skeleton',
    source: read('../../../docs/examples/assignment/paxos.py'),
    failedParts: ALL_PARTS,
    rule: 'progress',
  },
  {
    name: 'an acceptor that does not sync',
    source: solutionWith('votes)\n        self.disk.sync()', 'votes)'),
    failedParts: ['acceptor', 'cluster'],
    rule: 'promise-reports-highest-vote',
  },
  {
    name: 'a leader that adopts the lowest vote',
    source: solutionWith('max(reported', 'min(reported'),
    failedParts: ['cluster', 'leader'],
    rule: 'accept-takes-highest-vote',
  },
  {
    name: 'a leader that proposes without a quorum',
    source: solutionWith(
      'len(self.promises) < self.quorum',
      'len(self.promises) < self.quorum - 1',
    ),
    failedParts: ['cluster', 'leader'],
    rule: 'accept-has-quorum',
  },
  {
    name: 'a leader that never returns',
    source: solutionWith('self.promises[sender] = votes', 'while True: pass'),
    failedParts: ['cluster', 'leader'],
    reports: [
      /Step 3 did not return within 2 s:\n.*\n.*\n +3\. on_promise\(.*\n +paxos\.py:\d+: while/,
      /! +\d+\. deliver .*"promise"/,
    ],
  },
  {
    name: 'a file that exits',
    source: 'print("bye")\nraise SystemExit(0)',
    failedParts: ALL_PARTS,
    reports: [/1\. import paxos\.py\n +paxos\.py:2: .*\n.*\n +printed: bye/],
  },
  { name: 'the solution', source: solution, failedParts: [] },
];

function checkGrade(shell, { name, source, failedParts, rule, reports = [] }) {
  writeFileSync(join(shell.folder, '../submission/paxos.py'), source);
  const output = shell.run(gradingCommand, failedParts.length > 0 ? 1 : 0);
  const failures = [...output.matchAll(/^FAILED \S+::test_(?:vectors\[)?([a-z]+)/gm)];
  const actualParts = new Set(failures.map(([, part]) => part));
  assert.deepEqual(actualParts, new Set(failedParts), `${name}:\n${output}`);
  assert.doesNotMatch(output, /Undeclared ability|let the adapter|colocated|\d ended|leader-3\//);
  for (const report of reports) assert.match(output, report);
  if (rule === undefined) return;
  assert(output.includes(`[${rule}]`), `${name}:\n${output}`);
  assert.match(output, new RegExp(`^FAILED .*Violates .*${rule}`, 'm'));
}

/** The first three have a faulty leader. The rows follow from the guide's table of points. */
const CLASS = [
  {
    source: solutionWith('max(reported', 'min(reported'),
    row: /^25,pass,pass,fail,unsafe,.*accept-takes-highest-vote/,
  },
  {
    source: solutionWith(
      'self.highest_refusal = max(self.highest_refusal, promised)',
      '{}[sender]',
    ),
    row: /^35,pass,pass,fail,error,.*KeyError/,
  },
  {
    source: solutionWith('[] if self.request is None else self.prepare()', '[]'),
    row: /^45,pass,pass,fail,deviates,.*no request/,
  },
  { source: '', row: /^0,fail,fail,fail,error,/ },
  { source: solution, row: /^80,pass,pass,pass,conforms,/ },
];

function checkClassTable(shell) {
  const folder = join(shell.folder, '../submissions');
  mkdirSync(folder);
  for (const [index, { source }] of CLASS.entries())
    writeFileSync(join(folder, `${index}.py`), source);
  shell.run(classCommand);
  const table = readFileSync(join(shell.folder, 'grades.csv'), 'utf8');
  const rows = [...table.matchAll(/^\.\.\/submissions\/\d\.py,(.*)$/gm)];
  assert.equal(rows.length, CLASS.length, table);
  for (const [index, { row }] of CLASS.entries()) assert.match(rows[index][1], row);
}

const shell = new UserShell(newFolder());
copyFileSync(archive, join(shell.folder, basename(archive)));
mkdirSync(join(shell.folder, 'submission'));
const startFolder = shell.folder;
assert.match(shell.run(setUp), /^Created paxos-assignment\b.*\n$/);
assert.match(new UserShell(startFolder).run(setUp, 1), /paxos-assignment already exists/);
assert(existsSync(join(shell.folder, 'paxos.py')), "A second set-up must keep the student's work.");

runIfInstalled('the assignment', 'python3 -m pytest --version', () => {
  for (const submission of SUBMISSIONS) checkGrade(shell, submission);
  checkClassTable(shell);
  writeFileSync(join(shell.folder, 'paxos.py'), solution);
  // Grading has just run the slow cluster test on the solution.
  for (const command of studentCommands)
    shell.run(
      `PYTEST_ADDOPTS=--deselect=paxos-cluster/test_paxos_cluster.py::test_cluster ${command}`,
    );
});
