import { spawnSync } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, test, vi } from 'vitest';
import { initProject as writeStarter } from '../../src/cli/init/init.js';
import { CLI_MAIN } from '../../src/testing/cli.js';
import { temporaryFolder } from '../../src/testing/temporary-folder.js';
import { paxosTrace, traceFolder } from '../starters/typescript/paxos-trace.js';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));

interface Project {
  readonly language: string;
  readonly files: Readonly<Record<string, string>>;
  /** A command that fails if the toolchain is missing, and the command that installs it. */
  readonly toolchain: readonly [command: string, install: string];
  /**
   * A shell command that the test runs instead of the last command that `paxcheck init` suggests.
   */
  readonly run?: string;
}

// Minimal stubs of the JUnit API that the Java starter project uses. They are needed because JUnit
// may not be installed and tests download nothing.
const JUNIT_STUBS = {
  'lib/Test.java':
    'package org.junit.jupiter.api; import java.lang.annotation.*; ' +
    '@Retention(RetentionPolicy.RUNTIME) public @interface Test {}',
  'lib/Run.java': `package paxostrace; public class Run { public static void main(String[] none) throws Throwable {
    for (var each : PaxosTraceTest.class.getDeclaredMethods()) if \
(each.isAnnotationPresent(org.junit.jupiter.api.Test.class)) { each.setAccessible(true); each.invoke(new PaxosTraceTest()); } } }`,
};

const PROJECTS: readonly Project[] = [
  {
    language: 'javascript',
    files: { 'package.json': '{}' },
    toolchain: ['node --version', 'apt-get install nodejs'],
  },
  {
    language: 'typescript',
    files: { 'package.json': '{"devDependencies":{"vitest":"4"}}' },
    toolchain: ['node --version', 'apt-get install nodejs'],
  },
  {
    language: 'python',
    files: {
      'pyproject.toml': '[tool.pytest.ini_options]\naddopts = ["--import-mode=importlib"]',
      'tests/__init__.py': '',
    },
    toolchain: ['pytest --version', 'pip install pytest'],
  },
  {
    language: 'go',
    files: { 'go.mod': 'module example.com/mine\n\ngo 1.18\n' },
    toolchain: ['go version', 'apt-get install golang-go'],
  },
  {
    language: 'rust',
    files: {
      'Cargo.toml': '[package]\nname = "mine"\nversion = "0.1.0"\nedition = "2021"\n',
      'src/lib.rs': 'pub mod paxos_trace;\n',
    },
    toolchain: ['cargo --version', 'apt-get install cargo'],
  },
  {
    language: 'java',
    files: { 'pom.xml': '<project/>', ...JUNIT_STUBS },
    toolchain: ['javac -version', 'apt-get install default-jdk-headless'],
    run: 'javac -Xlint:all -Werror -d out lib/*.java src/*/java/paxostrace/*.java && java -cp out paxostrace.Run',
  },
];

/** Runs a shell command as a user would, without the environment variables of this test run. */
function runShell(command: string): { status: number | null; output: string } {
  const env = Object.fromEntries(
    Object.entries(process.env).filter(
      ([name]) => !/^(VITEST|NODE_|npm_|TEST$|PAXCHECK)/.test(name),
    ),
  );
  const { status, stdout, stderr } = spawnSync(command, { shell: true, encoding: 'utf8', env });
  return { status, output: stdout + stderr };
}

async function initProject({
  language,
  files,
  run,
}: Project): Promise<{ test: string; command: string; traces: string }> {
  const dir = temporaryFolder(`${language}-`);
  for (const [file, text] of Object.entries(files)) {
    mkdirSync(join(dir, file, '..'), { recursive: true });
    writeFileSync(join(dir, file), text);
  }
  if (language === 'typescript')
    symlinkSync(join(ROOT, 'node_modules'), join(dir, 'node_modules'), 'junction');
  const outcome = await writeStarter({ dir, what: 'logs' });
  expect(outcome.language).toBe(language);
  // Both the paxcheck command and the trace folder have a space in their paths.
  const traces = join(dir, 'shared traces');
  const paxcheckMain = join(dir, 'pax check.mjs');
  writeFileSync(paxcheckMain, `import ${JSON.stringify(CLI_MAIN)};`);
  const commands = [
    ...outcome.next.slice(0, -1),
    // The JavaScript case keeps the PAXCHECK command that init suggests.
    ...(language === 'javascript' ? [] : [`export PAXCHECK='node "${paxcheckMain}"'`]),
    `export PAXCHECK_TRACES="${traces}"`,
    run ?? outcome.next.at(-1),
  ];
  return { test: outcome.written[1]!, command: commands.join(' && '), traces };
}

/**
 * Matches the source expression that selects which votes a promise reports, in the acceptor of each
 * starter project.
 */
const VOTE_FILTER_PATTERN = /(slot(?:\(\))? >= first|range\(first)/;

describe('the starter that paxcheck init writes, run with the suggested commands', () => {
  for (const project of PROJECTS) {
    const {
      language,
      toolchain: [tool, install],
    } = project;
    test.skipIf(runShell(tool).status !== 0)(
      `${language}: passes, and fails with a report if an acceptor forgets its votes (needs: ${install})`,
      async () => {
        const { test: file, command, traces } = await initProject(project);
        expect(existsSync(file)).toBe(true);
        expect(runShell(command)).toMatchObject({
          status: 0,
          output: expect.stringContaining('CONFORMS'),
        });
        const text = readFileSync(file, 'utf8');
        expect(text).toMatch(VOTE_FILTER_PATTERN);
        writeFileSync(file, text.replace(VOTE_FILTER_PATTERN, '$1 + 9'));
        const { status, output } = runShell(command);
        expect(status).not.toBe(0);
        expect(output).toContain('[promise-covers-slots] at n2 in slot 1');
        expect(readdirSync(traces).sort()).toEqual(['init-sample', 'init-sample-2']);
      },
    );
  }
});

test('traces of several tests in one folder are checked as separate runs', () => {
  const folder = temporaryFolder();
  vi.stubEnv('PAXCHECK_TRACES', folder);
  for (const name of ['same/name', 'same/name'])
    paxosTrace(traceFolder(name), 'n1', ['n1', 'n2', 'n3'])({
      kind: 'prepare',
      ballot: 1,
      from: 1,
    });
  vi.unstubAllEnvs();
  const { output } = runShell(`node "${CLI_MAIN}" check "${folder}"`);
  expect(output).toContain('\n2 traces: ');
});
