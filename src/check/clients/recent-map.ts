/** A map that keeps at least its `capacity` latest entries, and at most twice as many. */
export class RecentMap<K, V> {
  private current = new Map<K, V>();
  private previous = new Map<K, V>();

  constructor(
    private readonly capacity: number,
    private readonly onEvict?: (value: V, key: K) => void,
  ) {}

  get size(): number {
    return this.current.size + this.previous.size;
  }

  get(key: K): V | undefined {
    return this.current.get(key) ?? (this.previous.size === 0 ? undefined : this.previous.get(key));
  }

  set(key: K, value: V): V {
    if (this.previous.size > 0) this.previous.delete(key);
    return this.add(key, value);
  }

  /** Sets a key that the map lacks, which saves a look-up. */
  add(key: K, value: V): V {
    if (this.current.set(key, value).size >= this.capacity) {
      if (this.onEvict !== undefined) this.previous.forEach(this.onEvict);
      this.previous = this.current;
      this.current = new Map();
    }
    return value;
  }

  /** Removes an entry and returns its value. */
  take(key: K): V | undefined {
    const value = this.get(key);
    if (value !== undefined && !this.current.delete(key)) this.previous.delete(key);
    return value;
  }

  /** Returns the values, oldest first. */
  values(): V[] {
    return [...this.previous.values(), ...this.current.values()];
  }
}
