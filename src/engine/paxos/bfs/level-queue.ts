/**
 * The breadth-first queue: packed states stored contiguously, level by level. Expanded levels are
 * either freed or retained for counterexample reconstruction.
 */

import { type Allocate, StateTable } from './visited.js';

const MIN_CHUNK_STATES = 1 << 8;
const MAX_CHUNK_STATES = 1 << 16;

interface Level {
  readonly chunks: Uint32Array[];
  count: number;
}

/** The data needed to read the queue on another thread. */
export interface LevelQueueSnapshot {
  readonly words: number;
  readonly levels: readonly { readonly chunks: readonly Uint32Array[]; readonly count: number }[];
}

export class LevelQueue {
  bytes = 0;
  /**
   * The breadth-first levels. The last level is being filled, and the second-to-last is being
   * expanded.
   */
  private levels: Level[] = [{ chunks: [], count: 0 }];
  /**
   * The read position (chunk and state index) in the breadth-first level that is being expanded.
   */
  private readChunkIndex = 0;
  private readIndex = 0;
  private unreadCount = 0;
  /** The number of states that still fit into the last chunk of the level being filled. */
  private freeCapacity = 0;

  constructor(
    private readonly wordsPerState: number,
    readonly retainsLevels: boolean,
    private readonly allocate: Allocate = (bytes) => new ArrayBuffer(bytes),
  ) {}

  static fromSnapshot({ words, levels }: LevelQueueSnapshot, retainsLevels: boolean): LevelQueue {
    const result = new LevelQueue(words, retainsLevels);
    result.levels = levels.map(({ chunks, count }) => ({ chunks: [...chunks], count }));
    return result;
  }

  get snapshot(): LevelQueueSnapshot {
    return { words: this.wordsPerState, levels: this.levels };
  }

  /** The number of states in the current level that have not been dequeued. */
  get unexpandedCount(): number {
    return this.unreadCount;
  }

  /** The number of states queued for the next breadth-first level. */
  get nextLevelCount(): number {
    return this.levels[this.levels.length - 1]!.count;
  }

  push(keys: Uint32Array, sourceOffset: number): void {
    const level = this.levels[this.levels.length - 1]!;
    if (this.freeCapacity === 0) this.addChunk(level);
    const chunk = level.chunks[level.chunks.length - 1]!;
    const targetOffset = chunk.length - this.freeCapacity * this.wordsPerState;
    for (let word = 0; word < this.wordsPerState; word++)
      chunk[targetOffset + word] = keys[sourceOffset + word]!;
    this.freeCapacity--;
    level.count++;
  }

  private addChunk(level: Level): void {
    const lastChunk = level.chunks[level.chunks.length - 1];
    this.freeCapacity =
      lastChunk === undefined
        ? MIN_CHUNK_STATES
        : Math.min(MAX_CHUNK_STATES, (lastChunk.length / this.wordsPerState) * 2);
    level.chunks.push(new Uint32Array(this.allocate(this.freeCapacity * this.wordsPerState * 4)));
    this.bytes += this.freeCapacity * this.wordsPerState * 4;
  }

  /** Advances the search: the level that was being filled becomes the level to expand. */
  advanceLevel(): void {
    const expandedLevel = this.levels[this.levels.length - 2];
    if (expandedLevel !== undefined && !this.retainsLevels)
      expandedLevel.chunks.forEach((_, index) => this.releaseChunk(expandedLevel, index));
    this.unreadCount = this.nextLevelCount;
    [this.readChunkIndex, this.readIndex, this.freeCapacity] = [0, 0, 0];
    this.levels.push({ chunks: [], count: 0 });
  }

  private releaseChunk(level: Level, index: number): void {
    this.bytes -= level.chunks[index]!.byteLength;
    level.chunks[index] = EMPTY_CHUNK;
  }

  /** Dequeues up to `maxCount` consecutive states, which start at state index `from` of `chunk`. */
  dequeue(maxCount: number): {
    readonly chunk: Uint32Array;
    readonly from: number;
    readonly count: number;
  } {
    const level = this.levels[this.levels.length - 2];
    if (level === undefined || this.unreadCount === 0)
      return { chunk: EMPTY_CHUNK, from: 0, count: 0 };
    if (this.readIndex * this.wordsPerState === level.chunks[this.readChunkIndex]!.length) {
      if (!this.retainsLevels) this.releaseChunk(level, this.readChunkIndex);
      this.readChunkIndex++;
      this.readIndex = 0;
    }
    const chunk = level.chunks[this.readChunkIndex]!;
    const from = this.readIndex;
    const count = Math.min(maxCount, this.unreadCount, chunk.length / this.wordsPerState - from);
    this.readIndex += count;
    this.unreadCount -= count;
    return { chunk, from, count };
  }

  /**
   * Calls `visit` with every state that the queue still stores, and with the state's breadth-first
   * level.
   */
  forEach(visit: (keys: Uint32Array, offset: number, level: number) => void): void {
    for (const index of this.levels.keys())
      this.forEachInLevel(index, (keys, offset) => visit(keys, offset, index));
  }

  /** Calls `visit` with every state of one breadth-first level. */
  forEachInLevel(index: number, visit: (keys: Uint32Array, offset: number) => void): void {
    const { chunks, count } = this.levels[index] ?? { chunks: [], count: 0 };
    let remainingStates = count;
    for (const chunk of chunks) {
      for (
        let offset = 0;
        offset < chunk.length && remainingStates > 0;
        offset += this.wordsPerState, remainingStates--
      )
        visit(chunk, offset);
    }
  }
}

const EMPTY_CHUNK = new Uint32Array(0);

/**
 * Returns the packed states among `keys` that the search found in breadth-first level `level`.
 * Counterexample reconstruction uses this lookup.
 */
export type LevelFilter = (keys: readonly Uint32Array[], level: number) => Uint32Array[];

/**
 * Returns the packed states among `keys` that one partition of the search found in breadth-first
 * level `level`.
 */
export function filterStatesInLevel(
  table: StateTable,
  levels: LevelQueue,
  keys: readonly Uint32Array[],
  level: number,
): Uint32Array[] {
  if (!levels.retainsLevels) return keys.filter((key) => table.tagOf(key) === level + 1);
  const keySet = new StateTable(table.wordsPerState, false);
  const newIndices = new Int32Array(1);
  for (const key of keys) keySet.addAll(key, 1, 1, newIndices);
  const matches: Uint32Array[] = [];
  levels.forEachInLevel(level, (states, offset) => {
    if (keySet.tagOf(states, offset) !== 0)
      matches.push(states.slice(offset, offset + table.wordsPerState));
  });
  return matches;
}
