import { expect, test } from 'vitest';
import type { TraceEvent } from '../../../trace/wire/wire.js';
import { driveProfileOf } from '../../adapter/profiles.js';
import type { TraceRecorder } from '../recording/trace-recorder.js';
import { Membership } from './membership.js';

const FIRST = ['n1', 'n2', 'n3'];

function after(activation: string, ...events: object[]): Membership {
  const header = { profile: 'whole-log', activation } as TraceRecorder['header'];
  return new Membership(
    {
      header,
      profile: driveProfileOf({ profiles: ['whole-log'] }),
      events: events.map((event) => ({ at: 'n1', ...event }) as TraceEvent),
    },
    FIRST,
  );
}

const APPENDED = [
  { kind: 'accept', ballot: 1, upto: 4 },
  { kind: 'configure', members: [...FIRST, 'n4'] },
];

test('an appended change counts once its leader decides it', () => {
  expect(after('append', ...APPENDED).mayBeMember('n4')).toBe(true);
  expect(after('append', ...APPENDED, { kind: 'decided', upto: 3 }).isMember('n4')).toBe(false);
  expect(after('append', ...APPENDED, { kind: 'decided', upto: 4 }).isMember('n4')).toBe(true);
});

test('a deposed leader may have decided another entry there', () => {
  const overwritten = [
    { kind: 'accepted', ballot: 2, upto: 4 },
    { kind: 'decided', upto: 4 },
  ];
  expect(after('append', ...APPENDED, ...overwritten).isMember('n4')).toBe(false);
});

test('without ballots, a change counts only if a quorum has it and it is not truncated', () => {
  const removal = { kind: 'configure', from: 4, members: ['n1', 'n3'] };
  const truncation = { kind: 'configure', from: 0, members: FIRST };
  const countAfter = (...events: object[]): number =>
    after('append', removal, ...events, { kind: 'applied', slot: 5 }).changeCount;
  expect(countAfter({ ...removal, at: 'n3' })).toBe(1);
  expect(countAfter()).toBe(0);
  expect(countAfter({ ...removal, at: 'n3' }, truncation)).toBe(0);
  expect(after('append', ...APPENDED, truncation, { kind: 'decided', upto: 4 }).changeCount).toBe(
    0,
  );
});

test('a lagging node does not bring an older configuration back', () => {
  const membership = after(
    'commit',
    { kind: 'configure', from: 7, members: ['n1', 'n2'] },
    { kind: 'configure', from: 3, members: FIRST, at: 'n2' },
  );
  expect([membership.mayBeMember('n3'), membership.changeCount]).toEqual([false, 1]);
});

test('a joint configuration needs both majorities', () => {
  const joint = after('commit', {
    kind: 'configure',
    from: 2,
    members: FIRST,
    outgoing: ['n1', 'n2'],
  });
  expect([joint.tolerates(['n3']), joint.tolerates(['n2'])]).toEqual([true, false]);
});

test('a pending change does not count yet', () => {
  const addition = { kind: 'configure', from: 5, members: [...FIRST, 'n4'] };
  expect(after('commit', { ...addition, pending: true }).isMember('n4')).toBe(false);
  expect(after('commit', addition).isMember('n4')).toBe(true);
});

test('no Multi-Paxos node may go down until every member knows of a change', () => {
  const members = [...FIRST, 'n4'];
  const knownTo = (nodes: readonly string[]): Membership =>
    new Membership(
      {
        header: { profile: 'multi' } as TraceRecorder['header'],
        profile: driveProfileOf({ profiles: ['multi'] }),
        events: nodes.map((at) => ({ at, kind: 'configure', epoch: 1, from: 5, members })),
      },
      FIRST,
    );
  expect(knownTo(FIRST).tolerates(['n1'])).toBe(false);
  expect(knownTo(members).tolerates(['n1'])).toBe(true);
});

test('the newcomers are the members that were added last, until they leave', () => {
  const newcomersAfter = (...lists: string[][]) =>
    after('apply', ...lists.map((members, from) => ({ kind: 'configure', from, members })))
      .newcomers;
  expect(newcomersAfter([...FIRST, 'n4'])).toEqual([]);
  expect(newcomersAfter(FIRST, [...FIRST, 'n4'], ['n1', 'n2', 'n4'])).toEqual(['n4']);
  expect(newcomersAfter(FIRST, [...FIRST, 'n4'], FIRST)).toEqual([]);
});
