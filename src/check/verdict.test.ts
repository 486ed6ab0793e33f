import { describe, expect, it } from 'vitest';
import { bytesOf, storedTraces, traceIn } from '../testing/stored.nodejs.js';
import type { Trace } from '../trace/trace.js';
import type { TraceEvent } from '../trace/wire/wire.js';
import { withoutGuessedCounterexample } from './single-decree/guessed-values.js';
import { readDecision } from './single-decree/reading.js';
import { check } from './testing/harness.js';
import { impactOf } from './types/analysis.js';

const storedTrace = (name: string): Trace =>
  traceIn(bytesOf(storedTraces().find(({ file }) => file.endsWith(`/${name}.ndjson`))!));

function withEvents(trace: Trace, change: (events: TraceEvent[]) => TraceEvent[]): Trace {
  const events = change(trace.events.map(({ event }) => event));
  return {
    ...trace,
    header: { ...trace.header, events: events.length },
    events: events.map((event, index) => ({ event, line: index + 2 })),
  };
}

describe('the safety impact follows from the findings that are reported', () => {
  it('keeps the finding that makes a replicated log unsafe, even beyond maxErrors', () => {
    // The leader's violations come first, but without a search they have no counterexample.
    const trace = withEvents(storedTrace('rule-applied-in-order-broken'), (events) => [
      { at: 'p2', kind: 'propose', value: 'z' },
      { at: 'p2', kind: 'accept', ballot: 2, value: 'z', slot: 2 },
      { at: 'p2', kind: 'accept', ballot: 2, value: 'x', slot: 2 },
      ...events,
    ]);
    const { verdict, findings } = check(trace, { maxErrors: 1, explorations: { left: 0 } });
    expect(verdict).toBe('unsafe');
    expect(findings[0]!.rule).not.toBe('applied-in-order');
    expect(findings.at(-1)!.rule).toBe('applied-in-order');
  });

  it('is unknown, with a reason, if two values are chosen only under a guess', () => {
    const analysis = readDecision(storedTrace('rule-agreement-broken'), {});
    expect(impactOf(analysis)).toBe('counterexample');
    const guessedAnalysis = withoutGuessedCounterexample(analysis);
    expect(impactOf(guessedAnalysis)).toBe('unknown');
    expect(guessedAnalysis.findings).toContain(guessedAnalysis.first);
    expect(guessedAnalysis.impact?.outcome).toHaveProperty(
      'reason',
      expect.stringContaining('guess'),
    );
  });

  it("names the limit that stopped the search for a register's lost update", () => {
    const trace = withEvents(storedTrace('register-no-quorum'), (events) =>
      events.slice(
        0,
        events.findIndex((event) => event.kind === 'accept' && event.ballot === 2) + 1,
      ),
    );
    expect(check(trace).verdict).toBe('unsafe');
    expect(check(trace, { limits: { 'impact-states': 1 } })).toMatchObject({
      verdict: 'inconclusive',
      consequence: { consequence: { kind: 'unknown', limit: 'impact-states' } },
    });
  });

  it('does not depend on omitted values if the quorums do not intersect', () => {
    const trace = withEvents(storedTrace('rule-quorums-intersect-broken'), (events) => [
      ...events.filter(({ kind }) => kind !== 'accept'),
      { at: 'p1', kind: 'accept', ballot: 1 },
    ]);
    expect(check(trace)).toMatchObject({ verdict: 'unsafe', first: { rule: 'quorums-intersect' } });
  });
});
