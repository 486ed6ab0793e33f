/** Finds in what a program prints why it gives up. */

/** Rust puts the message on the next line. */
const RUST_PANIC = /^thread '.*'.* panicked at (?<place>.*):\d+:$/;

const REASON = /[Aa]ssert|^panic: |^fatal error: |^ *what\(\): |Check failed|ERROR: \w+Sanitizer/;

/** Many correct programs let a thread or a task die when its call fails. */
const LOST_CALL =
  /\b(Connection(Refused|Reset|Aborted)|BrokenPipe|NotConnected|TimedOut|WouldBlock|UnexpectedEof|Elapsed|transport error)\b/;

const MAX_LINES = 200;

export class LastWords {
  /** The lines of the current turn. */
  private lines: string[] = [];
  private lastLine = '';
  private unfinished = '';

  add(text: string): void {
    const lines = (this.unfinished + text).split('\n');
    this.unfinished = lines.pop()!;
    this.lines = [...this.lines, ...lines].slice(-MAX_LINES);
    this.lastLine = lines.findLast((line) => line.trim() !== '') ?? this.lastLine;
  }

  /** Returns the first panic of this turn, with its place as a frame. */
  private findPanic(): string | undefined {
    const index = this.lines.findIndex((line) => RUST_PANIC.test(line));
    const place = RUST_PANIC.exec(this.lines[index] ?? '')?.groups!.place;
    return place && `the program panics: ${this.lines[index + 1] ?? ''}\n  at ${place}`;
  }

  /** Ends a turn. Returns the panic that has ended only a thread or task, unless a lost call excuses it. */
  takePanic(): string | undefined {
    const panic = this.findPanic();
    this.lines = [];
    return panic !== undefined && LOST_CALL.test(panic) ? undefined : panic;
  }

  /** `ending` says how the program ends, and `frames` where. */
  explain(ending: string, frames: string): string {
    const reason =
      this.lines.find((line) => REASON.test(line)) ?? (this.unfinished || this.lastLine);
    return (
      this.findPanic() ??
      ending + (reason === '' ? '' : ` after printing: ${reason.trim()}`) + frames
    );
  }
}
