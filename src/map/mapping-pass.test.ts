import { describe, expect, it } from 'vitest';
import { check } from '../check/testing/harness.js';
import { provenanceOf } from '../trace/provenance.js';
import { type Trace, readTraces } from '../trace/trace.js';
import { readMap } from './map-file.js';
import type { LogFile } from './map.js';
import { storeLogs } from './stored-logs.js';

async function* toAsyncIterable<Item>(items: readonly Item[]): AsyncGenerator<Item> {
  for (const item of items) yield await Promise.resolve(item);
}

async function tracesOf(mapText: string, ...texts: readonly string[]): Promise<Trace[]> {
  const map = readMap(`format: paxcheck-map\nversion: 1\nname: mine\n${mapText}`, 'mine.yaml');
  const logs = texts.map((text, index): LogFile => ({
    file: `log${index}`,
    input: toAsyncIterable([Buffer.from(text)]),
  }));
  const traces: Trace[] = [];
  for (const { open } of (await storeLogs(map, toAsyncIterable(logs))).parts)
    for await (const trace of readTraces(open(), 'log')) traces.push(trace);
  return traces;
}

const kindsOf = ({ events }: Trace): string[] =>
  events.map(({ event }) => `${event.at} ${event.kind}`);
const unreadableCounts = ({ header }: Trace): number[] =>
  provenanceOf(header)!.unreadable.map(({ count }) => count);

const VOTE_RULE = `  - { match: 'vote %{int:slot}', events: [{ kind: accepted, ballot: 1, slot: '{slot}' }] }\n`;
const TEXT_MAP = `header: { profile: multi }\nprefix: '^%{word:at}:'\nlines:\n${VOTE_RULE}`;

describe('the x-log header field', () => {
  it('names the map, all files, the limits and the complete kinds that never occur', async () => {
    const map = `lossy: true\nblind: [no values]\n${TEXT_MAP}`.replace(
      'multi',
      'multi, complete: [promise, accepted, chosen]',
    );
    const traces = await tracesOf(map, 'a: vote 1\n', 'b: vote 1\n', 'no events\n');
    const expected = {
      map: 'mine',
      files: ['log0', 'log1', 'log2'],
      hasInferredMembers: true,
      isLossy: true,
      limits: ['no values'],
      mappedKinds: ['accepted'],
      neverLogged: ['chosen'],
      unreadable: [],
    };
    expect(traces.map(({ header }) => provenanceOf(header))).toEqual([expected, expected]);
  });

  it('counts a kind as logged if any key has it', async () => {
    const map =
      `trace: '{key}'\nheader: { profile: multi, complete: [chosen], nodes: [a] }\n` +
      `prefix: '^%{word:at} %{word:key}:'\nlines:\n${VOTE_RULE}  - { match: done, ` +
      'events: [{ kind: chosen, ballot: 1, slot: 1 }] }';
    const [x] = await tracesOf(map, 'a x: vote 1\na y: done\n');
    expect(provenanceOf(x!.header)).toMatchObject({ neverLogged: [], hasInferredMembers: false });
  });
});

describe('unreadable records', () => {
  it('are counted if they lack their node', async () => {
    const [trace] = await tracesOf(TEXT_MAP, 'a: vote 1\n? vote 2\n? vote 3\n');
    expect(kindsOf(trace!)).toEqual(['a accepted']);
    expect(provenanceOf(trace!.header)!.unreadable).toEqual([
      { reason: expect.stringContaining('{at}'), count: 2 },
    ]);
    expect(provenanceOf(trace!.header)!.firstUnreadable).toBe('log0:2');
  });

  it.each([
    ['slot=1 of 1, slot=2 of 1', undefined],
    ['slot=1 of 1, slot=2 of none', 'log0:2, item "slot=2 of none"'],
  ])('are found in the list %s at %s', async (items, first) => {
    const map =
      `${TEXT_MAP.replace('multi', 'multi, order: total')}  - { match: 'has %{rest:all}', lists: { all: 'slot=%{int:slot} of %{int:of}' }, ` +
      `events: [{ each: all, kind: accepted, ballot: 1, slot: '{slot}' }] }`;
    const [trace] = await tracesOf(map, `a: vote 1\na: has ${items}\na: has ${items}\n`);
    const gap = check(trace!).evidence!.gaps.find(({ kind }) => kind === 'unreadable-records');
    expect(gap).toEqual(first && expect.objectContaining({ first, count: 2 }));
  });

  it('count against their own key, or against every key if it is unknown', async () => {
    const map =
      `trace: '{key}'\nheader: { profile: multi }\nprefix: ` +
      `'^(?:%{word:at})?/(?:%{word:key})?:'\nlines:\n${VOTE_RULE}`;
    const traces = await tracesOf(map, 'a/x: vote 1\na/y: vote 1\n/y: vote 2\na/: vote 3\n');
    expect(traces.map(unreadableCounts)).toEqual([[1], [1, 1]]);
    const places = traces.map(({ header }) => provenanceOf(header)!.firstUnreadable);
    expect(places).toEqual(['log0:4', 'log0:3']);
  });

  const JSON_MAP =
    `input: json\nheader: { profile: multi }\nlines: [{ match: '^has voted$', ` +
    'events: [{ kind: accepted, ballot: 1, slot: 1 }] }]';
  const VALID_RECORD = '{"msg":"has voted","at":"a"}';

  it.each([
    ['two records on one line', VALID_RECORD + VALID_RECORD, [1]],
    ['a truncated event', VALID_RECORD.slice(0, -3), [1]],
    ['a null message', '{"msg":null,"at":"a"}', [1]],
    ['a truncated record of another kind', '{"msg":"has started","at":', []],
    ['the message "null"', '{"msg":"null","at":"a"}', []],
    ['text with braces', 'main.go:12 {0xc000 null}', []],
  ])('are detected in JSON input: %s', async (_, line, counts) => {
    const [trace] = await tracesOf(JSON_MAP, `${VALID_RECORD}\n${line}\n`);
    expect(unreadableCounts(trace!)).toEqual(counts);
  });

  it('become a gap at their node if it is known', async () => {
    const [trace] = await tracesOf(JSON_MAP, `{"msg":null,"at":"b"}\n${VALID_RECORD}\n`);
    expect(trace!.events[0]!.event).toMatchObject({ at: 'b', kind: 'lost', 'x-gap': 'unreadable' });
  });
});

it('rules can set, compare and forget captures, and pass a line on', async () => {
  const map = `header: { profile: multi }\nprefix: '^%{word:at}:'\nlines:
  - { match: 'vote %{int:slot}', when: ['{slot}', '>', '{next}'], events: [{ kind: lost }], continue: true }
  - { match: 'vote %{int:slot}', set: { next: '{slot+1}' }, events: [{ kind: accepted, ballot: 1, slot: '{slot}' }] }
  - { match: reset, known: [next], forget: [next], events: [{ kind: restart }] }`;
  const [trace] = await tracesOf(
    map,
    'a: vote 8\na: vote 9\na: vote 11\na: reset\na: reset\na: vote 20\n',
  );
  expect(trace!.events.map(({ event }) => event.kind).join(' ')).toBe(
    'accepted accepted lost accepted restart accepted',
  );
});

describe('the operator of a condition', () => {
  const mapWith = (operator: string) =>
    TEXT_MAP.replace('events:', `when: ['{slot}', '${operator}', '9'], events:`);

  it.each([
    ['=', [9]],
    ['==', [9]],
    ['!=', [8, 10]],
    ['<', [8]],
    ['<=', [8, 9]],
    ['>', [10]],
    ['>=', [9, 10]],
  ])('%s selects the slots %j', async (operator, slots) => {
    const [trace] = await tracesOf(mapWith(operator), 'a: vote 8\na: vote 9\na: vote 10\n');
    expect(trace!.events).toMatchObject(slots.map((slot) => ({ event: { slot } })));
  });

  it('is refused if it is unknown', async () => {
    await expect(tracesOf(mapWith('<>'), 'a: vote 9\n')).rejects.toThrow(/one of the operators/);
  });
});

describe('member lists', () => {
  const MEMBER_LIST_FIELDS = `lists: { names: '%{word:name}' }, members: { each: names, name: '{name}'`;
  const MAP = `${TEXT_MAP}  - { match: 'members %{list:names}', ${MEMBER_LIST_FIELDS} } }
  - { match: 'epoch %{int:epoch} %{list:names}', ${MEMBER_LIST_FIELDS}, epoch: '{epoch}' } }
  - { match: 'change %{int:epoch} from %{int:from} %{list:names}', ${MEMBER_LIST_FIELDS}, epoch: '{epoch}', from: '{from}' } }`;

  async function clusterOf(...logs: readonly string[]): Promise<object> {
    const [{ header, events }] = (await tracesOf(MAP, ...logs)) as [Trace];
    return {
      nodes: header.nodes.map(({ id }) => id).join(''),
      weights: 'weights' in header.quorums ? header.quorums.weights : undefined,
      changes: events.flatMap(({ event }) =>
        event.kind === 'configure' ? `${event.members!.join('')} from ${event.from}` : [],
      ),
      isInferred: provenanceOf(header)!.hasInferredMembers,
    };
  }

  it('name members that have no log', async () => {
    expect(await clusterOf('a: members [a b c]\na: vote 1\n')).toEqual({
      nodes: 'abc',
      changes: [],
      isInferred: false,
    });
  });

  it('with an epoch take effect at the next slot of the log', async () => {
    expect(
      await clusterOf(
        'a: epoch 1 [a]\na: vote 1\na: epoch 2 [a b]\na: vote 2\na: epoch 2 [a b]\na: vote 3\n',
      ),
    ).toEqual({
      nodes: 'ab',
      weights: { a: 1, b: 0 },
      changes: ['ab from 2'],
      isInferred: false,
    });
  });

  it('are ignored if they were replaced before the first slot', async () => {
    expect(await clusterOf('a: epoch 1 [a x y]\na: epoch 2 [a b c]\na: vote 50\n')).toEqual({
      nodes: 'abc',
      changes: [],
      isInferred: false,
    });
  });

  it('leave the members before the first known change inferred', async () => {
    expect(await clusterOf('a: vote 1\na: change 2 from 5 [a b]\n')).toMatchObject({
      changes: ['ab from 5'],
      isInferred: true,
    });
  });

  it('are not trusted to be complete if another node votes', async () => {
    expect(await clusterOf('a: members [a b]\na: vote 1\n', 'c: vote 1\n')).toMatchObject({
      nodes: 'abc',
      isInferred: true,
    });
  });

  it('cannot change in a map with one trace for each key', async () => {
    await expect(tracesOf(`trace: '{at}'\n${MAP}`)).rejects.toThrow(/profile multi/);
  });
});
