/**
 * Chooses the keys of one round. A few hot keys provoke conflicts and stale reads. Many cold keys
 * are seldom overwritten, so a lost write stays visible until somebody reads the key.
 */

import type { RandomChoices } from '../../base/random-choices.js';

const HOT_KEY_COUNT = 2;
const COLD_KEY_COUNT = 16;
/** These three bound the cost of checking a key. */
const MAX_OPERATIONS_PER_KEY = 120;
const MAX_UNKNOWN_PER_KEY = 10;
const MAX_PENDING_PER_KEY = 24;
/** Bounds the memory while the cluster answers no reads. */
const MAX_RETIRING_KEYS = 500;

export interface Key {
  readonly id: number;
  operationCount: number;
  pendingCount: number;
  /** The writes and cas operations whose outcome will never be known. */
  unknownCount: number;
  /** The value that the key most probably holds, for a cas that can succeed. */
  likelyValue: number | undefined;
  /** The latest epoch in which a successful read of the key began. */
  readEpoch: number;
}

export class Keys {
  /** Increases whenever every key should be read again. */
  epoch = 0;
  readonly activeKeys: Key[];
  /** Keys that are no longer written, and wait for a last read. */
  private retiringKeys: Key[] = [];

  constructor(
    private readonly fixedCount: number | undefined,
    private readonly newKeyId: () => number,
  ) {
    const length = fixedCount ?? HOT_KEY_COUNT + COLD_KEY_COUNT;
    this.activeKeys = Array.from({ length }, () => this.newKey());
  }

  pick(random: RandomChoices): Key {
    const isHot = this.fixedCount === undefined && random.chance(0.5);
    const index = random.below(isHot ? HOT_KEY_COUNT : this.activeKeys.length);
    const key = this.activeKeys[index]!;
    const isUsable =
      key.operationCount < MAX_OPERATIONS_PER_KEY &&
      key.unknownCount < MAX_UNKNOWN_PER_KEY &&
      key.pendingCount < MAX_PENDING_PER_KEY;
    if (isUsable) return key;
    key.readEpoch = -1;
    this.retiringKeys.push(key);
    return (this.activeKeys[index] = this.newKey());
  }

  isUnread(key: Key): boolean {
    return key.operationCount > 0 && key.readEpoch < this.epoch;
  }

  unreadKeys(): Key[] {
    return this.allKeys().filter((key) => this.isUnread(key));
  }

  allKeys(): Key[] {
    return [...this.retiringKeys, ...this.activeKeys];
  }

  /** Removes the keys that have had their last read. During a fault, that read is still to come. */
  takeFinishedKeys(isFaultActive: boolean): Key[] {
    const excessCount = this.retiringKeys.length - MAX_RETIRING_KEYS;
    const finishedKeys = new Set(
      this.retiringKeys.filter(
        (key, index) =>
          key.pendingCount === 0 &&
          (index < excessCount ||
            key.operationCount > 3 * MAX_OPERATIONS_PER_KEY ||
            (!isFaultActive && !this.isUnread(key))),
      ),
    );
    this.retiringKeys = this.retiringKeys.filter((key) => !finishedKeys.has(key));
    return [...finishedKeys];
  }

  private newKey(): Key {
    return {
      id: this.newKeyId(),
      operationCount: 0,
      pendingCount: 0,
      unknownCount: 0,
      likelyValue: undefined,
      readEpoch: -1,
    };
  }
}
