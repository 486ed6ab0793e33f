/**
 * Blocking reads that cannot hang. Node has no read with a timeout, so a second thread ends a long
 * read by writing one byte into the pipe.
 */

import { readSync } from 'node:fs';
import { Worker } from 'node:worker_threads';

/** The alarm's byte, as Latin-1. It is no part of any UTF-8 text. */
export const WAKE_BYTE = '\xff';

/** A read is interrupted after one to two of these intervals. */
export const ALARM_INTERVAL_MS = 20;

/** The indexes of the cells that the two threads share. */
const CELL = { state: 0, pipe: 1 };

/** During a read, the state is `reading`. The alarm advances it by one step in each interval. */
const STATE = { starting: 0, idle: 1, reading: 2, overdue: 3, ringing: 4, rung: 5 };

/** It opens the pipe for each byte, because a lasting writer would hide the end of the output. */
const ALARM_SCRIPT = `
const { constants, writeFileSync } = require('node:fs');
const { cells, CELL, STATE, WAKE_BYTE, ALARM_INTERVAL_MS } = require('node:worker_threads').workerData;
const advance = (from, to) => Atomics.compareExchange(cells, CELL.state, from, to) === from;

function ring() {
  try {
    const flag = constants.O_WRONLY | constants.O_NONBLOCK;
    writeFileSync('/proc/self/fd/' + cells[CELL.pipe], WAKE_BYTE, { flag, encoding: 'latin1' });
    advance(STATE.ringing, STATE.rung);
  } catch {
    // The pipe is full, or no file can be opened now. Try again if the read goes on.
    advance(STATE.ringing, STATE.overdue);
  }
  Atomics.notify(cells, CELL.state);
}

setInterval(() => {
  if (advance(STATE.overdue, STATE.ringing)) ring();
  else advance(STATE.reading, STATE.overdue);
}, ALARM_INTERVAL_MS);
advance(STATE.starting, STATE.idle);`;

export class ReadAlarm {
  /** True if the latest read caused a wake byte. The byte may still be in the pipe. */
  hasRung = false;
  private readonly cells = new Int32Array(new SharedArrayBuffer(2 * Int32Array.BYTES_PER_ELEMENT));
  private readonly thread = new Worker(ALARM_SCRIPT, {
    eval: true,
    // The thread must not run this process's module loaders.
    execArgv: [],
    env: {},
    workerData: { cells: this.cells, CELL, STATE, WAKE_BYTE, ALARM_INTERVAL_MS },
  });

  constructor() {
    // A thread that fails to start never becomes ready, so no read blocks.
    this.thread.on('error', () => undefined).unref();
  }

  get isReady(): boolean {
    return this.cells[CELL.state] === STATE.idle;
  }

  /** Reads from the pipe, and returns the number of bytes. The alarm must be ready. */
  read(pipe: number, buffer: Buffer): number {
    this.cells[CELL.pipe] = pipe;
    Atomics.store(this.cells, CELL.state, STATE.reading);
    try {
      return readSync(pipe, buffer, 0, buffer.length, null);
    } catch (error) {
      // A profiler's or debugger's signal may end the read.
      if ((error as NodeJS.ErrnoException).code === 'EINTR') return 0;
      throw error;
    } finally {
      this.hasRung = this.disarm() === STATE.rung;
    }
  }

  close(): void {
    void this.thread.terminate();
  }

  /** Returns the last state. Waits while the alarm uses the pipe, which the caller may close next. */
  private disarm(): number {
    const { cells } = this;
    for (;;) {
      const state = cells[CELL.state]!;
      if (state === STATE.ringing) Atomics.wait(cells, CELL.state, state);
      else if (Atomics.compareExchange(cells, CELL.state, state, STATE.idle) === state)
        return state;
    }
  }
}
