/**
 * A cursor that moves forwards and backwards over the responses of a history and tracks which
 * operations are in progress.
 */

import { type RegisterEffect, isReadOnly } from './effect.js';

export class PendingOperations {
  /** The indices of the operations, in response order. */
  readonly responseOrder: readonly number[];
  /** The index in `responseOrder` of the next response. */
  position = 0;
  readonly readers: number[] = [];
  /** The pending writes, earliest response first. */
  readonly writers: number[] = [];
  private startedCount = 0;

  /** `effects` must be ordered by start, and each must have an end. */
  constructor(private readonly effects: readonly RegisterEffect[]) {
    // An uncertain write can share the line of the last response that may depend on it.
    this.responseOrder = [...effects.keys()].sort(
      (a, b) =>
        effects[a]!.endLine - effects[b]!.endLine ||
        Number(effects[b]!.isCertain) - Number(effects[a]!.isCertain),
    );
    this.addStartedOperations();
  }

  /** The line of the previous response. */
  get currentLine(): number {
    return this.position === 0
      ? -Infinity
      : this.effects[this.responseOrder[this.position - 1]!]!.endLine;
  }

  moveTo(position: number): void {
    while (this.position < position) {
      this.remove(this.responseOrder[this.position++]!);
      this.addStartedOperations();
    }
    while (this.position > position) {
      const reopenedOperation = this.responseOrder[--this.position]!;
      for (
        ;
        this.effects[this.startedCount - 1]!.startLine > this.effects[reopenedOperation]!.endLine;
        this.startedCount--
      )
        this.remove(this.startedCount - 1);
      this.add(reopenedOperation);
    }
  }

  /** Adds the operations that start before the next response. */
  private addStartedOperations(): void {
    const nextResponse = this.responseOrder[this.position];
    const nextResponseLine =
      nextResponse === undefined ? Infinity : this.effects[nextResponse]!.endLine;
    for (
      ;
      this.startedCount < this.effects.length &&
      this.effects[this.startedCount]!.startLine < nextResponseLine;
      this.startedCount++
    )
      this.add(this.startedCount);
  }

  private add(operation: number): void {
    const effect = this.effects[operation]!;
    if (isReadOnly(effect)) {
      this.readers.push(operation);
      return;
    }
    // `splice` allocates its result, which is slow for these short lists.
    const { writers, effects } = this;
    let index = writers.length;
    for (; index > 0 && effects[writers[index - 1]!]!.endLine > effect.endLine; index--)
      writers[index] = writers[index - 1]!;
    writers[index] = operation;
  }

  private remove(operation: number): void {
    const list = isReadOnly(this.effects[operation]!) ? this.readers : this.writers;
    for (let index = list.indexOf(operation) + 1; index < list.length; index++)
      list[index - 1] = list[index]!;
    list.pop();
  }
}
