const TARGET_BATCH_MS = 8;

/**
 * Sizes batches of work so that each takes a few milliseconds. One state costs from under a
 * microsecond to many milliseconds, depending on the model, so no fixed size fits.
 */
export class Pacer {
  private batchSize = 1;
  private startMs = 0;

  constructor(private readonly maxBatchSize = Infinity) {}

  /** Returns the number of units to process in this batch. */
  startBatch(): number {
    this.startMs = performance.now();
    return this.batchSize;
  }

  endBatch(): void {
    const isShort = performance.now() - this.startMs < TARGET_BATCH_MS;
    this.batchSize = isShort
      ? Math.min(2 * this.batchSize, this.maxBatchSize)
      : Math.ceil(this.batchSize / 2);
  }
}

/** Passes on the yields of `work`. Returns its result, or undefined if it was stopped. */
export function* runUntil<T>(
  work: Generator<undefined, T>,
  shouldStop: () => boolean,
): Generator<undefined, T | undefined> {
  for (let step = work.next(); ; step = work.next()) {
    if (step.done === true) return step.value;
    yield;
    if (shouldStop()) return undefined;
  }
}

/** Calls `visit` on each item, and yields every few milliseconds. */
export function* visitPaced<T>(
  items: Iterable<T>,
  visit: (item: T) => void,
): Generator<undefined, void> {
  const pacer = new Pacer();
  let itemsLeft = pacer.startBatch();
  for (const item of items) {
    visit(item);
    if (--itemsLeft > 0) continue;
    pacer.endBatch();
    yield;
    itemsLeft = pacer.startBatch();
  }
}
