import { describe, expect, it } from 'vitest';
import { checkAll } from '../library/check.js';
import { type Trace, readTraces } from '../trace/trace.js';
import { readMap } from './map-file.js';
import { storeLogs } from './stored-logs.js';

async function* once<Item>(item: Item): AsyncGenerator<Item> {
  yield await Promise.resolve(item);
}

async function tracesOf(mapText: string, lines: readonly string[]): Promise<Trace[]> {
  const map = readMap(`format: paxcheck-map\nversion: 1\n${mapText}`, 'mine.yaml');
  const log = { file: 'kv.log', input: once(Buffer.from(`${lines.join('\n')}\n`)) };
  const traces: Trace[] = [];
  for (const { open } of (await storeLogs(map, once(log))).parts)
    for await (const trace of readTraces(open(), 'kv.log')) traces.push(trace);
  return traces;
}

const mapOf = (event: string, header = '{ profile: multi }'): string =>
  `header: ${header}\nballots: numbers\nlines: [{ match: '%{word:at} %{rest:text}', events: [${event}] }]`;
const decided = (ops: string): string => `{ kind: decided, slot: 1, value: x, ops: ${ops} }`;

it("passes a map's exceptions on to its traces", async () => {
  const map = mapOf(decided('[]'), '{ profile: multi, exceptions: [] }');
  const [trace] = await tracesOf(map, ['n1 x']);
  expect(trace!.header).toMatchObject({ version: '1.10', exceptions: [] });
});

it('locates an unknown exception in the map', async () => {
  const map = mapOf(decided('[]'), '{ profile: multi, exceptions: [trimed-vote] }');
  await expect(tracesOf(map, ['n1 x'])).rejects.toMatchObject({
    location: { file: 'mine.yaml', line: 3 },
    hint: 'did you mean "trimmed-vote"?',
  });
});

describe('commands in a map', () => {
  it.each([
    ["['{text}']", 'a', ['a']],
    ['[]', 'a', []],
    ["'{text}'", '["a",7]', ['a', '7']],
  ])('reads ops: %s from %s', async (template, text, ops) => {
    const [trace] = await tracesOf(mapOf(decided(template)), [`n1 ${text}`]);
    expect(trace).toMatchObject({ header: { version: '1.4' }, events: [{ event: { ops } }] });
  });

  it('reads a chosen report without a ballot', async () => {
    const event =
      "{ kind: promise, ballot: '2.n1', votes: [{ slot: 1, value: '{text}', chosen: true }] }";
    const [trace] = await tracesOf(mapOf(event), ['n1 x']);
    expect(trace).toMatchObject({
      header: { version: '1.4', ballots: { order: ['2.n1'] } },
      events: [{ event: { votes: [{ slot: 1, value: 'x', chosen: true }] } }],
    });
  });

  it('does not raise the version of other maps', async () => {
    const [trace] = await tracesOf(mapOf('{ kind: decided, slot: 1, value: x }'), ['n1 x']);
    expect(trace!.header.version).toBe('1.0');
  });

  it.each([
    ['kv.log', 'ops', mapOf(decided("'{text}'"))],
    ['mine.yaml', 'lines[0].events[0]', mapOf(decided('[{ each: batch, op: a }]'))],
    ['mine.yaml', 'lines[0].events[0]', mapOf('{ kind: executed, op: a }')],
    ['mine.yaml', 'lines[0].events[0].ops', mapOf(decided('[]'), '{ profile: synod }')],
    [
      'mine.yaml',
      'lines[0].events[0].votes[0]',
      mapOf('{ kind: promise, ballot: 1, votes: [{ chosen: true }] }'),
    ],
  ])('cites %s and %s for a mistake', async (file, field, map) => {
    await expect(tracesOf(map, ['n1 a'])).rejects.toMatchObject({ location: { file, field } });
  });

  it.each([
    ['per-node', 'skipped', undefined],
    ['per-node', 'executed', 'executed-once'],
    ['total', 'skipped', undefined],
    ['total', 'executed', 'executed-once'],
  ])('in %s order, judges a retry that is %s', async (order, action, rule) => {
    const map = `
header: { profile: multi, order: ${order}, complete: [accept, accepted, executed, skipped] }
prefix: '^%{word:at} slot %{int:slot}'
lines:
  - match: 'holds %{rest:batch}'
    lists: { batch: '%{word:client}#%{int:n}' }
    events:
      - { kind: accept, ballot: 1, slot: '{slot}', value: '{batch}', ops: [{ each: batch, op: '{client}.{n}' }] }
      - { kind: accepted, ballot: 1, slot: '{slot}' }
      - { kind: decided, ballot: 1, slot: '{slot}' }
  - match: 'executed %{word:client}#%{int:n}'
    events: [{ kind: executed, slot: '{slot}', op: '{client}.{n}' }]
  - match: 'skipped %{word:client}#%{int:n}'
    events: [{ kind: skipped, slot: '{slot}', op: '{client}.{n}' }]`;
    const traces = await tracesOf(map, [
      'n1 slot 0 holds c1#1',
      'n1 slot 0 executed c1#1',
      'n1 slot 1 holds c1#1 c2#1',
      `n1 slot 1 ${action} c1#1`,
      'n1 slot 1 executed c2#1',
    ]);
    const [result] = await checkAll(traces);
    expect([result!.verdict, result!.first?.rule]).toEqual([rule ? 'unsafe' : 'conforms', rule]);
  });
});

describe('configurations in a whole-log map', () => {
  const header = '{ profile: whole-log, stamp: entry, activation: commit }';
  const configure = (fields: string): string => mapOf(`{ kind: configure, ${fields} }`, header);

  it.each([
    ['["n1","n 2"]', ['n1', 'n 2']],
    ['[1,18446744073709551615]', ['1', '18446744073709551615']],
    ['[1 2 3]', ['1', '2', '3']],
    ['{1, 2}', ['1', '2']],
    ['{"a", "b"}', ['a', 'b']],
    ['n1, n2', ['n1', 'n2']],
  ])('reads the members %s', async (text, members) => {
    const [trace] = await tracesOf(configure("members: '{text}'"), [`n1 ${text}`]);
    expect(trace).toMatchObject({
      header: { version: '1.5', activation: 'commit', 'x-log': { hasInferredMembers: false } },
      events: [{ event: { members } }],
    });
    expect(trace!.header.nodes.map(({ id }) => id)).toEqual(expect.arrayContaining(members));
  });

  it.each(['[]', 'null'])('takes the outgoing members %s as not joint', async (text) => {
    const [trace] = await tracesOf(configure("members: [n1], outgoing: '{text}'"), [`n1 ${text}`]);
    expect(trace!.events[0]!.event).not.toHaveProperty('outgoing');
  });

  it('declares silent outgoing voters', async () => {
    const [trace] = await tracesOf(configure("members: [n1], outgoing: '{text}'"), ['n1 n2']);
    expect(trace!.header.nodes.map(({ id }) => id)).toEqual(['n1', 'n2']);
  });

  it('leaves out a configuration without voters', async () => {
    const [trace] = await tracesOf(configure("members: '{text}'"), ['n1 []', 'n1 [n1]']);
    expect(trace!.events).toMatchObject([{ event: { members: ['n1'], i: 0 } }]);
  });

  it('does not take a change for the initial voters', async () => {
    const [trace] = await tracesOf(configure("members: '{text}', from: '3'"), ['n1 n1']);
    expect(trace!.header).toMatchObject({ 'x-log': { hasInferredMembers: true } });
  });

  it.each(['[["a"],["b"]]', '{"a":1}', '["a"', '[""]'])('refuses the members %s', async (text) => {
    await expect(tracesOf(configure("members: '{text}'"), [`n1 ${text}`])).rejects.toMatchObject({
      location: { file: 'kv.log', field: 'members' },
    });
  });

  it('needs members unless the change is pending', async () => {
    await expect(tracesOf(configure("from: '1'"), ['n1 a'])).rejects.toMatchObject({
      location: { file: 'mine.yaml' },
    });
    const [trace] = await tracesOf(configure('pending: true'), ['n1 a']);
    expect(trace!.events).toMatchObject([{ event: { pending: true } }]);
  });
});
