/** Stands for `getOrInsertComputed`, which the code that also runs in a browser cannot rely on. */
export function entryOf<Key, Value>(
  map: Map<Key, Value>,
  key: Key,
  create: () => NoInfer<Value>,
): Value {
  if (!map.has(key)) map.set(key, create());
  return map.get(key)!;
}
