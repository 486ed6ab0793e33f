/**
 * Tells a value from the text that follows it. In `value=pay 5 to n1`, the last words belong to the
 * value only if the lines of the other steps have them too.
 */

import type { Candidate } from './candidates.js';
import { CONNECTOR } from './phrases.js';
import { textOf } from './shapes.js';
import { escapeLiteral } from './tokens.js';

const TAIL_START = /,? [A-Za-z]+\b[=:]?|[,;] | [^\w\s]|[.!]+$/g;
const PLAIN_WORD = new RegExp(`^ (?!(?:${CONNECTOR})\\\\b)\\w+\\\\b`);
const QUOTES = `^["']|["']$`;

interface Reading {
  /** The pattern of the text to remove. */
  readonly strip: string | undefined;
  readonly values: ReadonlySet<string>;
  /** False if one node has two values for one ballot and slot. */
  readonly isConsistent: boolean;
  /** True if the cut is at an ordinary word. Two such cuts could make different values equal. */
  readonly isArbitrary: boolean;
}

/** Returns the ways to read the values of one message, those that keep the most first. */
function readingsOf({ shape, roles: { ballot, slot, value } }: Candidate): Reading[] {
  const texts = [...value!.variable.values];
  const tails = [...texts[0]!.matchAll(TAIL_START)]
    .map(([start]) => escapeLiteral(start) + (/\w$/.test(start) ? '\\b' : ''))
    .map((start) => `${start}(?!.*${start}).*$`)
    .reverse();
  const strips = tails.filter((strip) => texts.every((text) => new RegExp(strip).test(text)));
  return (value!.variable.type === 'quoted' ? [QUOTES] : [undefined, ...strips]).map((strip) => {
    const read = (text = ''): string =>
      strip === undefined ? text : text.replace(new RegExp(strip, 'g'), '');
    const proposals = Map.groupBy(shape.lines, (line) =>
      [line.node, ...[ballot, slot].map((role) => role && textOf(line, role.variable))].join(),
    );
    const isConsistent = proposals
      .values()
      .every((lines) => new Set(lines.map((line) => read(textOf(line, value!.variable)))).size < 2);
    return {
      strip,
      values: new Set(texts.map((text) => read(text))),
      isConsistent,
      isArbitrary: PLAIN_WORD.test(strip ?? ''),
    };
  });
}

/**
 * Trims each value as little as is needed to match the values of the other messages. A value
 * without a label is kept only if it also occurs with a label or, if no step labels its value,
 * in another step. `labelled` holds the labelled values of all messages, steps or not.
 */
export function withTrimmedValues(
  candidates: readonly Candidate[],
  labelled: ReadonlySet<string>,
): Candidate[] {
  const readings = new Map(
    candidates
      .filter(({ roles }) => roles.value?.variable.tokenIndex !== undefined)
      .map((candidate) => [candidate, readingsOf(candidate)]),
  );
  const countMatches = (reading: Reading): number =>
    [...readings.values()].filter((others) =>
      others.some(
        (other) =>
          other === reading || (!other.isArbitrary && !other.values.isDisjointFrom(reading.values)),
      ),
    ).length;
  return candidates.flatMap((candidate) => {
    const scoreOf = (reading: Reading): number =>
      2 * countMatches(reading) +
      Number(candidate.kind === 'accept' && reading.isConsistent && !reading.isArbitrary);
    const [best] = readings.get(candidate)?.toSorted((a, b) => scoreOf(b) - scoreOf(a)) ?? [];
    if (best === undefined) return [candidate];
    const { value, ...otherRoles } = candidate.roles;
    const isSure = ([{ roles }]: [Candidate, Reading[]]): boolean =>
      roles.value!.needsMatch !== true;
    const sure = [...readings].filter(isSure);
    const witnesses =
      sure.length > 0
        ? sure
        : [...readings].filter(
            ([{ shape }]) =>
              shape.step!.kind !== candidate.kind ||
              shape.step!.isReceived !== candidate.isReceived,
          );
    const isMatched = [
      labelled,
      ...witnesses.flatMap(([, others]) =>
        others.filter(({ isArbitrary }) => !isArbitrary).map(({ values }) => values),
      ),
    ].some((values) => !values.isDisjointFrom(best.values));
    if (value!.needsMatch !== true || (isMatched && (best.isConsistent || best.strip === QUOTES)))
      return [{ ...candidate, strip: best.strip }];
    return otherRoles.ballot === undefined && otherRoles.slot === undefined
      ? []
      : [{ ...candidate, roles: otherRoles }];
  });
}
