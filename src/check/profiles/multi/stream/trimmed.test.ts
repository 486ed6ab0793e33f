import { describe, expect, it } from 'vitest';
import { buildHeader } from '../../../../testing/traces.js';
import { nodesWith } from '../../../../trace-generator/headers.js';
import type { TraceEvent } from '../../../../trace/wire/wire.js';
import type { CheckResult } from '../../../pipeline.js';
import { check } from '../../../testing/harness.js';

const acceptors = ['a1', 'a2', 'a3'];
const header = buildHeader({
  version: '1.0',
  profile: 'multi',
  noop: 'nothing',
  nodes: [...nodesWith(['acceptor'], acceptors), ...nodesWith(['leader'], ['p1', 'p2'])],
  complete: ['prepare', 'promise', 'accept', 'accepted', 'chosen', 'propose'],
});

/**
 * The events that start each test's trace: the votes of a1 and a2 choose p1's value x in slot 1.
 */
const prefix: readonly TraceEvent[] = [
  { at: 'p1', kind: 'prepare', ballot: 1 },
  { at: 'p1', kind: 'propose', value: 'x' },
  { at: 'p1', kind: 'accept', slot: 1, ballot: 1, value: 'x' },
  ...['a1', 'a2'].map((at): TraceEvent => ({
    at,
    kind: 'accepted',
    slot: 1,
    ballot: 1,
    value: 'x',
  })),
];
const promiseWithFloor = (at: string): TraceEvent => ({
  at,
  kind: 'promise',
  ballot: 2,
  votes: [],
  floor: 2,
});
const propose = (value: string): TraceEvent => ({
  at: 'p2',
  kind: 'accept',
  slot: 1,
  ballot: 2,
  value,
});
const chosenEvent = (value: string): TraceEvent => ({ at: 'p2', kind: 'chosen', slot: 1, value });

const checkAfterPrefix = (...events: readonly TraceEvent[]): CheckResult =>
  check({
    file: 'log',
    header,
    headerLine: 1,
    warnings: [],
    events: [...prefix, ...events].map((event, at) => ({ event, line: at + 2 })),
  });
const summarize = ({ verdict, findings }: CheckResult): string[] => [
  verdict,
  ...findings.map(({ rule, slot }) => `${rule} in slot ${slot}`),
];

describe('proposals in a slot that acceptors have trimmed', () => {
  const [prepare, trimmedPromise, fullPromise]: readonly TraceEvent[] = [
    { at: 'p2', kind: 'prepare', ballot: 2 },
    promiseWithFloor('a1'),
    { at: 'a3', kind: 'promise', ballot: 2, votes: [] },
  ] as const;

  it("ignores a promise whose floor is above the slot, and avoids that acceptor's vote [accept-has-quorum]", () => {
    const result = checkAfterPrefix(prepare, trimmedPromise, fullPromise, propose('nothing'));
    expect(summarize(result)).toEqual(['unsafe', 'accept-has-quorum in slot 1']);
    const consequence = result.consequence?.consequence;
    const voters =
      consequence?.kind === 'disagreement'
        ? consequence.run.transitions.flatMap(({ action }) =>
            action.kind === 'vote' ? [acceptors[action.acceptor]] : [],
          )
        : [];
    expect(voters.sort()).toEqual(['a2', 'a3']);
  });

  it('uses votes of acceptors that trimmed the slot if the counterexample needs them', () => {
    expect(
      summarize(
        checkAfterPrefix(prepare, trimmedPromise, promiseWithFloor('a2'), propose('nothing')),
      ),
    ).toEqual(['unsafe', 'accept-has-quorum in slot 1']);
  });

  it('treats proposing the chosen value as harmless, and as valid if the leader logged it as chosen', () => {
    expect(summarize(checkAfterPrefix(prepare, trimmedPromise, fullPromise, propose('x')))).toEqual(
      ['deviates', 'accept-has-quorum in slot 1'],
    );
    expect(
      summarize(
        checkAfterPrefix(chosenEvent('x'), prepare, trimmedPromise, fullPromise, propose('x')),
      ),
    ).toEqual(['conforms']);
    expect(
      summarize(
        checkAfterPrefix(
          chosenEvent('x'),
          prepare,
          trimmedPromise,
          fullPromise,
          propose('nothing'),
        ),
      ),
    ).toEqual(['unsafe', 'accept-has-quorum in slot 1']);
  });

  it('reports a leader that logs a value as chosen without a quorum of votes', () => {
    const result = checkAfterPrefix(
      chosenEvent('y'),
      prepare,
      trimmedPromise,
      fullPromise,
      propose('y'),
    );
    expect(result.verdict).toBe('unsafe');
    expect(result.findings.map(({ rule }) => rule)).toContain('decision-has-quorum');
  });
});
