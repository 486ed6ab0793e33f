// Runs `paxcheck init --vectors` and the commands that it prints in a new project for each language.
// Then adds the runner's fixture test, and runs the language's static checks in the same project, so
// that nothing is compiled twice. Usage: node .ci/vectors.mjs PAXCHECK [LANGUAGE...]
import assert from 'node:assert/strict';
import { existsSync, readFileSync, readdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { delimiter, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { applyDiff, newFolder, runIfInstalled, UserShell } from './user-shell.mjs';

const [paxcheck, ...requestedLanguages] = process.argv.slice(2);
assert(paxcheck !== undefined, 'Usage: node .ci/vectors.mjs PAXCHECK [LANGUAGE...]');
const root = fileURLToPath(new URL('..', import.meta.url));
const vectorIds = readdirSync(`${root}traces/vectors`)
  .filter((name) => name.endsWith('.json'))
  .map((name) => name.replace(/\.json$/, ''));

const NODE_PROGRAMS = ['node', 'nodejs', 'npm', 'npx'];

/** Returns the folder, or a folder of links to its other programs if it contains Node. */
function withoutNode(folder) {
  if (!NODE_PROGRAMS.some((name) => existsSync(join(folder, name)))) return folder;
  const links = newFolder();
  for (const name of readdirSync(folder))
    if (!NODE_PROGRAMS.includes(name)) symlinkSync(resolve(folder, name), join(links, name));
  return links;
}

const pathWithoutNode = process.env.PATH.split(delimiter).map(withoutNode).join(delimiter);

/** The failure that the guide shows must be the one that its planted bug causes. */
function checkGuide(shell, testCommand) {
  const guide = readFileSync(`${root}docs/guides/test-vectors.md`, 'utf8');
  const [, diff, failure] = /```diff\n([^]*?)```\n\n```text\n([^]*?)```/.exec(guide);
  applyDiff(join(shell.folder, 'vector-tests/example.ts'), diff);
  const output = shell.run(`${testCommand} --testNamePattern '^acceptor$'`, 1);
  assert(output.includes(failure), `docs/guides/test-vectors.md is outdated:\n${output}`);
}

const pythonTools = newFolder();
const TSC_OPTIONS =
  '--noEmit --strict --erasableSyntaxOnly --skipLibCheck --module nodenext --types node';

/**
 * For each language: a `probe` that fails if a tool is unavailable, the project's `files`, and shell
 * scripts that run before `init` and after its test. $SOURCE is the runner's folder in the checkout.
 */
const PROJECTS = {
  typescript: {
    probe: 'node --version',
    needsNode: true,
    files: { 'package.json': '{"type":"module","devDependencies":{"vitest":"*"}}' },
    prepare: 'ln -s "$ROOT/node_modules" node_modules',
    // `npm run lint` covers this folder.
    checks: `cp "$SOURCE/fixtures.test.ts" vector-tests
      npx vitest run fixtures
      npx prettier --check "$SOURCE"
      npx tsc ${TSC_OPTIONS} vector-tests/*.ts`,
    finalCheck: checkGuide,
  },
  python: {
    // The versions are pinned, because new releases format and lint differently.
    probe: `python3 -m venv "${pythonTools}" && "${pythonTools}/bin/pip" install --no-compile pytest ruff~=0.17.8 mypy~=2.5.0`,
    files: { 'pytest.ini': '[pytest]\n' },
    prepare: `. "${pythonTools}/bin/activate"`,
    checks: `cd tests/paxos_vectors
      cp "$SOURCE/check_runner.py" "$SOURCE/pyproject.toml" .
      python3 -m pytest check_runner.py
      ruff format --check .
      ruff check .
      mypy --strict .

      mkdir ../../tutorial
      cd ../../tutorial
      cp "$ROOT"/docs/examples/tutorial/python/*.py .
      files=$(ls *.py)
      # The tutorial imports the trace logger, which has no type annotations.
      cp "$ROOT/conformance/starters/python/paxos_trace.py" .
      ruff format --check $files
      ruff check $files
      mypy --strict --follow-imports=silent --untyped-calls-exclude=paxos_trace $files`,
  },
  go: {
    probe: 'go version',
    files: { 'go.mod': 'module example.org/mine\n\ngo 1.21\n' },
    checks: `cp "$SOURCE/runner_test.go" paxosvectors
      go test -skip '^TestVectors$' ./...
      go vet ./...
      test -z "$(gofmt -l . | tee /dev/stderr)"`,
  },
  rust: {
    probe: 'cargo --version && cargo fmt --version && cargo clippy --version',
    prepare: 'cargo init --lib --name mine --edition 2021 --vcs none',
    checks: `cp "$SOURCE/tests/fixtures.rs" tests
      cargo test --test fixtures
      cargo fmt --check
      cargo clippy --all-targets -- -D warnings`,
  },
  java: {
    probe: 'mvn --version && javac -version',
    // This pom.xml has the dependencies that `init` names. The fixture test is copied early, so that
    // the first test command compiles it too.
    prepare: `export MAVEN_OPTS="$MAVEN_OPTS -XX:TieredStopAtLevel=1" # Short runs need no optimizing JIT.
      cp "$SOURCE/pom.xml" .
      mkdir -p src/test/java/paxosvectors
      cp "$SOURCE/src/test/java/paxosvectors/RunnerTest.java" src/test/java/paxosvectors`,
    checks: 'mvn --batch-mode spotless:check checkstyle:check surefire:test -Dtest=RunnerTest',
  },
};

function testProject(language) {
  const { needsNode, files = {}, prepare = '', checks, finalCheck } = PROJECTS[language];
  const shell = new UserShell(newFolder());
  shell.env = { ...shell.env, ROOT: root, SOURCE: `${root}conformance/vectors/${language}` };
  for (const [file, text] of Object.entries(files)) writeFileSync(join(shell.folder, file), text);
  const pathWithNode = shell.env.PATH;
  if (!needsNode) shell.env.PATH = pathWithoutNode;
  shell.run(prepare);

  const result = JSON.parse(
    shell.run(`PATH="${pathWithNode}" "${resolve(paxcheck)}" init --vectors --json 2>/dev/null`),
  );
  assert.equal(result.language, language);
  if (!needsNode) shell.run('command -v node', 1);
  const output = shell.run(result.next.join('\n'));
  for (const id of vectorIds)
    assert.match(output, new RegExp(`(?<!-)\\b${id}: [1-9]\\d* completed, .* 0 failed`));

  shell.run(`export PAXOS_VECTOR_FIXTURES="$ROOT/traces/vectors/fixtures"\n${checks}`);
  finalCheck?.(shell, result.next.at(-1));
}

for (const language of requestedLanguages.length > 0 ? requestedLanguages : Object.keys(PROJECTS))
  runIfInstalled(`the ${language} runner`, PROJECTS[language].probe, () => testProject(language));
