/** The lines of one node that have been read but not yet followed. Free choices are read from them. */

import type { LateSend } from './candidates.js';
import { Queue } from './queue.js';
import { SentMessages } from './sent-messages.js';
import type { ModelEvent, ModelSend } from './types.js';

/** The limits are fixed, so that a verdict does not depend on how much of a file has been read. */
export const LOOKAHEAD_LINES = 1024;
const LOOKAHEAD_SENDS = 32;

/** An event with at most one receiver. */
export type Line = ModelEvent & { readonly data: { readonly to?: string } };

export interface TakenLine {
  readonly line: Line;
  readonly isRepeat: boolean;
}

export type ChoiceReader<T = unknown> = (message: unknown, to: string) => T | undefined;

export function choiceIn<T>({ message, to }: ModelSend, read: ChoiceReader<T>): T | undefined {
  try {
    return read(message, to);
  } catch (error) {
    // A message of another shape holds no choice. If it is wrong, its own line is reported.
    if (error instanceof TypeError) return undefined;
    throw error;
  }
}

export class PendingLines {
  private readonly lines = new Queue<Line>();
  private takenCount = 0;
  private readonly sendIndices = new Queue<number>();
  private readonly restartIndices = new Queue<number>();
  private readonly repeatIndices = new Set<number>();
  private sentMessages: SentMessages | undefined;

  constructor(allowsRetransmission: boolean) {
    this.sentMessages = allowsRetransmission ? new SentMessages() : undefined;
  }

  /** The index of the next line among all lines of the node. */
  get position(): number {
    return this.takenCount;
  }

  get mayBeRetransmission(): boolean {
    return this.repeatIndices.has(this.takenCount);
  }

  /** The number of lines before the next restart or the end, or Infinity beyond the look-ahead. */
  get countUntilStop(): number {
    const count = Math.min((this.restartIndices.at(0) ?? Infinity) - this.takenCount, this.size);
    return count <= LOOKAHEAD_LINES ? count : Infinity;
  }

  get size(): number {
    return this.lines.size;
  }

  at(offset: number): Line | undefined {
    return this.lines.at(offset);
  }

  /** Identifies the next sends. `readChoices` gives the same answers for as long as this is equal. */
  get version(): number {
    const { sendIndices, takenCount } = this;
    const last = sendIndices.at(LOOKAHEAD_SENDS - 1) ?? Infinity;
    return last - takenCount <= LOOKAHEAD_LINES ? sendIndices.at(0)! : -1 - takenCount;
  }

  push(line: Line): void {
    const index = this.takenCount + this.size;
    if (line.data.restart === true) {
      this.restartIndices.push(index);
      // After a restart, an equal message may come from a forgotten promise or a reused ballot.
      this.sentMessages &&= new SentMessages();
    }
    if (line.data.to !== undefined) {
      this.sendIndices.push(index);
      if (this.sentMessages?.add(line.data as ModelSend) === false) this.repeatIndices.add(index);
    }
    this.lines.push(line);
  }

  take(): Line {
    const index = this.takenCount++;
    if (this.sendIndices.at(0) === index) this.repeatIndices.delete(this.sendIndices.take());
    if (this.restartIndices.at(0) === index) this.restartIndices.take();
    return this.lines.take();
  }

  /** Returns a copy of the look-ahead, with the lines that were taken last put back. */
  rewound(taken: readonly TakenLine[]): PendingLines {
    const copy = new PendingLines(false);
    copy.takenCount = this.takenCount - taken.length;
    const ahead = Array.from({ length: Math.min(this.size, LOOKAHEAD_LINES) }, (_, offset) => ({
      line: this.at(offset)!,
      isRepeat: this.repeatIndices.has(this.takenCount + offset),
    }));
    for (const { line, isRepeat } of [...taken, ...ahead]) {
      if (isRepeat) copy.repeatIndices.add(copy.takenCount + copy.size);
      copy.push(line);
    }
    return copy;
  }

  /** Yields the sends before the next restart, except those in `late`. */
  *freeSends(late: readonly LateSend[]): Generator<{ position: number; line: Line }> {
    const last = Math.min(this.restartIndices.at(0) ?? Infinity, this.takenCount + LOOKAHEAD_LINES);
    let lateCount = 0;
    for (let index = 0; index < this.sendIndices.size; index++) {
      const position = this.sendIndices.at(index)!;
      if (position > last) return;
      if (position === late[lateCount]?.position) lateCount++;
      else yield { position, line: this.at(position - this.takenCount)! };
    }
  }

  /**
   * Returns the first value that `read` finds in the next sends, except those in `late`. A
   * retransmission shows an old choice, so the first value in a new message is returned as well.
   */
  readChoices<T>(
    read: ChoiceReader<T>,
    late: readonly LateSend[],
    maxSends = LOOKAHEAD_SENDS,
  ): T[] {
    const { sendIndices, takenCount } = this;
    const values: T[] = [];
    let lateCount = 0;
    for (let index = 0; index < Math.min(maxSends + lateCount, sendIndices.size); index++) {
      const position = sendIndices.at(index)!;
      if (position - takenCount > LOOKAHEAD_LINES) break;
      if (position === late[lateCount]?.position) {
        lateCount++;
        continue;
      }
      const isRepeat = this.repeatIndices.has(position);
      if (isRepeat && values.length > 0) continue;
      const value = choiceIn(this.at(position - takenCount)!.data as ModelSend, read);
      if (value === undefined) continue;
      if (value !== values[0]) values.push(value);
      if (!isRepeat) break;
    }
    return values;
  }
}
