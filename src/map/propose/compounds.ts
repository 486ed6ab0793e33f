/** Reads a number with several parts, such as the ballots `(1, 3)`, `n3:1` and `Ballot{num=1, pid=3}`. */

import { CONFIDENCE, guessStep, labelConfidence } from './vocabulary.js';

export interface Part {
  /** The name of the part, or the empty string. */
  readonly label: string;
  readonly text: string;
  readonly offset: number;
}

export const PART_PATTERN = '(?:(?<!\\w)-)?[A-Za-z0-9]+(?:(?<=[A-Za-z])[-_][0-9]+)?';
const ITEM = `(?:["']?\\w+["']? ?[=:] ?)?["']?${PART_PATTERN}["']?`;
const GROUP = new RegExp(`^(\\w*) ?[(<[{] ?${ITEM}(?:(?:[,;|] ?| )${ITEM}){1,3} ?[)>\\]}]`);
const ATOM = '(?:[A-Za-z]+[-_]?[0-9]+|[0-9]+|[A-Za-z]+)';
const JOINED = new RegExp(`^${ATOM}(?:(?:[-.:/_@#|]|, ?(?=[0-9]))${ATOM}){1,2}(?![\\w=]|[.:]\\w)`);
const UNLABELLED_PART = new RegExp(`()(${ATOM})`, 'g');
const LABELLED_PART = new RegExp(`(?:(\\w+)["']? ?[=:] ?["']?)?(${PART_PATTERN})`, 'g');

export const isNumber = (text: string): boolean => /^-?[0-9]+$/.test(text);
const isLabel = (word: string): boolean =>
  (['ballot', 'slot', 'value'] as const).some((role) => labelConfidence(word, role) > 0);

/** Splits a text that `compoundAt` has returned. */
export function partsOf(text: string): Part[] {
  const start = text.search(/[(<[{]/);
  const expression = start < 0 ? UNLABELLED_PART : LABELLED_PART;
  return [...text.matchAll(expression)]
    .filter(({ index }) => index > start)
    .map(({ 0: whole, 1: label = '', 2: part = '', index }) => ({
      label,
      text: part,
      offset: index + whole.length - part.length,
    }));
}

/** Unlike a ballot's parts, those of `Accept(ballot=1, slot=3)` are the fields of a message. */
function isGroup(text: string, typeName: string, label: string): boolean {
  const parts = partsOf(text);
  const isBallot = labelConfidence(typeName || label, 'ballot') >= CONFIDENCE.ambiguous;
  if (parts.some((part) => labelConfidence(part.label, 'value') > 0)) return false;
  if (isBallot) return !parts.some((part) => part.text.length > 1 && isLabel(part.text));
  return (
    typeName === '' &&
    text.includes(',') &&
    labelConfidence(label, 'slot') <= CONFIDENCE.vague &&
    parts.every((part) => part.label === '')
  );
}

/** `3.n2` is a compound anywhere, but `n3:1` and `1-3` only where a ballot is expected. */
function isJoined(text: string, label: string): boolean {
  const [first, ...others] = partsOf(text).map((part) => part.text);
  if (others.length === 0 || (first!.length > 1 && isLabel(first!))) return false;
  if (/^[0-9]+\.\w+$/.test(text)) return true;
  if (labelConfidence(label, 'ballot') >= CONFIDENCE.ambiguous) return true;
  const isExpected = guessStep(label) !== undefined || /^(?:for|with|in)$/.test(label);
  return isExpected && !text.includes(',') && /^(?:\w*[0-9]|[A-Z])$/.test(first!);
}

/** Returns the compound with which `text` starts. `label` is the word before it. */
export function compoundAt(text: string, label: string): string | undefined {
  const [group, typeName = ''] = GROUP.exec(text) ?? [];
  // In `ballot (1, 3)`, the word is a label. Rust writes `Ballot { num: 1, pid: 3 }`.
  const isAfterLabel = /^(?:[a-z]|\w+ [^{])/.test(group ?? '');
  const compound =
    group !== undefined && !isAfterLabel && isGroup(group, typeName, label)
      ? group
      : [JOINED.exec(text)?.[0]].find((joined) => joined !== undefined && isJoined(joined, label));
  if (compound === undefined) return undefined;
  return partsOf(compound).some((part) => isNumber(part.text)) ? compound : undefined;
}
