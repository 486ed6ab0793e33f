import { describe, expect, it } from 'vitest';
import { describeCheck } from '../../../report/check/check-report.js';
import { sampleOf } from '../../../testing/sample.js';
import { buildHeader, colocated } from '../../../testing/traces.js';
import type { TraceEvent, TraceHeader } from '../../../trace/wire/wire.js';
import type { CheckResult } from '../../pipeline.js';
import { check, checkWithBlindSpots } from '../../testing/harness.js';

const NODES = ['n1', 'n2', 'n3'];

const checkEvents = (
  header: Partial<TraceHeader>,
  events: readonly object[],
  checkWith = check,
): CheckResult =>
  checkWith({
    file: 'run.ndjson',
    headerLine: 1,
    warnings: [],
    events: events.map((event, index) => ({ event: event as TraceEvent, line: index + 2 })),
    header: buildHeader({
      profile: 'multi',
      nodes: colocated(NODES),
      complete: ['prepare', 'promise', 'accept', 'accepted', 'decided'],
      ...header,
    }),
  });

const inSlot = (at: string, kind: string, ballot?: unknown, value?: string): object => ({
  at,
  kind,
  slot: 4,
  ...(ballot !== undefined && { ballot }),
  ...(value !== undefined && { value }),
});

describe('the search for unlogged events blames no correct trace', () => {
  it('in which a promise omits a trimmed slot', () => {
    const events = [
      inSlot('n3', 'accepted', 3, 'x'),
      inSlot('n3', 'decided', undefined, 'x'),
      { at: 'n3', kind: 'trim', upto: 4 },
      { at: 'n3', kind: 'promise', ballot: 4, from: 4, floor: 5, votes: [] },
    ];
    expect(checkEvents({}, events, checkWithBlindSpots).findings).toEqual([]);
  });

  it.each([
    { name: 'all votes logged', complete: ['promise', 'accept', 'accepted', 'decided'] },
    { name: 'unlogged votes', complete: ['promise', 'accept', 'decided'] },
  ])('in which a leader proposes its decided value again, with $name', ({ complete }) => {
    const events = [
      inSlot('n1', 'accept', 1, 'x'),
      inSlot('n1', 'accepted', 1, 'x'),
      inSlot('n2', 'accepted', 1, 'x'),
      inSlot('n2', 'decided', undefined, 'x'),
      { at: 'n3', kind: 'restart' },
      inSlot('n2', 'accept', 2, 'x'),
    ];
    const result = checkEvents({ complete }, events);
    expect([result.verdict, result.explanation?.outcome]).toEqual(['conforms', 'found']);
  });

  it('whose first guess at an omitted value fits the rules, but no run', () => {
    const events = [
      { at: 'n1', kind: 'accept', ballot: 1, value: 'x' },
      { at: 'n2', kind: 'accept', ballot: 2, value: 'y' },
      { at: 'n2', kind: 'decided', ballot: 2, value: 'y' },
      { at: 'n3', kind: 'accept', ballot: 3 },
    ];
    const result = checkEvents({ profile: 'synod', complete: [] }, events);
    expect(result.findings).toEqual([]);
    expect(result.explanation?.outcome).toBe('found');
  });

  it('whose value was chosen in a ballot that the mapped log files never mention', () => {
    const header = { ballots: { kind: 'list' as const, order: ['a'] }, 'x-mapped': true };
    const events = [
      { at: 'n1', kind: 'accept', ballot: 'a', value: 'x' },
      { at: 'n2', kind: 'decided', value: 'y' },
    ];
    expect(checkEvents({ ...header, profile: 'synod', complete: [] }, events).findings).toEqual([]);
  });
});

describe('a counterexample that continues an inferred run', () => {
  it.each(
    sampleOf(1, [
      { ballots: { kind: 'integer' as const }, promised: 7, newBallot: '8' },
      { ballots: { kind: 'pair' as const }, promised: [2, 'n2'], newBallot: 'new' },
      {
        ballots: { kind: 'list' as const, order: ['a', 'b', 'c'] },
        promised: 'b',
        newBallot: 'new',
      },
    ]),
  )('names a new $ballots.kind ballot', ({ ballots, promised, newBallot }) => {
    const events = [
      inSlot('n1', 'decided', undefined, 'x'),
      ...['n1', 'n3'].map((at) => ({ at, kind: 'restart', promised, votes: [] })),
    ];
    const result = checkEvents({ ballots }, events, checkWithBlindSpots);
    expect(result.verdict).toBe('unsafe');
    expect(describeCheck(result).join('\n')).toContain(`prepare(${newBallot}`);
  });
});
