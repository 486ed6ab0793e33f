import { describe, expect, test } from 'vitest';
import { sampleOf } from '../testing/sample.js';
import { buildHeader, colocated } from '../testing/traces.js';
import type { TraceEvent } from '../trace/wire/wire.js';
import { checkWithBlindSpots } from './testing/harness.js';
import type { CheckResult } from './types/result.js';

const header = buildHeader({
  version: '1.0',
  profile: 'multi',
  nodes: colocated(['a', 'b', 'c']),
  complete: ['accept', 'accepted', 'chosen'],
});

const checkAsMultiPaxos = (events: readonly TraceEvent[], since?: number): CheckResult =>
  checkWithBlindSpots({
    file: 'log',
    header: { ...header, ...(since !== undefined && { since }) },
    headerLine: 1,
    warnings: [],
    events: events.map((event, at) => ({ event, line: at + 2 })),
  });
const checkAsSingleDecree: typeof checkAsMultiPaxos = (events) =>
  checkWithBlindSpots({
    file: 'log',
    header: { ...header, profile: 'synod' },
    headerLine: 1,
    warnings: [],
    events: events.map(({ slot: _, ...event }: TraceEvent & { slot?: unknown }, at) => ({
      event: event as TraceEvent,
      line: at + 2,
    })),
  });

const accept = (at: string, value = 'x', ballot = 1): TraceEvent => ({
  at,
  kind: 'accept',
  slot: 3,
  ballot,
  value,
});
const vote = (at: string, value = 'x', ballot = 1): TraceEvent => ({
  at,
  kind: 'accepted',
  slot: 3,
  ballot,
  value,
});
const chosenEvent: TraceEvent = { at: 'a', kind: 'chosen', slot: 3, ballot: 1, value: 'x' };

describe.each([
  ['a Multi-Paxos trace', checkAsMultiPaxos],
  ['a single-decree trace', checkAsSingleDecree],
])('%s ordered by skewed clocks', (_, checkEvents) => {
  test("checks the trace in an order that keeps each node's sequence, and names the skewed node", () => {
    expect(checkEvents([vote('c'), vote('b'), accept('a'), vote('a'), chosenEvent])).toMatchObject({
      verdict: 'conforms',
      clocks: { line: 2, lines: 2, nodes: ['a'] },
    });
    expect(checkEvents([vote('c'), accept('a'), vote('a'), vote('b'), chosenEvent])).toMatchObject({
      verdict: 'conforms',
      clocks: { line: 2, lines: 1, nodes: ['c', 'a'] },
    });
  });

  test('is inconclusive if a valid order needs more skew than the trace proves', () => {
    const laterBallotEvents = [
      accept('b', 'x', 2),
      vote('b', 'x', 2),
      vote('c', 'x', 2),
      { ...chosenEvent, at: 'b', ballot: 2 },
    ] as TraceEvent[];
    expect(
      checkEvents([
        vote('c'),
        accept('a'),
        { ...chosenEvent, at: 'b' },
        ...laterBallotEvents,
        vote('a'),
      ]),
    ).toMatchObject({ verdict: 'inconclusive', clocks: { lines: 1 } });
  });

  test.each<readonly [string, readonly TraceEvent[]]>(
    sampleOf(2, [
      [
        'a node votes for another value than it then proposes',
        [vote('a', 'y'), accept('a'), vote('b'), chosenEvent],
      ],
      [
        'a leader decides before it has the votes, which needs no clock skew',
        [accept('a'), vote('a'), chosenEvent, vote('b'), vote('c')],
      ],
      [
        'another violation occurs in every order',
        [vote('c'), accept('a'), vote('a'), vote('b', 'y'), chosenEvent],
      ],
      [
        'two values are chosen',
        [
          vote('c'),
          accept('a'),
          vote('a'),
          accept('b', 'y', 2),
          vote('b', 'y', 2),
          vote('c', 'y', 2),
        ],
      ],
    ]),
  )('is unsafe if %s', (__, events) => {
    // After an open start, the proposal could be a resend of one that had its votes already.
    expect(checkEvents(events, 3)).toMatchObject({ verdict: 'unsafe' });
  });
});
