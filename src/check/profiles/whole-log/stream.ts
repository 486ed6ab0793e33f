/** A log of any length, judged while it is read. What is kept of it are its lines, if they are not many, or else those around what is wrong. */
import type { Keep, Trace, TracedEvent } from '../../../trace/trace.js';
import type { TraceEvent, TraceHeader } from '../../../trace/wire/wire.js';
import type { CheckResult } from '../../analysis/result.js';
import { WholeChecker } from './check.js';

/** So many lines are kept of every log, and of a longer one so many before each that is wrong. */
const HELD = 20_000;
const AROUND = 100;
const MOST_WRONG = 20;

export class WholeReading {
  /** Lines that are wrong. */
  wrong = 0;
  private readonly checker: WholeChecker;
  private held: TracedEvent[] = [];
  private recent: TracedEvent[] = [];
  /** Up to this line none is missing among them. */
  private complete = Infinity;

  constructor(header: TraceHeader) {
    this.checker = new WholeChecker(header);
  }

  feed(event: TraceEvent, line: number): void {
    const isWrong = this.checker.feed(event, line);
    if (isWrong) this.wrong++;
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

  result(about: Omit<Trace, 'events'>): CheckResult {
    return this.checker.result({ ...about, events: this.held }, this.complete);
  }
}

/** Reads a log in one order, once. */
export const keepWhole: Keep<CheckResult> = ({ header }, place, done) => {
  const reading = new WholeReading(header);
  return {
    event: (event, line) => reading.feed(event, line),
    end: ({ warnings }) =>
      done(reading.result({ file: place.file, header, headerLine: place.line, warnings })),
  };
};
