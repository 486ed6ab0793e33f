import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { DriveOptions } from '../src/drive/drive.js';
import { driveCommandLine } from '../src/drive/drive.js';

const ROOT = fileURLToPath(new URL('..', import.meta.url));
const build = join(tmpdir(), `paxcheck-languages-${process.pid}`);

interface Language {
  readonly name: string;
  /** The tool that builds or runs it, and where it comes from. */
  readonly needs: readonly [command: string, option: string, install: string];
  /** Builds into the folder. */
  readonly build?: (file: string) => readonly string[];
  readonly file: string;
  /** The acceptor of a log. */
  readonly log: string;
  readonly run: (file: string) => readonly string[];
}

const tsc = join(ROOT, 'node_modules/typescript/bin/tsc');
/** The program made of this file: build/log-acceptor-c. */
const program = (file: string): string => join(build, basename(file).replace('.', '-'));

const LANGUAGES: readonly Language[] = [
  {
    name: 'C',
    file: 'c/acceptor.c',
    log: 'c/log-acceptor.c',
    needs: ['cc', '--version', 'apt-get install gcc'],
    build: (file) => ['cc', '-O2', '-Wall', '-Wextra', '-Werror', '-o', program(file), file],
    run: (file) => [program(file)],
  },
  {
    name: 'Go',
    file: 'go/acceptor.go',
    log: 'go/log-acceptor.go',
    needs: ['go', 'version', 'apt-get install golang-go'],
    build: (file) => ['go', 'build', '-o', program(file), file],
    run: (file) => [program(file)],
  },
  {
    name: 'Java',
    file: 'java/Acceptor.java',
    log: 'java/LogAcceptor.java',
    needs: ['javac', '-version', 'apt-get install default-jdk-headless'],
    build: (file) => ['javac', '-Xlint:all', '-Werror', '-d', build, file],
    run: (file) => ['java', '-cp', build, basename(file, '.java')],
  },
  {
    name: 'JavaScript',
    file: 'javascript/acceptor.mjs',
    log: 'javascript/log-acceptor.mjs',
    needs: ['node', '--version', 'apt-get install nodejs'],
    run: (file) => [process.execPath, file],
  },
  {
    name: 'Python',
    file: 'python/acceptor.py',
    log: 'python/log-acceptor.py',
    needs: ['python3', '--version', 'apt-get install python3'],
    run: (file) => ['python3', file],
  },
  {
    name: 'Rust',
    file: 'rust/acceptor.rs',
    log: 'rust/log-acceptor.rs',
    needs: ['rustc', '--version', 'apt-get install rustc'],
    build: (file) => ['rustc', '-O', '-D', 'warnings', '-o', program(file), file],
    run: (file) => [program(file)],
  },
  {
    name: 'TypeScript',
    file: 'typescript/acceptor.ts',
    log: 'typescript/log-acceptor.ts',
    needs: ['node', '--version', 'apt-get install nodejs'],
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
      build,
      file,
    ],
    run: (file) => [process.execPath, join(build, `${basename(file, '.ts')}.js`)],
  },
];

const isMissing = ({ needs: [command, option] }: Language): boolean =>
  spawnSync(command, [option]).status !== 0;

/** The command that starts this file of the language; builds it first, once. */
const built = new Set<string>();
function commandOf(language: Language, file: string): readonly string[] {
  const path = join(ROOT, 'conformance/adapters', file);
  if (language.build !== undefined && !built.has(file)) {
    const [command, ...args] = language.build(path) as [string, ...string[]];
    execFileSync(command, args, { cwd: ROOT, stdio: 'pipe' });
    built.add(file);
  }
  return language.run(path);
}

/** Sends these lines, one after the answer to the other, and kills the process: nothing but the folder is left of it. */
async function converse(
  [command, ...args]: readonly string[],
  lines: readonly object[],
): Promise<unknown[]> {
  const child = spawn(command!, args, { stdio: ['pipe', 'pipe', 'inherit'] });
  const answers: unknown[] = [];
  const output = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  for (const line of lines) {
    child.stdin.write(`${JSON.stringify(line)}\n`);
    answers.push(JSON.parse((await output.next()).value as string));
  }
  child.kill('SIGKILL');
  return answers;
}

const init = (dir: string) => ({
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

const small: DriveOptions = {
  timeout: 20_000,
  startTimeout: 40_000,
  length: 2,
  ballots: 2,
  walks: { count: 5, length: 24 },
};

describe.skipIf(process.env.PAXCHECK_SLOW === undefined)(
  'a complete acceptor in the standard library of each language (PAXCHECK_SLOW=1: they are built first)',
  () => {
    beforeAll(() => {
      mkdirSync(build);
    });
    afterAll(() => rmSync(build, { recursive: true, force: true }));

    for (const language of LANGUAGES) {
      const {
        name,
        needs: [, , install],
      } = language;
      const title = (claim: string): string => `${name}: ${claim} (needs: ${install})`;
      const missing = isMissing(language);

      // The verdicts on these two are in adapters.test.ts.
      if (!['JavaScript', 'Python'].includes(name))
        test.skipIf(missing)(
          title('conforms; each restart is a SIGKILL and a new process (A=3 B=2 V=2)'),
          async () => {
            const report = await driveCommandLine(commandOf(language, language.file), small);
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

      test.skipIf(missing)(
        title(
          'hands any JSON back as it came, also after a SIGKILL, and passes over fields, commands and messages that it does not know',
        ),
        async () => {
          const command = commandOf(language, language.file);
          const dirs = VALUES.map(() => mkdtempSync(join(build, 'disk "quoted" \\ é ')));
          const before = await converse(
            command,
            VALUES.flatMap((value, index) => [
              { ...init(dirs[index]!), later: { dir: '/', command: 'stop' } },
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
          expect(before).toEqual(
            VALUES.flatMap((value) => [
              { id: 1, ok: true },
              { id: 2, unsupported: true },
              { id: 3, unsupported: true },
              { id: 4, out: [{ kind: 'accepted', ballot: 12, value }] },
            ]),
          );
          const after = await converse(
            command,
            dirs.flatMap((dir) => [
              init(dir),
              { id: 2, command: 'deliver', message: { kind: 'prepare', ballot: 13 } },
              { id: 3, command: 'deliver', message: { kind: 'accept', ballot: 12, value: 'late' } },
            ]),
          );
          expect(after).toEqual(
            VALUES.flatMap((value) => [
              { id: 1, ok: true },
              { id: 2, out: [{ kind: 'promise', ballot: 13, votes: [{ ballot: 12, value }] }] },
              { id: 3, out: [{ kind: 'nack', ballot: 12, of: 'accept', promised: 13 }] },
            ]),
          );
        },
      );

      const isQuick = ['C', 'Python'].includes(name);
      test.skipIf(missing || (!isQuick && process.env.PAXCHECK_SLOW !== 'all'))(
        title('that of a log conforms with one slot and with two (A=3 B=2 V=2)'),
        async () => {
          const report = await driveCommandLine(commandOf(language, language.log), small);
          expect(report).toMatchObject({
            verdict: 'conforms',
            slots: 1,
            besides: { verdict: 'conforms', slots: 2 },
          });
        },
      );

      test.skipIf(missing)(
        title(
          'that of a log has its votes, promise and floor after a SIGKILL, and does not vote in a slot that it has trimmed',
        ),
        async () => {
          const command = commandOf(language, language.log);
          const dir = mkdtempSync(join(build, 'log-'));
          const votes = VALUES.map((value, index) => ({ slot: index + 1, ballot: 12, value }));
          const deliver = (message: object) => ({ id: 2, command: 'deliver', message });
          const decided = (slot: number) => ({
            id: 3,
            command: 'decided',
            slot,
            value: VALUES[slot - 1],
          });
          const before = await converse(command, [
            init(dir),
            ...votes.map((vote) => deliver({ later: [{ slot: 1 }], kind: 'accept', ...vote })),
            decided(2),
            decided(1),
          ]);
          expect(before).toEqual([
            { id: 1, ok: true },
            ...votes.map((vote) => ({ id: 2, out: [{ kind: 'accepted', ...vote }] })),
            { id: 3, out: [] },
            { id: 3, out: [] },
          ]);
          const after = await converse(command, [
            init(dir),
            deliver({ kind: 'accept', slot: 2, ballot: 11, value: 'late' }),
            deliver({ kind: 'accept', slot: 1, ballot: 12, value: 'x' }),
            deliver({ kind: 'prepare', ballot: 13 }),
          ]);
          const nack = (ballot: number) => ({
            id: 2,
            out: [{ kind: 'nack', ballot, of: 'accept', promised: 12 }],
          });
          expect(after).toEqual([
            { id: 1, ok: true },
            nack(11),
            nack(12),
            { id: 2, out: [{ kind: 'promise', ballot: 13, votes: votes.slice(1), floor: 2 }] },
          ]);
        },
      );
    }
  },
);
