import { spawnSync } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { bundled } from '../../../.ci/bundled.mjs';

/** Each starts the command many times: seconds that npm test does without. */
const SLOW = process.env.PAXCHECK_SLOW !== undefined;

let folder = '';
/** A leader chooses x in slot 0 and y in slot 1; then a1 forgets its vote in slot 1. */
const NODES: Readonly<Record<string, readonly object[]>> = {
  a1: [
    { kind: 'promise', ballot: 1, votes: [] },
    { kind: 'accepted', slot: 0, ballot: 1, value: 'x', 'x-more': [1] },
    { kind: 'accepted', slot: 1, ballot: 1, value: 'y', loc: 'a.go:7' },
    { kind: 'promise', ballot: 2, votes: [{ slot: 0, ballot: 1, value: 'x' }] },
  ],
  a2: [
    { kind: 'promise', ballot: 1, votes: [] },
    { kind: 'accepted', slot: 1, ballot: 1, value: 'y' },
    { kind: 'accepted', slot: 0, ballot: 1, value: 'x' },
  ],
  p1: [
    { kind: 'prepare', ballot: 1 },
    { kind: 'accept', slot: 0, ballot: 1, value: 'x' },
    { kind: 'accept', slot: 1, ballot: 1, value: 'y' },
  ],
  p2: [{ kind: 'prepare', ballot: 2 }],
};
const HEADER = {
  format: 'paxos-trace',
  version: '1.0',
  profile: 'multi',
  quorums: { kind: 'majority' },
  ballots: { kind: 'integer' },
  order: 'per-node',
  durable: 'before-send',
  source: { implementation: 'by hand' },
  nodes: [
    ...['a1', 'a2', 'a3'].map((id) => ({ id, roles: ['acceptor'] })),
    ...['p1', 'p2'].map((id) => ({ id, roles: ['leader'] })),
  ],
  complete: ['prepare', 'promise', 'accept', 'accepted'],
};
const textOf = (at: string): string =>
  [HEADER, ...NODES[at]!.map((event, i) => ({ at, i, ...event }))]
    .map((line) => `${JSON.stringify(line)}\n`)
    .join('');

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'log-commands-test-'));
  mkdirSync(join(folder, 'logs'));
  for (const at of Object.keys(NODES)) {
    if (at === 'p1') writeFileSync(join(folder, 'logs/p1.ndjson.gz'), gzipSync(textOf(at)));
    else writeFileSync(join(folder, `logs/${at}.ndjson`), textOf(at));
  }
});
afterAll(() => rmSync(folder, { recursive: true }));

function run(
  args: readonly string[],
  input?: string,
): { code: number | null; stdout: string; stderr: string } {
  const { status, stdout, stderr } = spawnSync(
    process.execPath,
    [bundled('src/cli/main.js'), ...args],
    { cwd: folder, encoding: 'utf8', ...(input !== undefined && { input }) },
  );
  return { code: status, stdout, stderr };
}
const linesOf = (text: string): Record<string, unknown>[] =>
  text
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line) as Record<string, unknown>);

describe.skipIf(!SLOW)('logs of many decisions, node by node', () => {
  it('check --linearize writes all lines in one order, of which the same is said', () => {
    const { code, stdout } = run(['check', 'logs', '--linearize', 'order.ndjson']);
    expect([code, stdout]).toEqual([
      1,
      expect.stringContaining('logs/a1.ndjson:5: wrong: promise-covers-slots at a1 in slot 1'),
    ]);
    const [header, ...events] = linesOf(readFileSync(join(folder, 'order.ndjson'), 'utf8'));
    expect(header).toEqual({
      ...HEADER,
      order: 'total',
      linearized: true,
      events: 11,
      'x-open-ended': true,
    });
    for (const [at, own] of Object.entries(NODES))
      expect(events.filter((event) => event.at === at)).toEqual(
        own.map((event, i) => ({ at, i, ...event })),
      );
    const again = run(['check', 'order.ndjson']);
    expect([again.code, again.stdout]).toEqual([
      1,
      expect.stringContaining('wrong: promise-covers-slots at a1 in slot 1'),
    ]);
  });

  it('a pipe is one of the files', () => {
    const { code, stdout } = run(
      [
        'check',
        '-',
        'logs/a2.ndjson',
        'logs/p1.ndjson.gz',
        'logs/p2.ndjson',
        '--linearize',
        'piped.ndjson',
      ],
      textOf('a1'),
    );
    expect([code, stdout]).toEqual([
      1,
      expect.stringContaining('-:5: wrong: promise-covers-slots'),
    ]);
    expect(readFileSync(join(folder, 'piped.ndjson'), 'utf8')).toBe(
      readFileSync(join(folder, 'order.ndjson'), 'utf8'),
    );
  });

  it('an order is not written over a log, nor where not all was understood', () => {
    const before = readdirSync(join(folder, 'logs'));
    for (const [args, stderr] of [
      [['check', 'logs', '--linearize', 'logs/a1.ndjson'], 'one of those that are read'],
      [
        ['check', '--follow', 'logs/a1.ndjson', '--linearize', 'new.ndjson'],
        '--follow and --linearize',
      ],
      [['check', '--follow', 'logs/a1.ndjson', '--shard', '1/2'], '--follow and --shard'],
      [['check', '--follow', 'logs/a1.ndjson', '--quiet'], '--follow and --quiet'],
      [['check', 'logs', '--linearize', '-'], 'the report goes to standard output'],
      [['shrink', 'logs', '-o', 'logs/a1.ndjson'], 'one of those that are read'],
      [
        ['convert', '--to', 'mermaid', 'logs', '-o', 'logs/a1.ndjson'],
        'one of those that are read',
      ],
    ] as const)
      expect([args, run(args)]).toEqual([
        args,
        { code: 64, stdout: '', stderr: expect.stringContaining(stderr) as unknown },
      ]);
    expect(run(['check', 'logs', 'logs/a2.ndjson', '--linearize', 'twice.ndjson'])).toMatchObject({
      code: 3,
      stderr: expect.stringMatching(
        /logs\/a2\.ndjson:2: TraceSchemaError INDEX_TWICE[^]*twice\.ndjson is not written/,
      ) as unknown,
    });
    expect(run(['check', '-', 'logs', '--linearize', 'twice.ndjson'], '')).toMatchObject({
      code: 3,
      stderr: expect.stringContaining('EMPTY_FILE') as unknown,
    });
    expect([
      existsSync(join(folder, 'twice.ndjson')),
      readdirSync(join(folder, 'logs')),
      readFileSync(join(folder, 'logs/a1.ndjson'), 'utf8'),
    ]).toEqual([false, before, textOf('a1')]);
    expect(readdirSync(folder).filter((name) => name.startsWith('.'))).toEqual([]);
  });

  it('shrink leaves one trace with the lines that are needed', () => {
    const { code, stdout, stderr } = run(['shrink', 'logs']);
    expect([code, stderr]).toEqual([
      0,
      '6 events of 11 are left; logs/a1.ndjson:5 breaks promise-covers-slots\n',
    ]);
    // One prepare stays, because a complete kind without any event would be a blind spot.
    expect(
      linesOf(stdout)
        .slice(1)
        .filter(({ kind }) => kind !== 'prepare')
        .map(({ at, kind }) => `${String(at)} ${String(kind)}`),
    ).toEqual(['p1 accept', 'p1 accept', 'a1 accepted', 'a1 accepted', 'a1 promise']);
    expect(run(['check', '-'], stdout)).toMatchObject({
      code: 1,
      stdout: expect.stringContaining('promise-covers-slots') as unknown,
    });
  });

  it('shrink says so where a header is wrong by itself, and where what is left costs less than the whole', () => {
    writeFileSync(
      join(folder, 'apart.ndjson'),
      `${JSON.stringify({ ...HEADER, order: 'total', quorums: { kind: 'flexible', phase1: 1, phase2: 1 } })}\n`,
    );
    expect(run(['shrink', 'apart.ndjson'])).toMatchObject({
      code: 64,
      stdout: '',
      stderr: expect.stringContaining(
        'apart.ndjson:1: the quorums of this header break quorums-intersect',
      ) as unknown,
    });
    const { code, stderr } = run([
      'shrink',
      fileURLToPath(new URL('../../../traces/rejected/mutant-D7.ndjson', import.meta.url)),
    ]);
    expect([code, stderr]).toEqual([
      0,
      expect.stringContaining(
        'breaks restart-remembers; by themselves these lines are "deviates": for what it costs in the whole log, see paxcheck check',
      ),
    ]);
  });

  it('convert takes one slot, or the whole log', () => {
    const itf = JSON.parse(run(['convert', '--to', 'itf', '--slot', '1', 'logs']).stdout) as {
      states: object[];
    };
    expect(itf.states).toHaveLength(9);
    expect(
      run(['convert', '--to', 'tla', '--slot', '1', 'logs']).stdout.trimEnd().split('\n'),
    ).toHaveLength(8);
    expect(run(['convert', '--to', 'mermaid', 'logs']).stdout).toContain(
      '  p1->>a2: accept 1 "y" in slot 1\n  a2-->>p1: accepted 1 "y" in slot 1\n',
    );
    expect(run(['convert', '--to', 'shiviz', 'logs']).stdout).toContain(
      'accepted 1 "y" in slot 1\na2 {',
    );
    expect(run(['convert', '--to', 'itf', 'logs'])).toMatchObject({
      code: 64,
      stderr: expect.stringContaining('--slot 7') as unknown,
    });
    expect(linesOf(run(['convert', '--to', 'paxos-trace', 'logs']).stdout)).toHaveLength(12);
  });
});
