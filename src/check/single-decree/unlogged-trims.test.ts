import { describe, expect, it } from 'vitest';
import { checkAll } from '../../index.js';
import { sampleOf } from '../../testing/sample.js';
import { traceIn } from '../../testing/stored.nodejs.js';
import { type LogEvent, ORDERS, uncutLog } from '../testing/log.js';
import { singleFile } from '../testing/ndjson.js';

const ENTRY = { ballot: 1, slot: 1, value: 'x' };
const DECIDED: LogEvent[] = [
  { at: 'n1', kind: 'prepare', ballot: 1 },
  { at: 'n1', kind: 'promise', ballot: 1, votes: [] },
  { at: 'n3', kind: 'promise', ballot: 1, votes: [] },
  { at: 'n1', kind: 'accept', ...ENTRY },
  { at: 'n1', kind: 'accepted', ...ENTRY },
  { at: 'n3', kind: 'accepted', ...ENTRY },
  { at: 'n1', kind: 'decided', slot: 1, value: 'x' },
];
const VOTE: LogEvent = { at: 'n2', kind: 'accepted', ...ENTRY };
const LOST: LogEvent = { at: 'n2', kind: 'lost' };
const RESTART: LogEvent = { at: 'n2', kind: 'restart', votes: [] };

describe.each(ORDERS)('a restart without votes, in %s order', (order) => {
  async function checkEnding(events: LogEvent[]) {
    const complete = ['prepare', 'promise', 'accept', 'accepted', 'decided', 'restart'] as const;
    const log = uncutLog({ profile: 'multi', complete, events: [...DECIDED, ...events] }, order);
    return (await checkAll([traceIn(singleFile(log))]))[0]!;
  }

  it('is unresolved if a gap can hold a trim', async () => {
    const { verdict, findings } = await checkEnding([VOTE, LOST, RESTART]);
    expect([verdict, findings]).toEqual(['inconclusive', []]);
  });

  it.each<[string, LogEvent[]]>(
    sampleOf(1, [
      ['precedes the vote', [LOST, VOTE, RESTART]],
      ['follows the restart', [VOTE, RESTART, LOST]],
      ["is another node's", [VOTE, { ...LOST, at: 'n3' }, RESTART]],
    ]),
  )('is a violation if the gap %s', async (_, events) => {
    expect((await checkEnding(events)).findings).toMatchObject([{ rule: 'restart-remembers' }]);
  });
});
