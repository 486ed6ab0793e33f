/**
 * The one path from events to a verdict, for every caller and profile:
 *
 *   read      read.ts, or the caller, supplies the events
 *   order     per-node logs are merged into one order (ordering/, and each profile's own)
 *   monitor   a profile's monitor checks each event against the model's rules (profiles/, rules/)
 *   diagnose  findings are classified (evidence/), and their impact is searched for (diagnosis/)
 *   verdict   verdict.ts applies the verdict table
 */
import type { Trace } from '../trace/trace.js';
import { placeIn } from '../trace/trace.js';
import { asComplete } from '../trace/wire/fields.js';
import type { TraceEvent, TraceHeader } from '../trace/wire/wire.js';
import type {
  CheckContext,
  Diagnosis,
  Monitor,
  MonitorOptions,
  NodeLog,
  OrderTaker,
  TraceInfo,
} from './types/profile.js';
import type { CheckOptions, CheckResult } from './types/result.js';
import { BlindSpots } from './evidence/blind-spots.js';
import type { Trust } from './evidence/types.js';
import { profileOf } from './profiles/profiles.js';
import { decide } from './verdict.js';

export type { CheckOptions, CheckResult } from './types/result.js';

function contextOf(given: TraceHeader, trust: Trust, options: CheckOptions): CheckContext {
  const header = trusted(given, trust);
  return { header, spots: new BlindSpots(header, trust, profileOf(header).unit), options };
}

const trusted = (header: TraceHeader, trust: Trust): TraceHeader =>
  trust === 'strict' ? asComplete(header) : header;

/** A result that may need the events a second time first. */
export interface PendingResult {
  readonly replay: Diagnosis['replay'];
  readonly finish: () => CheckResult;
}

/** The check of one trace in total order, while its events arrive. */
export class TraceCheck {
  private readonly context: CheckContext;
  private readonly monitor: Monitor;

  constructor(
    header: TraceHeader,
    trust: Trust,
    options: CheckOptions = {},
    monitorOptions: MonitorOptions = {},
  ) {
    this.context = contextOf(header, trust, options);
    this.monitor = profileOf(header).createMonitor(this.context, monitorOptions);
  }

  get skip(): Monitor['skip'] {
    return this.monitor.skip;
  }

  /** Returns true if the event may have introduced a violation. */
  push(event: TraceEvent, line: number): boolean {
    this.context.spots.survey.see(event, line);
    return this.monitor.push(event, line);
  }

  diagnose(trace: TraceInfo): PendingResult {
    const { header, spots } = this.context;
    const diagnosis = this.monitor.diagnose({ ...trace, header });
    return { replay: diagnosis.replay, finish: () => decide(diagnosis.finish(), spots) };
  }

  /** `trace` holds all events that were pushed. */
  result(trace: Trace): CheckResult {
    const { replay, finish } = this.diagnose(trace);
    if (replay !== undefined) for (const { event, line } of trace.events) replay(event, line);
    return finish();
  }
}

/** Checks a trace that is in memory. A violation is a finding, never an exception. */
export function checkTrace(trace: Trace, trust: Trust, options: CheckOptions = {}): CheckResult {
  if (trace.header.order !== 'total') return checkParts([trace], trust, options);
  const check = new TraceCheck(trace.header, trust, options);
  for (const { event, line } of trace.events) check.push(event, line);
  return check.result(trace);
}

/** Checks the per-node traces of one run, in memory. Replicated logs need `checkNodeLogs`. */
export function checkParts(
  given: readonly Trace[],
  trust: Trust,
  options: CheckOptions = {},
  taker?: OrderTaker,
): CheckResult {
  const context = contextOf(given[0]!.header, trust, options);
  const traces = given.map((trace) => ({ ...trace, header: trusted(trace.header, trust) }));
  surveyParts(traces, context.spots);
  const profile = profileOf(context.header);
  const analysis = profile.analyzeParts(traces, context);
  if (taker !== undefined) {
    const ordered = profile.orderOf(analysis);
    taker.begin(ordered.header);
    for (const { event, line } of ordered.events) taker.event(event, placeIn(ordered, line));
  }
  return decide(analysis, context.spots);
}

function surveyParts(traces: readonly Trace[], spots: BlindSpots): void {
  for (const trace of traces)
    spots.addPart(trace, [...new Set(trace.events.map(({ event }) => event.at))]);
  const events = traces
    .flatMap((trace) => trace.events)
    .sort((one, other) => Number(one.event.i) - Number(other.event.i));
  for (const { event, line } of events) spots.survey.see(event, line);
}

/** Checks the per-node logs of one run. Throws TraceError if they do not fit together. */
export async function checkNodeLogs(
  given: readonly NodeLog[],
  trust: Trust,
  options: CheckOptions = {},
  taker?: OrderTaker,
): Promise<CheckResult> {
  const traces = given.map(({ trace }) => trace);
  const marking = taker && markingOpenEnds(taker, traces, trust);
  const { analyzeNodeLogs } = profileOf(traces[0]!.header);
  if (analyzeNodeLogs === undefined) return checkParts(traces, trust, options, marking);
  const context = contextOf(traces[0]!.header, trust, options);
  const logs = given.map((log) => ({
    ...log,
    trace: { ...log.trace, header: trusted(log.trace.header, trust) },
  }));
  return decide(await analyzeNodeLogs(logs, context, marking), context.spots);
}

/** The ordered trace gets an `events` count of its own, which must not close the ends of the logs that it came from. */
function markingOpenEnds(taker: OrderTaker, traces: readonly Trace[], trust: Trust): OrderTaker {
  if (trust !== 'log' || traces.every(({ header }) => header.events !== undefined)) return taker;
  return {
    begin: (header) => taker.begin(Object.assign({}, header, { 'x-open-ended': true })),
    event: (event, place) => taker.event(event, place),
  };
}

/** Wraps traces that are in memory for `checkNodeLogs`. */
export const heldLogs = (traces: readonly Trace[]): NodeLog[] =>
  traces.map((trace) => ({ trace, open: null }));
