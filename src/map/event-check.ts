/** Finds events that no trace can have, while it is known which line of the log they come from. */
import type { Place } from '../trace/parse/errors.js';
import { traceError } from '../trace/parse/errors.js';
import { show } from '../trace/parse/show.js';
import type { MapFile } from '../trace/wire/wire.js';

/** Where a log ends, of logs that are adopted as a whole. */
type End = readonly [ballot: string, length: string];

/** Of an event, what must be numbers. */
interface Told {
  readonly kind: string;
  readonly ballot?: string;
  readonly slot?: string;
  readonly from?: string;
  readonly upto?: string;
  readonly votes?: readonly { readonly ballot: string; readonly slot?: string }[];
  /** A vote tells a length alone. */
  readonly last?: End | string;
  readonly log?: readonly End[];
}

const isWhole = (text: string | undefined): boolean => text === undefined || /^[0-9]+$/.test(text);

/** Throws TraceError for a ballot or slot that is no number. */
export function checkEvent(
  { kind, ballot, slot, from, upto, votes = [], last, log = [] }: Told,
  { ballots = 'integer' }: MapFile,
  place: Place,
): void {
  const ends = typeof last === 'object' ? [...log, last] : log;
  const wrong =
    ballots === 'integer'
      ? [ballot, ...votes.map((vote) => vote.ballot), ...ends.map(([of]) => of)].find(
          (each) => !isWhole(each),
        )
      : undefined;
  if (wrong !== undefined)
    throw traceError(
      'BAD_VALUE',
      { ...place, field: 'ballot' },
      {
        expected: `a whole number in ${kind}`,
        got: show(wrong),
        hint: 'write "ballots: numbers" in the map to order such ballots by the numbers in them, the first one first; or capture the number alone',
      },
    );
  const odd = [
    slot,
    from,
    upto,
    ...votes.map((vote) => vote.slot),
    ...ends.map(([, length]) => length),
    ...(typeof last === 'string' ? [last] : []),
  ].find((each) => !isWhole(each));
  if (odd !== undefined)
    throw traceError(
      'BAD_VALUE',
      { ...place, field: 'slot' },
      {
        expected: `a whole number in ${kind}`,
        got: show(odd),
        hint: 'capture the number alone, such as %{int:slot}; a log of one decision is of the profile synod, and one of many keys has a trace for each ("trace")',
      },
    );
}
