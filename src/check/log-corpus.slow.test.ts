import { describe, expect, it } from 'vitest';
import { storedCorpus } from '../testing/stored.nodejs.js';
import type { Trace, TracedEvent } from '../trace/trace.js';
import type { TraceEvent } from '../trace/wire/wire.js';
import type { CheckResult } from './pipeline.js';
import { check } from './testing/harness.js';

const singleDecreeTraces = storedCorpus()
  .map(([{ id }, trace]) => [id, trace] as const)
  .filter(([, { header }]) => header.order === 'total' && header.profile === 'synod');

function toSingleSlotEvent(event: TraceEvent, slot: number): TraceEvent {
  if (event.kind === 'crash' || event.kind === 'lost') return event;
  if (event.kind === 'restart')
    return {
      ...event,
      ...(event.votes && { votes: event.votes.map((vote) => ({ ...vote, slot })) }),
    };
  return { ...event, slot } as TraceEvent;
}

/**
 * Converts an event as Multi-Paxos would log it, with prepares and promises that cover all slots.
 */
function toMultiSlotEvent(event: TraceEvent, slot: number): TraceEvent {
  if (event.kind === 'prepare') return event;
  return event.kind === 'promise'
    ? { ...event, votes: (event.votes ?? []).map((vote) => ({ ...vote, slot })) }
    : toSingleSlotEvent(event, slot);
}

const toMultiPaxosTrace = (trace: Trace, events: readonly TraceEvent[]): Trace => ({
  ...trace,
  header: { ...trace.header, profile: 'multi' },
  events: events.map((event, index): TracedEvent => ({ event, line: trace.events[index]!.line })),
});

const isContradicted = ({ explanation }: CheckResult): boolean => explanation?.outcome === 'none';

describe('a single-decree trace as the only slot of a replicated log', () => {
  it.each(singleDecreeTraces)('gives %s the same verdict as a slot as on its own', (_id, trace) => {
    const originalResult = check(trace);
    for (const convert of [toSingleSlotEvent, toMultiSlotEvent]) {
      const result = check(
        toMultiPaxosTrace(
          trace,
          trace.events.map(({ event }) => convert(event, 7)),
        ),
      );
      expect([result.verdict, result.first?.line, isContradicted(result)]).toEqual([
        originalResult.verdict,
        originalResult.first?.line,
        isContradicted(originalResult),
      ]);
      const [rule, expectedRule] = [result.first?.rule, originalResult.first?.rule];
      // A multi-slot promise that omits this slot's vote is reported as `promise-covers-slots`
      // instead of `promise-reports-highest-vote`.
      if (!(
        convert === toMultiSlotEvent &&
        expectedRule === 'promise-reports-highest-vote' &&
        rule === 'promise-covers-slots'
      ))
        expect(rule).toBe(expectedRule);
    }
  });
});
