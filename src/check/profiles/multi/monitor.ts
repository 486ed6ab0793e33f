/**
 * The monitor for totally ordered Multi-Paxos traces. It keeps one state per slot, and keeps the
 * events only of short traces.
 */
import type { Trace, TracedEvent } from '../../../trace/trace.js';
import type { TraceEvent } from '../../../trace/wire/wire.js';
import type { CheckContext, Monitor, MonitorOptions } from '../../types/profile.js';
import { withClockSkew } from '../../single-decree/clock-skew.js';
import { findingsIn } from '../../diagnosis/contradiction.js';
import { compile } from '../../rules/compile.js';
import type { Finding } from '../../rules/finding.js';
import type { LogOptions } from './slots/limits.js';
import { LogProjector } from './slots/slot-traces.js';
import { AlikeEvents } from './stream/alike-events.js';
import { analyzeLog, distinct } from './stream/log-check.js';
import { LogChecker } from './stream/log.js';
import type { LogPass } from './stream/selection.js';
import { endPass } from './stream/selection.js';
import { isOfSlot, placed } from './stream/slot-analyses.js';

/**
 * Traces up to this length stay in memory, so that a file of many short traces is not read again to
 * search each for unlogged events.
 */
const MAX_BUFFERED_EVENTS = 20_000;

/** The fast path for repetitive lines does not pay off in shorter traces. */
const MIN_FAST_PATH_EVENTS = 500;

const createProjector = ({ log, looked }: LogPass): LogProjector =>
  new LogProjector(log.terms.header, looked, (slot) => log.configurations.headerIn(slot));

/**
 * Creates the monitor. `logOptions` disables optimisations, for tests that compare them with the
 * simple algorithm.
 */
export function createLogMonitor(
  context: CheckContext,
  { isLive = false }: MonitorOptions,
  logOptions: LogOptions = {},
): Monitor {
  const { header, spots } = context;
  const checker = new LogChecker(header, { eager: isLive, spots, ...logOptions });
  let bufferedEvents: TracedEvent[] | null = [];
  let fastPath: AlikeEvents | null = null;
  const bufferEvent = (event: TraceEvent, line: number): void => {
    if (bufferedEvents !== null && bufferedEvents.length < MAX_BUFFERED_EVENTS)
      bufferedEvents.push({ event, line });
    else bufferedEvents = null;
    if (bufferedEvents === null && fastPath !== null) fastPath.tell = null;
  };
  return {
    push(event, line) {
      const mayHaveViolation = checker.feed(event, line);
      if (checker.events === MIN_FAST_PATH_EVENTS && !isLive)
        fastPath = new AlikeEvents(checker, bufferEvent);
      fastPath?.learn(event, line);
      bufferEvent(event, line);
      return mayHaveViolation;
    },
    skip: (bytes, start, line) => fastPath?.skip(bytes, start, line) ?? null,
    diagnose(traceInfo) {
      const firstPass = endPass(checker, spots);
      const projector = createProjector(firstPass);
      const replay = (event: TraceEvent, line: number): void => projector.feed(event, line);
      const availableEvents =
        firstPass.looked.length === 0
          ? []
          : (traceInfo.events ?? (firstPass.wrong.length === 0 ? bufferedEvents : null));
      for (const { event, line } of availableEvents ?? []) replay(event, line);
      return {
        ...(availableEvents === null && { replay }),
        finish: () =>
          withClockSkew(
            analyzeLog(
              firstPass,
              traceInfo,
              { slots: projector.traces(traceInfo, spots) },
              context,
            ),
            context,
          ),
      };
    },
  };
}

/** Returns every finding of a Multi-Paxos trace, ignoring blind spots and safety impact. */
export function findingsOfLog(trace: Trace): Finding[] {
  const checker = new LogChecker(trace.header);
  for (const { event, line } of trace.events) checker.feed(event, line);
  const firstPass = endPass(checker);
  const projector = createProjector(firstPass);
  if (firstPass.looked.length > 0)
    for (const { event, line } of trace.events) projector.feed(event, line);
  const slotFindings = projector.traces(trace).flatMap(({ slot, trace: slotTrace, unnamed }) =>
    findingsIn(compile(slotTrace), slotTrace.events)
      .filter(isOfSlot)
      .map((finding) => placed(finding, slot, unnamed)),
  );
  return distinct([...checker.findings, ...slotFindings]);
}
