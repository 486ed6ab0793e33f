/**
 * Checks one event against the model's rules, updates the rule coverage, and applies the event to
 * the state even if it violates a rule. If a kind of event is not fully logged, the rules that
 * would report a missing event of that kind are skipped.
 */

import { downIsSilent } from '../../../model/rules/cluster-rules.js';
import { loggedEventOf } from '../../trace/logged-event.js';
import type { LostEvent, StateEvent, TraceEvent } from '../../trace/wire/wire.js';
import { countStoredProposal, onAccepted, onNack, onPromise } from './acceptor.js';
import { type CheckerContext, markExercised, isComplete, checkRule } from './context.js';
import { isUnknownVotesMarker } from './hidden-votes.js';
import { onAccept, onPrepare } from './leader.js';
import { isBareReply, isEmptyResult, onApplied, onDecided, onReplied } from './learner.js';
import { reviewPresumedLeader } from './own-steps.js';
import { ownEvent } from './prerequisites.js';
import { onCrash, onRestart, checkRecoveredState, checkOtherEntries } from './recovery.js';

function onState(checker: CheckerContext, event: StateEvent, line: number): void {
  const loggedState = checkOtherEntries(checker, event, line);
  const shown = checkRecoveredState(checker, event.at, loggedState, line, 'a state with');
  // A register's acceptor that deletes a key continues from the state that it shows.
  if (shown !== undefined && 'x-deletion' in event)
    checker.state.acceptors[shown.acceptor]!.state = shown.state;
  for (const { value } of event.decided ?? [])
    onDecided(checker, { at: event.at, kind: 'state with decision', value }, line);
}

function onLost({ state: { nodes } }: CheckerContext, event: LostEvent): void {
  // The node's restart, or a change of configuration, may be among the missing lines.
  nodes.crashLineByNode.delete(event.at);
  nodes.lostKinds.add(isUnknownVotesMarker(event) ? 'accepted' : 'configure');
}

/** Checks that a crashed node logs nothing until it restarts. */
function checkNodeIsUp(checker: CheckerContext, event: TraceEvent, line: number): void {
  const { at, kind } = event;
  const { crashLineByNode } = checker.state.nodes;
  if (crashLineByNode.size === 0 || kind === 'restart' || kind === 'lost' || kind === 'crash')
    return;
  const crashLine = crashLineByNode.get(at);
  if (crashLine === undefined) return;
  // Unless every restart is logged, the node may have restarted unnoticed, so an event after its
  // crash is no violation.
  if (isComplete(checker, 'restart'))
    checkRule(checker, {
      rule: 'down-is-silent',
      guard: downIsSilent,
      context: { downSince: crashLine },
      line,
      describeViolation: () => ({
        at,
        got: `an event (${loggedEventOf(event).kind}) from a crashed node`,
        expected: 'a restart event first',
        because: [crashLine],
        needs: () => [{ ...ownEvent('restart', at), after: crashLine }],
      }),
    });
  crashLineByNode.delete(at);
}

/** Checks the event and applies it to the checker's state. */
export function checkEvent(checker: CheckerContext, event: TraceEvent, line: number): void {
  checker.exceptionUses?.beginEvent(event, line);
  checkNodeEvent(checker, event, line);
  checkDecreeEvent(checker, event, line);
}

/**
 * Checks and applies the part of an event that concerns its node and is independent of any slot:
 * crashes, restarts and gaps.
 */
export function checkNodeEvent(checker: CheckerContext, event: TraceEvent, line: number): void {
  const { nodes } = checker.state;
  checkNodeIsUp(checker, event, line);
  switch (event.kind) {
    case 'crash':
      nodes.crashLineByNode.set(event.at, line);
      break;
    case 'restart':
      if (nodes.crashLineByNode.delete(event.at)) markExercised(checker, 'down-is-silent');
      nodes.restarts.set(event.at, (nodes.restarts.get(event.at) ?? 0) + 1);
      break;
    case 'lost':
      onLost(checker, event);
      break;
    default:
      break;
  }
}

/**
 * Checks and applies the part of an event that concerns the single consensus instance tracked by
 * `checker`.
 */
export function checkDecreeEvent(checker: CheckerContext, event: TraceEvent, line: number): void {
  switch (event.kind) {
    case 'prepare':
      reviewPresumedLeader(checker, event, line);
      onPrepare(checker, event, line);
      break;
    case 'promise':
      onPromise(checker, event, line);
      break;
    case 'accept':
      reviewPresumedLeader(checker, event, line);
      onAccept(checker, event, line);
      countStoredProposal(checker, event, line);
      break;
    case 'accepted':
      onAccepted(checker, event, line);
      break;
    case 'nack':
      onNack(checker, event, line);
      break;
    case 'chosen':
    case 'decided':
      onDecided(checker, event, line);
      break;
    case 'applied':
      onApplied(checker, event, line);
      break;
    case 'returned':
      if (isBareReply(checker, event)) onReplied(checker, event.at, line);
      else if (!isEmptyResult(checker, event.value)) onDecided(checker, event, line);
      break;
    case 'crash':
      onCrash(checker, event.at);
      break;
    case 'restart':
      onRestart(checker, event, line);
      break;
    case 'state':
      onState(checker, event, line);
      break;
    case 'propose':
      checker.state.requestedValues.push(checker.symbols.valueOf(event.value));
      break;
    default:
      break;
  }
}
