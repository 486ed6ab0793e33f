/**
 * The monitor for whole-log traces of any length. For a short trace it keeps all events in memory;
 * for a long trace it keeps only the events just before each violation.
 */

import type { TracedEvent } from '../../../trace/trace.js';
import type { TraceEvent } from '../../../trace/wire/wire.js';
import type {
  CheckContext,
  Diagnosis,
  Monitor,
  MonitorOptions,
  TraceInfo,
} from '../../types/profile.js';
import { WholeLogChecker } from './checker.js';

/**
 * Traces with up to this many events are kept in memory in full. For longer traces, at least
 * `CONTEXT_EVENTS` events before each violation are kept.
 */
export const MAX_KEPT_EVENTS = 20_000;
export const CONTEXT_EVENTS = 100;
const MAX_VIOLATIONS_WITH_CONTEXT = 20;

export class WholeLogMonitor implements Monitor {
  /** The number of events with a finding. */
  private violationCount = 0;
  private readonly checker: WholeLogChecker;
  private keptEvents: TracedEvent[] = [];
  private recentEvents: TracedEvent[] = [];
  /** The last line up to which `keptEvents` has no gaps. */
  private completeUpTo = Infinity;

  constructor(
    context: CheckContext,
    private readonly options: MonitorOptions = {},
  ) {
    this.checker = new WholeLogChecker(context);
  }

  push(event: TraceEvent, line: number): boolean {
    const hasFinding = this.checker.feed(event, line);
    if (hasFinding) this.violationCount++;
    this.retain(event, line, hasFinding);
    return hasFinding;
  }

  private retain(event: TraceEvent, line: number, hasFinding: boolean): void {
    if (this.checker.eventCount <= MAX_KEPT_EVENTS) {
      this.keptEvents.push({ event, line });
      return;
    }
    if (this.checker.eventCount === MAX_KEPT_EVENTS + 1) {
      this.completeUpTo = this.violationCount === 0 ? 0 : this.keptEvents.at(-1)!.line;
      if (this.violationCount === 0)
        this.recentEvents = this.keptEvents.splice(0).slice(-CONTEXT_EVENTS);
    }
    this.recentEvents.push({ event, line });
    if (hasFinding && this.violationCount <= MAX_VIOLATIONS_WITH_CONTEXT)
      this.keptEvents.push(...this.recentEvents.splice(0));
    if (this.recentEvents.length >= 2 * CONTEXT_EVENTS) this.recentEvents.splice(0, CONTEXT_EVENTS);
  }

  diagnose(traceInfo: TraceInfo): Diagnosis {
    const completeUpTo = traceInfo.events === undefined ? this.completeUpTo : Infinity;
    // Minimizing causes takes up to a second, which is too long for each run of a search.
    const minimizesUpTo = this.options.series === undefined ? completeUpTo : 0;
    return {
      finish: () => this.checker.analyze({ events: this.keptEvents, ...traceInfo }, minimizesUpTo),
    };
  }
}
