import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { beforeAll, describe, expect, test } from 'vitest';
import { LineBuffer, escapeLineSeparators } from '../../src/drive/adapter/line-buffer.js';
import { type DriveOptions, driveCommandLine } from '../../src/drive/drive.js';
import { temporaryFolder } from '../../src/testing/temporary-folder.js';
import { OTHER_LOCALE_ENV } from './hosts/locale.js';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));
const buildDir = temporaryFolder();

interface Language {
  readonly name: string;
  /**
   * The command and option that check whether the language's toolchain is installed, and the
   * command that installs the toolchain.
   */
  readonly toolchain: readonly [command: string, option: string, install: string];
  /** Returns the command that compiles the file into the build folder. */
  readonly build?: (file: string) => readonly string[];
  readonly file: string;
  /** The source file of the Multi-Paxos acceptor. */
  readonly multiPaxosFile: string;
  readonly run: (file: string) => readonly string[];
}

const tsc = join(ROOT, 'node_modules/typescript/bin/tsc');
/** Returns the path of the executable built from a source file, such as build/log-acceptor-c. */
const executableOf = (file: string): string => join(buildDir, basename(file).replace('.', '-'));

const LANGUAGES: readonly Language[] = [
  {
    name: 'C',
    file: 'c/acceptor.c',
    multiPaxosFile: 'c/log-acceptor.c',
    toolchain: ['cc', '--version', 'apt-get install gcc'],
    build: (file) => ['cc', '-O2', '-Wall', '-Wextra', '-Werror', '-o', executableOf(file), file],
    run: (file) => [executableOf(file)],
  },
  {
    name: 'Go',
    file: 'go/acceptor.go',
    multiPaxosFile: 'go/log-acceptor.go',
    toolchain: ['go', 'version', 'apt-get install golang-go'],
    build: (file) => ['go', 'build', '-o', executableOf(file), file],
    run: (file) => [executableOf(file)],
  },
  {
    name: 'Java',
    file: 'java/Acceptor.java',
    multiPaxosFile: 'java/LogAcceptor.java',
    toolchain: ['javac', '-version', 'apt-get install default-jdk-headless'],
    build: (file) => ['javac', '-Xlint:all', '-Werror', '-d', buildDir, file],
    run: (file) => ['java', '-cp', buildDir, basename(file, '.java')],
  },
  {
    name: 'JavaScript',
    file: 'javascript/acceptor.mjs',
    multiPaxosFile: 'javascript/log-acceptor.mjs',
    toolchain: ['node', '--version', 'apt-get install nodejs'],
    run: (file) => [process.execPath, file],
  },
  {
    name: 'Python',
    file: 'python/acceptor.py',
    multiPaxosFile: 'python/log-acceptor.py',
    toolchain: ['python3', '--version', 'apt-get install python3'],
    run: (file) => ['python3', file],
  },
  {
    name: 'Rust',
    file: 'rust/acceptor.rs',
    multiPaxosFile: 'rust/log-acceptor.rs',
    toolchain: ['rustc', '--version', 'apt-get install rustc'],
    build: (file) => ['rustc', '-O', '-D', 'warnings', '-o', executableOf(file), file],
    run: (file) => [executableOf(file)],
  },
  {
    name: 'TypeScript',
    file: 'typescript/acceptor.ts',
    multiPaxosFile: 'typescript/log-acceptor.ts',
    toolchain: ['node', '--version', 'apt-get install nodejs'],
    build: (file) => [
      process.execPath,
      tsc,
      '--ignoreConfig',
      '--target',
      'es2022',
      '--module',
      'nodenext',
      '--types',
      'node',
      '--outDir',
      buildDir,
      file,
    ],
    run: (file) => [process.execPath, join(buildDir, `${basename(file, '.ts')}.js`)],
  },
];

const isMissing = ({ toolchain: [command, option] }: Language): boolean =>
  spawnSync(command, [option]).status !== 0;

/** The source files that have been compiled already. */
const compiledFiles = new Set<string>();
/** Returns the command that runs an adapter, compiling it on first use. */
function commandOf(language: Language, file: string): readonly string[] {
  const path = join(ROOT, 'conformance/adapters', file);
  if (language.build !== undefined && !compiledFiles.has(file)) {
    const [command, ...args] = language.build(path) as [string, ...string[]];
    execFileSync(command, args, { cwd: ROOT, stdio: 'pipe' });
    compiledFiles.add(file);
  }
  return language.run(path);
}

/**
 * Starts an adapter, sends the commands one at a time and returns the answers. It then kills the
 * adapter process, so that only the state on disk survives.
 */
async function exchangeAndKill(
  [command, ...args]: readonly string[],
  lines: readonly object[],
): Promise<unknown[]> {
  const child = spawn(command!, args, {
    env: OTHER_LOCALE_ENV,
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  const answers: unknown[] = [];
  const output = new LineBuffer();
  child.stdout.on('data', (chunk: Buffer) => output.push(chunk));
  for (const line of lines) {
    child.stdin.write(escapeLineSeparators(`${JSON.stringify(line)}\n`));
    while (!output.hasLine) await once(child.stdout, 'data');
    answers.push(JSON.parse(output.shift()!.toString()));
  }
  child.kill('SIGKILL');
  return answers;
}

const initCommand = (dir: string) => ({
  id: 1,
  command: 'init',
  node: 'a1',
  nodes: ['a1', 'a2', 'a3'],
  role: 'acceptor',
  quorums: { kind: 'majority' },
  ballots: { kind: 'integer' },
  dir,
  seed: 1,
});

const canTrace: boolean = spawnSync('strace', ['true']).status === 0;

function syncsItsPromise(command: readonly string[], group: string | undefined): boolean {
  const lines = [
    initCommand(temporaryFolder()),
    { id: 2, command: 'deliver', message: { kind: 'prepare', ballot: 1 } },
  ];
  const { stdout, stderr } = spawnSync('strace', ['-f', '-e', 'fsync', ...command], {
    input: lines.map((line) => `${JSON.stringify(line)}\n`).join(''),
    env: { ...process.env, PAXCHECK_GROUP: group },
    encoding: 'utf8',
  });
  expect(stdout).toContain('"promise"');
  return stderr.includes('fsync(');
}

const VALUES = [
  'x',
  '',
  null,
  0,
  -1.5e3,
  true,
  [],
  {},
  [[], {}],
  ['[', ']', '{'],
  { ballot: 9, value: 'q', kind: 'prepare', a: { b: [1, { c: '}]' }] } },
  '\\',
  'a"b\\',
  '\\"',
  '{"kind":"accept","ballot":7}',
  'é漢\u2028😀',
  'line\nfeed\ttab',
  'x'.repeat(200_000),
];

const twoBallotOptions: DriveOptions = {
  timeout: 20_000,
  startTimeout: 40_000,
  length: 2,
  ballots: 2,
  walks: { count: 5, length: 24 },
};

describe('the example acceptor in each language (built first)', () => {
  beforeAll(() => {});

  for (const language of LANGUAGES) {
    const {
      name,
      toolchain: [, , install],
    } = language;
    const title = (behaviour: string): string => `${name}: ${behaviour} (needs: ${install})`;
    const isToolMissing = isMissing(language);

    // JavaScript and Python are skipped here, because adapters.integration.test.ts already checks
    // their verdicts.
    if (!['JavaScript', 'Python'].includes(name))
      test.skipIf(isToolMissing)(
        title('conforms, with a SIGKILL and a new process for each restart (A=3 B=2 V=2)'),
        async () => {
          const report = await driveCommandLine(
            commandOf(language, language.file),
            twoBallotOptions,
          );
          expect(report).toMatchObject({
            verdict: 'conforms',
            bounds: {
              restarts: 'kill',
              restartLength: 3,
              learnedStates: 5,
              safeAtAnyLength: true,
            },
          });
          expect(report.rules.filter(({ result }) => result !== 'kept')).toEqual([]);
        },
      );

    test.skipIf(isToolMissing)(
      title('preserves any JSON value across a SIGKILL, and ignores unknown input'),
      async () => {
        const command = commandOf(language, language.file);
        const dirs = VALUES.map(() => temporaryFolder('disk "quoted" \\ é '));
        const answersBeforeKill = await exchangeAndKill(
          command,
          VALUES.flatMap((value, index) => [
            { ...initCommand(dirs[index]!), later: { dir: '/', command: 'stop' } },
            { id: 2, command: 'unheard-of', message: { kind: 'prepare', ballot: 999 } },
            { id: 3, command: 'deliver', message: { kind: 'unheard-of', ballot: 999 } },
            {
              id: 4,
              command: 'deliver',
              message: {
                later: [{ kind: 'prepare', ballot: 999 }],
                kind: 'accept',
                ballot: 12,
                value,
              },
            },
          ]),
        );
        expect(answersBeforeKill).toEqual(
          VALUES.flatMap((value) => [
            { id: 1, ok: true },
            { id: 2, unsupported: true },
            { id: 3, unsupported: true },
            { id: 4, out: [{ kind: 'accepted', ballot: 12, value }] },
          ]),
        );
        const answersAfterKill = await exchangeAndKill(
          command,
          dirs.flatMap((dir) => [
            initCommand(dir),
            { id: 2, command: 'deliver', message: { kind: 'prepare', ballot: 13 } },
            { id: 3, command: 'deliver', message: { kind: 'accept', ballot: 12, value: 'late' } },
          ]),
        );
        expect(answersAfterKill).toEqual(
          VALUES.flatMap((value) => [
            { id: 1, ok: true },
            { id: 2, out: [{ kind: 'promise', ballot: 13, votes: [{ ballot: 12, value }] }] },
            { id: 3, out: [{ kind: 'nack', ballot: 12, of: 'accept', promised: 13 }] },
          ]),
        );
      },
    );

    test.skipIf(isToolMissing || !canTrace).each([language.file, language.multiPaxosFile])(
      '%s syncs unless paxcheck started it (needs: apt-get install strace)',
      (file) => {
        expect(syncsItsPromise(commandOf(language, file), undefined)).toBe(true);
        expect(syncsItsPromise(commandOf(language, file), 'group')).toBe(false);
      },
    );

    const runsFast = ['C', 'Python'].includes(name);
    test.skipIf(isToolMissing || (!runsFast && process.env.PAXCHECK_SLOW !== 'all'))(
      title('the Multi-Paxos acceptor conforms with one and two slots (A=3 B=2 V=2)'),
      async () => {
        const report = await driveCommandLine(
          commandOf(language, language.multiPaxosFile),
          twoBallotOptions,
        );
        expect(report).toMatchObject({
          verdict: 'conforms',
          slots: 1,
          besides: { verdict: 'conforms', slots: 2 },
        });
      },
    );

    test.skipIf(isToolMissing)(
      title('the Multi-Paxos acceptor survives a SIGKILL and refuses trimmed slots'),
      async () => {
        const command = commandOf(language, language.multiPaxosFile);
        const dir = temporaryFolder();
        const votes = VALUES.map((value, index) => ({ slot: index + 1, ballot: 12, value }));
        const deliver = (message: object) => ({ id: 2, command: 'deliver', message });
        const decidedCommand = (slot: number) => ({
          id: 3,
          command: 'decided',
          slot,
          value: VALUES[slot - 1],
        });
        const answersBeforeKill = await exchangeAndKill(command, [
          initCommand(dir),
          ...votes.map((vote) => deliver({ later: [{ slot: 1 }], kind: 'accept', ...vote })),
          decidedCommand(2),
          decidedCommand(1),
        ]);
        expect(answersBeforeKill).toEqual([
          { id: 1, ok: true },
          ...votes.map((vote) => ({ id: 2, out: [{ kind: 'accepted', ...vote }] })),
          { id: 3, out: [] },
          { id: 3, out: [] },
        ]);
        const answersAfterKill = await exchangeAndKill(command, [
          initCommand(dir),
          deliver({ kind: 'accept', slot: 2, ballot: 11, value: 'late' }),
          deliver({ kind: 'accept', slot: 1, ballot: 12, value: 'x' }),
          deliver({ kind: 'prepare', ballot: 13 }),
        ]);
        const nack = (ballot: number) => ({
          id: 2,
          out: [{ kind: 'nack', ballot, of: 'accept', promised: 12 }],
        });
        expect(answersAfterKill).toEqual([
          { id: 1, ok: true },
          nack(11),
          nack(12),
          { id: 2, out: [{ kind: 'promise', ballot: 13, votes: votes.slice(1), floor: 2 }] },
        ]);
      },
    );
  }
});
