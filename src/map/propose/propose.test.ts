import { describe, expect, it } from 'vitest';
import { readMap } from '../map-file.js';
import { type LogFile, mapLogs } from '../map.js';
import { DRAFT_WARNING } from './draft.js';
import { guessInputFormat, guessRecordStart } from './fields.js';
import { guessNodeNames } from './prefix.js';
import { proposeMap } from './propose.js';

type Logs = Readonly<Record<string, readonly string[]>>;

async function* yieldOne<T>(item: T): AsyncGenerator<T> {
  yield item;
}
async function* open(logs: Logs): AsyncGenerator<LogFile> {
  for (const [file, lines] of Object.entries(logs))
    yield { file, input: yieldOne(Buffer.from(lines.join('\n'))) };
}
const draftFor = async (logs: Logs): Promise<string> => (await proposeMap(() => open(logs)))!.yaml;
const sourceFor = async (logs: Logs) => readMap(await draftFor(logs), 'draft').source;
const jsonLines = (...rows: object[]): string[] => rows.map((row) => JSON.stringify(row));

/** Drafts a map from `logs` and applies it to `otherLogs`. An event reads `at kind ballot slot value`. */
async function eventsOf(logs: Logs, otherLogs = logs): Promise<string[]> {
  const { traces } = await mapLogs(readMap(await draftFor(logs), 'draft'), open(otherLogs));
  return [...traces.values()].flat().map(({ at, kind, ballot, slot, from, value }) =>
    [at, kind, ballot, slot ?? from, value]
      .filter((part) => part !== undefined)
      .map(String)
      .join(' '),
  );
}

describe('drafting a map', () => {
  it.each([
    ['In', 'Out'],
    ['Sent', 'Received'],
    ['Sends', 'Receives'],
    ['Snd', 'Rcv'],
    ['To', 'From'],
    ['a', 'b'],
  ])('takes %s and %s for nodes only if they are no directions', (...names) => {
    const lines = names.map((name) => `10:00:01 INFO ${name}: PREPARE ballot=5`);
    expect(guessNodeNames(lines)).toEqual(names[0] === 'a' ? names : []);
  });

  it("prefers a ballot labelled n to the node's id", async () => {
    const lines = ['id=1 sending PREPARE n=5', 'id=1 sending PROMISE n=5'];
    expect(await eventsOf({ 'm1.log': lines })).toEqual(['m1 prepare 5', 'm1 promise 5']);
  });

  it('finds a ballot that is labelled ID', async () => {
    const lines = [
      'sending PREPARE ID=5',
      'sending PROMISE ID=5',
      'sending ACCEPTED ID=5 value=tea',
    ];
    expect(await eventsOf({ 'm1.log': lines })).toEqual([
      'm1 prepare 5',
      'm1 promise 5',
      'm1 accepted 5 tea',
    ]);
  });

  it.each([
    ['12:00:01 DEBUG ', '23:59:58 DEBUG '],
    [
      '2026-01-02T03:04:05.678+0000 7fba3a625640 10 srv.a@0(voting).log(c 1..5) ',
      '2027-11-12T13:14:15.000+0000 7f25d629c6c0  5 srv.b@1(idle).log(c 7..9) ',
    ],
    ['2026-01-02 03:04:05 1647 [17342]: s1:r2 ', '2027-11-12 13:14:15 9 [8]: s3:r44 '],
    ['Jan  2 03:04:05 alpha store[812]: ', 'Nov 12 13:14:15 beta store[9]: '],
    [
      'I0102 03:04:05.678901 0x7f00aa 10.0.0.1:7000 log.go:12] ',
      'I1112 13:14:15.000001 0x55bb 10.9.9.9:81 log.go:14] ',
    ],
    [
      'INFO [worker 3] 9f1c2d3e-1111-4222-8333-444455556666 paxos - ',
      'WARN [main] 00000000-1111-4222-8333-444455556666 paxos - ',
    ],
  ])('neither captures nor hard-codes the prefix %j', async (prefix, otherPrefix) => {
    expect(
      await eventsOf(
        { 'n1.log': [`${prefix}accepted pn 100 v 12`] },
        { 'srv.b.log.1': [`${otherPrefix}accepted pn 201 v 13`] },
      ),
    ).toEqual(['srv.b accepted 201 13']);
  });

  it('generalises times, addresses and pointers inside a message, and never uses them as fields', async () => {
    expect(
      await eventsOf(
        {
          n1: [
            'accepted 0x7f01 at 2026-01-02 03:04:05 for 10.0.0.1:80 value "10.0.0.1" term=3 index=7',
          ],
        },
        { n1: ['accepted 0xabc at 2027-11-12 13:14:15 for 10.2.2.2:99 value "x" term=4 index=8'] },
      ),
    ).toEqual(['n1 accepted 4 8 x']);
    expect(
      await eventsOf({ n1: ['accepted for 10.0.0.1 value=10.0.0.2:80 term=3 index=7'] }),
    ).toEqual(['n1 accepted 3 7']);
  });

  it('takes events from sent messages, and only the ballot from received ones', async () => {
    expect(
      await eventsOf({
        n1: ['received accept ballot=3 slot=1', 'voted slot=1', 'rejected accept ballot=2 slot=1'],
      }),
    ).toEqual(['n1 accepted 3 1']);
  });

  it('reads an acceptance without a slot as a promise, and skips negations that it has not seen', async () => {
    const lines = ['[7] accepting pn 100', '[7] accepting value for 6 pn 100'];
    expect(await eventsOf({ n1: lines }, { n1: [...lines, '[7] NOT accepting pn 99'] })).toEqual([
      'n1 promise 100',
      'n1 accepted 100 6',
    ]);
  });

  it('tells a step from a refusal that starts with the same words', async () => {
    expect(await eventsOf({ n1: ['prepare ballot=2 sent', 'prepare ballot=1 rejected'] })).toEqual([
      'n1 prepare 2',
    ]);
  });

  it('recognises by its numbers that a label such as "ballot" counts the slots', async () => {
    const lines = [1, 2, 3].flatMap((slot) => [
      `ballot ${slot} phase1 mbal=${slot}001`,
      `done lver ${slot}`,
    ]);
    expect(await eventsOf({ n1: lines })).toEqual([
      'n1 prepare 1001 1',
      'n1 prepare 2001 2',
      'n1 prepare 3001 3',
    ]);
  });

  it('marks every rule as a guess, and passes a warning to the reports', async () => {
    const logs = { n1: ['prepare term 3', 'accepted term 3 index 7'] };
    const draft = await draftFor(logs);
    expect(draft.match(/# CONFIRM: .*\n {2}- match/g)).toHaveLength(2);
    expect(draft).toContain('# MISSING: No value was found');
    const { traceSummaryOf } = await mapLogs(readMap(draft, 'draft'), open(logs));
    expect(traceSummaryOf('').provenance.limits).toEqual([DRAFT_WARNING]);
  });

  it('escapes terminal control characters, and still matches coloured lines', async () => {
    const logs = {
      n1: [
        '\x1b[32mINFO\x1b[0m accepted \x07\x9b\u202e \x1b[34mterm\x1b[0m=3 index=7',
        'INFO title \x1b]0;owned\x07 \x9b2J',
      ],
    };
    expect((await draftFor(logs)).replaceAll('\n', '')).toMatch(/^[ -~]*$/);
    expect(await eventsOf(logs)).toEqual(['n1 accepted 3 7']);
  });

  it('finds the message field, the node field and a two-field ballot in JSON', async () => {
    const common = { level: 'debug', time: '2026-01-01T00:00:00Z', row: 7, digest: 'a1' };
    const log = jsonLines(
      { ...common, host: 'n1', event: 'vote.accepted', era: { n: 3, by: 'n1' } },
      { ...common, host: 'n2', event: 'vote.accepted', era: { n: 3, by: 'n1' } },
      { host: 'n2', event: 'http.request', path: '/' },
      { ...common, host: 'n1', event: 'row.decided' },
    );
    expect(await sourceFor({ log })).toMatchObject({
      input: 'json',
      text: 'event',
      ballots: 'numbers',
    });
    expect(await eventsOf({ log })).toEqual([
      'n1 accepted 3.n1 7 a1',
      'n2 accepted 3.n1 7 a1',
      'n1 decided 7 a1',
    ]);
  });

  it('handles lists of any length and ballots that name their leader', async () => {
    const n1 = [
      'INFO accepted slots [2, 3] ballot=3.2',
      'INFO accepted slots [4] ballot=3.2',
      'INFO prepare ballot=4.n1 fromSlot=5',
      'INFO received prepare, ballot=4.n1',
    ];
    expect(await eventsOf({ n1 })).toEqual([
      'n1 accepted 3.2 2',
      'n1 accepted 3.2 3',
      'n1 accepted 3.2 4',
      'n1 prepare 4.n1 5',
    ]);
  });

  it('finds node names and quoted values in a log file shared by several nodes', async () => {
    const log = [
      "2026-01-01 10:00:00,122 paxos a: proposing slot 1 'x' in 1.a",
      "2026-01-01 10:00:00,123 paxos a: accepted slot 1 'x' in 1.a",
      "2026-01-01 10:00:00,124 paxos b: accepted slot 1 'x' in 1.a",
      '2026-01-01 10:00:00,125 paxos b: promised 2.b',
    ];
    expect(await eventsOf({ log })).toEqual([
      'a accept 1.a 1 x',
      'a accepted 1.a 1 x',
      'b accepted 1.a 1 x',
      'b promise 2.b',
    ]);
  });

  it('does not take leading words for nodes unless two of them log the same message', () => {
    expect(guessNodeNames(['server: prepare 1', 'store: commit 2', 'http: GET /health'])).toEqual(
      [],
    );
  });

  it('drafts one single-decree trace per key', async () => {
    const log = jsonLines(
      { op: 'accepted', key: 'a', ballot: 3, node: 'n1' },
      { op: 'propose', key: 'b', ballot: 3, node: 'n2', value: { to: 1 } },
    );
    expect(await sourceFor({ log })).toMatchObject({
      header: { profile: 'synod' },
      trace: '{key}',
    });
    expect(await eventsOf({ log })).toEqual(['n1 accepted 3', 'n2 accept 3 {"to":1}']);
  });

  it('guesses the input format and the start of multi-line records', () => {
    expect(guessInputFormat(['12:00 {"a":1}', '{"b":{"c":2}}'])).toBe('json');
    expect(guessInputFormat(['when;who;what', '12:00;n1;vote', '12:00;n2;"a;b"'])).toBe('csv');
    expect(guessInputFormat(['started, n1, fine at 12:00', 'vote 1, 2, 3'])).toBe('lines');
    expect([
      guessRecordStart(['[1] vote', '  ballot: 1', '[2] vote', '  ballot: 2']),
      guessRecordStart(['vote 1', 'vote 2']),
    ]).toEqual(['^\\S', undefined]);
  });

  it('drafts rules without events when no message is a Paxos step', async () => {
    const logs = { n1: ['zork 5 at 7', 'built from commit abc, version 3'] };
    expect(await draftFor(logs)).toContain('No message was recognised as a Paxos step');
    expect((await sourceFor(logs)).lines.map(({ events }) => events)).toEqual([
      undefined,
      undefined,
    ]);
  });
});
