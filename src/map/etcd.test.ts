/** Tests the map `etcd` on the Raft lines of log files that etcd 3.4.23 wrote. */

import { readdirSync, readFileSync } from 'node:fs';
import { Readable } from 'node:stream';
import { gunzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { checkNodeLogs, toNodeLogs } from '../check/pipeline.js';
import { type Trace, readTraces } from '../trace/trace.js';
import { builtInMap, detectMap } from './built-in-maps.js';
import { asTraceFile, mapLogs } from './map.js';
import { type LogTexts, checkLogs } from './testing/check-logs.js';

const ETCD = builtInMap('etcd')!;
const HEALTHY_RUNS = [
  'leader-kills-json',
  'member-changes',
  'snapshot-and-transfer',
  'forced-kept-json',
  'shrunk',
];

function logsOf(run: string): LogTexts {
  const folder = new URL(`samples/etcd/${run}/`, import.meta.url);
  return Object.fromEntries(
    readdirSync(folder).map((file) => [
      file.replace('.gz', ''),
      gunzipSync(readFileSync(new URL(file, folder))).toString(),
    ]),
  );
}

const editLines = (
  logs: LogTexts,
  edit: (lines: string[], fileIndex: number) => string[],
): LogTexts =>
  Object.fromEntries(
    Object.entries(logs).map(([file, text], index) => [
      file,
      `${edit(text.trimEnd().split('\n'), index).join('\n')}\n`,
    ]),
  );

const indexOfLine = (lines: string[], pattern: RegExp): number =>
  lines.findIndex((line) => pattern.test(line));

async function check(logs: LogTexts): Promise<{ verdict: string; rules: string[] }> {
  const { verdict, findings } = (await checkLogs(ETCD, logs)).get('')!;
  return { verdict, rules: findings.map(({ rule }) => rule) };
}

describe.each(HEALTHY_RUNS)('the healthy run %s', (run) => {
  const logs = logsOf(run);

  it('is detected, and conforms', { tags: 'long' }, async () => {
    expect((await detectMap('m1.log', Buffer.from(logs['m1.log']!)))?.name).toBe('etcd');
    expect(await check(logs)).toEqual({ verdict: 'conforms', rules: [] });
  });

  it('conforms under --strict', { tags: 'long' }, async () => {
    const files = Object.entries(logs).map(([file, text]) => ({
      file,
      input: Readable.from([Buffer.from(text)]),
    }));
    const traceFile = asTraceFile(await mapLogs(ETCD, Readable.from(files)), ETCD);
    const traces: Trace[] = [];
    for await (const trace of readTraces(traceFile, run)) traces.push(trace);
    expect((await checkNodeLogs(toNodeLogs(traces), 'strict', {})).verdict).toBe('conforms');
  });

  it('conforms if all members write to one file', { tags: 'long' }, async () =>
    expect((await check({ 'all.log': Object.values(logs).join('') })).verdict).toBe('conforms'),
  );

  it('has no blamed line if its files are cut or one is missing', { tags: 'long' }, async () => {
    for (let fifths = 1; fifths < 5; fifths++) {
      const cutOf = (lines: string[], fileIndex: number): number =>
        Math.floor((lines.length * ((fifths + fileIndex) % 5)) / 5);
      const edits = [
        (lines: string[], index: number) => lines.slice(cutOf(lines, index)),
        (lines: string[], index: number) => lines.slice(0, cutOf(lines, index)),
        (lines: string[], index: number) => (index === fifths - 1 ? [] : lines),
      ];
      for (const edit of edits) expect((await check(editLines(logs, edit))).rules).toEqual([]);
    }
  });
});

describe('a member that is restored from old data', () => {
  it.each(['restored-member', 'restored-member-json', 'restored-two-leaders'])(
    'is unsafe if the cluster loses a write (%s)',
    { tags: 'long' },
    async (run) => expect((await check(logsOf(run))).verdict).toBe('unsafe'),
  );

  it("is found under journald's prefix", { tags: 'long' }, async () => {
    const logs = editLines(logsOf('restored-member'), (lines, index) =>
      lines.map((line) => `Jan 02 10:00:00 host${index} etcd[812]: ${line}`),
    );
    expect((await check(logs)).rules).toContain('leader-has-chosen');
  });

  it('is blamed if it stops at a commit index beyond its entries', async () =>
    expect((await check(logsOf('restored-follower'))).rules).toEqual(['restart-remembers']));
});

it('passes a single member that keeps its data', async () =>
  expect((await check(logsOf('single-json'))).verdict).toBe('conforms'));

it('blames a wiped single member, even without a snapshot', async () => {
  const logs = editLines(logsOf('wiped-single'), (lines) =>
    lines.filter((line) => !/snapshot|published/.test(line)),
  );
  expect((await check(logsOf('wiped-single'))).verdict).toBe('unsafe');
  expect((await check(logs)).rules).toContain('restart-remembers');
});

describe('--force-new-cluster', () => {
  it.each(['forced-loss', 'forced-loss-json'])(
    'is unsafe if the appended removals hide lost writes (%s)',
    async (run) =>
      expect(await check(logsOf(run))).toEqual({
        verdict: 'unsafe',
        rules: ['leader-has-chosen', 'agreement'],
      }),
  );

  it('is inconclusive without the earlier lines of the member', async () => {
    const logs = editLines(logsOf('forced-loss'), (lines) =>
      lines.slice(Math.max(0, indexOfLine(lines, /forcing restart/))),
    );
    expect(await check(logs)).toEqual({ verdict: 'inconclusive', rules: [] });
  });
});

it('advises splitting the files at a snapshot restore, and both parts conform', async () => {
  const logs = logsOf('snapshot-restore');
  await expect(check(logs)).rejects.toMatchObject({
    hint: expect.stringContaining('before and after the restore separately'),
  });
  const before = editLines(logs, (lines) => lines.slice(0, indexOfLine(lines, /restarting/)));
  const after = editLines(logs, (lines) => lines.slice(indexOfLine(lines, /restarting/)));
  for (const part of [before, after]) expect((await check(part)).verdict).toBe('conforms');
});

describe('hand-written runs', () => {
  const [A, B, C] = ['aaaaaaaaaaaaaaaa', 'bbbbbbbbbbbbbbbb', 'cccccccccccccccc'];
  const start = (id: string): string =>
    `newRaft ${id} [peers: [], term: 2, commit: 5, applied: 0, lastindex: 5, lastterm: 2]\n`;
  const vote = (id: string, candidate: string): string =>
    `${id} [logterm: 2, index: 5, vote: 0] cast MsgVote for ${candidate} [logterm: 2, index: 5] at term 3\n`;
  const campaign = (id: string, ...peers: string[]): string =>
    `${id} became candidate at term 3\n` +
    peers
      .map((peer) => `${id} [logterm: 2, index: 5] sent MsgVote request to ${peer} at term 3\n`)
      .join('');
  const receipt = (id: string, voter: string): string =>
    `${id} received MsgVoteResp from ${voter} at term 3\n`;

  it.each([
    ['is no vote if the candidate never got it', '', []],
    [
      'is a violation if the candidate got it',
      receipt(A, B),
      ['restart-remembers', 'one-promise-per-ballot'],
    ],
  ])('a vote that a restart undoes %s', { tags: 'long' }, async (_, received, rules) => {
    const logs = {
      a: start(A) + campaign(A, B, C) + received,
      b: start(B) + vote(B, A) + start(B) + vote(B, C),
      c: `${start(C)}${campaign(C, A, B)}${receipt(C, B)}${C} became leader at term 3\n`,
    };
    expect((await check(logs)).rules).toEqual(rules);
  });

  it('does not blame a candidate that crashes before it stores its term', async () => {
    const logs = {
      a: start(A) + campaign(A, B, C) + start(A) + vote(A, B),
      b: start(B),
      c: start(C),
    };
    expect((await check(logs)).rules).toEqual([]);
  });

  const lead = (id: string): string => `${id} became leader at term 3\n`;
  const election = {
    a: start(A) + campaign(A, B, C) + receipt(A, B) + lead(A),
    b: start(B) + vote(B, A),
  };

  it('blames a second leader whose file starts after its candidacy', async () => {
    const c = campaign(C, A, B).replace(/^.*\n/, '') + lead(C);
    expect((await check({ ...election, c })).rules).toContain('one-leader-per-ballot');
  });

  it.each([
    ['conforms', 'follows the leader', `${C} elected leader ${A} at term 3\n`],
    ['inconclusive', 'follows another leader', `${C} elected leader ${B} at term 3\n`],
    ['inconclusive', 'leads too', lead(C)],
    [
      'inconclusive',
      'cannot load its commit index',
      `${C} state.commit 9 is out of range [0, 5]\n`,
    ],
    ['inconclusive', 'loses committed entries', start(C) + start(C).replaceAll('5', '4')],
  ])('gives %s if the third member %s', async (verdict, _, c) =>
    expect((await check({ ...election, c })).verdict).toBe(verdict),
  );

  it('conforms if members restart in terms whose elections are not logged', async () => {
    const b = start(B).replaceAll('2', '3').replaceAll('5', '9');
    expect((await check({ a: start(A), b })).verdict).toBe('conforms');
  });

  it('does not take a replayed removal for one that --force-new-cluster appended', async () => {
    const switches = (...lists: string[]): string =>
      lists.map((voters) => `${A} switched to configuration voters=(${voters})\n`).join('');
    const forcedStart = `forcing restart of member ${A}\n${start(A).replaceAll('5', '6')}`;
    const a = switches('1 2') + forcedStart + switches('1 2 3', '1 2', '1') + campaign(A) + lead(A);
    expect((await check({ a, b: start(B) })).verdict).toBe('conforms');
    expect((await check({ a, b: start(B).replaceAll('5', '6') })).verdict).toBe('unsafe');
  });

  it('does not pass a forced member that restarts again before its election', async () => {
    const a = `forcing restart of member ${A}\n` + start(A) + start(A) + campaign(A) + lead(A);
    expect((await check({ a, b: start(B) })).verdict).toBe('inconclusive');
  });

  it('explains that replaced members count, and checks a period with fewer', async () => {
    const withReplaced = (length: number): LogTexts => ({
      ...election,
      replaced: Array.from({ length }, (_, index) => start(`dddddddddd${index}`)).join(''),
    });
    await expect(check(withReplaced(13))).rejects.toMatchObject({
      hint: expect.stringContaining('even after it was replaced'),
    });
    expect((await check(withReplaced(12))).verdict).toBe('conforms');
  });

  it('does not read a term that the end of the file cuts', async () => {
    const term = `${B} became follower at term 31\n`;
    const b = start(B) + vote(B, C).replace('term 3', 'term 30') + term + vote(B, A).trimEnd();
    expect(await check({ b })).toEqual({ verdict: 'inconclusive', rules: [] });
  });

  it('reads the file of a follower alone', async () =>
    expect((await check({ b: start(B) + vote(B, A) })).rules).toEqual([]));

  it('refuses the files of two clusters', async () => {
    const logs = { ...logsOf('restored-member'), other: logsOf('member-changes')['m1.log']! };
    await expect(check(logs)).rejects.toMatchObject({
      hint: expect.stringContaining('several cluster ids'),
    });
  });
});
