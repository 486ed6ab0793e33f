/** Compares messages without knowing their format. */

import { restoreExactNumbers } from '../../../base/exact-json.js';
import { canonicalJson } from '../../../trace/wire/values.js';

const featureCache = new WeakMap<object, ReadonlySet<string>>();

/**
 * Returns the words of a message and its pairs of neighbouring words. Numbers count only in pairs,
 * because ballots and slots change when actions are removed, while field names and kinds stay.
 */
function featuresOf(envelope: { readonly message: unknown }): ReadonlySet<string> {
  const cached = featureCache.get(envelope);
  if (cached !== undefined) return cached;
  const words =
    restoreExactNumbers(canonicalJson(envelope.message)).match(/[\p{L}\p{N}_]+/gu) ?? [];
  const features = new Set([
    ...words.filter((word) => !/^\d+$/.test(word)),
    ...words.map((word, index) => `${words[index - 1] ?? ''} ${word}`),
  ]);
  featureCache.set(envelope, features);
  return features;
}

/**
 * Returns the first of the candidates whose message is most like that of `wanted`. Similarity is the
 * Dice coefficient, from 0 (nothing in common) to 1, and must reach `minSimilarity`.
 */
export function nearestMessage<T extends { readonly message: unknown }>(
  wanted: { readonly message: unknown },
  candidates: readonly T[],
  minSimilarity: number,
): T | undefined {
  if (candidates.length === 0 || (candidates.length === 1 && minSimilarity === 0))
    return candidates[0];
  const wantedFeatures = featuresOf(wanted);
  let nearest: T | undefined;
  let highestSimilarity = -1;
  for (const candidate of candidates) {
    const features = featuresOf(candidate);
    let sharedCount = 0;
    for (const feature of features) if (wantedFeatures.has(feature)) sharedCount++;
    const similarity = (2 * sharedCount + 1) / (features.size + wantedFeatures.size + 1);
    if (similarity > highestSimilarity) [nearest, highestSimilarity] = [candidate, similarity];
  }
  return highestSimilarity >= minSimilarity ? nearest : undefined;
}
