/**
 * Checks the per-node traces of a whole-log protocol without holding their events in memory. One
 * pass surveys the files, and a second merges and checks them. If the analysis cites late events, a
 * third pass repeats the merge to collect them. streaming.test.ts compares the result with that of
 * the merge in memory.
 */

import type { PartEvent } from '../../../../trace/node-cursor.js';
import type { SourcePosition } from '../../../../trace/parse/errors.js';
import { assertSameRun } from '../../../../trace/parts.js';
import { RunReader } from '../../../../trace/run-reader.js';
import type { Trace, TracedEvent } from '../../../../trace/trace.js';
import { limitOf } from '../../../evidence/limits.js';
import type { Analysis } from '../../../types/analysis.js';
import type { CheckContext, NodeLog, OrderedEventConsumer } from '../../../types/profile.js';
import { CONTEXT_EVENTS, MAX_KEPT_EVENTS } from '../monitor.js';
import { MergedCheck } from './merged-check.js';
import { RunSummary } from './sent-messages.js';

export interface StreamingLimits {
  /** The number of events at the start of the merged trace that the result holds. */
  readonly keptEvents: number;
  readonly bufferedLinesPerNode: number;
}

const DEFAULT_LIMITS: StreamingLimits = {
  keptEvents: MAX_KEPT_EVENTS,
  bufferedLinesPerNode: 10_000,
};

/** Throws TraceError if a line is invalid, or if the logs do not belong to one run. */
export async function analyzeWholeLogStreams(
  logs: readonly NodeLog[],
  context: CheckContext,
  orderConsumer?: OrderedEventConsumer,
  limits = DEFAULT_LIMITS,
): Promise<Analysis> {
  const { trace: firstTrace } = logs[0]!;
  for (const { trace } of logs) assertSameRun(firstTrace, trace);
  const surveyReader = new RunReader(logs, {
    maxEarlyLines: limitOf(context.options.limits, 'events'),
    linesPerNode: limits.bufferedLinesPerNode,
  });
  const summary = new RunSummary(context.header);
  await surveyReader.forEachEvent(({ event, line }) => {
    context.blindSpots.survey.recordEvent(event, line);
    summary.add(event);
  });
  for (const [trace, nodes] of surveyReader.nodesByTrace)
    context.blindSpots.addLogFile(trace, nodes);

  const events: TracedEvent[] = [];
  // This array has holes at the lines of the events that are not kept.
  const places: Required<SourcePosition>[] = [
    { file: firstTrace.file, line: firstTrace.headerLine },
  ];
  const keptFiles = new Set<string>();
  const keep = ({ event, file, line }: PartEvent, mergedLine: number): void => {
    events.push({ event, line: mergedLine });
    places[mergedLine] = { file, line };
  };
  const check = new MergedCheck(context, summary);
  orderConsumer?.begin(check.header);
  await mergeAndCheck(surveyReader.readAgain(), check, Infinity, (partEvent, mergedLine) => {
    const { event, file, line } = partEvent;
    orderConsumer?.event(event, { file, line });
    if (mergedLine <= limits.keptEvents) keep(partEvent, mergedLine);
    // Reports list the files of a run from its places.
    if (keptFiles.has(file)) return;
    keptFiles.add(file);
    places[mergedLine] = { file, line };
  });
  const { header } = check;
  const { warnings } = surveyReader;
  const trace: Trace = { file: firstTrace.file, header, headerLine: 0, events, warnings, places };
  const analysis = check.checker.analyze(trace, limits.keptEvents);

  const lateLines = new Set(linesShownFor(analysis).filter((line) => line > limits.keptEvents));
  if (lateLines.size === 0) return analysis;
  const options = { ...context.options, explorations: { left: 0 } };
  await mergeAndCheck(
    surveyReader.readAgain(),
    new MergedCheck({ ...context, options }, summary),
    [...lateLines].reduce((a, b) => Math.max(a, b)),
    (partEvent, mergedLine) => {
      if (lateLines.has(mergedLine)) keep(partEvent, mergedLine);
    },
  );
  return analysis;
}

/** Returns the lines that a report may cite or show as context. */
function linesShownFor({ findings, unresolved, passedOver = [] }: Analysis): number[] {
  const contextOf = (line: number): number[] =>
    Array.from({ length: CONTEXT_EVENTS }, (_, distance) => line - 1 - distance);
  return [
    ...findings.flatMap(({ line }) => contextOf(line)),
    ...[...findings, ...unresolved.map(({ finding }) => finding)].flatMap(({ line, because }) => [
      line,
      ...because,
    ]),
    ...passedOver.map(({ line }) => line),
  ];
}

/** Merges and checks the events, up to `lastLine` of the merged trace. */
async function mergeAndCheck(
  reader: RunReader,
  check: MergedCheck,
  lastLine: number,
  onEvent: (partEvent: PartEvent, mergedLine: number) => void,
): Promise<void> {
  let mergedLine = 0;
  try {
    for (const next of check.run(reader.orderedCursors, reader.fill)) {
      if (next instanceof Promise) await next;
      else onEvent(next, ++mergedLine);
      if (mergedLine === lastLine) return;
    }
  } finally {
    await reader.close();
  }
}
