/** Watches the memory and reports progress, also while the check does not yield to the event loop. */

import type { ModelEvent, ModelSource } from './types.js';

const TICKS_PER_POLL = 64;

export interface MonitorOptions {
  readonly isHeapFull?: () => boolean;
  readonly onProgress?: (eventsRead: number, handlerCalls: number) => void;
}

/** Ends the check from wherever it is. `checkModelTrace` turns it into a gap. */
export class HeapFullError extends Error {}

export class Monitor {
  private ticks = 0;
  private eventsRead = 0;
  private handlerCalls = 0;

  constructor(private readonly options: MonitorOptions) {}

  async *watch(batches: ModelSource['batches']): AsyncGenerator<readonly ModelEvent[]> {
    for await (const batch of batches) {
      this.eventsRead += batch.length;
      yield batch;
      this.poll();
    }
  }

  noteHandlerCall(): void {
    this.handlerCalls++;
    this.tick();
  }

  tick(): void {
    if (++this.ticks % TICKS_PER_POLL === 0) this.poll();
  }

  private poll(): void {
    const { isHeapFull, onProgress } = this.options;
    if (isHeapFull?.() === true) throw new HeapFullError();
    onProgress?.(this.eventsRead, this.handlerCalls);
  }
}
