/** The memory limit of the general model checker, whose queue lives in the JavaScript heap. */

/** Measures the JavaScript heap. heap-node.ts implements it for Node. */
export interface Heap {
  usedBytes(): number;
  /** True if the search must stop, because a full heap would end the process. */
  isNearlyFull(): boolean;
}

export class MemoryBudget {
  private readonly heapBytesAtStart: number;

  constructor(
    private readonly maxBytes = Number.MAX_SAFE_INTEGER,
    private readonly heap?: Heap,
  ) {
    this.heapBytesAtStart = heap?.usedBytes() ?? 0;
  }

  /** Returns `bufferBytes`, the size of the typed arrays, plus the growth of the heap. */
  usedBytes(bufferBytes: number): number {
    return bufferBytes + Math.max(0, (this.heap?.usedBytes() ?? 0) - this.heapBytesAtStart);
  }

  allows(bufferBytes: number): boolean {
    return (
      bufferBytes < Infinity &&
      this.usedBytes(bufferBytes) <= this.maxBytes &&
      this.heap?.isNearlyFull() !== true
    );
  }
}
