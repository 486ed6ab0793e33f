/** Memoizes a function of one argument. Undefined results are not cached. */
export function memoizeByKey<T, R>(compute: (key: T) => R): (key: T) => R {
  const cache = new Map<T, R>();
  return (key) => {
    let result = cache.get(key);
    if (result === undefined) cache.set(key, (result = compute(key)));
    return result;
  };
}
