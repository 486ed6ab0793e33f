/**
 * Validates events as soon as they are extracted from a log file, so that an error can cite the
 * original log line.
 */

import { type SourcePosition, traceError } from '../../trace/parse/errors.js';
import { showJson } from '../../trace/parse/show.js';
import type { MapFile } from '../../trace/wire/wire.js';

/**
 * The ballot at the end of a replicated log, and the log's length. Used for protocols in which
 * nodes adopt the leader's entire log, such as Raft.
 */
type LogEnd = readonly [ballot: string, length: string];

/** The fields of a mapped event that must hold integers. */
interface NumericFields {
  readonly kind: string;
  readonly ballot?: string;
  readonly slot?: string;
  readonly from?: string;
  readonly upto?: string;
  readonly votes?: readonly { readonly ballot?: string; readonly slot?: string }[];
  /**
   * The ballot and length at the end of the replicated log. An `accepted` event gives only the
   * length.
   */
  readonly last?: LogEnd | string;
  readonly log?: readonly LogEnd[];
}

const isAbsentOrInteger = (text: string | undefined): boolean =>
  text === undefined || /^[0-9]+$/.test(text);

const hintForPlaceholder = (text: string, field: string): string =>
  `If ${showJson(text)} means "no ${field}", match such lines with an earlier rule that omits the vote or event.`;

const hintForBallot = (ballot: string): string =>
  (ballot.startsWith('-') ? `${hintForPlaceholder(ballot, 'ballot')} Otherwise, set` : 'Set') +
  ' "ballots: numbers" in the map to order ballots by the signed integers in them, from left to right.' +
  (/[0-9][.eE][-+]?[0-9]/.test(ballot)
    ? ' That puts 1.10 after 1.9, so log a floating-point ballot as an integer, in a smaller unit.'
    : '');

/**
 * Throws a TraceError if a slot or log length is not an integer, or if the map requires integer
 * ballots and a ballot is not an integer.
 */
export function validateMappedEvent(
  { kind, ballot, slot, from, upto, votes = [], last, log = [] }: NumericFields,
  { ballots = 'integer' }: MapFile,
  position: SourcePosition,
): void {
  const isFlat = votes.length + log.length === 0 && (last ?? from ?? upto) === undefined;
  if (isFlat && isAbsentOrInteger(slot) && isAbsentOrInteger(ballot)) return;
  const logEnds = typeof last === 'object' ? [...log, last] : log;
  const invalidBallot =
    ballots === 'integer'
      ? [
          ballot,
          ...votes.map((vote) => vote.ballot),
          ...logEnds.map(([endBallot]) => endBallot),
        ].find((text) => !isAbsentOrInteger(text))
      : undefined;
  if (invalidBallot !== undefined)
    throw traceError(
      'BAD_VALUE',
      { ...position, field: 'ballot' },
      {
        expected: `a non-negative integer in the ${kind} event`,
        got: showJson(invalidBallot),
        hint: hintForBallot(invalidBallot),
      },
    );
  const invalidSlot = [
    slot,
    from,
    upto,
    ...votes.map((vote) => vote.slot),
    ...logEnds.map(([, length]) => length),
    ...(typeof last === 'string' ? [last] : []),
  ].find((text) => !isAbsentOrInteger(text));
  if (invalidSlot !== undefined)
    throw traceError(
      'BAD_VALUE',
      { ...position, field: 'slot' },
      {
        expected: `a non-negative integer in the ${kind} event`,
        got: showJson(invalidSlot),
        hint: invalidSlot.startsWith('-')
          ? hintForPlaceholder(invalidSlot, 'slot')
          : 'Capture only the number, as in %{int:slot}. For single-decree Paxos, use the ' +
            'profile synod, and set "trace" if each key has its own decision.',
      },
    );
}
