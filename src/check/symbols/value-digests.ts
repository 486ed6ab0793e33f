/** The 32-bit digests that stand for the values of trimmed slots. */

/** A digest key is the key of a JSON object, so it survives `valueOfKey` and `keyOfValue`. */
const DIGEST_KEY_PREFIX = '\0{"x-digest":';

export const isDigestKey = (key: string): boolean => key.startsWith(DIGEST_KEY_PREFIX);

export const keyOfDigest = (digest: number): string => `${DIGEST_KEY_PREFIX}${digest}}`;

/** Returns the digest of a value key, or the digest that a digest key holds. It is never 0. */
export function digestOf(key: string): number {
  if (isDigestKey(key)) return Number(key.slice(DIGEST_KEY_PREFIX.length, -1));
  let hash = key.length;
  for (let index = 0; index < key.length; index++) {
    hash = Math.imul(hash ^ key.charCodeAt(index), 0x9e3779b1);
    hash ^= hash >>> 15;
  }
  return hash || 1;
}

/** Returns true if a slot's stored key, which may be a digest key, stands for the value of `key`. */
export const isSameValueKey = (storedKey: string, key: string): boolean =>
  storedKey === key ||
  ((isDigestKey(storedKey) || isDigestKey(key)) && digestOf(storedKey) === digestOf(key));
