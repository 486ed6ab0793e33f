/** The short labels and the colours that the pictures give to values and ballots. */

import type { Ballot, Names, Value } from '../../../model/types.js';
import { LOG_NAMES, REGISTER_NAMES } from '../run/config.js';
import { MAX_LABEL_LENGTH } from '../run/value-labels.js';

const COLOUR_COUNT = 4;

interface ShownValue {
  readonly ballot: Ballot | null;
  readonly value: Value;
}

/**
 * Returns the CSS class of a value. In a register, it depends on the ballot that wrote the value.
 * In a replicated log, all commands share one colour and all no-ops another.
 */
export function valueColour({ ballot, value }: ShownValue, names: Names): string {
  const index = names === REGISTER_NAMES && ballot !== null ? ballot - 1 : value;
  return `v${index % (names === LOG_NAMES ? 2 : COLOUR_COUNT)}`;
}

/** Returns the text inside a value's symbol. */
export function valueLabel({ ballot, value }: ShownValue, names: Names): string {
  return names === REGISTER_NAMES ? `v${ballot}` : names.value(value);
}

/** Returns the text inside a ballot's symbol: the first number of a compound ballot, or its end. */
export function ballotLabel(ballot: Ballot | null, names: Names): string {
  const text = ballot === null ? '' : names.ballot(ballot);
  if (text.length <= MAX_LABEL_LENGTH) return text;
  const round = /\d+/.exec(text)?.[0] ?? text;
  return round.length <= MAX_LABEL_LENGTH ? round : `…${round.slice(1 - MAX_LABEL_LENGTH)}`;
}
