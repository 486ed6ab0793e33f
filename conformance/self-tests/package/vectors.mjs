// Runs `paxcheck init --vectors` and the commands that it prints in a new project for each language.
// Then adds the runner's fixture test, and runs the language's static checks in the same project, so
// that nothing is compiled twice. Then plants a bug in the example, which the test must report.
// Finally replaces the vectors with those of a model, whose unfilled adapter must fail the test.
// Usage: node conformance/self-tests/package/vectors.mjs PAXCHECK [LANGUAGE...]

import assert from 'node:assert/strict';
import { existsSync, readFileSync, readdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { basename, delimiter, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { applyDiff, newFolder, runIfInstalled, UserShell } from './user-shell.mjs';

const [paxcheck, ...requestedLanguages] = process.argv.slice(2);
assert(
  paxcheck !== undefined,
  'Usage: node conformance/self-tests/package/vectors.mjs PAXCHECK [LANGUAGE...]',
);
const root = fileURLToPath(new URL('../../..', import.meta.url));
const vectorIds = readdirSync(`${root}traces/vectors`, { recursive: true })
  .filter((name) => name.endsWith('.json') && !/^(fixtures|schema)\//.test(name))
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
  shell.run('cp "$SOURCE/example.ts" vector-tests');
}

const PLANTED_BUG_FILE = 'paxos-vectors/colocated/node-3.json';

/**
 * Plants the bug and removes the ability `retry`. The test must fail, and must name the failing
 * case, its steps in words, the violated rule and the undeclared ability.
 */
function checkFailureReport(shell, testCommand, { adapter, example, plantedBug }) {
  const read = (file) => readFileSync(join(shell.folder, file), 'utf8');
  applyDiff(join(shell.folder, example), plantedBug);
  writeFileSync(join(shell.folder, adapter), read(adapter).replace(/["']retry["'],/, ''));
  // The other files would only cost time.
  shell.run(`find paxos-vectors -name '*.json' ! -path ${PLANTED_BUG_FILE} -delete`);
  const output = shell.run(`${testCommand} || echo 'The test failed.'`);

  const { id, rules, abilities } = JSON.parse(read(PLANTED_BUG_FILE));
  for (const expected of ['The test failed.', `${id}/`, 'crash and restart', abilities.retry])
    assert(output.includes(expected), `The output lacks "${expected}":\n${output}`);
  const ruleLines = Object.entries(rules).map(([rule, sentence]) => `[${rule}] ${sentence}`);
  assert(
    ruleLines.some((line) => output.includes(line)),
    `The output names no rule:\n${output}`,
  );
}

/** The adapter for a model must compile without the example, and must say what to fill in. */
function checkModelAdapter(shell, initCommand, { vectors, written }) {
  for (const path of [vectors, ...written])
    rmSync(join(shell.folder, path), { recursive: true, force: true });
  shell.run('cp "$ROOT/docs/examples/paxos-variant.ts" model.mts');
  const { next, adapter } = JSON.parse(
    shell.run(`${initCommand} --module model.mts --param syncPromises=true`),
  );
  const output = shell.run(`${next.at(-1)} || echo 'The test failed.'`);
  // A compiler's error could quote the template's line, but would not name a case or a file's id.
  const expected = [
    /The test failed\./,
    new RegExp(`fill in .* in ${basename(adapter)}`, 'i'),
    /\ba1\b/,
  ];
  for (const pattern of expected) assert.match(output, pattern);
}

const pythonTools = newFolder();
const TSC_OPTIONS =
  '--noEmit --strict --erasableSyntaxOnly --skipLibCheck --module nodenext --types node';

/**
 * For each language: a `probe` that fails if a tool is unavailable, the project's `files`, and shell
 * scripts that run before `init` and after its test. $SOURCE is the runner's folder in the checkout.
 * `plantedBug` is a diff for the `example`, after which the colocated node loses its own promise
 * and votes in a restart.
 */
const PROJECTS = {
  typescript: {
    probe: 'node --version',
    needsNode: true,
    files: { 'package.json': '{"type":"module","devDependencies":{"vitest":"*"}}' },
    prepare: 'ln -s "$ROOT/node_modules" node_modules',
    // `npm run lint` and `npm run format:check` cover this folder.
    checks: `cp "$SOURCE/fixtures.test.ts" vector-tests
      npx vitest run fixtures
      npx tsc ${TSC_OPTIONS} vector-tests/*.ts`,
    finalCheck: checkGuide,
    adapter: 'vector-tests/adapter.ts',
    example: 'vector-tests/example.ts',
    plantedBug: `-    this.acceptor = new Acceptor(disk);
+    this.acceptor = new Acceptor(new Disk());
`,
  },
  python: {
    // The versions are pinned, because new releases format and lint differently.
    probe: `python3 -m venv --without-pip "${pythonTools}" && python3 -m pip --python "${pythonTools}" install --no-compile pytest ruff~=0.17.8 mypy~=2.5.0`,
    files: { 'pytest.ini': '[pytest]\n' },
    prepare: `. "${pythonTools}/bin/activate"
      export MYPY_CACHE_DIR="$PWD/.mypy_cache"`,
    checks: `cd tests/paxos_vectors
      cp "$SOURCE/check_runner.py" "$SOURCE/pyproject.toml" .
      cp "$ROOT"/docs/examples/epaxos-replica/replica.py .
      cp "$ROOT"/docs/examples/epaxos-replica/paxos_adapter.py replica_adapter.py
      python3 -m pytest check_runner.py
      ruff format --check .
      ruff check .
      mypy --strict .
      rm check_runner.py pyproject.toml # They would replace the project's own test.

      mkdir ../../tutorial
      cd ../../tutorial
      cp "$ROOT"/docs/examples/tutorial/python/*.py .
      files=$(ls *.py)
      # The tutorial imports the trace logger, which has no type annotations.
      cp "$ROOT/conformance/starters/python/paxos_trace.py" .
      ruff format --check $files
      ruff check $files
      mypy --strict --follow-imports=silent --untyped-calls-exclude=paxos_trace $files`,
    adapter: 'tests/paxos_vectors/paxos_adapter.py',
    example: 'tests/paxos_vectors/paxos_example.py',
    plantedBug: `-        self.acceptor = Acceptor(leader.disk)
+        self.acceptor = Acceptor(Disk())
`,
  },
  go: {
    probe: 'go version',
    files: { 'go.mod': 'module example.org/mine\n\ngo 1.21\n' },
    checks: `cp "$SOURCE/runner_test.go" paxosvectors
      go test -skip '^TestVectors$' ./...
      go vet ./...
      test -z "$(gofmt -l . | tee /dev/stderr)"`,
    adapter: 'paxosvectors/adapter.go',
    example: 'paxosvectors/example.go',
    plantedBug: `-\treturn &colocatedNode{name, &l, newAcceptor(l.disk), newLearner(l.quorum)}
+\treturn &colocatedNode{name, &l, newAcceptor(&disk{}), newLearner(l.quorum)}
`,
  },
  rust: {
    probe: 'cargo --version && cargo fmt --version && cargo clippy --version',
    // As the compiler's wrapper, Clippy needs no second pass over the dependencies.
    prepare: `export RUSTC_WORKSPACE_WRAPPER=clippy-driver RUSTFLAGS='-D warnings'
      export CARGO_PROFILE_DEV_DEBUG=false CARGO_INCREMENTAL=0
      cargo init --lib --name mine --edition 2018 --vcs none`,
    checks: `cp "$SOURCE/tests/fixtures.rs" tests
      cargo test --test fixtures
      cargo fmt --check
      for edition in 2024 2021 2018; do
        sed -i.old "s/^edition = .*/edition = '$edition'/" Cargo.toml
        cargo check --test paxos_vectors
      done`,
    adapter: 'tests/paxos_vectors/adapter.rs',
    example: 'tests/paxos_vectors/example.rs',
    plantedBug: `-        self.acceptor.restart();
+        self.acceptor = Acceptor::default();
`,
  },
  java: {
    probe: 'mvn --version && javac -version',
    // This pom.xml has the dependencies that `init` names. The fixture test is copied early, so that
    // the first test command compiles it too.
    prepare: `# Short runs need no optimizing JIT and no concurrent garbage collector.
      export JAVA_TOOL_OPTIONS="$JAVA_TOOL_OPTIONS -XX:TieredStopAtLevel=1 -XX:+UseSerialGC"
      cp "$SOURCE/pom.xml" .
      mkdir .mvn
      echo -DforkCount=0 > .mvn/maven.config # The tests run in Maven's own JVM.
      mkdir -p src/test/java/paxosvectors
      cp "$SOURCE/src/test/java/paxosvectors/RunnerTest.java" src/test/java/paxosvectors`,
    checks: 'mvn --batch-mode spotless:check checkstyle:check surefire:test -Dtest=RunnerTest',
    // No bug is planted, because a third Maven run would take longer than all of Go's checks.
  },
};

function testProject(language) {
  const {
    needsNode,
    files = {},
    prepare = '',
    checks,
    finalCheck,
    plantedBug,
  } = PROJECTS[language];
  const folder = newFolder();
  const shell = new UserShell(folder);
  shell.env = { ...shell.env, ROOT: root, SOURCE: `${root}conformance/vectors/${language}` };
  for (const [file, text] of Object.entries(files)) writeFileSync(join(folder, file), text);
  const pathWithNode = shell.env.PATH;
  if (!needsNode) shell.env.PATH = pathWithoutNode;
  shell.run(prepare);

  const initCommand = `PATH="${pathWithNode}" "${resolve(paxcheck)}" init --vectors --json 2>/dev/null`;
  const result = JSON.parse(shell.run(initCommand));
  assert.equal(result.language, language);
  writeFileSync(join(shell.folder, result.vectors, '._from-macos.json'), '\0');
  if (!needsNode) shell.run('command -v node', 1);
  const output = shell.run(result.next.join('\n'));
  for (const id of vectorIds)
    assert.match(output, new RegExp(`(?<![-/])\\b${id}: [1-9]\\d* completed, .* 0 failed`));

  shell.run(`export PAXOS_VECTOR_FIXTURES="$ROOT/traces/vectors/fixtures"\n${checks}`);
  shell.folder = folder;
  const testCommand = result.next.at(-1);
  finalCheck?.(shell, testCommand);
  if (plantedBug) checkFailureReport(shell, testCommand, PROJECTS[language]);
  checkModelAdapter(shell, initCommand, result);
}

for (const language of requestedLanguages.length > 0 ? requestedLanguages : Object.keys(PROJECTS))
  runIfInstalled(`the ${language} runner`, PROJECTS[language].probe, () => testProject(language));
