import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import type { CheckResult } from '../check/pipeline.js';
import { buildHeader } from '../testing/traces.js';
import type { Trace } from '../trace/trace.js';
import type { TraceHeader } from '../trace/wire/wire.js';
import { check, checkAll, checkJson, createChecker, describeCheck, shrink } from './check.js';
import { readTraces, writeTrace } from './traces.js';

const headerOf = (profile: string, fields: object = {}): string =>
  JSON.stringify(
    buildHeader({
      version: '1.7',
      profile: profile as TraceHeader['profile'],
      nodes: [{ id: 'n', roles: ['acceptor', 'leader', 'learner'] }],
      since: 0,
      complete: ['prepare', 'promise', 'accept', 'accepted'],
      ...(profile === 'fast' && { fastQuorums: { kind: 'majority' } }),
      ...(profile === 'whole-log' && { stamp: 'entry' }),
      ...fields,
    }),
  );

async function readAll(lines: readonly string[]): Promise<Trace[]> {
  const traces: Trace[] = [];
  for await (const trace of readTraces(`${lines.join('\n')}\n`, 'run')) traces.push(trace);
  return traces;
}
const read = async (...lines: string[]): Promise<Trace> => (await readAll(lines))[0]!;
const eventsOf = ({ events }: Pick<Trace, 'events'>) => events.map(({ event }) => event);

function round(ballot: string, votes: string, value: string, slot = ''): string[] {
  const line = (kind: string, rest: string): string =>
    `{"at":"n","kind":"${kind}","ballot":${ballot}${slot}${rest},"x-time":1772618400123456789}`;
  return [
    line('prepare', ''),
    line('promise', `,"votes":${votes}`),
    ...['accept', 'accepted', 'decided'].map((kind) => line(kind, `,"value":${value}`)),
  ];
}

describe.each(['synod', 'multi', 'fast'])('wide integers in %s', (profile) => {
  const [low, high] = ['18446744073709551614', '18446744073709551615'];
  const slot = profile === 'multi' ? ',"slot":1' : '';
  const run = (first: string, second: string): Promise<Trace> =>
    read(
      headerOf(profile),
      ...round(low, '[]', first, slot),
      ...round(high, `[{"ballot":${low},"value":${first}}]`, second, slot),
    );

  test.each([
    [low, high],
    ['9007199254740992', '9007199254740993'],
    ['{"id":-9223372036854775808}', '{"id":-9223372036854775807}'],
    [low, `"${low}"`],
    [`"[${low}]"`, `"[${high}]"`],
  ])('%s differs from %s', async (first, second) => {
    expect(check(await run(first, `  ${first} `)).verdict).toBe('conforms');
    const trace = await run(first, second);
    const result = check(trace);
    expect(result.verdict).toBe('unsafe');
    const report = describeCheck(result).join('\n');
    expect(report).toContain(second);
    const shrunk = (await shrink(trace))!;
    const text = writeTrace(shrunk.header, shrunk.events);
    expect(text).toContain(`"value":${second}`);
    expect(report + text + JSON.stringify(checkJson(result))).not.toContain('number:');
  });
});

test('the library takes bigints, and refuses a number that is already rounded', async () => {
  const trace = await read(headerOf('synod', { complete: [] }));
  const events = [1n, 2n].map((id) => ({
    at: 'n',
    kind: 'decided' as const,
    value: 2n ** 63n + id,
  }));
  expect(writeTrace(trace.header, events)).toContain('"value":9223372036854775809}');
  const result = check({
    ...trace,
    events: events.map((event, index) => ({ event, line: index + 2 })),
  });
  expect(result.findings.map(({ rule }) => rule)).toContain('decision-stable');
  const checker = createChecker(trace.header);
  expect(events.flatMap((event) => checker.add(event)).map(({ rule }) => rule)).toContain(
    'decision-stable',
  );
  expect(() => checker.add({ ...events[0]!, value: 2 ** 63 })).toThrow('2^53');
});

test('null votes are neither blamed nor counted as checked', async () => {
  const run = async (votes: string, value: string): Promise<CheckResult> =>
    check(await read(headerOf('synod'), ...round('1', votes, 'null'), ...round('2', votes, value)));
  expect((await run('[]', 'null')).verdict).not.toBe('conforms');
  expect(await run('null', 'null')).toMatchObject({
    verdict: 'conforms',
    exercised: { 'promise-reports-highest-vote': 0 },
  });
  const faulty = await run('null', '"y"');
  expect(faulty.verdict).toBe('unsafe');
  expect(describeCheck(faulty).join()).toContain('the reported votes are inferred');
});

const ZEROS = {
  At: 'n',
  Ballot: 0,
  Slot: 0,
  UpTo: 0,
  To: '',
  Op: '',
  Any: false,
  Value: null,
  Votes: null,
  Last: [0, 0],
};
const struct = (Kind: string, fields: object = {}): string =>
  JSON.stringify({ Kind, ...ZEROS, ...fields });

test.each<[string, string, object, object]>([
  ['synod', 'crash', {}, {}],
  ['synod', 'prepare', {}, { ballot: 0 }],
  ['synod', 'decided', { Value: { Slot: null } }, { value: { Slot: null } }],
  ['synod', 'restart', { Promised: 0 }, {}],
  ['synod', 'propose', { Op: 7, Expected: null }, { op: '7', value: null }],
  ['fast', 'promise', {}, { ballot: 0, votes: [] }],
  ['fast', 'accept', { Any: true }, { ballot: 0, any: true }],
  ['multi', 'promise', {}, { ballot: 0 }],
  [
    'multi',
    'promise',
    { Votes: [{ Ballot: 0, Chosen: false }] },
    { ballot: 0, slot: 0, votes: [{ ballot: 0 }] },
  ],
  ['multi', 'accepted', { Value: '' }, { ballot: 0, slot: 0, value: '' }],
  ['multi', 'accepted', { UpTo: 3 }, { ballot: 0, upto: 3 }],
  ['whole-log', 'promise', {}, { ballot: 0, last: [0, 0] }],
  ['whole-log', 'accept', {}, { ballot: 0, upto: 0, value: null }],
])('one Go struct in %s: %s with %j', async (profile, kind, fields, expected) => {
  expect(eventsOf(await read(headerOf(profile), struct(kind, fields)))).toEqual([
    { at: 'n', kind, ...expected },
  ]);
});

test.each<[string, string[], string]>([
  ['synod', [struct('prepare', { Slot: 1 })], 'NOT_IN_PROFILE'],
  ['synod', [struct('prepare', { ballot: 1 })], 'UNKNOWN_FIELD'],
  ['synod', [struct('crash', { Ballot: 1 })], 'UNKNOWN_FIELD'],
  ['synod', ['{"at":"n","kind":"prepare","ballot":-9223372036854775808}'], 'BALLOT_NOT_ALLOWED'],
  ['multi', ['{"at":"n","kind":"trim","upto":9007199254740993}'], 'LIMIT'],
  ['multi', [struct('prepare'), struct('prepare', { Slot: 1 })], 'BAD_VALUE'],
  ['register', [struct('returned', { Applied: false })], 'BAD_VALUE'],
])('refuses in %s: %j', async (profile, lines, code) => {
  await expect(read(headerOf(profile), ...lines)).rejects.toMatchObject({ code });
});

test('a tagged pointer settles slot 0, as the error advises', async () => {
  const slots = [0, 1, null];
  const trace = await read(
    headerOf('multi'),
    ...slots.map((slot) => struct('prepare', { Slot: undefined, slot })),
  );
  expect(eventsOf(trace).map((event) => ('slot' in event ? event.slot : null))).toEqual(slots);
});

test('a pair may have a wide counter', async () => {
  const header = headerOf('synod', { ballots: { kind: 'pair' } });
  const trace = await read(
    header,
    ...round('[9007199254740992,"n"]', '[]', '1'),
    ...round('[9007199254740993,"n"]', '[]', '2'),
  );
  expect(describeCheck(check(trace)).join('\n')).toContain('[9007199254740993,"n"]');
});

/** Rewrites a trace with Go's names, null fields, and values that all round to the same double. */
function disguise(lines: readonly string[]): string[] {
  const values: string[] = [];
  const rewrite = (data: unknown, name = ''): string => {
    if (/^(value|expected|result|noop|initial)$/.test(name)) {
      if (typeof data !== 'string') return JSON.stringify(data);
      if (!values.includes(data)) values.push(data);
      return String(2n ** 63n + BigInt(values.indexOf(data)));
    }
    if (typeof data !== 'object' || data === null || /^(weights$|x-)/.test(name))
      return JSON.stringify(data);
    if (Array.isArray(data)) return `[${data.map((item) => rewrite(item)).join()}]`;
    const members = Object.entries(data).map(([key, member]) => {
      const isTagged = key.startsWith('x-') || member === 0 || member === false;
      return `"${isTagged ? key : key[0]!.toUpperCase() + key.slice(1)}":${rewrite(member, key)}`;
    });
    return `{${members.join()}}`;
  };
  return lines.map((line) => {
    const data = JSON.parse(line) as object;
    return rewrite(
      'kind' in data ? { slot: null, quorum: null, to: null, ops: null, ...data } : data,
    );
  });
}

test.each(
  ['traces/accepted', 'traces/rejected'].flatMap((folder) =>
    readdirSync(folder)
      .filter((_, index) => index % 10 === 0)
      .map((name) => `${folder}/${name}`),
  ),
)('%s keeps its findings in disguise', async (file) => {
  const outcomeOf = async (lines: readonly string[]): Promise<unknown> =>
    (await checkAll(await readAll(lines))).map((result) => {
      expect(describeCheck(result).join() + JSON.stringify(checkJson(result))).not.toContain(
        'number:',
      );
      return [result.verdict, result.findings.map(({ line, rule }) => [line, rule])];
    });
  const lines = readFileSync(file, 'utf8').trim().split('\n');
  expect(await outcomeOf(disguise(lines))).toEqual(await outcomeOf(lines));
});
