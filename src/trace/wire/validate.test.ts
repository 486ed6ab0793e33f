import { describe, expect, test } from 'vitest';
import { describeError, TraceError } from '../parse/errors.js';
import type { JsonObject } from '../parse/parse.js';
import { validateEvent, validateHeader } from './validate.js';

const position = { file: 'log.ndjson', line: 3 };

const header = {
  format: 'paxos-trace',
  version: '1.0',
  profile: 'synod',
  nodes: [
    { id: 'a1', roles: ['acceptor'] },
    { id: 'a2', roles: ['acceptor', 'learner'] },
    { id: 'a3', roles: ['acceptor'] },
    { id: 'p1', roles: ['leader'] },
    { id: 'c1', roles: ['client'] },
  ],
  quorums: { kind: 'majority' },
  ballots: { kind: 'integer' },
  order: 'total',
  complete: ['accepted'],
  durable: 'before-send',
  source: { implementation: 'test' },
};

const PREPARE = { at: 'p1', kind: 'prepare', ballot: 1 };
const PROMISE = { at: 'a1', kind: 'promise', ballot: 2, votes: [{ ballot: 1, value: 'x' }] };
const ACCEPT = { at: 'p1', kind: 'accept', ballot: 2, value: 'x' };

function catchTraceError(attempt: () => unknown): TraceError {
  try {
    attempt();
  } catch (error) {
    if (error instanceof TraceError) return error;
    throw error;
  }
  throw new Error('was not refused');
}

const headerError = (overrides: JsonObject): TraceError =>
  catchTraceError(() => validateHeader({ ...header, ...overrides }, position));
const eventError = (event: JsonObject, overrides: JsonObject = {}): TraceError =>
  catchTraceError(() =>
    validateEvent(event, validateHeader({ ...header, ...overrides }, position), position),
  );
const validatedEvent = (event: JsonObject, overrides: JsonObject = {}): unknown =>
  validateEvent(event, validateHeader({ ...header, ...overrides }, position), position);

const weightedQuorums = (overrides: JsonObject): JsonObject => ({
  quorums: {
    kind: 'weighted',
    weights: { a1: 2, a2: 1, a3: 0 },
    phase1: 2,
    phase2: 2,
    ...overrides,
  },
});
const explicitQuorums = (phase2: unknown): JsonObject => ({
  quorums: { kind: 'sets', phase1: [['a1', 'a2']], phase2 },
});
const manyAcceptors = (count: number): JsonObject => ({
  nodes: Array.from({ length: count }, (_, index) => ({ id: `a${index}`, roles: ['acceptor'] })),
});

describe('incomplete headers', () => {
  test.each([
    { format: 'paxos-trace' },
    { format: 'paxos-trace', nodes: ['a1', 'a2', 'a3'] },
    { format: 'paxos-trace', nodes: [{ id: 'a1' }], exceptions: [] },
    {
      format: 'paxos-trace',
      version: '1.0',
      profile: 'multi',
      order: 'per-node',
      nodes: ['n\u001b1'],
    },
  ])('lists all missing fields of %j at once and suggests a valid header', (partialHeader) => {
    const error = catchTraceError(() => validateHeader(partialHeader, position));
    const [missingFieldsText, suggestedHeader] = error.hint.split('This header is valid:\n');
    for (const field of ['quorums', 'ballots', 'durable', 'source'])
      expect(missingFieldsText).toContain(field);
    expect(suggestedHeader).toMatch(/^[\x20-\x7e]*$/);
    expect(
      validateHeader(JSON.parse(suggestedHeader!) as JsonObject, position).header,
    ).toMatchObject({
      ...partialHeader,
      nodes: expect.anything(),
      complete: ['prepare', 'promise', 'accept', 'accepted', 'decided'],
    });
    expect(missingFieldsText).toContain('Remove any kind that you do not log');
  });

  test.each([
    [{ profile: 'fast' }, 'fastQuorums'],
    [{ profile: 'whole-log' }, 'stamp'],
    [{ nodes: 3 }, 'nodes'],
    [{ quorum: 2 }, 'quorum'],
  ])('offers no header that would keep the mistake in %j', (fields, field) => {
    const header = { format: 'paxos-trace', ...fields };
    const { hint } = catchTraceError(() => validateHeader(header, position));
    expect(hint).not.toContain('is valid');
    expect(hint).toContain(`first correct field "${field}"`);
  });
});

describe('header validation', () => {
  test.each<[string, JsonObject]>([
    ['as it is', {}],
    [
      'all that is optional, and fields of others',
      {
        id: 'T1',
        title: 't',
        note: 'n',
        events: 0,
        'x-run': null,
        source: { implementation: 'i', version: '1', 'x-commit': [] },
      },
    ],
    ['a later minor version', { version: '1.17' }],
    ['flexible quorums', { quorums: { kind: 'flexible', phase1: 3, phase2: 1 } }],
    [
      'quorums that do not intersect: that is for the rules',
      { quorums: { kind: 'flexible', phase1: 1, phase2: 1 } },
    ],
    ['weights', weightedQuorums({})],
    ['sets', explicitQuorums([['a1'], ['a2', 'a3']])],
    ['pairs', { ballots: { kind: 'pair' } }],
    ['pairs with owners', { ballots: { kind: 'pair', owners: ['p1'] } }],
    ['a list', { ballots: { kind: 'list', order: ['one', 'two'] } }],
    [
      'fast ballots',
      { version: '1.3', profile: 'fast', fastQuorums: { kind: 'flexible', phase1: 2, phase2: 3 } },
    ],
    ['15 acceptors', manyAcceptors(15)],
  ])('valid: %s', (_name, overrides) => {
    expect(validateHeader({ ...header, ...overrides }, position).header).toEqual({
      ...header,
      ...overrides,
    });
  });

  test.each<[string, string, JsonObject]>([
    ['UNKNOWN_FORMAT', 'format', { format: 'paxos-traces' }],
    ['UNKNOWN_VERSION', 'version', { version: '2.0' }],
    ['UNKNOWN_VERSION', 'version', { version: '11.0' }],
    ['UNKNOWN_VERSION', 'version', { version: 1 }],
    ['UNKNOWN_VERSION', 'version', { version: '1' }],
    ['MISSING_FIELD', 'version', { version: undefined }],
    ['MISSING_FIELD', 'nodes[0].roles', { nodes: [{ id: 'a1' }] }],
    ['MISSING_FIELD', 'quorums.kind', { quorums: {} }],
    ['MISSING_FIELD', 'quorums.weights.a3', weightedQuorums({ weights: { a1: 1, a2: 1 } })],
    ['UNKNOWN_FIELD', 'quorum', { quorum: { kind: 'majority' } }],
    ['UNKNOWN_FIELD', 'ballots.order', { ballots: { kind: 'integer', order: [] } }],
    ['BAD_VALUE', 'profile', { profile: 'synode' }],
    ['BAD_VALUE', 'quorums.kind', { quorums: { kind: 'majorities' } }],
    ['BAD_VALUE', 'ballots', { ballots: 'integer' }],
    [
      'BAD_VALUE',
      'nodes[1].roles[0]',
      { nodes: [header.nodes[0], { id: 'b', roles: ['proposer'] }] },
    ],
    ['BAD_VALUE', 'nodes[0].id', { nodes: [{ id: '', roles: [] }] }],
    ['BAD_VALUE', 'linearized', { linearized: true, order: 'per-node' }],
    ['BAD_VALUE', 'linearized', { linearized: 1 }],
    ['BAD_VALUE', 'events', { events: -1 }],
    ['BAD_VALUE', 'events', { events: 1.5 }],
    ['BAD_VALUE', 'title', { title: 7 }],
    ['MISSING_FIELD', 'fastQuorums', { profile: 'fast' }],
    ['NOT_IN_PROFILE', 'fastQuorums', { fastQuorums: { kind: 'majority' } }],
    [
      'QUORUM_SIZE',
      'fastQuorums.phase2',
      { profile: 'fast', fastQuorums: { kind: 'flexible', phase1: 3, phase2: 4 } },
    ],
    ['NO_ACCEPTOR', 'nodes', { nodes: [{ id: 'p1', roles: ['leader'] }] }],
    ['NO_ACCEPTOR', 'nodes', { nodes: [] }],
    ['LIMIT', 'nodes', manyAcceptors(32)],
    ['DUPLICATE_NODE', 'nodes[1].id', { nodes: [header.nodes[0], header.nodes[0]] }],
    ['DUPLICATE_MEMBER', 'ballots.owners[1]', { ballots: { kind: 'pair', owners: ['p1', 'p1'] } }],
    ['DUPLICATE_MEMBER', 'ballots.order[2]', { ballots: { kind: 'list', order: ['1', '2', '1'] } }],
    ['DUPLICATE_MEMBER', 'quorums.phase2[0][1]', explicitQuorums([['a1', 'a1']])],
    ['UNKNOWN_NODE', 'ballots.owners[0]', { ballots: { kind: 'pair', owners: ['p9'] } }],
    ['UNKNOWN_NODE', 'quorums.phase2[1][0]', explicitQuorums([['a1'], ['a4']])],
    [
      'UNKNOWN_NODE',
      'quorums.weights.a4',
      weightedQuorums({ weights: { a1: 1, a2: 1, a3: 1, a4: 1 } }),
    ],
    ['WRONG_ROLE', 'quorums.phase2[0][0]', explicitQuorums([['p1']])],
    [
      'WRONG_ROLE',
      'quorums.weights.p1',
      weightedQuorums({ weights: { a1: 1, a2: 1, a3: 1, p1: 1 } }),
    ],
    ['QUORUM_SIZE', 'quorums.phase1', { quorums: { kind: 'flexible', phase1: 4, phase2: 1 } }],
    ['QUORUM_SIZE', 'quorums.phase2', { quorums: { kind: 'flexible', phase1: 3, phase2: 0 } }],
    ['QUORUM_SIZE', 'quorums.phase1', weightedQuorums({ phase1: 4 })],
    ['QUORUM_SIZE', 'quorums.phase2', explicitQuorums([])],
    ['QUORUM_SIZE', 'quorums.phase2[1]', explicitQuorums([['a1'], []])],
  ])('%s at %s: %j', (code, field, overrides) => {
    const data = JSON.parse(JSON.stringify({ ...header, ...overrides })) as JsonObject;
    expect(catchTraceError(() => validateHeader(data, position))).toMatchObject({
      code,
      location: { ...position, field },
    });
  });

  test('gives each error the class that belongs to its code', () => {
    expect(headerError({ version: '2.0' }).name).toBe('TraceVersionError');
    expect(headerError({ nodes: [] }).name).toBe('TraceSchemaError');
  });
});

describe('event validation', () => {
  test.each<[JsonObject, JsonObject]>([
    [PREPARE, {}],
    [
      {
        ...PREPARE,
        i: 0,
        incarnation: '4294967296',
        cause: { at: 'c1', i: 7 },
        loc: 'paxos.go:12',
        'x-clock': { __any: null },
      },
      {},
    ],
    [PROMISE, {}],
    [{ ...PROMISE, votes: [] }, {}],
    [{ ...ACCEPT, value: null, quorum: ['a1', 'a2'] }, {}],
    [{ at: 'a1', kind: 'accepted', ballot: 0, value: { any: ['JSON', null] } }, {}],
    [{ at: 'a1', kind: 'nack', ballot: 1, of: 'prepare', promised: 2 }, {}],
    [{ at: 'a1', kind: 'restart', promised: [], votes: [] }, {}],
    [{ at: 'p1', kind: 'restart' }, {}],
    [{ at: 'a2', kind: 'decided', value: 'x' }, {}],
    [{ at: 'c1', kind: 'propose', value: 'x', op: '1' }, {}],
    [{ at: 'c1', kind: 'lost' }, {}],
    [{ at: 'a2', kind: 'state', promised: 1, decided: [{ value: 1 }] }, {}],
    [{ at: 'a1', kind: 'promise', ballot: 1 }, {}],
    [{ ...PROMISE, votes: [{ ballot: 1 }] }, {}],
    [{ at: 'p1', kind: 'accept', ballot: 1 }, {}],
    [{ at: 'a1', kind: 'accepted', ballot: 1 }, {}],
    [{ at: 'a2', kind: 'decided', ballot: 1 }, {}],
    [{ ...PREPARE, ballot: '18446744073709551615' }, {}],
    [{ ...PREPARE, ballot: [7, 'p1'] }, { ballots: { kind: 'pair' } }],
    [{ ...PREPARE, ballot: 'b' }, { ballots: { kind: 'list', order: ['a', 'b'] } }],
  ])('valid: %j', (event, overrides) => {
    expect(validatedEvent(event, overrides)).toEqual(event);
  });

  test.each<[string, string, JsonObject, JsonObject?]>([
    ['MISSING_FIELD', 'ballot', { at: 'p1', kind: 'prepare' }],
    ['MISSING_FIELD', 'kind', { at: 'p1' }],
    ['MISSING_FIELD', 'at', { kind: 'crash' }],
    ['MISSING_FIELD', 'votes[0].ballot', { ...PROMISE, votes: [{ value: 1 }] }],
    ['MISSING_FIELD', 'value', { at: 'a2', kind: 'decided' }],
    ['UNKNOWN_FIELD', 'balot', { ...PREPARE, balot: 1 }],
    [
      'UNKNOWN_FIELD',
      'votes[0].ballots',
      { ...PROMISE, votes: [{ ballot: 1, value: 1, ballots: 1 }] },
    ],
    ['UNKNOWN_FIELD', 'value', { ...PREPARE, value: 1 }],
    ['BAD_VALUE', 'kind', { at: 'p1', kind: 7 }],
    ['BAD_VALUE', 'kind', { at: 'p1', kind: 'prepared' }],
    ['BAD_VALUE', 'ballot', { ...PREPARE, ballot: -1 }],
    ['BAD_VALUE', 'ballot', { ...PREPARE, ballot: 1.5 }],
    ['BAD_VALUE', 'ballot', { ...PREPARE, ballot: 2147483648.5 }],
    ['BAD_VALUE', 'ballot', { ...PREPARE, ballot: null }],
    ['BAD_VALUE', 'ballot', { ...PREPARE, ballot: [] }],
    ['BAD_VALUE', 'ballot', { ...PREPARE, ballot: [1, 'p1', 2] }],
    ['BAD_VALUE', 'ballot', { ...PREPARE, ballot: ['01', 'p1'] }],
    ['BAD_VALUE', 'votes', { ...PROMISE, votes: {} }],
    ['BAD_VALUE', 'votes[1]', { ...PROMISE, votes: [{ ballot: 1, value: 1 }, null] }],
    ['BAD_VALUE', 'i', { ...PREPARE, i: '01' }],
    ['BAD_VALUE', 'of', { at: 'a1', kind: 'nack', ballot: 1, of: 'promise' }],
    ['BAD_VALUE', 'cause', { ...PREPARE, cause: 'a1' }],
    ['NOT_IN_PROFILE', 'kind', { at: 'a2', kind: 'applied', slot: 1, value: 1 }],
    ['NOT_IN_PROFILE', 'slot', { ...PREPARE, slot: 1 }],
    ['NOT_IN_PROFILE', 'floor', { ...PROMISE, floor: 1 }],
    [
      'NOT_IN_PROFILE',
      'votes[1].slot',
      {
        ...PROMISE,
        votes: [
          { ballot: 1, value: 1 },
          { ballot: 1, value: 1, slot: 2 },
        ],
      },
    ],
    [
      'NOT_IN_PROFILE',
      'decided[0].slot',
      { at: 'a2', kind: 'state', decided: [{ value: 1, slot: 2 }] },
    ],
    ['UNKNOWN_NODE', 'at', { ...PREPARE, at: 'p2' }],
    ['UNKNOWN_NODE', 'cause.at', { ...PREPARE, cause: { at: 'a', i: 1 } }],
    ['UNKNOWN_NODE', 'quorum[1]', { ...ACCEPT, quorum: ['a1', 'a9'] }],
    ['DUPLICATE_MEMBER', 'quorum[1]', { ...ACCEPT, quorum: ['a1', 'a1'] }],
    ['WRONG_ROLE', 'quorum[0]', { ...ACCEPT, quorum: ['p1'] }],
    ['WRONG_ROLE', 'at', { ...PREPARE, at: 'a1' }],
    ['WRONG_ROLE', 'at', { ...PROMISE, at: 'p1' }],
    ['WRONG_ROLE', 'at', { ...ACCEPT, at: 'c1' }],
    ['WRONG_ROLE', 'at', { at: 'p1', kind: 'accepted', ballot: 1, value: 1 }],
    ['WRONG_ROLE', 'at', { at: 'p1', kind: 'nack', ballot: 1, of: 'accept' }],
    ['WRONG_ROLE', 'at', { at: 'a1', kind: 'chosen', value: 1 }],
    ['WRONG_ROLE', 'at', { at: 'a1', kind: 'decided', value: 1 }],
    ['WRONG_ROLE', 'at', { at: 'a1', kind: 'propose', value: 1 }],
    ['WRONG_ROLE', 'at', { at: 'p1', kind: 'restart', votes: [] }],
    ['BALLOT_NOT_ALLOWED', 'ballot', { ...PREPARE, ballot: 'x7' }],
    ['BALLOT_NOT_ALLOWED', 'ballot', { ...PREPARE, ballot: '007' }],
    ['BALLOT_NOT_ALLOWED', 'ballot', { ...PREPARE, ballot: [1, 'p1'] }],
    ['BALLOT_NOT_ALLOWED', 'votes[0].ballot', { ...PROMISE, votes: [{ ballot: 'x', value: 1 }] }],
    [
      'BALLOT_NOT_ALLOWED',
      'promised',
      { at: 'a1', kind: 'nack', ballot: 1, of: 'accept', promised: 'x' },
    ],
    ['BALLOT_NOT_ALLOWED', 'ballot', PREPARE, { ballots: { kind: 'pair' } }],
    [
      'BALLOT_NOT_ALLOWED',
      'ballot',
      { ...PREPARE, ballot: [1, 'a1'] },
      { ballots: { kind: 'pair', owners: ['p1'] } },
    ],
    [
      'BALLOT_NOT_ALLOWED',
      'ballot',
      { ...PREPARE, ballot: 'c' },
      { ballots: { kind: 'list', order: ['a', 'b'] } },
    ],
  ])('%s at %s: %j', (code, field, event, overrides) => {
    expect(eventError(event, overrides)).toMatchObject({
      name: 'TraceSchemaError',
      code,
      location: { ...position, field },
    });
  });
});

describe('configure events', () => {
  const MULTI = { profile: 'multi' };
  const CONFIGURE = {
    at: 'c1',
    kind: 'configure',
    epoch: 1,
    members: ['a1', 'a3'],
    quorums: { kind: 'majority' },
    from: '4294967296',
  };
  const [WEIGHTED_QUORUMS, EXPLICIT_QUORUMS] = [
    { kind: 'weighted', weights: { a1: 2, a3: 1 }, phase1: 2, phase2: 3 },
    { kind: 'sets', phase1: [['a1']], phase2: [['a1'], ['a3', 'a1']] },
  ];

  test.each([
    CONFIGURE,
    { ...CONFIGURE, epoch: 0, from: 0 },
    { ...CONFIGURE, quorums: { kind: 'flexible', phase1: 1, phase2: 2 } },
    { ...CONFIGURE, quorums: WEIGHTED_QUORUMS },
    { ...CONFIGURE, quorums: EXPLICIT_QUORUMS },
  ])('valid: %j', (event) => {
    expect(validatedEvent(event, MULTI)).toEqual(event);
  });

  test.each<[string, string, JsonObject]>([
    ['MISSING_FIELD', 'members', { members: undefined }],
    ['UNKNOWN_NODE', 'members[1]', { members: ['a1', 'a9'] }],
    ['WRONG_ROLE', 'members[0]', { members: ['p1'] }],
    ['DUPLICATE_MEMBER', 'members[1]', { members: ['a1', 'a1'] }],
    ['QUORUM_SIZE', 'members', { members: [] }],
    ['QUORUM_SIZE', 'quorums.phase2', { quorums: { kind: 'flexible', phase1: 1, phase2: 3 } }],
    ['QUORUM_SIZE', 'quorums.phase2', { quorums: { ...WEIGHTED_QUORUMS, phase2: 4 } }],
    [
      'MISSING_FIELD',
      'quorums.weights.a3',
      { quorums: { ...WEIGHTED_QUORUMS, weights: { a1: 5 } } },
    ],
    [
      'WRONG_ROLE',
      'quorums.weights.a2',
      { quorums: { ...WEIGHTED_QUORUMS, weights: { a1: 1, a2: 1, a3: 1 } } },
    ],
    ['WRONG_ROLE', 'quorums.phase2[0][0]', { quorums: { ...EXPLICIT_QUORUMS, phase2: [['a2']] } }],
    [
      'UNKNOWN_NODE',
      'quorums.phase2[0][0]',
      { quorums: { ...EXPLICIT_QUORUMS, phase2: [['a9']] } },
    ],
    ['LIMIT', 'epoch', { epoch: '9007199254740993' }],
    ['LIMIT', 'from', { from: '9007199254740993' }],
  ])('%s at %s: %j', (code, field, overrides) => {
    expect(eventError({ ...CONFIGURE, ...overrides }, MULTI)).toMatchObject({
      name: 'TraceSchemaError',
      code,
      location: { ...position, field },
    });
  });

  test('are rejected in a trace without slots', () => {
    expect(eventError(CONFIGURE)).toMatchObject({
      code: 'NOT_IN_PROFILE',
      location: { ...position, field: 'kind' },
    });
  });

  test('explain what to do when a quorum names an acceptor that is not a member', () => {
    expect(
      eventError({ ...CONFIGURE, quorums: { ...EXPLICIT_QUORUMS, phase2: [['a2']] } }, MULTI).hint,
    ).toContain('add the node to "members"');
  });
});

test('requires an index on every event of a per-node trace', () => {
  const perNode = { order: 'per-node' };
  expect(validatedEvent({ ...PREPARE, i: 0 }, perNode)).toEqual({ ...PREPARE, i: 0 });
  expect(eventError(PREPARE, perNode)).toMatchObject({
    name: 'TraceSchemaError',
    code: 'MISSING_FIELD',
    location: { ...position, field: 'i' },
  });
});

describe('error messages', () => {
  test('give the location, the expected and actual values, and a hint', () => {
    expect(describeError(eventError({ ...PREPARE, ballot: 'x7' }))).toBe(
      'log.ndjson:3: The ballot does not match the header. [BALLOT_NOT_ALLOWED]\n' +
        '  field "ballot": expected a non-negative integer, got "x7"\n' +
        '  hint: write the ballot as an unsigned number, or as a string of digits without ' +
        'leading zeros. For other kinds of ballot, change "ballots" in the header',
    );
  });

  test.each<[string, () => TraceError]>([
    [
      'did you mean "ballot"?',
      () => eventError({ at: 'p1', kind: 'prepare', ballot: 1, balott: 1 }),
    ],
    ['did you mean "a1"?', () => eventError({ ...PROMISE, at: 'A1' })],
    ['did you mean "prepare"?', () => eventError({ at: 'p1', kind: 'prepar' })],
    ['did you mean "synod"?', () => headerError({ profile: 'sinod' })],
    ['as JSON in the message', () => eventError({ ...PROMISE, votes: '[]' })],
    ['not negative', () => eventError({ ...PROMISE, ballot: -1 })],
    ['do not use null', () => eventError({ ...PROMISE, ballot: null })],
    [
      '"ballots":{"kind":"pair"} in the header',
      () => eventError({ ...PREPARE, ballot: [1, 'p1'] }),
    ],
    ['at least its "ballot"', () => eventError({ at: 'a2', kind: 'decided' })],
    ['prefix its name with "x-"', () => eventError({ ...PREPARE, somethingElse: 1 })],
  ])('include the hint: %s', (hint, attempt) => {
    expect(attempt().hint).toContain(hint);
  });

  test('truncate text from the trace and escape its terminal control characters', () => {
    const hostileText = `\u001b[31m\n\u202e${'x'.repeat(10_000)}`;
    for (const error of [
      eventError({ ...PREPARE, ballot: [hostileText] }),
      eventError({ ...PREPARE, [hostileText]: 1 }),
      eventError({ ...PREPARE, at: hostileText.slice(0, 99) }),
      headerError({ format: hostileText }),
    ]) {
      const text = describeError(error);
      expect(text.length).toBeLessThan(700);
      expect(text.split('\n')).toHaveLength(3);
      // oxlint-disable-next-line no-control-regex -- these are what must not be there
      expect(text).not.toMatch(/[\u0000-\u0009\u000b-\u001f\u202e]/);
    }
  });
});
