/** Checks events as they happen: for tests of one's own implementation, in the same process. */
import type { Place } from '../trace/parse/errors.js';
import type { JsonObject } from '../trace/parse/parse.js';
import { parseLine } from '../trace/parse/parse.js';
import type { TracedEvent } from '../trace/trace.js';
import type { TraceContext } from '../trace/wire/validate.js';
import { FORMAT, validateEvent, validateHeader, VERSION } from '../trace/wire/validate.js';
import type { TraceEvent, TraceHeader } from '../trace/wire/wire.js';
import type { CheckOptions, CheckResult } from './pipeline.js';
import { TraceCheck } from './pipeline.js';
import type { Finding } from './rules/finding.js';

/** What a header says; the rest has defaults: one decision, majorities, integer ballots, everything durable, nothing complete. */
export type CheckerHeader = Pick<TraceHeader, 'nodes'> &
  Partial<Omit<TraceHeader, 'order' | 'events'>>;

export interface Checker {
  /**
   * Takes the next event; what is wrong from here on, most often nothing. Lines in findings are the numbers of events, from 1 on.
   * Throws TraceError for what is no event of the format.
   */
  readonly add: (event: TraceEvent) => readonly Finding[];
  /**
   * The verdict on all events so far, with what it rests on. What only all of them together contradict is searched for here, and not by `add`: where kinds of event
   * are hidden, and of a register what its clients were told.
   */
  readonly result: () => CheckResult;
}

const NAME = 'events';

/** A checker for one run. Throws TraceError for a header that is none. */
export const createChecker = (header: CheckerHeader, options: CheckOptions = {}): Checker =>
  checkerOf(contextOf(header), options);

/**
 * Makes checkers for runs of the same nodes, which follow each other: when the next one is made, nothing is added to the last any more. What one of them
 * finds out about a state the others need not find out again. Throws TraceError for a header that is none.
 */
export function checkersFor(header: CheckerHeader): (options: CheckOptions) => Checker {
  const context = contextOf(header);
  return (options) => checkerOf(context, options, context);
}

function contextOf(header: CheckerHeader): TraceContext {
  const whole = {
    format: FORMAT,
    version: VERSION,
    profile: 'synod',
    quorums: { kind: 'majority' },
    ballots: { kind: 'integer' },
    complete: [],
    durable: 'before-send',
    source: { implementation: 'in process' },
    ...header,
    order: 'total',
  };
  return validateHeader(asData(whole, 0), { file: NAME, line: 0 });
}

function checkerOf(context: TraceContext, options: CheckOptions, series?: object): Checker {
  const check = new TraceCheck(context.header, 'harness', options, {
    isLive: true,
    ...(series && { series }),
  });
  const events: TracedEvent[] = [];
  const told = new Set<string>();
  const result = (): CheckResult =>
    check.result({ file: NAME, header: context.header, headerLine: 0, events, warnings: [] });
  return {
    result,
    add(given) {
      const place: Required<Place> = { file: NAME, line: events.length + 1 };
      const event = validateEvent(asData(given, place.line), context, place);
      events.push({ event, line: place.line });
      if (!check.push(event, place.line)) return [];
      return result().findings.filter((finding) => isNew(told, finding));
    },
  };
}

function isNew(told: Set<string>, { line, rule }: Finding): boolean {
  const key = `${line} ${rule}`;
  if (told.has(key)) return false;
  told.add(key);
  return true;
}

/** What JSON has of it: no functions, nothing undefined, nothing that changes later. */
const asData = (value: unknown, number: number): JsonObject =>
  parseLine(
    {
      number,
      text: typeof value === 'object' ? JSON.stringify(value) : 'nothing',
      terminated: true,
    },
    NAME,
  );
