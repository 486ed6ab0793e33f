// Follows the example of docs/guides/trace-your-tests.md in empty projects, and runs the generated CI jobs after each commit.
// Usage: node conformance/self-tests/package/tracing-tutorial.mjs PACKED.tgz [--write]. With --write, it updates the page's report.

import assert from 'node:assert/strict';
import { copyFileSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { parse } from 'yaml';
import { followPage, readPage } from './tutorial-page.mjs';
import { newFolder, runIfInstalled, UserShell } from './user-shell.mjs';

const [archive] = process.argv.slice(2);
assert(
  archive !== undefined,
  'Usage: node conformance/self-tests/package/tracing-tutorial.mjs PACKED.tgz [--write]',
);
const page = 'docs/guides/trace-your-tests.md';
const [, projectSection, pythonSection, goSection] = readPage(page).split(
  /^###? (?=1\.|2\.|The same in Go|Set up)/m,
);

/** The tutorial links to these commands. */
const [installBlock] = /^```bash\nnpm pack [^]*?^```\n/m.exec(readPage('README.md'));

const block = (kind, ...lines) => ['```' + kind, ...lines, '```\n'].join('\n');
const goComparison = (sign) =>
  `\t\t\tif best, found := adopted[vote.Slot]; !found || vote.Ballot ${sign} best.Ballot {`;
/** The steps that the Go section gives in words. */
const goBugSteps =
  block('diff', `-${goComparison('>')}`, `+${goComparison('<')}`) +
  block('bash', 'go test ./...   # fails', 'git add .', 'git commit -m "Plant a bug"') +
  block('diff', `-${goComparison('<')}`, `+${goComparison('>')}`) +
  block('bash', 'go test -v ./...', 'git commit -am "Fix the bug"');

const PLANTED_RULE = 'accept-takes-highest-vote';
const EXIT_BAD_INPUT = 3;
/** The job's commands that would change this machine's Python. */
const TOOLCHAIN_SETUP = /^pip install /;

/** Returns the scripts of the GitHub job and the GitLab job. */
function jobScripts(shell, language) {
  const workflow = readFileSync(join(shell.folder, '.github/workflows/paxcheck.yml'), 'utf8');
  const { gitlab } = JSON.parse(
    shell.run(`npx paxcheck init --language ${language} --ci gitlab --json 2>/dev/null`),
  );
  return [
    parse(workflow).jobs.paxcheck.steps.at(-1).run.split('\n'),
    parse(gitlab).paxcheck.script,
  ].map((lines) => lines.filter((line) => !TOOLCHAIN_SETUP.test(line)).join('\n'));
}

/** Runs a job in a fresh clone of the project's last commit, after an optional change. */
function runJob(projectFolder, script, expectedStatus, change = 'true') {
  return new UserShell(newFolder()).run(
    `git clone --quiet "${projectFolder}" .\n${change}\n${script}`,
    expectedStatus,
  );
}

function followTutorial({ language, section, program, test, removeCheckCall }) {
  const shell = new UserShell(newFolder());
  let commitCount = 0;
  const runLine = (line, status) => {
    if (line.startsWith('npm pack '))
      return copyFileSync(archive, join(shell.folder, basename(archive)));
    const output = shell.run(line, status);
    if (status !== 0) assert(output.includes(PLANTED_RULE), output);
    if (line.startsWith('git commit ')) checkJobs(++commitCount === 1);
    return output;
  };
  const checkJobs = (hasBug) => {
    const [github, gitlab] = jobScripts(shell, language);
    if (hasBug) {
      assert.match(runJob(shell.folder, github, 1), new RegExp(PLANTED_RULE));
      // The job's own check must find the bug even if the test only writes the trace.
      assert.match(runJob(shell.folder, gitlab, 1, removeCheckCall), new RegExp(PLANTED_RULE));
    } else {
      runJob(shell.folder, github, 0);
      runJob(shell.folder, gitlab, EXIT_BAD_INPUT, `rm ${test}`);
    }
  };

  followPage({ page, text: projectSection + installBlock + section, shell, program, runLine });
  assert.equal(commitCount, 2, 'The tutorial must commit the bug and then the fix.');
  return shell;
}

runIfInstalled('the tutorial in Python', 'pytest --version && python3 -m pytest --version', () =>
  followTutorial({
    language: 'python',
    section: pythonSection,
    program: 'multipaxos.py',
    test: 'test_failover.py',
    removeCheckCall: "sed -i.bak '/^    check(/d' test_failover.py",
  }),
);
runIfInstalled('the tutorial in Go', 'go version', () =>
  followTutorial({
    language: 'go',
    section: goSection + goBugSteps,
    program: 'multipaxos.go',
    test: 'failover_test.go',
    removeCheckCall: "sed -i.bak '/paxostrace.Check(/d' failover_test.go",
  }).run('go vet ./...\ntest -z "$(gofmt -l *.go paxostrace)"'),
);
