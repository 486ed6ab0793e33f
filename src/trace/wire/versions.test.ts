import { describe, expect, it } from 'vitest';
import { extractEmbeddedTrace } from '../files/embedded-trace.js';
import type { JsonObject } from '../parse/parse.js';
import { type Trace, readTraces } from '../trace.js';

const HEADER = {
  format: 'paxos-trace',
  version: '1.4',
  profile: 'multi',
  nodes: [
    { id: 'n1', roles: ['acceptor', 'leader', 'learner'] },
    { id: 'c1', roles: ['client'] },
  ],
  quorums: { kind: 'majority' },
  ballots: { kind: 'integer' },
  order: 'total',
  complete: [],
  durable: 'before-send',
  source: { implementation: 'test' },
};
const EXECUTED = { at: 'n1', kind: 'executed', slot: 1, op: 'c1.1' };
const VOTE = { at: 'n1', kind: 'accepted', ballot: 1, value: 'x' };
const promiseOf = (vote: object): JsonObject => ({
  at: 'n1',
  kind: 'promise',
  ballot: 2,
  votes: [vote],
});

async function* bytesOf(lines: readonly object[]): AsyncGenerator<Uint8Array> {
  for (const line of lines) yield await Promise.resolve(Buffer.from(`${JSON.stringify(line)}\n`));
}

async function firstTraceOf(input: AsyncIterable<Uint8Array>): Promise<Trace> {
  for await (const trace of readTraces(input, 'run.ndjson')) return trace;
  throw new Error('no trace');
}

const read = (event: object, header: object = {}): Promise<Trace> =>
  firstTraceOf(bytesOf([{ ...HEADER, ...header }, event]));

describe('version 1.4', () => {
  it.each([
    EXECUTED,
    { ...EXECUTED, kind: 'skipped', result: { stored: [7] } },
    { ...VOTE, slot: 1, ops: [] },
    { at: 'n1', kind: 'applied', slot: 1, value: 'x', ops: ['a', 'b', 'a'] },
  ])('reads %j', async (event) => {
    expect(await read(event)).toMatchObject({ events: [{ event }], warnings: [] });
  });

  it.each([{}, { ballot: 1 }])('reads a chosen report with %j', async (ballot) => {
    const event = promiseOf({ slot: 1, value: null, chosen: true, ...ballot });
    expect((await read(event)).events[0]!.event).toEqual(event);
  });

  it.each([
    ['MISSING_FIELD', 'slot', 'multi', { ...EXECUTED, slot: undefined }],
    ['MISSING_FIELD', 'op', 'multi', { ...EXECUTED, op: undefined }],
    ['WRONG_ROLE', 'at', 'multi', { ...EXECUTED, at: 'c1' }],
    ['BAD_VALUE', 'kind', 'multi', { ...EXECUTED, kind: 'execute' }],
    ['BAD_VALUE', 'ops', 'multi', { ...VOTE, slot: 1, ops: 'a' }],
    ['BAD_VALUE', 'ops[0]', 'multi', { ...VOTE, slot: 1, ops: [''] }],
    ['BAD_VALUE', 'ops', 'multi', { ...VOTE, value: undefined, upto: 1, ops: [] }],
    ['MISSING_FIELD', 'votes[0].ballot', 'multi', promiseOf({ slot: 1, value: 'x' })],
    ['MISSING_FIELD', 'votes[0].value', 'multi', promiseOf({ slot: 1, ballot: 1, chosen: true })],
    ['MISSING_FIELD', 'votes[0].slot', 'multi', promiseOf({ value: 'x', chosen: true })],
    ['BAD_VALUE', 'votes[0].chosen', 'synod', promiseOf({ value: 'x', chosen: false })],
    ['NOT_IN_PROFILE', 'votes[0].chosen', 'register', promiseOf({ value: 'x', chosen: true })],
    ['NOT_IN_PROFILE', 'kind', 'synod', EXECUTED],
    ['NOT_IN_PROFILE', 'ops', 'synod', { ...VOTE, ops: ['a'] }],
  ])('reports %s for %s in %s', async (code, field, profile, event) => {
    await expect(read(event, { profile })).rejects.toMatchObject({ code, location: { field } });
  });

  it.each([EXECUTED, { ...VOTE, slot: 1 }])("names the header's profile for %j", async (event) => {
    const error: unknown = await read(event, { profile: 'register' }).catch(
      (thrown: unknown) => thrown,
    );
    const { message, hint } = error as { message: string; hint: string };
    expect(message).toContain('"register"');
    expect(message + hint).not.toMatch(/synod|multi/);
  });
});

describe('a trace of an earlier version', () => {
  it.each(['executed', 'execute'])('may use %s as a kind of its own', async (kind) => {
    const trace = await read({ at: 'n1', kind, command: 'x' }, { version: '1.3' });
    expect(trace).toMatchObject({ events: [], warnings: [{ code: 'UNKNOWN_KIND' }] });
  });

  it('may use the new events', async () => {
    expect((await read(EXECUTED, { version: '1.0' })).events).toHaveLength(1);
  });

  it.each([{ ops: 3 }, { op: 'put' }, { result: 'ok' }])(
    "keeps a logger's field %j out of its events",
    async (field) => {
      const event = { ...VOTE, slot: 1 };
      const lines = [
        { level: 30, ...HEADER, version: '1.0' },
        { level: 30, ...event, ...field },
      ];
      const trace = await firstTraceOf(
        extractEmbeddedTrace(bytesOf(lines), 'run.log', () => undefined),
      );
      expect(trace.events[0]!.event).toEqual(event);
    },
  );
});

describe('version 1.5', () => {
  const WHOLE_LOG = { version: '1.2', profile: 'whole-log', stamp: 'entry' };
  const CONFIGURE = { at: 'n1', kind: 'configure', members: ['n1'] };
  const SNAPSHOT = { at: 'n1', kind: 'snapshot', upto: 3 };

  it.each([
    CONFIGURE,
    { ...CONFIGURE, outgoing: ['n1'], from: 2, epoch: 1, quorums: { kind: 'majority' } },
    { at: 'n1', kind: 'configure', pending: true, from: 2 },
    { ...SNAPSHOT, installed: true, ballot: 1, last: 3, value: 'x' },
    { at: 'n1', kind: 'trim', upto: 3 },
    { at: 'n1', kind: 'read', op: 'r', upto: 3 },
    { at: 'c1', kind: 'returned', slot: 2 },
    { at: 'n1', kind: 'accept', ballot: 1, upto: 2, ops: ['c1.1'] },
    EXECUTED,
  ])('reads %j in a whole-log trace', async (event) => {
    expect(await read(event, WHOLE_LOG)).toMatchObject({ events: [{ event }], warnings: [] });
  });

  it.each([
    ['MISSING_FIELD', 'members', { at: 'n1', kind: 'configure' }],
    ['MISSING_FIELD', 'members', { at: 'n1', kind: 'configure', pending: true, outgoing: ['n1'] }],
    ['QUORUM_SIZE', 'members', { ...CONFIGURE, members: [] }],
    ['UNKNOWN_NODE', 'outgoing[0]', { ...CONFIGURE, outgoing: ['n2'] }],
    ['WRONG_ROLE', 'outgoing[0]', { ...CONFIGURE, outgoing: ['c1'] }],
    [
      'BAD_VALUE',
      'quorums',
      { ...CONFIGURE, outgoing: ['n1'], quorums: { kind: 'flexible', phase1: 1, phase2: 1 } },
    ],
    ['BAD_VALUE', 'last', { ...SNAPSHOT, last: 3 }],
    ['BAD_VALUE', 'last', { ...SNAPSHOT, installed: true, last: 2 }],
    ['BALLOT_NOT_ALLOWED', 'ballot', { ...SNAPSHOT, ballot: 'x' }],
    ['LIMIT', 'upto', { ...SNAPSHOT, upto: '9'.repeat(20) }],
    ['NOT_IN_PROFILE', 'slot', { at: 'n1', kind: 'accepted', ballot: 1, slot: 1 }],
    ['NOT_IN_PROFILE', 'from', { at: 'n1', kind: 'prepare', ballot: 1, from: 1 }],
  ])('reports %s for %s in a whole-log trace', async (code, field, event) => {
    await expect(read(event, WHOLE_LOG)).rejects.toMatchObject({ code, location: { field } });
  });

  it.each([
    ['MISSING_FIELD', 'epoch', CONFIGURE, {}],
    ['NOT_IN_PROFILE', 'outgoing', { ...CONFIGURE, outgoing: ['n1'] }, {}],
    ['NOT_IN_PROFILE', 'ballot', { ...SNAPSHOT, ballot: 1 }, {}],
    ['NOT_IN_PROFILE', 'activation', SNAPSHOT, { activation: 'commit' }],
  ])('reports %s for %s in Multi-Paxos', async (code, field, event, header) => {
    await expect(read(event, header)).rejects.toMatchObject({ code, location: { field } });
  });
});
