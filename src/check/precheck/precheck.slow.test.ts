import { describe, expect, test } from 'vitest';
import { eventsOf } from '../../trace-generator/notation.js';
import type { TraceEvent } from '../../trace/wire/wire.js';
import {
  type Fields,
  type Setup,
  MIXED_ROLES,
  NODES,
  SEPARATE_ROLES,
  SETUPS,
  checkFully,
  correctRun,
  createRandom,
  headerOf,
  precheckFactoryFor,
  testAgainstChecker,
} from './testing/differential.js';

const RUNS = Number(process.env.PAXCHECK_PRECHECK_RUNS ?? 12);

test('leaves a run to the checker if the checker may infer unlogged events', () => {
  const header = (complete: string[]) => headerOf({ profile: 'multi', complete, omitted: [] });
  expect(precheckFactoryFor(header(['promise', 'accepted']))).toBeUndefined();
  const precheck = precheckFactoryFor(header([]))!();
  expect(precheck.accepts({ at: 'n1', kind: 'prepare', ballot: 1 })).toBe(false);
});

test.each([{ ops: ['first', 'never sent'] }, {}])(
  'a valid batch does not make its value valid in another slot (%j)',
  (fields) => {
    const precheck = precheckFactoryFor(
      headerOf({ profile: 'multi', complete: [], omitted: [] }),
    )!();
    const events = [
      { kind: 'propose', value: 'x', op: 'first' },
      { kind: 'decided', slot: 1, value: 'batch', ops: ['first'] },
      { kind: 'decided', slot: 2, value: 'batch', ...fields },
    ];
    expect(events.map((event) => precheck.accepts({ at: 'n1', ...event } as TraceEvent))).toEqual([
      true,
      true,
      false,
    ]);
  },
);

test.each([
  [3, true],
  [[], false],
])(
  'after a promise for ballot 3, a restart with the promise %j is accepted: %s',
  (promised, isAccepted) => {
    const complete = ['promise', 'accept', 'accepted'];
    const precheck = precheckFactoryFor(headerOf({ profile: 'multi', complete, omitted: [] }))!();
    const events = [
      { kind: 'prepare', ballot: 3 },
      { kind: 'promise', ballot: 3, votes: [] },
      { kind: 'crash' },
      { kind: 'restart', promised, votes: [] },
    ];
    const answers = events.map((event) => precheck.accepts({ at: 'n1', ...event } as TraceEvent));
    expect(answers).toEqual([true, true, true, isAccepted]);
  },
);

test.each([2, 3])('a promise needs no floor only if all 3 nodes decided (%i did)', (count) => {
  const header = headerOf(SETUPS['a log']!);
  const precheck = precheckFactoryFor(header)!();
  const vote = { ballot: 1, slot: 1, value: 'x' };
  const elect = (ballot: number): Fields[] => [
    { at: 'n1', kind: 'prepare', ballot },
    ...NODES.map((at) => ({ at, kind: 'promise', ballot, votes: [] })),
  ];
  const events = [
    ...elect(1),
    { at: 'n1', kind: 'propose', value: 'x' },
    { at: 'n1', kind: 'accept', ...vote },
    ...NODES.map((at) => ({ at, kind: 'accepted', ...vote })),
    ...NODES.slice(0, count).map((at) => ({ at, kind: 'decided', slot: 1, value: 'x' })),
    ...elect(2),
  ];
  const isAccepted = events.every((event) => precheck.accepts(event as TraceEvent));
  expect(isAccepted && precheck.summary()).toEqual(count === 3 && checkFully(header, events));
});

const ELECTED = 'n1 promise 1; n1 prepare 1; n2 promise 1';
const CHOSEN =
  'n1 promise 1; n2 promise 1; n1 accepted 1 x; n1 accept 1 x; n2 accepted 1 x; n2 decided x ballot=1';

test.each([
  ['a log', 'n1 promise 1; n2 promise 1'],
  ['a log', 'n1 promise 1; n2 prepare 1'],
  ['a log with pairs as ballots', 'n2 promise [1,n1]'],
  ['a log', 'n1 promise 1; n1 prepare 1; n1 accepted 1 x'],
  ['a log', `${ELECTED}; n2 accepted 1 x`],
  ['a log', `${ELECTED}; n1 accepted 1 unrequested`],
  ['a log', `${ELECTED}; n1 accepted 1 x; n2 accepted 1 x`],
  ['a log', `${ELECTED}; n1 accepted 1 x; n1 accept 1 noop`],
  ['a log', `${ELECTED}; n1 crash; n1 restart; n1 accepted 1 x`],
  ['a log without prepares', `${CHOSEN}; n1 promise 2 1:x; n2 promise 2 1:x; n1 accepted 2 x`],
])('in %s, leaves the last of these steps to the checker: %s', (name, steps) => {
  const setup = SETUPS[name]!;
  const precheck = precheckFactoryFor(headerOf(setup))!();
  const answers = eventsOf('multi', `n1 propose value=x; ${steps}`).map((event) =>
    precheck.accepts(event),
  );
  expect(answers.indexOf(false)).toBe(answers.length - 1);
});

const SIZES = [1, 2, 3].flatMap((phase1) => [1, 2, 3].map((phase2) => ({ phase1, phase2 })));
const SAFE_SIZES = SIZES.filter(({ phase1, phase2 }) => phase1 + phase2 > NODES.length);

describe.each(['a log', 'a register'])('%s with flexible quorums', (name) => {
  test.each(SIZES.filter((sizes) => !SAFE_SIZES.includes(sizes)))(
    'leaves the sizes %j to the checker [quorums-intersect]',
    (sizes) => {
      const header = headerOf({ ...SETUPS[name]!, sizes });
      expect(checkFully(header, []).findings).toMatchObject([{ rule: 'quorums-intersect' }]);
      expect(precheckFactoryFor(header)).toBeUndefined();
    },
  );

  test.each(SAFE_SIZES)(
    'agrees with the checker if nodes declare %j and use any sizes',
    (sizes) => {
      const header = headerOf({ ...SETUPS[name]!, sizes });
      const createPrecheck = precheckFactoryFor(header)!;
      for (const [index, used] of SIZES.entries()) {
        const events = correctRun({ ...SETUPS[name]!, sizes: used }, createRandom(index + 1));
        const precheck = createPrecheck();
        const isAccepted = events.every((event) =>
          precheck.accepts(event as unknown as TraceEvent),
        );
        const summary = checkFully(header, events);
        expect(isAccepted ? precheck.summary() : undefined, JSON.stringify(used)).toEqual(
          summary.findings.length === 0 ? summary : undefined,
        );
      }
    },
  );
});

const FLEXIBLE_SETUPS = ['a log with state on restart', 'a register'].flatMap((name) =>
  [
    { phase1: 3, phase2: 1 },
    { phase1: 1, phase2: 3 },
  ].map((sizes): [string, Setup] => [
    `${name} and quorums of ${sizes.phase1} and ${sizes.phase2}`,
    { ...SETUPS[name]!, sizes },
  ]),
);

const PER_SLOT_SETUPS = ['a log', 'a log without prepares', 'a log with commands'].map(
  (name): [string, Setup] => [
    `${name} and a phase 1 for each slot`,
    { ...SETUPS[name]!, isPerSlot: true },
  ],
);

const SEND_FIRST_SETUPS = [...Object.entries(SETUPS), ...FLEXIBLE_SETUPS, ...PER_SLOT_SETUPS];
const STORE_FIRST_SETUPS = SEND_FIRST_SETUPS.filter(([, { complete }]) =>
  complete.includes('accepted'),
).map(([name, setup]): [string, Setup] => [
  `store-first leaders in ${name}`,
  { ...setup, storesFirst: true },
]);

const LAYOUT_SETUPS = [
  'a log',
  'a log without prepares',
  'a log with commands',
  'a register with state on restart',
].flatMap((name): [string, Setup][] => [
  [`separate roles in ${name}`, { ...SETUPS[name]!, roles: SEPARATE_ROLES }],
  [`mixed roles in ${name}`, { ...SETUPS[name]!, roles: MIXED_ROLES, storesFirst: true }],
]);

describe.each([...SEND_FIRST_SETUPS, ...STORE_FIRST_SETUPS, ...LAYOUT_SETUPS])(
  'the precheck of %s',
  (_, setup) => testAgainstChecker(setup, RUNS),
);
