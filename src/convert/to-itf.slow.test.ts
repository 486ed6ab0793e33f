import { readdirSync, readFileSync } from 'node:fs';
import { beforeAll, describe, expect, it } from 'vitest';
import { check } from '../check/testing/harness.js';
import { traceIn } from '../testing/stored.nodejs.js';
import type { Trace } from '../trace/trace.js';
import { readDocument } from './document.js';
import { fromItf } from './from-itf.js';
import { formatItf } from './to-itf.js';

const EXAMPLE = readFileSync(new URL('testing/one-decision.ndjson', import.meta.url), 'utf8');

/** Any parsed JSON value. */
type Json = ReturnType<typeof JSON.parse>;

async function* stream(text: string): AsyncGenerator<Uint8Array> {
  yield new TextEncoder().encode(text);
}

const readCorpusTraces = (folder: string): Trace[] => {
  const url = new URL(`../../traces/${folder}/`, import.meta.url);
  // Skip traces without logged values, because the ITF exporter needs values. `paxcheck convert`
  // infers omitted values before exporting. classic-paxos.test.ts covers the traces that it refuses.
  return readdirSync(url)
    .filter((file) => !file.includes('no-values'))
    .map((file) => traceIn(readFileSync(new URL(file, url), 'utf8')))
    .filter(({ header }) => header.profile === 'synod')
    .filter(
      ({ events }) =>
        !events.some(
          ({ event }) => event.kind === 'promise' && event.votes?.some((vote) => vote.chosen),
        ),
    );
};

/**
 * Validates an ITF expression against the format's specification (Apalache ADR-015). Returns the
 * path to the first invalid part, or null if the expression is valid.
 */
function findInvalidPath(expression: Json, path: string): string | null {
  if (typeof expression === 'string' || typeof expression === 'boolean') return null;
  if (typeof expression === 'number') return Number.isSafeInteger(expression) ? null : path;
  if (typeof expression !== 'object' || expression === null) return path;
  const findInvalidItem = (parts: Json): string | null =>
    Array.isArray(parts)
      ? parts.reduce(
          (invalidPath: string | null, part: unknown, index: number) =>
            invalidPath ?? findInvalidPath(part, `${path}[${index}]`),
          null,
        )
      : path;
  if (Array.isArray(expression)) return findInvalidItem(expression);
  const keys = Object.keys(expression);
  const markerKey = keys.find((key) => key.startsWith('#'));
  if (markerKey === undefined)
    return keys.reduce(
      (invalidPath: string | null, key) =>
        invalidPath ?? findInvalidPath(expression[key], `${path}.${key}`),
      null,
    );
  if (keys.length > 1) return path;
  const markedValue = expression[markerKey];
  if (markerKey === '#bigint')
    return typeof markedValue === 'string' && /^-?[0-9]+$/.test(markedValue) ? null : path;
  if (markerKey === '#tup') return findInvalidItem(markedValue);
  if (markerKey === '#set')
    return Array.isArray(markedValue) &&
      new Set(markedValue.map((member) => JSON.stringify(member))).size === markedValue.length
      ? findInvalidItem(markedValue)
      : path;
  if (markerKey === '#map')
    return Array.isArray(markedValue) &&
      markedValue.every((pair) => Array.isArray(pair) && pair.length === 2) &&
      new Set(markedValue.map(([key]) => JSON.stringify(key))).size === markedValue.length
      ? findInvalidItem(markedValue)
      : path;
  return path;
}

/**
 * Validates an ITF document against the format's specification (Apalache ADR-015). Returns a
 * description of the first problem, or null if the document is valid.
 */
function itfProblem(document: Json): string | null {
  const { vars, states, ...otherFields } = document;
  if (Object.keys(otherFields).some((key) => !['#meta', 'params', 'loop'].includes(key)))
    return 'unknown field';
  if (!Array.isArray(vars) || !vars.every((name) => typeof name === 'string')) return 'vars';
  if (!Array.isArray(states) || states.length === 0) return 'states';
  for (const [index, { '#meta': meta, ...variables }] of states.entries()) {
    if (typeof meta !== 'object') return `states[${index}].#meta`;
    if (Object.keys(variables).sort().join() !== [...vars].sort().join())
      return `states[${index}]: other variables than vars`;
    const invalidPath = findInvalidPath(Object.values(variables), `states[${index}]`);
    if (invalidPath !== null) return invalidPath;
  }
  return null;
}

const exportToItf = (trace: Trace): Json => JSON.parse([...formatItf(trace)].join(''));
const roundTrip = async (trace: Trace): Promise<Trace> =>
  fromItf(
    await readDocument(stream([...formatItf(trace)].join('')), 'run.itf.json'),
    'run.itf.json',
  );

let acceptedTraces: Trace[] = [];
let rejectedTraces: Trace[] = [];
beforeAll(() => {
  acceptedTraces = readCorpusTraces('accepted');
  rejectedTraces = readCorpusTraces('rejected');
});

describe('ITF export', () => {
  it("the test's own validator detects invalid documents", () => {
    const state = { '#meta': {}, x: 1 };
    expect(itfProblem({ vars: ['x'], states: [state] })).toBeNull();
    expect(itfProblem({ vars: ['x', 'y'], states: [state] })).toContain('other variables');
    for (const x of [
      null,
      1.5,
      { '#bigint': 1 },
      { '#set': [1, 1] },
      { '#map': [[1]] },
      { '#other': [] },
      [{ a: { '#set': [null] } }],
    ]) {
      expect(itfProblem({ vars: ['x'], states: [{ '#meta': {}, x }] })).toMatch(/^states\[0\]/);
    }
  });

  it('conforms to ADR-015 for every corpus trace, with one more state than events', () => {
    expect([acceptedTraces.length, rejectedTraces.length].every((number) => number > 50)).toBe(
      true,
    );
    for (const trace of [...acceptedTraces, ...rejectedTraces]) {
      const document = exportToItf(trace);
      expect([trace.header.id, itfProblem(document)]).toEqual([trace.header.id, null]);
      expect(document.states).toHaveLength(trace.events.length + 1);
    }
  });

  it('shows the promises, votes, chosen value and decisions of the example trace', () => {
    const { states, vars } = exportToItf(traceIn(EXAMPLE));
    expect(vars).toEqual([
      'action',
      'prepares',
      'accepts',
      'promises',
      'votes',
      'maxBal',
      'maxVBal',
      'maxVal',
      'chosen',
      'decided',
    ]);
    const itfOne = { '#bigint': '1' };
    const itfZero = { '#bigint': '0' };
    const perAcceptor = (...values: unknown[]): object => ({
      '#map': ['a1', 'a2', 'a3'].map((id, index) => [id, values[index]]),
    });
    // The value becomes chosen with the eighth event, which is the second acceptor's vote.
    expect(states.map(({ chosen }: Json) => chosen['#set'].length)).toEqual([
      0, 0, 0, 0, 0, 0, 0, 0, 1, 1, 1, 1,
    ]);
    expect(states[8]).toMatchObject({
      action: { kind: 'accepted', at: 'a2', ballot: itfOne, value: 'x' },
      prepares: { '#set': [itfOne] },
      accepts: { '#set': [{ ballot: itfOne, value: 'x' }] },
      votes: perAcceptor(
        { '#set': [{ ballot: itfOne, value: 'x' }] },
        { '#set': [{ ballot: itfOne, value: 'x' }] },
        { '#set': [] },
      ),
      maxBal: perAcceptor(itfOne, itfOne, itfOne),
      maxVBal: perAcceptor(itfOne, itfOne, itfZero),
      maxVal: perAcceptor('x', 'x', 'none'),
      chosen: { '#set': ['x'] },
      decided: { '#map': [] },
    });
    expect(states[5].promises).toEqual(
      perAcceptor(
        ...[1, 2, 3].map(() => ({
          '#set': [{ ballot: itfOne, maxVBal: itfZero, maxVal: 'none' }],
        })),
      ),
    );
    expect(states.at(-1).decided).toEqual({
      '#map': [
        ['p1', 'x'],
        ['l1', 'x'],
      ],
    });
    expect(states[0]).toMatchObject({
      action: { kind: 'init' },
      prepares: { '#set': [] },
      maxBal: perAcceptor(itfZero, itfZero, itfZero),
    });
  });

  it('writes ballots as ranks and values as distinct strings, with the originals in #meta', async () => {
    const [header] = EXAMPLE.split('\n') as [string];
    const values = ['1', 1, { b: 2, a: [null, 0.5] }, '__proto__'];
    const lines = values.map((value, index) =>
      JSON.stringify({ at: 'p1', kind: 'accept', ballot: [10 * index + 5, 'p1'], value }),
    );
    const trace = traceIn(
      [
        JSON.stringify({ ...JSON.parse(header), events: undefined, ballots: { kind: 'pair' } }),
        ...lines,
      ].join('\n'),
    );
    const document = exportToItf(trace);
    expect(itfProblem(document)).toBeNull();
    expect(document['#meta'].ballots).toEqual([
      [1, [5, 'p1']],
      [2, [15, 'p1']],
      [3, [25, 'p1']],
      [4, [35, 'p1']],
    ]);
    expect(document['#meta'].values).toEqual([
      ['"1"', '1'],
      ['1', 1],
      ['{"a":[null,0.5],"b":2}', values[2]],
      ['"__proto__"', '__proto__'],
    ]);
    expect(
      document.states
        .at(-1)
        .accepts['#set'].map(({ ballot, value }: Json) => [ballot['#bigint'], value]),
    ).toEqual([
      ['1', '"1"'],
      ['2', '1'],
      ['3', '{"a":[null,0.5],"b":2}'],
      ['4', '"__proto__"'],
    ]);
    expect((await roundTrip(trace)).events.map(({ event }) => event)).toEqual(
      trace.events.map(({ event }) => event),
    );
  });
});

it('rejects a trace whose ITF output exceeds the size limit', () => {
  expect(() => [...formatItf(acceptedTraces[0]!, 1000)]).toThrow(
    expect.objectContaining({ code: 'LIMIT' }),
  );
});

describe('importing exported ITF', () => {
  it('recovers all events when a tool has removed the first state', () => {
    const trace = traceIn(EXAMPLE);
    const { states, ...otherFields } = exportToItf(trace);
    expect(
      fromItf({ ...otherFields, states: states.slice(1) }, 'run.itf.json').events.map(
        ({ event }) => event,
      ),
    ).toEqual(trace.events.map(({ event }) => event));
  });

  it('round-trips the header, events and verdict of corpus traces (one in ten, or all if slow)', async () => {
    for (const trace of [...acceptedTraces, ...rejectedTraces]) {
      const importedTrace = await roundTrip(trace);
      expect(importedTrace.header).toEqual(trace.header);
      expect(importedTrace.events).toEqual(trace.events);
      expect([trace.header.id, check(importedTrace).verdict]).toEqual([
        trace.header.id,
        check(trace).verdict,
      ]);
    }
  });
});
