import { describe, expect, it } from 'vitest';
import { storedCorpus } from '../corpus/stored-node.js';
import type { Trace, TracedEvent } from '../trace/trace.js';
import type { TraceEvent } from '../trace/wire/wire.js';
import type { CheckResult } from './pipeline.js';
import { check } from './testing/harness.js';

const single = storedCorpus()
  .map(([{ id }, trace]) => [id, trace] as const)
  .filter(([, { header }]) => header.order === 'total' && header.profile === 'synod');

function inSlot(event: TraceEvent, slot: number): TraceEvent {
  if (event.kind === 'crash' || event.kind === 'lost') return event;
  if (event.kind === 'restart')
    return {
      ...event,
      ...(event.votes && { votes: event.votes.map((vote) => ({ ...vote, slot })) }),
    };
  return { ...event, slot } as TraceEvent;
}

/** As the leader and the acceptors of a log say it: for all slots. */
function forAll(event: TraceEvent, slot: number): TraceEvent {
  if (event.kind === 'prepare') return event;
  return event.kind === 'promise'
    ? { ...event, votes: (event.votes ?? []).map((vote) => ({ ...vote, slot })) }
    : inSlot(event, slot);
}

const asLog = (trace: Trace, events: readonly TraceEvent[]): Trace => ({
  ...trace,
  header: { ...trace.header, profile: 'multi' },
  events: events.map((event, index): TracedEvent => ({ event, line: trace.events[index]!.line })),
});

const isContradicted = ({ explanation }: CheckResult): boolean => explanation?.outcome === 'none';

describe('a decision as the only slot of a log', () => {
  it.each(single)('%s: is judged as it is by itself', (_id, trace) => {
    const whole = check(trace);
    for (const form of [inSlot, forAll]) {
      const result = check(
        asLog(
          trace,
          trace.events.map(({ event }) => form(event, 7)),
        ),
      );
      expect([result.verdict, result.first?.line, isContradicted(result)]).toEqual([
        whole.verdict,
        whole.first?.line,
        isContradicted(whole),
      ]);
      const [rule, expected] = [result.first?.rule, whole.first?.rule];
      // A promise for all slots that leaves this one out is called by its own name.
      if (!(
        form === forAll &&
        expected === 'promise-reports-highest-vote' &&
        rule === 'promise-covers-slots'
      ))
        expect(rule).toBe(expected);
    }
  });
});
