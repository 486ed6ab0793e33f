/**
 * A cursor that moves forwards and backwards over the responses of a history and tracks which
 * operations are in progress.
 */
import type { Effect } from './effect.js';
import { isReader } from './effect.js';

export class Pending {
  /** The indices of the operations that have a response, in response order. */
  readonly ends: readonly number[];
  /** The index in `responseOrder` of the next response. */
  place = 0;
  readonly readers: number[] = [];
  /** The pending writes, earliest response first. */
  readonly writers: number[] = [];
  private begun = 0;

  /** `effects` must be ordered by start. */
  constructor(private readonly effects: readonly Effect[]) {
    this.ends = [...effects.keys()]
      .filter((operation) => effects[operation]!.ended !== Infinity)
      .sort((a, b) => effects[a]!.ended - effects[b]!.ended);
    this.begin();
  }

  /** The line of the previous response. */
  get now(): number {
    return this.place === 0 ? -Infinity : this.effects[this.ends[this.place - 1]!]!.ended;
  }

  moveTo(position: number): void {
    while (this.place < position) {
      this.remove(this.ends[this.place++]!);
      this.begin();
    }
    while (this.place > position) {
      const reopened = this.ends[--this.place]!;
      for (; this.effects[this.begun - 1]!.begun > this.effects[reopened]!.ended; this.begun--)
        this.remove(this.begun - 1);
      this.add(reopened);
    }
  }

  /** Adds the operations that start before the next response. */
  private begin(): void {
    const nextResponse = this.ends[this.place];
    const nextResponseLine =
      nextResponse === undefined ? Infinity : this.effects[nextResponse]!.ended;
    for (
      ;
      this.begun < this.effects.length && this.effects[this.begun]!.begun < nextResponseLine;
      this.begun++
    )
      this.add(this.begun);
  }

  private add(operation: number): void {
    const effect = this.effects[operation]!;
    if (isReader(effect)) {
      this.readers.push(operation);
      return;
    }
    let index = this.writers.length;
    while (index > 0 && this.effects[this.writers[index - 1]!]!.ended > effect.ended) index--;
    this.writers.splice(index, 0, operation);
  }

  private remove(operation: number): void {
    const list = isReader(this.effects[operation]!) ? this.readers : this.writers;
    const index = list.indexOf(operation);
    // The operation may not be in the list.
    if (index >= 0) list.splice(index, 1);
  }
}
