/** A log of any length, judged while it is read. What is kept of it are its lines, if they are not many, or else those around what is wrong. */
import type { TracedEvent } from '../../../trace/trace.js';
import type { TraceEvent } from '../../../trace/wire/wire.js';
import type { CheckContext, Diagnosis, Monitor, TraceInfo } from '../../types/profile.js';
import { WholeChecker } from './checker.js';

/** So many lines are kept of every log, and of a longer one so many before each that is wrong. */
const HELD = 20_000;
const AROUND = 100;
const MOST_WRONG = 20;

export class WholeMonitor implements Monitor {
  /** Lines that are wrong. */
  private wrong = 0;
  private readonly checker: WholeChecker;
  private held: TracedEvent[] = [];
  private recent: TracedEvent[] = [];
  /** Up to this line none is missing among them. */
  private complete = Infinity;

  constructor(context: CheckContext) {
    this.checker = new WholeChecker(context);
  }

  push(event: TraceEvent, line: number): boolean {
    const isWrong = this.checker.feed(event, line);
    if (isWrong) this.wrong++;
    this.hold(event, line, isWrong);
    return isWrong;
  }

  private hold(event: TraceEvent, line: number, isWrong: boolean): void {
    if (this.checker.events <= HELD) {
      this.held.push({ event, line });
      return;
    }
    if (this.checker.events === HELD + 1) {
      this.complete = this.wrong === 0 ? 0 : this.held.at(-1)!.line;
      if (this.wrong === 0) this.recent = this.held.splice(0).slice(-AROUND);
    }
    this.recent.push({ event, line });
    if (isWrong && this.wrong <= MOST_WRONG) this.held.push(...this.recent.splice(0));
    if (this.recent.length >= 2 * AROUND) this.recent.splice(0, AROUND);
  }

  diagnose(about: TraceInfo): Diagnosis {
    const complete = about.events === undefined ? this.complete : Infinity;
    return { finish: () => this.checker.analyze({ events: this.held, ...about }, complete) };
  }
}
