/**
 * The monitor for whole-log traces of any length. It keeps all events of a short trace, and only
 * those before each violation of a long one.
 */
import type { TracedEvent } from '../../../trace/trace.js';
import type { TraceEvent } from '../../../trace/wire/wire.js';
import type { CheckContext, Diagnosis, Monitor, TraceInfo } from '../../types/profile.js';
import { WholeChecker } from './checker.js';

/**
 * Traces up to this length are kept in full. Of longer ones, at least `CONTEXT_EVENTS` events
 * before each violation are kept.
 */
const MAX_KEPT_EVENTS = 20_000;
const CONTEXT_EVENTS = 100;
const MAX_VIOLATIONS_WITH_CONTEXT = 20;

export class WholeMonitor implements Monitor {
  /** The number of events with a finding. */
  private wrong = 0;
  private readonly checker: WholeChecker;
  private held: TracedEvent[] = [];
  private recent: TracedEvent[] = [];
  /** The last line up to which `keptEvents` has no gaps. */
  private complete = Infinity;

  constructor(context: CheckContext) {
    this.checker = new WholeChecker(context);
  }

  push(event: TraceEvent, line: number): boolean {
    const hasFinding = this.checker.feed(event, line);
    if (hasFinding) this.wrong++;
    this.hold(event, line, hasFinding);
    return hasFinding;
  }

  private hold(event: TraceEvent, line: number, hasFinding: boolean): void {
    if (this.checker.events <= MAX_KEPT_EVENTS) {
      this.held.push({ event, line });
      return;
    }
    if (this.checker.events === MAX_KEPT_EVENTS + 1) {
      this.complete = this.wrong === 0 ? 0 : this.held.at(-1)!.line;
      if (this.wrong === 0) this.recent = this.held.splice(0).slice(-CONTEXT_EVENTS);
    }
    this.recent.push({ event, line });
    if (hasFinding && this.wrong <= MAX_VIOLATIONS_WITH_CONTEXT)
      this.held.push(...this.recent.splice(0));
    if (this.recent.length >= 2 * CONTEXT_EVENTS) this.recent.splice(0, CONTEXT_EVENTS);
  }

  diagnose(traceInfo: TraceInfo): Diagnosis {
    const completeUpTo = traceInfo.events === undefined ? this.complete : Infinity;
    return {
      finish: () => this.checker.analyze({ events: this.held, ...traceInfo }, completeUpTo),
    };
  }
}
