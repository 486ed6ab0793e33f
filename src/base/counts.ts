/** Adds `amount` to the count of a key. A missing key counts as 0. */
export function increment<Key>(counts: Map<Key, number>, key: Key, amount = 1): void {
  counts.set(key, (counts.get(key) ?? 0) + amount);
}
