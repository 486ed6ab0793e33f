/** What an event leaves untold of a slot, told as far as the slot knows by now: it is read once, and the rest may come later. */
import type { Ballot } from '../../../../../model/words.js';
import type { BallotToken, TraceEvent } from '../../../../trace/wire/wire.js';
import { NOT_LOGGED, withValues } from '../../../single-decree/untold.js';
import type { CheckState } from '../../../rules/state.js';
import { valueOfKey } from './live-terms.js';

/** A slot as it stands: its values by their keys. */
interface Known {
  readonly state: CheckState;
  readonly values: readonly string[];
  readonly rankOf: (token: BallotToken) => Ballot;
}

/** `supposes`: of some ballot it is not known what it proposed, and a correct leader's choice is taken for it. */
export interface Told {
  readonly event: TraceEvent;
  readonly supposes: boolean;
}

/** Promises without votes stay as they are: the judge knows what had to be reported. */
export function toldIn(known: Known, event: TraceEvent): Told {
  let supposes = false;
  const told = withValues(event, (token) => {
    const ballot = known.rankOf(token);
    const value = proposedBy(known.state, ballot);
    supposes ||= value === undefined;
    const place = value ?? likely(known.state, ballot);
    return place === undefined ? NOT_LOGGED : valueOfKey(known.values[place]!);
  });
  return { event: told, supposes };
}

const proposedBy = ({ accepts, tallies }: CheckState, ballot: Ballot): number | undefined =>
  (
    accepts.find((vote) => vote.ballot === ballot) ??
    tallies.find(({ vote }) => vote.ballot === ballot)?.vote
  )?.value;

/** The value of the highest vote that was reported to the ballot; where none was, that of the highest ballot below. */
function likely({ acceptors, accepts }: CheckState, ballot: Ballot): number | undefined {
  const reported = acceptors.flatMap(({ history }) =>
    history.promises.flatMap((promise) =>
      promise.ballot === ballot && promise.vote !== null ? [promise.vote] : [],
    ),
  );
  const votes = reported.length > 0 ? reported : accepts.filter((vote) => vote.ballot < ballot);
  return votes.length === 0
    ? undefined
    : votes.reduce((highest, vote) => (vote.ballot > highest.ballot ? vote : highest)).value;
}
