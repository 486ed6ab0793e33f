/** A table with one row of numbers, a mark, for each log record that a map matches. */

import { Spool } from '../../trace/files/spool.js';

export interface Mark {
  readonly line: number;
  /** In milliseconds, or NaN if the record has no timestamp. */
  readonly time: number;
  /** A hash of the record's text. */
  readonly text: number;
  /** A number for the node of the record's events, or `NO_NODE` if it has no events. */
  readonly node: number;
  /** A hash of the key of the record's trace. */
  readonly trace: number;
}

export const NO_NODE = -1;
export const SECOND_MS = 1000;

/** Compares two times. A whole second stands for any moment in it, as one file may mix precisions. */
export const isBefore = (time: number, other: number): boolean =>
  time < other && (time % SECOND_MS !== 0 || time + SECOND_MS <= other);

const COLUMNS = 5;
const BLOCK_ROWS = 4096;
const BLOCK_BYTES = BLOCK_ROWS * COLUMNS * Float64Array.BYTES_PER_ELEMENT;
const MAX_CACHED_BLOCKS = 64;

/** The marks wait on disk, because those of an orderly log file are never read. */
export class MarkTable {
  length = 0;
  private readonly spool = new Spool();
  private readonly lastBlock = new Float64Array(BLOCK_ROWS * COLUMNS);
  private readonly cachedBlocks = new Map<number, Float64Array>();

  add({ line, time, text, node, trace }: Mark): void {
    const block = this.lastBlock;
    const offset = (this.length++ % BLOCK_ROWS) * COLUMNS;
    block[offset] = line;
    block[offset + 1] = time;
    block[offset + 2] = text;
    block[offset + 3] = node;
    block[offset + 4] = trace;
    if (this.length % BLOCK_ROWS === 0) this.spool.append(new Uint8Array(block.buffer));
  }

  at(row: number): Mark {
    const block = this.blockAt(Math.floor(row / BLOCK_ROWS));
    const offset = (row % BLOCK_ROWS) * COLUMNS;
    return {
      line: block[offset]!,
      time: block[offset + 1]!,
      text: block[offset + 2]!,
      node: block[offset + 3]!,
      trace: block[offset + 4]!,
    };
  }

  remove(): void {
    this.spool.remove();
  }

  private blockAt(index: number): Float64Array {
    if ((index + 1) * BLOCK_ROWS > this.length) return this.lastBlock;
    let block = this.cachedBlocks.get(index);
    if (block !== undefined) return block;
    if (this.cachedBlocks.size === MAX_CACHED_BLOCKS) this.cachedBlocks.clear();
    const bytes = new Uint8Array(this.spool.readRange(index * BLOCK_BYTES, BLOCK_BYTES));
    this.cachedBlocks.set(index, (block = new Float64Array(bytes.buffer)));
    return block;
  }
}
