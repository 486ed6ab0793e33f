import { expect, test } from 'vitest';
import { sampleOf } from '../../testing/sample.js';
import { MessageLog } from './network/message-log.js';
import type { Message } from './network/types.js';
import { STALE_READ } from './report/testing/results.js';
import { describeMessages } from './report/violation-text.js';
import type { MaelstromRound } from './types.js';
import { describeViolation } from './violation.js';

type Row = [atMs: number, from: string, dest: string, body: Message['body'], delayMs?: number];

/** Returns the excerpt for a stale read of key 7 at n2, with these messages among many heartbeats. */
function excerptOf(rows: readonly Row[], latencyMs = 0): string {
  const heartbeats = Array.from({ length: 2100 }, (_, atMs): Row => [
    atMs,
    'n0',
    'n2',
    { type: 'beat' },
  ]);
  const log = new MessageLog(undefined);
  for (const [atMs, from, dest, body, delayMs = 0] of [...heartbeats, ...rows].sort(
    (a, b) => a[0] - b[0],
  )) {
    const message = {
      from,
      src: from,
      dest,
      body,
      bodyText: JSON.stringify(body),
      text: '',
      sentAtMs: atMs - delayMs,
    };
    log.record({ message, atMs, fate: 'delivered' });
  }
  const round = { round: 1, faults: [] } as unknown as MaelstromRound;
  return describeMessages(describeViolation(STALE_READ, round, log, latencyMs), false).join('\n');
}

test.each(
  sampleOf(1, [
    { type: 'promise' },
    { type: 'P1b' },
    { type: 'request_vote_res' },
    { type: 'paxos', inner: { Promise: {} } },
  ]),
)('shows the phase 1 reply %j between other nodes', (body) => {
  expect(excerptOf([[1500, 'n0', 'n1', body]])).toMatch(/n0 -> n1 +phase 1/);
});

test('recognises a phase 1 reply and its key by the request', () => {
  const text = excerptOf(
    [7, 8].flatMap((key): Row[] => [
      [1500, 'n1', 'n0', { type: 'prepare', key, msg_id: key }],
      [1501, 'n0', 'n1', { type: 'ok', in_reply_to: key }],
    ]),
  );
  expect(text).toMatch(/phase 1 .*"in_reply_to":7/);
  expect(text).not.toContain('"in_reply_to":8');
});

test('shows a late message despite a backlog behind it, unless the latency explains it', () => {
  const rows: Row[] = [
    [1500, 'n0', 'n1', { type: 'accept' }, 900],
    ...Array.from({ length: 50 }, (): Row => [1501, 'n0', 'n1', { type: 'beat' }, 800]),
  ];
  expect(excerptOf(rows)).toMatch(/900 ms late +\{"type":"accept"/);
  expect(excerptOf(rows, 900)).not.toContain('late');
});
