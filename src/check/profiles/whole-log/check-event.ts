/** Checks one event of a whole-log trace against the rules in model/whole-log */

import type { TraceEvent } from '../../../trace/wire/wire.js';
import { onAccepted, onPromise, onRestart } from './acceptors.js';
import { onAccept } from './leaders.js';
import { onChosen, onDecided } from './learners.js';
import { afterRecovery, onConfigure } from './membership/changes.js';
import type { WholeLogCheckerState } from './state.js';
import { recordStatements } from './stated/statements.js';

export function checkWholeLogEvent(
  checkerState: WholeLogCheckerState,
  event: TraceEvent,
  line: number,
): void {
  checkerState.line = line;
  checkerState.seenKinds.add(event.kind);
  if (event.kind === 'prepare' || event.kind === 'promise' || event.kind === 'accept')
    checkerState.lowestBallot = Math.min(
      checkerState.lowestBallot,
      checkerState.symbols.rankOf(event.ballot),
    );
  // A `configure` event reads what the node's previous event has appended.
  if (event.kind !== 'configure') checkerState.membership.appendedCounts.delete(event.at);
  switch (event.kind) {
    case 'prepare': {
      const { ballots, symbols } = checkerState;
      ballots.stateOf(symbols.rankOf(event.ballot)).prepare ??= { event, line };
      break;
    }
    case 'promise':
      onPromise(checkerState, event);
      break;
    case 'accept':
      onAccept(checkerState, event);
      break;
    case 'accepted':
      onAccepted(checkerState, event);
      break;
    case 'chosen':
      onChosen(checkerState, event);
      break;
    case 'decided':
      onDecided(checkerState, event);
      break;
    case 'restart':
      onRestart(checkerState, event);
      afterRecovery(checkerState, event);
      break;
    case 'snapshot':
      afterRecovery(checkerState, event);
      break;
    case 'configure':
      onConfigure(checkerState, event);
      break;
    default:
  }
  recordStatements(checkerState, event);
}
