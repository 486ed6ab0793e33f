/**
 * Fills in the values that an event omits, from what the slot's state shows so far. Later events
 * are not available in a single pass.
 */
import type { Ballot } from '../../../../../model/types.js';
import type { BallotToken, TraceEvent } from '../../../../trace/wire/wire.js';
import { UNLOGGED_VALUE, withValues } from '../../../single-decree/partial-events.js';
import type { CheckState } from '../../../rules/state.js';
import { valueOfKey } from './streaming-symbols.js';

/** A slot's current state and the keys of its values. */
interface SlotView {
  readonly state: CheckState;
  readonly values: readonly string[];
  readonly rankOf: (token: BallotToken) => Ballot;
}

/**
 * An event with its values filled in. `hasAssumedValue` is true if a ballot's proposal was unknown
 * and a correct leader's choice was assumed.
 */
export interface CompletedEvent {
  readonly event: TraceEvent;
  readonly hasAssumedValue: boolean;
}

/**
 * Fills in omitted values. Promises without `votes` stay unchanged, because the rules infer their
 * report.
 */
export function fillOmittedValues(slot: SlotView, event: TraceEvent): CompletedEvent {
  let hasAssumedValue = false;
  const completed = withValues(event, (token) => {
    const ballot = slot.rankOf(token);
    const value = valueProposedIn(slot.state, ballot);
    hasAssumedValue ||= value === undefined;
    const valueIndex = value ?? expectedValueOf(slot.state, ballot);
    return valueIndex === undefined ? UNLOGGED_VALUE : valueOfKey(slot.values[valueIndex]!);
  });
  return { event: completed, hasAssumedValue };
}

const valueProposedIn = ({ accepts, tallies }: CheckState, ballot: Ballot): number | undefined =>
  (
    accepts.find((vote) => vote.ballot === ballot) ??
    tallies.find(({ vote }) => vote.ballot === ballot)?.vote
  )?.value;

/**
 * Returns the value of the highest vote reported to the ballot, or else that of the highest earlier
 * proposal.
 */
function expectedValueOf({ acceptors, accepts }: CheckState, ballot: Ballot): number | undefined {
  const reportedVotes = acceptors.flatMap(({ history }) =>
    history.promises.flatMap((promise) =>
      promise.ballot === ballot && promise.vote !== null ? [promise.vote] : [],
    ),
  );
  const votes =
    reportedVotes.length > 0 ? reportedVotes : accepts.filter((vote) => vote.ballot < ballot);
  return votes.length === 0
    ? undefined
    : votes.reduce((highest, vote) => (vote.ballot > highest.ballot ? vote : highest)).value;
}
