/**
 * The monitor for totally ordered Multi-Paxos traces. It keeps one state per slot, and keeps the
 * events only of short traces.
 */

import type { Trace, TracedEvent } from '../../../trace/trace.js';
import type { TraceEvent } from '../../../trace/wire/wire.js';
import { withClientRules } from '../../clients/analysis.js';
import { findViolations } from '../../diagnosis/contradiction.js';
import { compileTrace } from '../../rules/compile.js';
import type { Finding } from '../../rules/finding.js';
import { withClockSkew } from '../../single-decree/clock-skew.js';
import type { CheckContext, Monitor, MonitorOptions } from '../../types/profile.js';
import type { StreamingCheckerOptions } from './slots/limits.js';
import { SlotProjector } from './slots/slot-traces.js';
import { analyzeReplicatedLog, deduplicateFindings } from './stream/analysis.js';
import { type FirstPass, finishFirstPass } from './stream/selection.js';
import { isSlotFinding, withSlot } from './stream/slot-analyses.js';
import { StreamingChecker } from './stream/streaming-checker.js';

/**
 * Traces with up to this many events stay in memory. A file of many short traces then need not be
 * read a second time to search each trace for unlogged events.
 */
const MAX_BUFFERED_EVENTS = 20_000;

const createProjector = ({ checker, examinedSlots }: FirstPass): SlotProjector =>
  new SlotProjector(checker.symbols.header, examinedSlots, (slot) => checker.slots.headerOf(slot));

/**
 * Creates the monitor. `logOptions` disables optimisations, for tests that compare them with the
 * simple algorithm.
 */
export function createMultiPaxosMonitor(
  context: CheckContext,
  { isLive = false }: MonitorOptions,
  logOptions: StreamingCheckerOptions = {},
): Monitor {
  const { header, blindSpots } = context;
  const checker = new StreamingChecker(header, {
    reportsImmediately: isLive,
    limits: context.options.limits,
    blindSpots,
    ...logOptions,
  });
  let bufferedEvents: TracedEvent[] | null = [];
  const bufferEvent = (event: TraceEvent, line: number): void => {
    if (bufferedEvents !== null && bufferedEvents.length < MAX_BUFFERED_EVENTS)
      bufferedEvents.push({ event, line });
    else bufferedEvents = null;
  };
  return {
    push(event, line) {
      const { changeCount } = checker.clients;
      const mayHaveViolation =
        checker.feed(event, line) || checker.clients.changeCount > changeCount;
      bufferEvent(event, line);
      return mayHaveViolation;
    },
    diagnose(traceInfo, expectsMore) {
      const firstPass = finishFirstPass(checker, blindSpots, expectsMore);
      const projector = createProjector(firstPass);
      const citedLines = checker.commands.citedLines();
      const citedEvents: TracedEvent[] = [];
      const replay = (event: TraceEvent, line: number): void => {
        projector.feed(event, line);
        if (citedLines.has(line)) citedEvents.push({ event, line });
      };
      const availableEvents =
        firstPass.examinedSlots.length + citedLines.size === 0
          ? []
          : (traceInfo.events ?? (firstPass.suspectSlots.length === 0 ? bufferedEvents : null));
      for (const { event, line } of availableEvents ?? []) replay(event, line);
      return {
        ...(availableEvents === null && { replay }),
        finish() {
          const analysis = withClockSkew(
            analyzeReplicatedLog(
              firstPass,
              traceInfo,
              {
                slots: projector.traces(traceInfo, blindSpots, firstPass.unsuspectedSlots),
                citedEvents,
              },
              context,
            ),
            context,
          );
          return withClientRules(
            analysis,
            checker.clients.report(analysis.clocks !== undefined),
            context,
          );
        },
      };
    },
  };
}

/**
 * Returns every finding of a Multi-Paxos trace. It does not consider whether missing events could
 * explain a finding, and does not search for its safety impact.
 */
export function findMultiPaxosViolations(trace: Trace): Finding[] {
  const checker = new StreamingChecker(trace.header);
  for (const { event, line } of trace.events) checker.feed(event, line);
  const firstPass = finishFirstPass(checker);
  const projector = createProjector(firstPass);
  if (firstPass.examinedSlots.length > 0)
    for (const { event, line } of trace.events) projector.feed(event, line);
  const slotFindings = projector
    .traces(trace)
    .flatMap(({ slot, trace: slotTrace, implicitPromiseLines }) =>
      findViolations(compileTrace(slotTrace), slotTrace.events)
        .filter(isSlotFinding)
        .map((finding) => withSlot(finding, slot, implicitPromiseLines)),
    );
  return deduplicateFindings([
    ...checker.findings,
    ...checker.coveredSlots.findings.map(({ finding }) => finding),
    ...slotFindings,
  ]);
}
