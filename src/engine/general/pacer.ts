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
