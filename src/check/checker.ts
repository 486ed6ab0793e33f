/** The in-process checker, which lets a test check an implementation's events as they happen. */

import type { SourcePosition } from '../trace/parse/errors.js';
import { type JsonObject, copyAsLine } from '../trace/parse/parse.js';
import { isSafeJson } from '../trace/parse/scan.js';
import type { TracedEvent } from '../trace/trace.js';
import {
  type TraceContext,
  TRACE_FORMAT,
  validateEvent,
  validateHeader,
  TRACE_VERSION,
} from '../trace/wire/validate.js';
import { withNeededVersion } from '../trace/wire/versions.js';
import type { TraceEvent, TraceHeader } from '../trace/wire/wire.js';
import { type CheckOptions, type CheckResult, TraceCheck } from './pipeline.js';
import { checkProfileOf } from './profiles/profiles.js';
import type { Finding } from './rules/finding.js';

/**
 * A trace header in which only `nodes` is required. The defaults are single-decree Paxos, majority
 * quorums, integer ballots, and state that is made durable before a message is sent. By default, no
 * event kind is declared to be logged completely.
 */
export type CheckerHeader = Pick<TraceHeader, 'nodes'> &
  Partial<Omit<TraceHeader, 'order' | 'events'>>;

export interface Checker {
  /**
   * Checks the next event and returns the new findings, usually none. A finding's `line` is the
   * event's number, counted from 1. Throws TraceError if the event is malformed.
   *
   * Three kinds of finding concern an earlier event. A false answer to a client is reported when a
   * later event refutes it. The commands of an `applied` event are checked when the replica moves
   * on, because `skipped` events may follow. So is a vote for a chosen value below a promise, which
   * is a copy if the decision follows.
   */
  readonly add: (event: TraceEvent) => readonly Finding[];
  /**
   * Returns the verdict on all events so far, with its evidence. Unlike `add`, it also searches for
   * two kinds of violation that only the full trace reveals. One is a trace that no correct run
   * could produce, even with unlogged events added. The other is a non-linearizable register
   * history.
   */
  readonly result: () => CheckResult;
}

/** A checker for callers that do not need every violation as soon as it occurs. */
export interface BatchChecker extends Checker {
  /** Like `add`, but leaves the diagnosis, which examines the whole trace, to `result`. */
  readonly append: (event: TraceEvent) => void;
}

const TRACE_NAME = 'events';

/** Creates a checker for one run. Throws TraceError if the header is invalid. */
export const createChecker = (header: CheckerHeader, options: CheckOptions = {}): BatchChecker =>
  buildChecker(createTraceContext(header), options);

/**
 * Returns a factory of checkers for consecutive runs of the same cluster. The checkers share a
 * cache of state transitions, so a checker must not receive events once the next one exists. They keep
 * the events instead of copies, so the caller must pass JSON data and not mutate it. Throws
 * TraceError if the header is invalid.
 */
export function createCheckerFactory(
  header: CheckerHeader,
): (options: CheckOptions) => BatchChecker {
  const context = createTraceContext(header);
  return (options) => buildChecker(context, options, context);
}

/** Returns the header with its defaults filled in. Throws TraceError if the header is invalid. */
export const withHeaderDefaults = (header: CheckerHeader): TraceHeader =>
  createTraceContext(header).header;

function createTraceContext(header: CheckerHeader): TraceContext {
  const fullHeader = {
    format: TRACE_FORMAT,
    version: TRACE_VERSION,
    profile: 'synod',
    quorums: { kind: 'majority' },
    ballots: { kind: 'integer' },
    complete: [],
    durable: 'before-send',
    source: { implementation: 'in process' },
    ...header,
    order: 'total',
  };
  return validateHeader(copyAsLine(fullHeader, 0, TRACE_NAME), { file: TRACE_NAME, line: 0 });
}

function buildChecker(context: TraceContext, options: CheckOptions, series?: object): BatchChecker {
  const profile = checkProfileOf(context.header);
  const check = new TraceCheck(profile, context.header, 'harness', options, {
    isLive: true,
    ...(series && { series }),
  });
  const events: TracedEvent[] = [];
  const reportedKeys = new Set<string>();
  const { header } = context;
  const checkEvents = (expectsMore: boolean): CheckResult =>
    check.result({ file: TRACE_NAME, header, headerLine: 0, events, warnings: [] }, expectsMore);
  const result = (): CheckResult => {
    const checked = checkEvents(false);
    // A streaming check keeps no events, but `shrink` and the report need them.
    const trace = profile.isStreaming ? { ...checked.trace, events } : checked.trace;
    const versioned = withNeededVersion(
      trace.header,
      events.map(({ event }) => event),
    );
    return {
      ...checked,
      trace: versioned === trace.header ? trace : { ...trace, header: versioned },
    };
  };
  /** Returns true if the event may have introduced a violation. */
  const push = (rawEvent: TraceEvent): boolean => {
    const eventPosition: Required<SourcePosition> = { file: TRACE_NAME, line: events.length + 1 };
    const event = validateEvent(
      series !== undefined && isSafeJson(rawEvent)
        ? (rawEvent as unknown as JsonObject)
        : copyAsLine(rawEvent, eventPosition.line, TRACE_NAME),
      context,
      eventPosition,
    );
    events.push({ event, line: eventPosition.line });
    return check.push(event, eventPosition.line);
  };
  return {
    result,
    append: push,
    add(event) {
      if (!push(event)) return [];
      return checkEvents(true).findings.filter((finding) => markReported(reportedKeys, finding));
    },
  };
}

function markReported(reportedKeys: Set<string>, { line, rule }: Finding): boolean {
  const key = `${line} ${rule}`;
  if (reportedKeys.has(key)) return false;
  reportedKeys.add(key);
  return true;
}
