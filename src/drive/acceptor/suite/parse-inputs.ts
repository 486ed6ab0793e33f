/** Parses an input sequence written in the notation that reports use. */

import type { BallotToken } from '../../../trace/wire/wire.js';
import {
  compareBallotTokens,
  parseBallotToken,
  parseWireValue,
  jsonValueKey,
  formatBallotToken,
} from '../../adapter/module/token-text.js';
import type { TokenNaming } from '../../adapter/module/tokens.js';
import type { Input } from '../alphabet.js';

/**
 * A parsed input sequence, together with the concrete ballots and values that its ballot and value
 * indexes stand for.
 */
export interface NamedInputs extends TokenNaming {
  readonly inputs: readonly Input[];
  /** Multi-Paxos only: the highest slot mentioned. Every slot has the same set of values. */
  readonly slots?: number;
}

const BALLOT_PATTERN = String.raw`(?<ballot>\d+|\[[^\]]*\])`;
const SLOT_PATTERN = String.raw`slot\s+(?<slot>[1-9]\d{0,2})`;
const VALUE_PATTERN = String.raw`(?<value>\w+|"(?:[^"\\]|\\.)*"(?:\*\d+)?|-?\d[\d.]*(?:e[-+]?\d+)?|[[{].*?[\]}])(?:\s+in\s+${SLOT_PATTERN})?`;
const INPUT_PATTERNS = [
  String.raw`(?<kind>prepare)\(\s*${BALLOT_PATTERN}(?:\s*,\s*from\s+${SLOT_PATTERN})?\s*\)`,
  String.raw`(?<kind>accept)\(\s*${BALLOT_PATTERN}\s*,\s*${VALUE_PATTERN}\s*\)`,
  String.raw`(?<kind>decided)\(\s*${VALUE_PATTERN}\s*\)`,
  String.raw`(?<kind>trim|install)\(\s*up to\s+${SLOT_PATTERN}\s*\)`,
  '(?:crash and )?(?<kind>restart)',
  '(?<kind>persist)',
].map((pattern) => new RegExp(String.raw`^\s*${pattern}\s*(?:[;,]|$)`, 's'));
const MAX_INPUTS = 1000;

/** A parsed input, with its ballot and value as wire tokens and a zero-based slot. */
interface ParsedInput {
  readonly kind: Input['kind'] | 'trim' | 'install';
  readonly ballot: BallotToken | undefined;
  readonly value: unknown;
  readonly slot: number;
}

/** Parses the text into inputs, or returns the offset of the first part that cannot be parsed. */
export function parseInputs(text: string): NamedInputs | { readonly errorOffset: number } {
  const steps: ParsedInput[] = [];
  for (let offset = 0; offset < text.length || steps.length === 0;) {
    const match = INPUT_PATTERNS.map((pattern) => pattern.exec(text.slice(offset))).find(
      (item) => item !== null,
    );
    const step = match === undefined ? null : inputFromGroups(match.groups!);
    const mixesBallotKinds =
      step?.ballot !== undefined &&
      steps.some(
        ({ ballot }) =>
          ballot !== undefined && Array.isArray(ballot) !== Array.isArray(step.ballot),
      );
    if (step === null || mixesBallotKinds || steps.push(step) > MAX_INPUTS)
      return { errorOffset: offset };
    offset += match![0].length;
  }
  return toRankedInputs(steps);
}

function inputFromGroups(groups: Readonly<Record<string, string | undefined>>): ParsedInput | null {
  const ballot = groups.ballot === undefined ? undefined : parseBallotToken(groups.ballot);
  const value = groups.value === undefined ? undefined : parseWireValue(groups.value);
  return ballot === null || (groups.value !== undefined && value === undefined)
    ? null
    : {
        kind: groups.kind as ParsedInput['kind'],
        ballot,
        value,
        slot: Number(groups.slot ?? 1) - 1,
      };
}

/**
 * Converts the parsed inputs to model inputs, replacing each ballot with its position in ascending
 * order and each value with its index.
 */
function toRankedInputs(steps: readonly ParsedInput[]): NamedInputs {
  const uniqueItems = <T>(items: readonly (T | undefined)[], toKey: (item: T) => string): T[] => [
    ...new Map(
      items.filter((item) => item !== undefined).map((item) => [toKey(item), item]),
    ).values(),
  ];
  const indexOfToken = <T>(items: readonly T[], item: T, toKey: (item: T) => string): number =>
    items.findIndex((candidate) => toKey(candidate) === toKey(item));
  const slots = Math.max(...steps.map(({ slot }) => slot)) + 1;
  const ballots = uniqueItems(
    steps.map(({ ballot }) => ballot),
    formatBallotToken,
  ).sort(compareBallotTokens);
  const mentionedValues = uniqueItems(
    steps.map(({ value }) => value),
    jsonValueKey,
  );
  // An input's slot is encoded as `slot * values.length + valueIndex`. The model needs a value
  // even if the inputs mention none.
  const values = mentionedValues.length === 0 ? ['x'] : mentionedValues;
  const inputs = steps.map(({ kind, slot, ...step }): Input => {
    if (kind === 'restart' || kind === 'persist') return { kind };
    if (kind === 'trim' || kind === 'install')
      return { kind: 'decided', value: slot * values.length, upto: kind, slot };
    const value =
      slot * values.length +
      (kind === 'prepare' ? 0 : indexOfToken(values, step.value, jsonValueKey));
    if (kind === 'decided') return { kind, value };
    const ballot = indexOfToken(ballots, step.ballot!, formatBallotToken) + 1;
    return kind === 'prepare'
      ? { kind, ballot, ...(slot > 0 && { from: slot }) }
      : { kind, ballot, value };
  });
  return { inputs, ballots, values, ...(slots > 1 && { slots }) };
}
