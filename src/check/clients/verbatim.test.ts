import { describe, expect, test } from 'vitest';
import { traceIn } from '../../testing/stored.nodejs.js';
import type { TraceEvent } from '../../trace/wire/wire.js';
import { writeTrace } from '../../trace/write.js';
import { type CheckerHeader, createChecker, withHeaderDefaults } from '../checker.js';
import { Precheck, exceptionsIn } from '../precheck/precheck.js';
import { shrink } from '../shrink.js';
import { check } from '../testing/harness.js';
import { VerbatimCommands } from './verbatim.js';

function resultOf(fields: Partial<CheckerHeader>, events: object[]) {
  const checker = createChecker({
    nodes: [{ id: 'n1', roles: ['acceptor', 'leader', 'learner'] }],
    profile: 'multi',
    complete: ['propose'],
    ...fields,
  });
  const requests = ['x', 'y', ''].map((value) => ({ kind: 'propose', op: `r${value}`, value }));
  for (const event of [...requests, ...events]) checker.add({ at: 'n1', ...event } as TraceEvent);
  return checker.result();
}

const violatedRules = (...run: Parameters<typeof resultOf>) =>
  resultOf(...run).findings.map(({ rule }) => rule);

/** Returns the violated rules or, if there are none, what the pass leaves out. */
function outcomeOf(...run: Parameters<typeof resultOf>): string {
  const result = resultOf(...run);
  const uncompared = (result.evidence?.passedOver ?? [])
    .filter(({ reason }) => ['encoded-batch', 'no-command'].includes(reason))
    .map(({ count, reason }) => `${count} ${reason}`);
  const rules = [...new Set(result.findings.map(({ rule }) => rule))].sort();
  return (rules.length > 0 ? rules : [...exceptionsIn(result), ...uncompared]).join(', ');
}

const WHOLE_LOG = { profile: 'whole-log', stamp: 'entry' } as const;
const rulesIf = (isIntact: boolean) => (isIntact ? [] : ['validity']);

test.each([
  ['x', ['rx'], true],
  ['x?', ['rx'], false],
  ['y', ['rx'], false],
  [null, ['rx'], false],
  [[{ command: 'x' }, { command: 'y' }], ['rx', 'ry'], true],
  [['x', 'y?'], ['rx', 'ry'], false],
  [{ batch: ['x?', 'y?'] }, ['rx', 'ry'], false],
  ['x+y', ['rx', 'ry'], true],
  [{ id: 1 }, ['r'], true],
  ['?', ['r'], false],
])('%j holds the requests %j: %s', (value, ops, isIntact) => {
  const applied = { kind: 'applied', slot: 1, value };
  const accept = { kind: 'accept', ballot: 1, slot: 1, value, ops };
  const expected = rulesIf(isIntact);
  expect(violatedRules({ verbatim: true }, [{ ...applied, ops }])).toEqual(expected);
  expect(violatedRules({ verbatim: true, ...WHOLE_LOG }, [{ ...applied, ops }])).toEqual(expected);
  expect(violatedRules({ verbatim: true }, [accept, applied])).toEqual(expected);
  expect(violatedRules({ verbatim: true }, [accept])).toEqual([]);
  expect(violatedRules({}, [accept, applied])).toEqual([]);
});

test.each([
  [['x', 'y'], [], true],
  [['x', 'y?'], [], false],
  [{ id: 'a', command: 'x' }, ['command'], true],
  [[{ id: 'a', command: 'x?' }], ['command'], false],
  [{ id: 'a', command: '' }, ['command'], true],
  [{ leader: 'n1' }, ['command'], true],
  [[['a', 'x']], [1], true],
  [[['a', 'x?']], [1], false],
])('the own value %j has only proposed commands at %j: %s', (value, verbatim, isIntact) => {
  const own = { kind: 'propose', value };
  const applied = { kind: 'applied', slot: 1, value };
  const decided = { kind: 'decided', value };
  expect(violatedRules({ verbatim }, [own, applied])).toEqual(rulesIf(isIntact));
  expect(violatedRules({ verbatim, ...WHOLE_LOG }, [applied])).toEqual(rulesIf(isIntact));
  expect(violatedRules({ verbatim, profile: 'synod' }, [own, decided])).toEqual(rulesIf(isIntact));
});

test.each([[null], ['noop'], [[120]]])('the entry %j is valid until a reply names it', (value) => {
  const header = { verbatim: true, ...WHOLE_LOG } as const;
  const applied = { kind: 'applied', slot: 1, value };
  const reply = { kind: 'returned', slot: 1, op: 'rx' };
  expect(violatedRules(header, [applied])).toEqual([]);
  expect(violatedRules(header, [applied, reply])).toEqual(['validity']);
  expect(violatedRules(header, [reply, applied])).toEqual(['validity']);
});

const GZIP = 'H4sIAAAAAAAAA4tWqlDSUapUigUA';
const HASHES = ['2d711642b726b044', 'a1fce4363854ff88'];
const entryIn = (slot: number, value: unknown, ops?: string[], kind = 'applied') => ({
  kind,
  slot,
  value,
  ...(ops && { ops }),
});

describe.each([{}, WHOLE_LOG])('with %j', (profile) => {
  const header = { verbatim: true, ...profile } as const;

  test.each([
    [GZIP],
    ['batch-17'],
    [4_000_000_007],
    ['["x","y"]'],
    [['eA==', 'eQ==']],
    [['78', '79']],
    [HASHES.map((hash) => `sha256:${hash}`)],
    [
      [
        { op: 'rx', hash: HASHES[0] },
        { op: 'ry', hash: HASHES[1] },
      ],
    ],
    [['gzip', GZIP]],
    ['setx,sety'],
    [{ commands: [], packed: GZIP }],
    [{ commands: [], packed: [31, 139, 8, 0, 0, 0, 0, 0] }],
  ])('the encoded batch %j is counted once, and not compared', (value) => {
    const entry = entryIn(1, value, ['rx', 'ry']);
    const events = [entry, { kind: 'crash' }, { kind: 'restart' }, entry];
    expect(outcomeOf(header, events)).toBe('1 encoded-batch');
  });

  test.each([
    [[]],
    [''],
    [{}],
    [null],
    [','],
    ['rx,ry'],
    ['[null,null]'],
    [['rx', 'ry']],
    [[{ op: 'rx' }, { op: 'ry' }]],
    [{ leader: 'n1' }],
    [{ type: 'batch', count: 2, commands: [] }],
    [{ term: 3, count: 2, commands: null }],
    [{ type: 'batch' }],
    [{ type: 'BATCH', commands: null }],
    ['[object Object],[object Object]'],
    [{ checksum: HASHES[0], commands: ['x?', 'y?'] }],
    [['x']],
    [['x', GZIP]],
  ])('the batch %j has lost commands', (value) => {
    expect(outcomeOf(header, [entryIn(1, value, ['rx', 'ry'])])).toBe('validity');
  });

  test('one request is no batch', () => {
    expect(outcomeOf(header, [entryIn(1, GZIP, ['rx'])])).toBe('validity');
  });

  test.each([
    [{ checksum: HASHES[1] }, 'validity'],
    [{ checksum: HASHES[1], commands: GZIP }, '1 encoded-batch'],
  ])('a field of plain entries holds no batch: %j', (value, outcome) => {
    const plain = entryIn(1, { checksum: HASHES[0], commands: ['z'] }, ['rz']);
    const request = { kind: 'propose', op: 'rz', value: 'z' };
    expect(outcomeOf(header, [request, plain, entryIn(2, value, ['rx', 'ry'])])).toBe(outcome);
  });

  const OTHER_REQUESTS = ['z', 'gzip', 2, 8, { put: 'k' }, HASHES[0]].map((value, index) => ({
    kind: 'propose',
    op: `o${index}`,
    value,
  }));

  test.each([
    [['z'], 'validity'],
    ['z', 'validity'],
    [[2], 'validity'],
    [[{ put: 'k' }], 'validity'],
    [[HASHES[0]], 'validity'],
    [{ term: 7, commands: [{ op: 'o0', command: 'z' }] }, 'validity'],
    [{ codec: 'gzip', data: GZIP }, '1 encoded-batch'],
    [{ count: 2, data: 'x+y' }, '1 encoded-batch'],
    [{ commands: [], packed: [31, 139, 8, 0, 0, 0, 0, 2] }, '1 encoded-batch'],
  ])('the commands of other requests encode no batch: %j', (value, outcome) => {
    expect(outcomeOf(header, [...OTHER_REQUESTS, entryIn(1, value, ['rx', 'ry'])])).toBe(outcome);
  });

  test('a batch may not repeat an older entry', () => {
    const plain = [entryIn(1, [{ add: 2 }], ['o2']), entryIn(2, [{ add: 8 }], ['o3'])];
    const stale = entryIn(3, [{ add: 2 }], ['rx', 'ry']);
    expect(outcomeOf(header, [...OTHER_REQUESTS, ...plain, stale])).toBe('validity');
  });

  test('an encoded batch that a node proposes is no command', () => {
    const events = [{ kind: 'propose', value: GZIP }, entryIn(1, GZIP, ['rx', 'ry'])];
    expect(outcomeOf(header, events)).toBe('1 encoded-batch');
  });

  test('commands that look encoded themselves are compared', () => {
    const requests = HASHES.map((value, index) => ({ kind: 'propose', op: `h${index}`, value }));
    const cut = HASHES.map((hash) => hash.slice(2));
    expect(outcomeOf(header, [...requests, entryIn(1, cut, ['h0', 'h1'])])).toBe('validity');
  });

  const step = (kind: string, slot: number) => ({ kind, slot, op: 'rx' });
  const logsSteps = { ...header, complete: ['propose', 'executed', 'skipped'] };
  const FIRST = [entryIn(1, ['x'], ['rx']), step('executed', 1)];
  const STUB = entryIn(2, [{ op: 'rx' }], ['rx']);
  const OTHER = [entryIn(1, ['y'], ['ry']), { kind: 'executed', slot: 1, op: 'ry' }];

  test.each([
    ['a skipped retry', [...FIRST, STUB, step('skipped', 2)], 'retry-by-id'],
    ['an executed retry', [...FIRST, STUB, step('executed', 2)], 'executed-once, validity'],
    ['a skipped first attempt', [...OTHER, STUB, step('skipped', 2)], 'validity'],
    ['an executed first attempt', [...OTHER, STUB, step('executed', 2)], 'validity'],
    [
      'a retry beside a lost command',
      [...FIRST, entryIn(2, [{ op: 'rx' }], ['rx', 'ry'])],
      'validity',
    ],
  ])('an entry with only the id of %s', (_, events, outcome) => {
    expect(outcomeOf(logsSteps, events)).toBe(outcome);
  });

  test.each([
    [{ since: 2 }, []],
    [{}, [{ kind: 'lost' }]],
  ])('a skip shows a retry if the first attempt may be missing: %j %j', (fields, gap) => {
    const stub = [...gap, STUB];
    expect(outcomeOf({ ...logsSteps, ...fields }, [...stub, step('skipped', 2)])).toBe(
      'retry-by-id',
    );
    expect(outcomeOf({ ...logsSteps, ...fields }, stub)).toBe('validity');
  });
});

describe('an entry with only the id of a request', () => {
  const stub = entryIn(2, [], ['rx'], 'decided');
  const proposal = { ...entryIn(1, ['x'], ['rx'], 'accept'), ballot: 1 };
  const header = { verbatim: true as const, complete: ['propose', 'skipped'], noop: null };

  test('is no retry if the nodes never say what they skip', () => {
    const first = entryIn(1, ['x'], ['rx'], 'decided');
    expect(outcomeOf({ verbatim: true }, [first, stub])).toBe('validity');
    expect(outcomeOf(header, [first, stub])).toBe('retry-by-id');
  });

  test('is a retry if a slot without ops has executed the request', () => {
    const first = [entryIn(1, 'x', undefined, 'decided'), { kind: 'executed', slot: 1, op: 'rx' }];
    expect(outcomeOf(header, [...first, stub])).toContain('retry-by-id');
  });

  test('is a retry only as long as an earlier slot may hold the request', () => {
    const noop = entryIn(1, null, undefined, 'decided');
    const skip = { kind: 'skipped', slot: 2, op: 'rx' };
    expect(outcomeOf(header, [proposal, stub])).toBe('retry-by-id');
    expect(outcomeOf(header, [proposal, stub, noop, skip])).toBe('validity');
    expect(outcomeOf(header, [{ ...proposal, slot: 3 }, stub])).toBe('validity');
  });
});

describe('without ops', () => {
  const header = { verbatim: true, ...WHOLE_LOG } as const;
  const reply = (slot: number) => ({ kind: 'returned', slot, op: 'rx' });

  test.each([
    [GZIP, '1 encoded-batch'],
    [['eA==', 'eQ=='], '1 encoded-batch'],
    ['eA==', 'validity'],
    [['x?', GZIP], 'validity'],
  ])('the entry %j', (value, outcome) => {
    expect(outcomeOf(header, [entryIn(1, value), reply(1)])).toBe(outcome);
    expect(outcomeOf({ ...header, verbatim: [] }, [entryIn(1, value)])).toBe(outcome);
  });

  test('a reply may name the slot of a skipped retry', () => {
    const events = [entryIn(1, ['x']), entryIn(2, [{ op: 'rx' }])];
    const skip = { kind: 'skipped', slot: 2, op: 'rx' };
    expect(outcomeOf(header, [...events, skip, reply(2)])).toBe('retry-by-id, 1 no-command');
    expect(outcomeOf(header, [...events, reply(2)])).toBe('validity');
    const showsExecutions = { ...header, complete: ['propose', 'executed'] };
    expect(outcomeOf(showsExecutions, [...events, skip, reply(2)])).toBe(
      'reply-is-chosen, validity',
    );
  });

  test('the only request of a run is no batch', () => {
    const commands = new VerbatimCommands({ verbatim: [] }, Infinity);
    commands.push({ at: 'n1', kind: 'propose', value: 'x' }, 1);
    expect(commands.push({ at: 'n1', kind: 'applied', slot: 1, value: GZIP }, 2)).toBe(true);
  });

  test('entries stay counted when they are forgotten', () => {
    const commands = new VerbatimCommands({ verbatim: true }, 1);
    for (const slot of [1, 2, 3, 4])
      commands.push({ at: 'n1', kind: 'applied', slot, value: 'x' }, slot);
    expect(commands.report().passedOver).toMatchObject([{ count: 4, line: 1 }]);
  });

  test('entries that no reply names are counted, unless they are empty', () => {
    const entries = [['x'], ['y'], ['z'], null].map((value, index) => entryIn(index + 1, value));
    expect(outcomeOf(header, [...entries, reply(1)])).toBe('2 no-command');
    expect(outcomeOf(header, [entryIn(1, 'marker', [])])).toBe('');
  });
});

test('the precheck says what it has not compared', () => {
  const header = withHeaderDefaults({
    nodes: [{ id: 'n1', roles: ['acceptor', 'leader', 'learner'] }],
    profile: 'multi',
    complete: ['propose', 'skipped'],
    verbatim: true,
  });
  const precheck = new Precheck(header, { phase1: 1, phase2: 1 }, {});
  for (const event of [
    ...['x', 'y'].map((value) => ({ kind: 'propose', op: `r${value}`, value })),
    entryIn(1, GZIP, ['rx', 'ry'], 'decided'),
    entryIn(2, [], ['rx'], 'decided'),
  ])
    expect(precheck.accepts({ at: 'n1', ...event } as TraceEvent)).toBe(true);
  expect(precheck.summary()?.evidence).toMatchObject({
    assumptions: [{ id: 'retry-by-id' }],
    passedOver: [{ reason: 'encoded-batch', count: 1 }],
  });
});

test('a command may be the no-op, or come from an unlogged request', () => {
  const events = [{ kind: 'applied', slot: 1, value: ['z'] }];
  expect(violatedRules({ verbatim: [], ...WHOLE_LOG, noop: 'z' }, events)).toEqual([]);
  expect(violatedRules({ verbatim: [], ...WHOLE_LOG, complete: [] }, events)).toEqual([]);
});

test.each([
  ['x', true],
  ['x?', false],
  ['', true],
])('the precheck accepts the wrapped command %j: %s', (command, isAccepted) => {
  const header = withHeaderDefaults({
    nodes: [{ id: 'n1', roles: ['acceptor', 'leader', 'learner'] }],
    profile: 'multi',
    verbatim: ['command'],
  });
  const precheck = new Precheck(header, { phase1: 1, phase2: 1 }, {});
  for (const value of ['x', { command }]) precheck.accepts({ at: 'n1', kind: 'propose', value });
  expect(precheck.accepts({ at: 'n1', kind: 'decided', slot: 1, value: { command } })).toBe(
    isAccepted,
  );
});

test.each([
  [{ profile: 'multi', verbatim: true, complete: [] }, { ops: ['rx'] }],
  [{ ...WHOLE_LOG, verbatim: true, complete: [] }, { ops: ['rx'] }],
  [{ ...WHOLE_LOG, verbatim: [], complete: ['propose'] }, {}],
])('a minimized trace with %j still shows the damaged command', (fields, entry) => {
  const header = withHeaderDefaults({
    nodes: [{ id: 'n1', roles: ['acceptor', 'leader', 'learner'] }],
    ...(fields as Partial<CheckerHeader>),
  });
  const events: TraceEvent[] = [
    { at: 'n1', kind: 'propose', op: 'rx', value: 'x' },
    { at: 'n1', kind: 'propose', op: 'ry', value: 'y' },
    { at: 'n1', kind: 'applied', slot: 1, value: ['x?'], ...entry },
  ];
  const minimized = shrink(traceIn(writeTrace(header, events)))!;
  expect(minimized.events).toHaveLength(2);
  const { verdict, first } = check(traceIn(writeTrace(minimized.header, minimized.events)));
  expect([verdict, first?.rule]).toEqual(['unsafe', 'validity']);
});

test.each([{ linearized: true }, { profile: 'register' }] as const)('%j is refused', (fields) => {
  expect(() => violatedRules({ verbatim: true, ...fields }, [])).toThrow(/verbatim/);
});
