/** A flat record of plain data, which shows a modification far sooner than serialising it again. */

/** Each array is followed by its length and items, and each object by its keys and values. */
export type Snapshot = readonly unknown[];

export function snapshotOf(value: unknown, snapshot: unknown[] = []): Snapshot {
  if (typeof value !== 'object' || value === null) return snapshot;
  const contents: unknown[] = Array.isArray(value) ? value : Object.entries(value).flat();
  snapshot.push(value, contents.length);
  for (const item of contents) snapshot.push(item);
  for (const item of contents) snapshotOf(item, snapshot);
  return snapshot;
}

/** Does not notice a new `hiddenPartOf` the value. */
export function isUnchanged(snapshot: Snapshot): boolean {
  for (let position = 0; position < snapshot.length;) {
    const container = snapshot[position++] as Record<string, unknown> | unknown[];
    const length = snapshot[position++] as number;
    const end = position + length;
    if (Array.isArray(container)) {
      for (let index = 0; index < container.length; index++)
        if (container[index] !== snapshot[position++]) return false;
    } else {
      for (const key in container)
        if (key !== snapshot[position++] || container[key] !== snapshot[position++]) return false;
    }
    if (position !== end) return false;
  }
  return true;
}
