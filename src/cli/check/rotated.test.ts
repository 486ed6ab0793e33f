import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { check } from '../../check/check.js';
import { readTraces } from '../../trace/trace.js';
import type { Task } from './files.js';
import { rotationOf } from './rotated.js';
import { CheckRun } from './run.js';
import { sourcesAt } from './sources.js';
import { exitCode } from './tally.js';

const header = (id?: string): string =>
  JSON.stringify({
    format: 'paxos-trace',
    version: '1.0',
    ...(id !== undefined && { id }),
    profile: 'synod',
    nodes: [
      ...['a1', 'a2', 'a3'].map((node) => ({ id: node, roles: ['acceptor'] })),
      { id: 'p1', roles: ['leader'] },
    ],
    quorums: { kind: 'majority' },
    ballots: { kind: 'integer' },
    order: 'total',
    complete: ['prepare', 'promise', 'accept', 'accepted'],
    durable: 'before-send',
    source: { implementation: 'x' },
  });

/** Chosen by the two acceptors, who know of nothing before. */
const chosen = (ballot: number, value: string, acceptors: readonly string[]): string[] =>
  [
    { at: 'p1', kind: 'prepare', ballot },
    ...acceptors.map((at) => ({ at, kind: 'promise', ballot, votes: [] })),
    { at: 'p1', kind: 'accept', ballot, value },
    ...acceptors.map((at) => ({ at, kind: 'accepted', ballot, value })),
  ].map((event) => JSON.stringify(event));

const OLDER = chosen(1, 'x', ['a1', 'a2']);
const NEWER = chosen(2, 'y', ['a2', 'a3']);
const file = (events: readonly string[], id?: string): string =>
  [header(id), ...events, ''].join('\n');

let folder = '';
beforeEach(() => void (folder = mkdtempSync(join(tmpdir(), 'rotated-test-'))));
afterEach(() => {
  vi.restoreAllMocks();
  rmSync(folder, { recursive: true });
});

const task: Task = {
  format: 'json',
  strict: false,
  quiet: false,
  verbose: false,
  colour: false,
  width: 80,
  shard: null,
};

async function told(
  files: Readonly<Record<string, string | Buffer>>,
): Promise<{
  errors: { error: { code: string; hint: string }; line: number; file: string }[];
  notes: string[];
  code: number;
}> {
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  const lines: { error?: { code: string; hint: string }; line: number; file: string }[] = [];
  const notes: string[] = [];
  vi.spyOn(console, 'error').mockImplementation((line: string) => void notes.push(line));
  vi.spyOn(console, 'log').mockImplementation(
    (line: string) => void lines.push(JSON.parse(line) as (typeof lines)[number]),
  );
  const run = new CheckRun(task, { update: () => undefined, clear: () => undefined });
  await run.check(sourcesAt([folder]), 1);
  return {
    errors: lines.filter((line): line is Required<typeof line> => line.error !== undefined),
    notes,
    code: exitCode(run.tally, false),
  };
}

it('a log that was rotated within a run does not pass, and is unsafe when it is read as the hint says', async () => {
  const { errors, notes, code } = await told({
    'n1.log.2.gz': gzipSync(file(OLDER.slice(0, 3), 'run')),
    'n1.log.1': file(OLDER.slice(3), 'run'),
    'n1.log': `starting\n${file(NEWER, 'run')}`,
  });
  expect(errors).toMatchObject([
    { file: join(folder, 'n1.log.1'), line: 1, error: { code: 'HEADER_AGAIN' } },
  ]);
  expect(notes).toHaveLength(1);
  expect(code).not.toBe(0);
  const [, command] = /: (\(.*\)) \| paxcheck check -/.exec(errors[0]!.error.hint)!;
  const whole = execFileSync('sh', ['-c', command!]).toString().replace('starting\n', '');
  expect(whole.match(/"format"/g)).toHaveLength(1);
  const bytes = async function* (): AsyncGenerator<Uint8Array> {
    yield Buffer.from(whole);
  };
  for await (const trace of readTraces(bytes(), 'whole'))
    expect(check(trace).verdict).toBe('unsafe');
});

it('without an id nobody knows whether it is one run: it is said, and they are judged as two', async () => {
  const { errors, notes, code } = await told({
    'n1.log-20261217': file(OLDER),
    'n1.log': file(NEWER),
  });
  expect([errors, code]).toEqual([[], 0]);
  expect(notes).toEqual([
    expect.stringContaining('n1.log:1: the header of the file before it again'),
  ]);
});

it.each<[string, Record<string, string>]>([
  ['other ids', { 'n1.log.1': file(OLDER, 'one'), 'n1.log': file(NEWER, 'two') }],
  ['logs of other names', { 'n1.log': file(OLDER, 'run'), 'n2.log': file(NEWER, 'run') }],
  ['copies', { 'n1.log.1': file(OLDER, 'run'), 'n1.log': file(OLDER, 'run') }],
])('%s: runs of their own, without a word', async (_, files) => {
  expect(await told(files)).toEqual({ errors: [], notes: [], code: 0 });
});

it.each([
  [['a/n.log.10', 'a/n.log.9.gz', 'a/n.log.1', 'a/n.log'], 'a/n.log'],
  [['n.log.old', 'n.log'], 'n.log'],
  [['n.log-20251231', 'n.log-20260101.gz', 'n.log'], 'n.log'],
  [['n-2026-12-17T10-00-00.000.log', 'n-2026-12-18.log', 'n.log'], 'n.log'],
])('%j: one log, from its oldest file on', (files, log) => {
  expect(files.map((name) => rotationOf(name).log)).toEqual(files.map(() => log));
  const ages = files.map((name) => rotationOf(name).age);
  expect(ages).toEqual([...ages].sort());
});
