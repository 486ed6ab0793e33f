import { describe, expect, it } from 'vitest';
import { describeCheck } from '../../report/check/check-report.js';
import { sampleOf } from '../../testing/sample.js';
import { traceIn } from '../../testing/stored.nodejs.js';
import { buildHeader, colocated } from '../../testing/traces.js';
import type { TraceHeader } from '../../trace/wire/wire.js';
import type { Trust } from '../evidence/types.js';
import { checkNodeLogs, checkTrace, toNodeLogs } from '../pipeline.js';

/** A ballot's promisers and voters, as digits. The first promiser leads, and decides if any vote. */
type Round = readonly [promisers: string, voters: string];
type Event = { at: string; kind: string } & Record<string, unknown>;

const nodesIn = (digits: string): string[] => digits.split('').map((digit) => `n${digit}`);

function eventsOf(profile: string, rounds: readonly Round[]): Event[] {
  const lastVotes = new Map<string, object[]>();
  // The first ballot needs no phase 1, and a node without events could explain any violation.
  const opening: Round = ['1234', ['synod', 'fast'].includes(profile) ? '' : '1234'];
  return [opening, ...rounds].flatMap(([promisers, voters], index) => {
    const ballot = index + 1;
    const leader = nodesIn(promisers)[0]!;
    const range = profile === 'multi' ? { from: ballot } : {};
    const vote = {
      multi: { ballot, slot: ballot, value: `v${ballot}` },
      register: { ballot, value: `v${ballot}` },
      'whole-log': { ballot, upto: ballot },
    }[profile] ?? { ballot, value: 'x' };
    const reportOf = (at: string): object =>
      profile === 'whole-log' ? { to: leader } : { votes: lastVotes.get(at) ?? [], ...range };
    const events = [
      { at: leader, kind: 'prepare', ballot, ...range },
      ...nodesIn(promisers).map((at) => ({ at, kind: 'promise', ballot, ...reportOf(at) })),
      { at: leader, kind: 'accept', ...vote },
      ...nodesIn(voters).map((at) => ({ at, kind: 'accepted', ...vote })),
      ...(voters === '' ? [] : [{ at: leader, kind: 'chosen', ...vote }]),
    ];
    if (profile !== 'multi') for (const at of nodesIn(voters)) lastVotes.set(at, [vote]);
    return events;
  });
}

function traceOf(profile: string, events: readonly Event[], fields: object = {}) {
  const header = buildHeader({
    version: '1.6',
    profile: profile as TraceHeader['profile'],
    since: 0,
    nodes: colocated(nodesIn('1234')),
    ...(profile === 'whole-log' && { stamp: 'entry' }),
    ...(profile === 'fast' && { fastQuorums: { kind: 'flexible', phase1: 3, phase2: 4 } }),
    complete: ['prepare', 'promise', 'accept', 'accepted', 'chosen', 'restart'],
    ...fields,
  });
  const lines = [header, ...events].map((line) => `${JSON.stringify(line)}\n`);
  return traceIn(new TextEncoder().encode(lines.join('')));
}

const check = (profile: string, rounds: readonly Round[], fields?: object, trust: Trust = 'log') =>
  checkTrace(traceOf(profile, eventsOf(profile, rounds), fields), trust);

const repeat = (count: number, round: Round): Round[] => Array.from({ length: count }, () => round);

const HALVES: Round[] = [
  ['123', '12'],
  ['123', '1234'],
  ['34', '1234'],
];

describe.each(sampleOf(1, ['synod', 'fast', 'multi', 'register', 'whole-log']))(
  'quorums in use: %s',
  (profile) => {
    it('are unsafe if they are disjoint', () => {
      const { verdict, usedQuorums } = check(profile, [
        ['34', ''],
        ['1234', '12'],
      ]);
      expect(verdict).toBe('unsafe');
      expect(usedQuorums?.sets.map(({ acceptors }) => acceptors.join())).toEqual([
        'n3,n4',
        'n1,n2',
      ]);
    });

    it('have unsafe sizes if they only happen to overlap', () => {
      expect(check(profile, repeat(8, ['12', '12']))).toMatchObject({
        verdict: 'deviates',
        usedQuorums: { kind: 'unsafe-sizes' },
      });
    });

    it.each<Round>([
      ['123', '12'],
      ['12', '123'],
    ])('can be declared for %s and %s', (...round) => {
      const { verdict, usedQuorums } = check(profile, repeat(7, round));
      expect(verdict).toBe('deviates');
      expect(usedQuorums?.declaration?.quorums).toEqual({
        kind: 'flexible',
        phase1: round[0].length,
        phase2: round[1].length,
      });
      expect(check(profile, repeat(7, round), usedQuorums?.declaration).verdict).toBe('conforms');
    });
  },
);

describe('quorums in use', () => {
  it.each(['multi', 'whole-log'])('count after many repeats in %s', { tags: 'long' }, (profile) => {
    const repeats = repeat(320, ['123', '12']);
    for (const trust of ['log', 'harness'] as const) {
      expect(check(profile, repeats, {}, trust).verdict).toBe('deviates');
      expect(check(profile, [...repeats, ...HALVES], {}, trust).verdict).toBe('unsafe');
    }
  });

  it('are not shown by the proposal of a chosen value, except in a register', () => {
    // Without the idle ballot, one report from the preceding ballot would end phase 1.
    const rounds: Round[] = [...HALVES.slice(0, 2), ['123', ''], ['34', '1234']];
    expect(check('synod', rounds).verdict).toBe('deviates');
    expect(check('register', HALVES).verdict).toBe('unsafe');
  });

  it('are named in the report', () => {
    const reportOf = (rounds: Round[]): string[] => describeCheck(check('multi', rounds));
    expect(reportOf(HALVES).join()).toMatch(/promises from \{n3, n4\}.*votes from \{n1, n2\}/);
    expect(reportOf([['12', '12']])[0]).toContain('need not intersect');
  });

  it('do not hide a worse set among harmless repeats', () => {
    const repeats = repeat(3, ['123', '12']);
    const trace = traceOf('multi', eventsOf('multi', [...repeats, ['123', '1'], ...repeats]));
    expect(checkTrace(trace, 'log', { limits: { 'suspect-slots': 1 } }).verdict).toBe('unsafe');
  });

  it('include a leader that never logs its own answers', () => {
    const events = eventsOf('multi', [
      ['1234', '123'],
      ['214', '1234'],
    ]).filter(
      ({ at, kind, ballot }) =>
        at !== (ballot === 3 ? 'n2' : 'n1') || !['promise', 'accepted'].includes(kind),
    );
    expect(checkTrace(traceOf('multi', events), 'log').verdict).toBe('deviates');
  });

  it('include a leader only in the phase in which leaders never log themselves', () => {
    const events = eventsOf('multi', [
      ['1234', '12'],
      ['234', '1234'],
    ]);
    const verdictWithout = (...ownPromises: string[]): string => {
      const isLogged = ({ at, kind, ballot }: Event): boolean =>
        kind !== 'promise' || !ownPromises.includes(`${at} ${Number(ballot)}`);
      return checkTrace(traceOf('multi', events.filter(isLogged)), 'log').verdict;
    };
    expect(verdictWithout('n1 1', 'n1 2', 'n2 3')).toBe('deviates');
    expect(verdictWithout('n2 3')).toBe('unsafe');
  });

  it('are not shown where a vote may be lost', () => {
    const events = eventsOf('multi', HALVES);
    events.splice(17, 0, { at: 'n3', kind: 'lost' });
    expect(checkTrace(traceOf('multi', events), 'log').verdict).toBe('inconclusive');
  });

  it.each(['multi', 'whole-log'])('are found in per-node order in %s', async (profile) => {
    const events = nodesIn('1234').flatMap((node) =>
      eventsOf(profile, HALVES)
        .filter(({ at }) => at === node)
        .map((event, i) => ({ ...event, i })),
    );
    const trace = traceOf(profile, events, { order: 'per-node', events: events.length });
    expect((await checkNodeLogs(toNodeLogs([trace]), 'log')).verdict).toBe('unsafe');
  });

  it('are not compared across configurations', () => {
    const nodes = nodesIn('12345').map((id) => ({ id, roles: ['acceptor', 'leader', 'learner'] }));
    const quorums = { kind: 'majority' };
    const verdictWith = (laterMembers: string): string => {
      const events = [
        { at: 'n1', kind: 'configure', epoch: 1, quorums, from: 1, members: nodesIn('1234') },
        { at: 'n1', kind: 'configure', epoch: 2, quorums, from: 3, members: nodesIn(laterMembers) },
        ...eventsOf('multi', [
          ['123', '12'],
          ['34', '234'],
        ]),
      ];
      return checkTrace(traceOf('multi', events, { nodes }), 'harness').verdict;
    };
    expect(verdictWith('1234')).toBe('unsafe');
    expect(verdictWith('2345')).toBe('deviates');
  });
});
