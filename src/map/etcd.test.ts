/** Tests the map `etcd` on the Raft lines of log files that etcd 3.4.23 wrote. */
import { readdirSync, readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { builtInMap, detectMap } from './built-in-maps.js';
import type { LogTexts } from './testing/check-logs.js';
import { checkLogs } from './testing/check-logs.js';

const ETCD = builtInMap('etcd')!;
const HEALTHY_RUNS = ['leader-kills-json', 'member-changes', 'snapshot-and-transfer'];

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

async function check(logs: LogTexts): Promise<{ verdict: string; rules: string[] }> {
  const { verdict, findings } = (await checkLogs(ETCD, logs)).get('')!;
  return { verdict, rules: findings.map(({ rule }) => rule) };
}

describe.each(HEALTHY_RUNS)('the healthy run %s', (run) => {
  const logs = logsOf(run);

  it('is detected, and conforms', async () => {
    expect((await detectMap('m1.log', Buffer.from(logs['m1.log']!)))?.name).toBe('etcd');
    expect(await check(logs)).toEqual({ verdict: 'conforms', rules: [] });
  });

  it('conforms if all members write to one file', async () =>
    expect((await check({ 'all.log': Object.values(logs).join('') })).verdict).toBe('conforms'));

  it('has no blamed line if its files are cut or one is missing', async () => {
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
    async (run) => expect((await check(logsOf(run))).verdict).toBe('unsafe'),
  );

  it("is found under journald's prefix", async () => {
    const logs = editLines(logsOf('restored-member'), (lines, index) =>
      lines.map((line) => `Jan 02 10:00:00 host${index} etcd[812]: ${line}`),
    );
    expect((await check(logs)).rules).toContain('leader-has-chosen');
  });

  it('is blamed if it stops at a commit index beyond its entries', async () =>
    expect((await check(logsOf('restored-follower'))).rules).toEqual(['restart-remembers']));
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
  ])('a vote that a restart undoes %s', async (_, received, rules) => {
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
