/**
 * A map from strings to JSON values that moves entries to a temporary file once they are no longer
 * used. Requires Node. spilling-map.test.ts compares it with `Map`.
 */

import { Buffer } from 'node:buffer';
import { hashText } from '../../base/hash-text.js';
import { Spool } from '../../trace/files/spool.js';

/** The numbers in one slot of the hash table: a key's hash, and its entry's offset and length. */
const SLOT_SIZE = 3;
const INITIAL_SLOTS = 1024;

export class SpillingMap<Value> {
  private recentEntries = new Map<string, Value>();
  /** The entries that go to disk next, unless they are used again. */
  private olderEntries = new Map<string, Value>();
  private readonly spool = new Spool();
  /** An open-addressing hash table of the entries on disk. A length of 0 marks a free slot. */
  private slots = new Float64Array(0);
  private usedSlots = 0;

  /** At most twice `capacity` entries stay in memory. */
  constructor(private readonly capacity: number) {}

  /** The caller may modify the returned value until it uses another key. */
  get(key: string): Value | undefined {
    const recentValue = this.recentEntries.get(key);
    if (recentValue !== undefined) return recentValue;
    const value = this.olderEntries.get(key) ?? this.findOnDisk(key)?.value;
    if (value !== undefined) this.set(key, value);
    return value;
  }

  set(key: string, value: Value): void {
    this.olderEntries.delete(key);
    if (this.recentEntries.size >= this.capacity && !this.recentEntries.has(key)) {
      this.writeToDisk(this.olderEntries);
      this.olderEntries = this.recentEntries;
      this.recentEntries = new Map();
    }
    this.recentEntries.set(key, value);
  }

  /** Deletes the temporary file. The map must not be used afterwards. */
  remove(): void {
    this.spool.remove();
  }

  private findOnDisk(key: string): { slot: number; value: Value } | undefined {
    if (this.usedSlots === 0) return undefined;
    const { slots } = this;
    const hash = hashOf(key);
    for (let slot = this.firstSlotOf(hash); slots[slot + 2] !== 0; slot = this.slotAfter(slot)) {
      if (slots[slot] !== hash) continue;
      const entry = this.spool.readRange(slots[slot + 1]!, slots[slot + 2]!).toString();
      const [storedKey, value] = JSON.parse(entry) as [string, Value];
      if (storedKey === key) return { slot, value };
    }
    return undefined;
  }

  private writeToDisk(entries: ReadonlyMap<string, Value>): void {
    if (entries.size === 0) return;
    this.reserveSlots(this.usedSlots + entries.size);
    const texts = [...entries].map((entry) => JSON.stringify(entry));
    let offset = this.spool.append(Buffer.from(texts.join('')));
    for (const [index, key] of [...entries.keys()].entries()) {
      const hash = hashOf(key);
      const length = Buffer.byteLength(texts[index]!);
      this.slots.set([hash, offset, length], this.findOnDisk(key)?.slot ?? this.claimSlot(hash));
      offset += length;
    }
  }

  /** Keeps a quarter of the slots free, so that searches stay short. */
  private reserveSlots(entryCount: number): void {
    const oldSlots = this.slots;
    let slotCount = Math.max(oldSlots.length / SLOT_SIZE, INITIAL_SLOTS);
    while (entryCount > 0.75 * slotCount) slotCount *= 2;
    if (slotCount * SLOT_SIZE === oldSlots.length) return;
    this.slots = new Float64Array(slotCount * SLOT_SIZE);
    this.usedSlots = 0;
    for (let slot = 0; slot < oldSlots.length; slot += SLOT_SIZE)
      if (oldSlots[slot + 2] !== 0)
        this.slots.set(oldSlots.subarray(slot, slot + SLOT_SIZE), this.claimSlot(oldSlots[slot]!));
  }

  private claimSlot(hash: number): number {
    let slot = this.firstSlotOf(hash);
    while (this.slots[slot + 2] !== 0) slot = this.slotAfter(slot);
    this.usedSlots++;
    return slot;
  }

  private firstSlotOf(hash: number): number {
    return (hash * SLOT_SIZE) % this.slots.length;
  }

  private slotAfter(slot: number): number {
    return (slot + SLOT_SIZE) % this.slots.length;
  }
}

/** FNV-1a, with the high bits folded in because the table uses only the low bits. */
function hashOf(key: string): number {
  const hash = hashText(key);
  return (hash ^ (hash >>> 15)) >>> 0;
}
