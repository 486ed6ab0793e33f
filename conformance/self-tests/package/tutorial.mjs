// Follows docs/tutorial.md in empty projects, and runs the generated CI jobs after each commit.
// Usage: node conformance/self-tests/package/tutorial.mjs PACKED.tgz [--write]. With --write, it updates the page's report.
//
// Each line of a `bash` block must exit with 0, or with 1 if it ends in "# fails". A `diff` block
// edits the program. A `text` block is the output of the preceding command.
import assert from 'node:assert/strict';
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { parse } from 'yaml';
import { applyDiff, newFolder, runIfInstalled, UserShell } from './user-shell.mjs';

const [archive, option] = process.argv.slice(2);
assert(
  archive !== undefined,
  'Usage: node conformance/self-tests/package/tutorial.mjs PACKED.tgz [--write]',
);
const pageUrl = new URL('../../../docs/tutorial.md', import.meta.url);
const page = readFileSync(pageUrl, 'utf8');
const [, installSection, pythonSection, goSection] = page.split(/^## (?=1\.|2\.|The same in Go)/m);

const PLANTED_RULE = 'accept-takes-highest-vote';
const EXIT_BAD_INPUT = 3;
/** The job's commands that would change this machine's toolchains. */
const TOOLCHAIN_SETUP = /^(?:apt-get|pip install|python3 -m venv) /;

function compareReport(shown, actual) {
  if (option === '--write')
    writeFileSync(
      pageUrl,
      page.replace(`text\n${shown}`, () => `text\n${actual}`),
    );
  else assert.equal(actual, shown, 'The report in docs/tutorial.md is outdated. Use --write.');
}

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
  let output = '';
  let commitCount = 0;
  const runLine = (line) => {
    if (line.startsWith('npm pack '))
      return copyFileSync(archive, join(shell.folder, basename(archive)));
    const mustFail = line.endsWith('# fails');
    output = shell.run(line, mustFail ? 1 : 0);
    if (mustFail) assert(output.includes(PLANTED_RULE), output);
    if (line.startsWith('git commit ')) checkJobs(++commitCount === 1);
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

  for (const [, kind, text] of (installSection + section).matchAll(/^```(\w+)\n([^]*?)^```$/gm)) {
    if (kind === 'bash') for (const line of text.trimEnd().split('\n')) runLine(line);
    else if (kind === 'diff') applyDiff(join(shell.folder, program), text);
    else if (kind === 'text') compareReport(text, output);
  }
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
    section: goSection,
    program: 'multipaxos.go',
    test: 'failover_test.go',
    removeCheckCall: "sed -i.bak '/paxostrace.Check(/d' failover_test.go",
  }).run('go vet ./...\ntest -z "$(gofmt -l *.go paxostrace)"'),
);
