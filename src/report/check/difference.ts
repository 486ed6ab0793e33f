/** Shows where two long values differ, if a violation's text cuts them before that place. */

import { isObject } from '../../base/objects.js';
import { countEqualChars, excerptDifference } from '../../base/truncate-text.js';
import type { Finding } from '../../check/rules/finding.js';
import { shortenWithDigest, toPrintable } from '../../trace/parse/show.js';
import { canonicalJson } from '../../trace/wire/values.js';

const MAX_EXCERPT_CHARS = 72;
const VALUE_FIELD = /^(value|result|expected)$/;

/** Also finds those of an event's votes and entries. */
function listValues(part: unknown): unknown[] {
  if (Array.isArray(part)) return part.flatMap(listValues);
  return Object.entries(isObject(part) ? part : {}).flatMap(([name, field]) =>
    VALUE_FIELD.test(name) && field !== undefined ? [field] : listValues(field),
  );
}

/**
 * Compares the value that the finding names with another of its events: one that it names too, or
 * else the most similar. Returns two labelled lines, or none if the cut values show the difference.
 */
export function describeDifference(
  finding: Pick<Finding, 'expected' | 'got' | 'line' | 'because' | 'later'>,
  cite: (line: number) => { readonly event: unknown; readonly place: string },
): [label: string, text: string][] {
  const { expected, got, line, because, later = [] } = finding;
  const events = [...because, ...later, line].map(cite);
  const values = events.flatMap(({ event, place }) =>
    listValues(event).map((value) => {
      const text = canonicalJson(value);
      const cut = shortenWithDigest(text);
      return { text, cut, place, isNamed: got.includes(cut) || expected.includes(cut) };
    }),
  );
  const actual =
    values.findLast(({ cut }) => got.includes(cut)) ?? values.findLast(({ isNamed }) => isNamed);
  if (actual === undefined) return [];
  const likenessOf = ({ text }: typeof actual): number => countEqualChars(text, actual.text);
  const [other] = values
    .filter(({ text }) => text !== actual.text)
    .sort((a, b) => Number(b.isNamed) - Number(a.isNamed) || likenessOf(b) - likenessOf(a));
  if (other === undefined) return [];
  const hidesIt = ({ text, cut }: typeof actual): boolean =>
    cut !== text && countEqualChars(cut, text) <= likenessOf(other);
  if (!hidesIt(actual) && !hidesIt(other)) return [];
  const [own, others] = excerptDifference(actual.text, other.text, MAX_EXCERPT_CHARS);
  return [
    ['Differs', `${toPrintable(own)} (${actual.place})`],
    ['From', `${toPrintable(others)} (${other.place})`],
  ];
}
