import { expect, test } from 'vitest';
import { traceIn } from '../../testing/stored.nodejs.js';
import { writeTrace } from '../../trace/write.js';
import type { TraceEvent } from '../../trace/wire/wire.js';
import type { CheckerHeader } from '../checker.js';
import { createChecker, withHeaderDefaults } from '../checker.js';
import { Precheck } from '../precheck/precheck.js';
import { shrink } from '../shrink.js';
import { check } from '../testing/harness.js';

function violatedRules(fields: Partial<CheckerHeader>, events: object[]) {
  const checker = createChecker({
    nodes: [{ id: 'n1', roles: ['acceptor', 'leader', 'learner'] }],
    profile: 'multi',
    complete: ['propose'],
    ...fields,
  });
  const requests = ['x', 'y', ''].map((value) => ({ kind: 'propose', op: `r${value}`, value }));
  for (const event of [...requests, ...events]) checker.add({ at: 'n1', ...event } as TraceEvent);
  return checker.result().findings.map(({ rule }) => rule);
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
