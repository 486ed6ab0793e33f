import type { LogEnd } from '../../../../../model/whole-log/whole-log.js';
import type { AcceptEvent } from '../../../../trace/wire/wire.js';
import type { BallotState } from '../ballot-states.js';
import type { RunState } from '../run-state.js';

/** Returns the end of the log that a leader adopted, if an event states it. */
export function statedAdoptionOf(
  { symbols }: RunState,
  { at, last }: AcceptEvent,
  { promises }: BallotState,
): LogEnd | undefined {
  if (last !== undefined) return symbols.endOf(last);
  // In Raft, a leader keeps the log with which it stood for election.
  return symbols.stamp === 'entry'
    ? [...promises.values()].find(({ node, isStated }) => node === at && isStated)?.last
    : undefined;
}
