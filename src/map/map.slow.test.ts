import { readFileSync } from 'node:fs';
import { describe, expect, it, test } from 'vitest';
import { readTraces } from '../trace/trace.js';
import { detectMap } from './built-in-maps.js';
import { sortBallotNames } from './fields/ballots.js';
import type { MappedEvent } from './interpreter.js';
import { readMap } from './map-file.js';
import { asTraceFile, mapLogs, type LogFile } from './map.js';

const splitIntoTwoChunks = async function* (text: string) {
  yield Buffer.from(text.slice(0, 37));
  yield Buffer.from(text.slice(37));
};
const openLogs = async function* (
  files: Readonly<Record<string, string>>,
): AsyncGenerator<LogFile> {
  for (const [file, text] of Object.entries(files)) yield { file, input: splitIntoTwoChunks(text) };
};
const mapOf = (text: string) => readMap(`format: paxcheck-map\nversion: 1\n${text}`, 'mine.yaml');
const eventsOf = async (map: string, files: Readonly<Record<string, string>>) => {
  const { traces } = await mapLogs(mapOf(map), openLogs(files));
  return Object.fromEntries(
    [...traces].map(([key, events]) => [
      key,
      events.map(({ loc: _, 'x-line': __, order: ___, ...event }: MappedEvent) => event),
    ]),
  );
};
const collectAll = async <T>(items: AsyncIterable<T>): Promise<T[]> => {
  const collectedItems: T[] = [];
  for await (const item of items) collectedItems.push(item);
  return collectedItems;
};
const HEADER = 'header: { profile: multi }\n';

describe('mapping log lines to events', () => {
  it('keeps a capture until it is captured again, separately for each file and scope', async () => {
    const map =
      `${HEADER}file: '^(?<at>\\w+)'\nscope: [thread]\nprefix: 't%{int:thread} '\n` +
      `lines:\n  - match: 'ballot %{int:b}'\n  - { match: 'vote %{int:s}', events: [{ ` +
      `kind: accepted, ballot: '{b}', slot: '{s+1}' }] }`;
    const files = {
      'logs/n1.log': 't1 ballot 5\nt2 ballot 6\nt1 vote 1\r\nt2 vote 1\n',
      'logs/n2.log': 't1 ballot 7\nt1 vote 1',
    };
    expect(await eventsOf(map, files)).toEqual({
      '': [
        { at: 'n1', kind: 'accepted', ballot: '5', slot: '2' },
        { at: 'n1', kind: 'accepted', ballot: '6', slot: '2' },
        { at: 'n2', kind: 'accepted', ballot: '7', slot: '2' },
      ],
    });
  });

  it('turns a line that needs a missing capture into a gap instead of guessing', async () => {
    const map =
      `${HEADER}lines: [{ match: '%{word:at} vote %{int:s}', events: [{ ` +
      `kind: accepted, ballot: '{b}', slot: '{s}' }] }]`;
    expect(await eventsOf(map, { log: 'n1 vote 1\n' })).toEqual({
      '': [{ at: 'n1', kind: 'lost', 'x-gap': 'unreadable' }],
    });
  });

  it('supports multi-line records, conditions, `once` and one trace per key', async () => {
    const map =
      `${HEADER}begin: '^\\['\ntrace: '{key}'\nlines:\n  - { match: '\\[%{word:at}\\] ` +
      `%{word:key}\\n.*b=%{int:b} of %{int:mine}', when: ['{b}', '=', '{mine}'], once: ` +
      `true, events: [{ kind: prepare, ballot: '{b}' }] }`;
    const files = {
      log: '[n1] x\n  b=1 of 1\n[n1] x\n  b=1 of 1\n[n1] y\n  b=1 of 1\n[n1] y\n  b=2 of 1\n',
    };
    expect(await eventsOf(map, files)).toEqual({
      x: [{ at: 'n1', kind: 'prepare', ballot: '1' }],
      y: [{ at: 'n1', kind: 'prepare', ballot: '1' }],
    });
  });

  it('reads JSON fields, and CSV with semicolons, line breaks and a byte order mark', async () => {
    const lines =
      'lines: [{ match: \'^promise\', events: [{ at: "{node.id}", kind: promise, ballot: "{term}", votes: [] }] }]';
    const promise = [{ at: 'a', kind: 'promise', ballot: '3', votes: [] }];
    expect(
      await eventsOf(`${HEADER}input: json\n${lines}`, {
        log: 'started\n12:00 {"msg":"promise","term":3,"node":{"id":"a"}}\n{"msg":"pro\n',
      }),
    ).toEqual({ '': promise });
    expect(
      await eventsOf(`${HEADER}input: csv\ntext: what\nsort: id\n${lines}`, {
        log: '\ufeffid;what;term;node.id\n2;"promise\nof mine";3;a\n1;other;;\n',
      }),
    ).toEqual({ '': promise });
  });

  it('creates one event, or one reported vote, for each item of a list', async () => {
    const map =
      `${HEADER}ballots: numbers\nlines:\n  - { match: '^%{word:at} voted in ` +
      `\\[(?<slots>[^\\]]*)', lists: { slots: '%{int:slot}' }, events: [{ each: slots, kind: ` +
      `accepted, ballot: 1, slot: '{slot}' }] }\n  - { match: '^%{word:at} promised, has ` +
      `%{rest:old}', lists: { old: '%{int:s}@%{name:b}' }, events: [{ kind: promise, ballot: ` +
      `2, votes: [{ each: old, slot: '{s}', ballot: '{b}' }] }] }`;
    expect(
      await eventsOf(map, {
        log: 'n1 voted in [3, 4]\nn1 voted in []\nn1 promised, has 3@1.2, 4@1.1\nn2 promised, has nothing\n',
      }),
    ).toEqual({
      '': [
        { at: 'n1', kind: 'accepted', ballot: 1, slot: '3' },
        { at: 'n1', kind: 'accepted', ballot: 1, slot: '4' },
        {
          at: 'n1',
          kind: 'promise',
          ballot: 2,
          votes: [
            { slot: '3', ballot: '1.2' },
            { slot: '4', ballot: '1.1' },
          ],
        },
        { at: 'n2', kind: 'promise', ballot: 2, votes: [] },
      ],
    });
  });

  it('exposes JSON objects and arrays by name, and keeps long integers exact', async () => {
    const map =
      `${HEADER}input: json\nlines: [{ match: vote, lists: { slots: '[0-9]+' }, events: [{ ` +
      `each: slots, at: '{node}', kind: accepted, ballot: '{ballot}', slot: 1, value: '{cmd}' ` +
      '}] }]';
    const line =
      '{"msg":"vote 1234567890123456789","node":"a","ballot":1741089601000640671,"slots":[7],"cmd":{"set":"x","to":0.12345678901234567}}';
    expect(await eventsOf(map, { log: line })).toEqual({
      '': [
        {
          at: 'a',
          kind: 'accepted',
          ballot: '1741089601000640671',
          slot: 1,
          value: '{"set":"x","to":0.12345678901234566}',
        },
      ],
    });
  });

  it('reads a message that precedes the JSON fields, as zap writes it', async () => {
    const map =
      `${HEADER}input: json\nlines: [{ match: 'opened\\s+$', events: [{ ` +
      `at: '{node}', kind: prepare, ballot: '{b}' }] }]`;
    expect(await eventsOf(map, { log: '12:00\tINFO\topened\t{"node":"a","b":1}\n' })).toEqual({
      '': [{ at: 'a', kind: 'prepare', ballot: '1' }],
    });
  });

  it("takes an unlogged value from the ballot's proposal in another node's log file", async () => {
    const map = mapOf(
      `${HEADER}file: '^(?<at>\\w+)'\nlines:\n  - { match: 'propose %{word:v}', ` +
        `events: [{ kind: accept, ballot: 1, slot: 1, value: '{v}' }] }\n  - { match: ` +
        'vote, events: [{ kind: accepted, ballot: 1, slot: 1 }] }',
    );
    const [trace] = await collectAll(
      readTraces(
        asTraceFile(await mapLogs(map, openLogs({ n2: 'vote\n', n1: 'propose x\n' })), map),
        'log',
      ),
    );
    expect(trace!.events.map(({ event }) => event)).toMatchObject([
      { at: 'n2', kind: 'accepted', value: 'x', loc: 'n2:1' },
      { at: 'n1', kind: 'accept', value: 'x' },
    ]);
  });

  it('omits the reported votes of a promise that does not log them', async () => {
    const map = mapOf(
      `header: { profile: multi, complete: [promise, accepted] }\nprefix: '^%{word:at} '\n` +
        `lines:\n  - { match: 'vote %{int:b} %{int:s} %{word:v}', events: [{ kind: accepted, ` +
        `ballot: '{b}', slot: '{s}', value: '{v}' }] }\n  - { match: 'promise %{int:b} in ` +
        `%{int:s}', events: [{ kind: promise, ballot: '{b}', slot: '{s}' }] }\n  - { match: ` +
        `'promise %{int:b} from %{int:s}', events: [{ kind: promise, ballot: '{b}', from: '{s}' ` +
        '}] }',
    );
    const log =
      'a vote 1 1 x\na vote 1 2 y\nb vote 1 2 y\na promise 2 in 2\na promise 3 from 2\nb promise 3 in 1\n';
    const reportsIn = async (text: string) => {
      const [trace] = await collectAll(
        readTraces(asTraceFile(await mapLogs(map, openLogs({ text })), map), 'log'),
      );
      return [
        trace!.header.complete,
        trace!.events.flatMap(({ event }) => (event.kind === 'promise' ? [event.votes] : [])),
      ];
    };
    expect(await reportsIn(log)).toEqual([
      ['promise', 'accepted'],
      [undefined, undefined, undefined],
    ]);
  });

  it("inserts `first` events before each node's first event, and adds two captures", async () => {
    const map =
      'header: { profile: whole-log, stamp: entry }\nfirst: [{ kind: restart, log: ' +
      `[[1, '{had}']] }]\nlines:\n  - { match: '^%{word:at} had %{int:had} got ` +
      `%{int:more}', events: [{ kind: accepted, ballot: 2, upto: '{had+more}', last: ` +
      `'{had-1}' }] }\n  - { match: '^%{word:at} waits' }`;
    const vote = (at: string, upto: string, last: string) => ({
      at,
      kind: 'accepted',
      ballot: 2,
      upto,
      last,
    });
    const restartEvent = (at: string, length: string) => ({
      at,
      kind: 'restart',
      log: [[1, length]],
    });
    expect(
      await eventsOf(map, {
        one: 'a waits\na had 3 got 2\nb had 1 got 0\n',
        two: 'a had 5 got 1\n',
      }),
    ).toEqual({
      '': [
        restartEvent('a', '3'),
        vote('a', '5', '2'),
        restartEvent('b', '1'),
        vote('b', '1', '0'),
        vote('a', '6', '4'),
      ],
    });
  });

  it('gives non-voting nodes no acceptor role, and sorts text events by a capture', async () => {
    const map = mapOf(
      `header: { profile: multi, quorums: { of: '^a' } }\nsort: when\nprefix: ` +
        `'^(?<when>\\S+) %{word:at}'\nlines: [{ match: prepare, events: [{ kind: prepare, ` +
        'ballot: 1 }] }, { match: back, events: [{ kind: restart }] }]',
    );
    const [trace] = await collectAll(
      readTraces(
        asTraceFile(
          await mapLogs(
            map,
            openLogs({ n1: '9:30 p1 prepare\n10:05 a1 back\n', n2: '9:05 a2 back\n' }),
          ),
          map,
        ),
        'log',
      ),
    );
    expect(trace!.header.nodes.map(({ id, roles }) => [id, roles.includes('acceptor')])).toEqual([
      ['a1', true],
      ['a2', true],
      ['p1', false],
    ]);
    expect(trace!.events.map(({ event }) => event.at)).toEqual(['a2', 'p1', 'a1']);
  });

  it("passes the map's `since` slot to the trace header", async () => {
    const map = mapOf(
      `header: { profile: multi, since: 5 }\nlines: [{ match: '%{word:at} back', events: [{ kind: restart }] }]`,
    );
    const [trace] = await collectAll(
      readTraces(asTraceFile(await mapLogs(map, openLogs({ log: 'a back\n' })), map), 'log'),
    );
    expect(trace!.header).toMatchObject({ version: '1.1', since: expect.anything() });
  });

  it('orders ballots by their numbers, and UUIDs by their time', () => {
    expect(sortBallotNames(['10.n1', '9.n2', '9.n1'], 'numbers')).toEqual([
      '9.n1',
      '9.n2',
      '10.n1',
    ]);
    expect(sortBallotNames(['2.a', '1.b', '1.a'], 'numbers')).toEqual(['1.a', '1.b', '2.a']);
    // The timestamp 0x1ea5d3c... is later than 0x1ea5d3b..., although its UUID sorts first as text.
    expect(
      sortBallotNames(
        ['00000000-5d3c-11ea-8abd-29471f5a41a1', 'ffffffff-5d3b-11ea-8abd-29471f5a41a1'],
        'timeuuid',
      ),
    ).toEqual(['ffffffff-5d3b-11ea-8abd-29471f5a41a1', '00000000-5d3c-11ea-8abd-29471f5a41a1']);
  });
});

describe('errors in maps', () => {
  test.each([
    ['a field that is none', `${HEADER}line: []\nlines: [{ match: x }]`, 4, /did you mean "lines"/],
    [
      'a kind that is none',
      `${HEADER}lines:\n  - match: x\n    events: [{ kind: acepted }]`,
      6,
      /did you mean "accepted"/,
    ],
    [
      'a field that its event has not',
      `${HEADER}lines:\n  - match: x\n    events: [{ kind: prepare, balot: 1 }]`,
      6,
      /did you mean "ballot"/,
    ],
    [
      'a vote that names no slot',
      `${HEADER}lines:\n  - match: x\n    events: [{ kind: accepted, ballot: 1 }]`,
      6,
      /slot: '{slot}'/,
    ],
    [
      'a whole log whose votes have no length',
      'header: { profile: whole-log, stamp: entry }\nlines:\n  - match: x\n    events: [{ kind: accepted, ballot: 1 }]',
      6,
      /upto: '\{upto\}'/,
    ],
    [
      'a whole log of no kind',
      'header: { profile: whole-log }\nlines: [{ match: x }]',
      3,
      /spec\/whole-logs.md/,
    ],
    [
      'a field that a first event has not',
      `${HEADER}first: [{ kind: restart, promissed: 1 }]\nlines: [{ match: x }]`,
      4,
      /did you mean "promised"/,
    ],
    [
      'a list that is none',
      `${HEADER}lines:\n  - match: x\n    events: [{ each: slots, kind: accepted, ballot: 1, slot: 1 }]`,
      6,
      /lists: \{ slots:/,
    ],
    ['a pattern that is none', `${HEADER}lines:\n  - match: 'x('`, 5, /docs\/reference\/maps.md/],
    [
      'a named pattern that is none',
      `${HEADER}lines:\n  - match: '%{number:n}'`,
      5,
      /docs\/reference\/maps.md/,
    ],
    [
      'a sample that the pattern does not find',
      `${HEADER}lines:\n  - match: x\n    sample: y`,
      6,
      /the pattern, which is "x"/,
    ],
    ['no YAML', `${HEADER}lines: [`, 4, /docs\/reference\/maps.md/],
  ])("reports %s with the map's line and a hint", (_, text, line, hint) => {
    expect(() => mapOf(text)).toThrow(
      expect.objectContaining({
        location: expect.objectContaining({ file: 'mine.yaml', line }),
        hint: expect.stringMatching(hint),
      }),
    );
  });

  it('stops at a line that the map refuses, but still detects the map', async () => {
    const log = '{"event":{"name":"ProposeConfigChange","nid":"1"}}\n';
    const map = (await detectMap('trace.ndjson', Buffer.from(log)))!;
    expect(map.name).toBe('hashicorp-raft');
    await expect(mapLogs(map, openLogs({ log }))).rejects.toMatchObject({
      code: 'UNSUPPORTED',
      location: { file: 'log', line: 1 },
      hint: expect.stringMatching(/members/),
    });
  });

  it('aborts a catastrophically backtracking pattern and names the log line', async () => {
    const map = mapOf(`${HEADER}lines: [{ match: '^(\\w+\\s?)+$' }]`);
    await expect(
      mapLogs(map, openLogs({ log: `fine\n${'aaaaaaaa'.repeat(6)}!\n` })),
    ).rejects.toMatchObject({ code: 'LIMIT', location: { file: 'log', line: 2 } });
  }, 20_000);
});

describe('built-in maps', () => {
  /**
   * Returns the log text of one Ceph monitor. In the test cluster, a 20-byte value is chosen in
   * slot 1, and then the leader of ballot 200 proposes in that slot again.
   */
  const monitorLog = (name: string, ...messages: string[]) =>
    messages
      .map(
        (text) =>
          `2026-01-01T00:00:00 7f 10 mon.${name}@0(leader).paxos(paxos updating c 0..0) ${text}\n`,
      )
      .join('');
  const cluster = (size: number) => ({
    a: monitorLog('a', 'collect with pn 100', 'begin for 1 20 bytes', 'commit 1'),
    b: monitorLog(
      'b',
      'accepting value for 1 pn 100',
      'collect with pn 200',
      `begin for 1 ${size} bytes`,
    ),
    c: monitorLog('c', 'accepting value for 1 pn 200'),
  });

  test.each([
    [20, 'conforms'],
    [30, 'unsafe'],
  ])(
    'ceph: proposing %i bytes in a slot where 20 bytes were chosen gives %s',
    async (size, verdict) => {
      const files = cluster(size);
      const map = (await detectMap('mon.a.log', Buffer.from(files.a)))!;
      expect(map.name).toBe('ceph');
      const { checkMultiPaxosNodeLogs } = await import('../check/testing/harness.js');
      const [trace] = await collectAll(
        readTraces(asTraceFile(await mapLogs(map, openLogs(files)), map), 'log'),
      );
      expect((await checkMultiPaxosNodeLogs([{ trace: trace!, open: null }], {})).verdict).toBe(
        verdict,
      );
    },
  );

  it('detects no map for an unrelated log file', async () =>
    expect(
      await detectMap('x.log', Buffer.from('GET /index.html 200\n'.repeat(100))),
    ).toBeUndefined());
});

test('the example in docs/reference/maps.md yields the documented vote', async () => {
  const text = readFileSync(new URL('../../docs/reference/maps.md', import.meta.url), 'utf8');
  const map = readMap(/<!-- map -->\n\n```yaml\n([^]*?)```/.exec(text)![1]!, 'maps.md');
  const log = /```json\n([^]*?)```/.exec(text)![1]!;
  const [trace] = await collectAll(
    readTraces(asTraceFile(await mapLogs(map, openLogs({ log })), map), 'log'),
  );
  expect(trace!.events.map(({ event: { kind, at } }) => [at, kind])).toEqual([['n1', 'accepted']]);
});

test('reads every line once even if matching all of them takes more than a second', async () => {
  const map = mapOf(
    `${HEADER}lines: [{ match: '^(?:a+)+b|%{word:at} vote', once: true, ` +
      'events: [{ kind: accepted, ballot: 1, slot: 1 }] }]',
  );
  const { recordCount, events } = await mapLogs(
    map,
    openLogs({ log: `${'a'.repeat(23)} n1 vote\n`.repeat(12) }),
  );
  expect([recordCount, events]).toEqual([12, 1]);
}, 60_000);
