/**
 * Converts the cluster state after a trace line into the starting point of a model run. In that
 * run, all nodes behave correctly.
 */

import { chosenValues } from '../../../model/learner.js';
import type { Quorums } from '../../../model/quorum.js';
import { createCorrectProtocol, type SearchBounds } from '../../../model/rules/correct-protocol.js';
import { type Action, type Cluster, type Synod, messageHistoryOf } from '../../../model/synod.js';
import type { Names, Value } from '../../../model/types.js';
import {
  type ContinuationStart,
  continuationStartOf,
} from '../../check/diagnosis/impact-search.js';
import type { CheckResult } from '../../check/pipeline.js';
import type { CompiledTrace } from '../../check/rules/compile.js';
import { type CheckerContext, isComplete } from '../../check/rules/context.js';
import { toPrintable } from '../../trace/parse/show.js';
import type { TraceEvent } from '../../trace/wire/wire.js';
import { type ValueLabeler, createValueLabeler } from './value-labels.js';

/**
 * The starting point of a model run that continues from a trace. It is plain data, so that it can
 * be sent to the search worker.
 */
export interface TraceOrigin {
  /** The name of the trace line from which the run continues, as in `line 15 of run.ndjson`. */
  readonly title: string;
  readonly start: Cluster;
  /**
   * The rules that the trace violated before the run's starting point. The effects of those
   * violations remain in the state and can still lead to disagreement.
   */
  readonly violatedRules?: readonly string[];
  readonly decided: readonly Value[];
  /** Values that no client requested, so that none of them may be chosen. */
  readonly unrequestedValues?: readonly Value[];
  readonly bounds: SearchBounds;
  readonly quorums: Quorums;
  /** The display names of the acceptors, the ballots (starting at ballot 1) and the values. */
  readonly displayNames: {
    readonly acceptors: readonly string[];
    readonly ballots: readonly string[];
    readonly values: readonly string[];
    /** The values as the trace wrote them; `values` holds their short labels. */
    readonly fullValues: readonly string[];
  };
  readonly leaders: readonly string[];
  /** The index of the leader that owns each ballot, starting at ballot 1. */
  readonly ballotOwners: readonly number[];
}

export const protocolFromOrigin = (origin: TraceOrigin): Synod => createCorrectProtocol(origin);

export const namesFromOrigin = ({ displayNames }: TraceOrigin): Names => ({
  acceptor: (index) => displayNames.acceptors[index]!,
  ballot: (ballot) => (ballot === 0 ? 'none' : displayNames.ballots[ballot - 1]!),
  value: (value) => displayNames.values[value]!,
});

/**
 * The event kinds that a trace must log for the page to reconstruct the acceptors' states and the
 * messages in flight. Prepares are not needed, because they can be resent.
 */
const REQUIRED_EVENT_KINDS: readonly TraceEvent['kind'][] = ['promise', 'accept', 'accepted'];

export const logsRequiredEvents = (trace: CompiledTrace): boolean =>
  REQUIRED_EVENT_KINDS.every((kind) => trace.isComplete(kind));

/** The picture draws a node that both leads and accepts twice, and each figure needs its own name. */
export const leaderIdOf = (node: string, acceptors: readonly string[]): string =>
  acceptors.includes(node) ? `${node} (leader)` : node;

export const nodeNameOf = (figureId: string): string => figureId.replace(/ \(leader\)$/, '');

/**
 * Returns a warning message if the trace may omit events that are needed to continue it as a model
 * run. Returns null if the trace logs all such events.
 */
function describeMissingEvents(context: CheckerContext<CompiledTrace>): string | null {
  const missingKinds = REQUIRED_EVENT_KINDS.filter((kind) => !isComplete(context, kind));
  if (missingKinds.length === 0) return null;
  return (
    `Cannot continue from this line: the trace may omit ${missingKinds.join(', ')} events, so ` +
    "the nodes' state is unknown. If the trace omits none, add " +
    `"complete": ${JSON.stringify(REQUIRED_EVENT_KINDS)} to its header.`
  );
}

/**
 * Returns the cluster state after the last checked event as the starting point for a model run. If
 * the model cannot continue from that state, it returns a message that explains why.
 */
export function traceOriginOf(
  context: CheckerContext<CompiledTrace>,
  title: string,
  labelValue: ValueLabeler,
): TraceOrigin | string {
  const { symbols, state } = context;
  const missingEventsMessage = describeMissingEvents(context);
  if (missingEventsMessage !== null) return missingEventsMessage;
  const searchStart = continuationStartOf(symbols, {
    cluster: state.cluster,
    decided: [...state.chosen, ...state.decided],
  });
  if (searchStart === null)
    return (
      'Cannot continue from this line: the state is too large. The limits are 5 acceptors, ' +
      '6 active ballots and 3 values.'
    );
  const { start, decided, bounds, quorums } = searchStart;
  return {
    title,
    start,
    decided,
    bounds,
    quorums,
    displayNames: listDisplayNames(bounds, searchStart.names, labelValue),
    ...leadersOf(context, searchStart),
  };
}

/**
 * Returns the leader nodes and the owner of each ballot. Ballots without a known owner are assigned
 * round-robin.
 */
function leadersOf(
  { symbols, state }: CheckerContext<CompiledTrace>,
  { ballots }: ContinuationStart,
): Pick<TraceOrigin, 'leaders' | 'ballotOwners'> {
  const owners = ballots.map(
    (ballot) => state.ballotOwners.find((owner) => owner.ballot === ballot)?.at,
  );
  const declaredLeaders = symbols.header.nodes
    .filter(({ roles }) => roles.includes('leader'))
    .map(({ id }) => id);
  const allLeaders = [...new Set([...owners.flatMap((owner) => owner ?? []), ...declaredLeaders])];
  const leaders = allLeaders.length === 0 ? ['leader'] : allLeaders;
  return {
    leaders: leaders.map((leader) => leaderIdOf(leader, symbols.acceptors)),
    ballotOwners: owners.map((owner, index) =>
      owner === undefined ? index % leaders.length : leaders.indexOf(owner),
    ),
  };
}

/**
 * Returns a counterexample that shows how a rule violation in a trace can lead to a safety failure.
 * The counterexample is a model run that starts after the violating line. Returns null if there is
 * none, or if the trace already contains the failure.
 */
export function impactRunOf(
  { finding, consequence }: NonNullable<CheckResult['consequence']>,
  title: string,
  labelValue: ValueLabeler = createValueLabeler([]),
): { readonly origin: TraceOrigin; readonly actions: readonly Action[] } | null {
  if (consequence.kind !== 'disagreement' || consequence.run.transitions.length === 0) return null;
  const { run, protocol, names, bounds, breaks } = consequence;
  const start = messageHistoryOf(protocol, run.start);
  const end = messageHistoryOf(protocol, run.transitions.at(-1)!.next);
  const origin: TraceOrigin = {
    title,
    start: run.start,
    violatedRules: [finding.rule],
    decided: protocol.learner(start).filter((value) => !chosenValues(start).includes(value)),
    unrequestedValues: breaks === 'validity' ? chosenValues(end) : [],
    bounds,
    quorums: protocol.quorums,
    displayNames: listDisplayNames(bounds, names, labelValue),
    leaders: ['leader'],
    ballotOwners: Array.from({ length: bounds.ballots }, () => 0),
  };
  return { origin, actions: run.transitions.map(({ action }) => action) };
}

/**
 * Lists the display names of all acceptors, ballots and values. Lists are needed because the
 * functions that generate the names cannot be sent to a web worker.
 */
export function listDisplayNames(
  bounds: SearchBounds,
  names: Names,
  labelValue: ValueLabeler,
): TraceOrigin['displayNames'] {
  const list = (length: number, name: (index: number) => string): string[] =>
    Array.from({ length }, (_, index) => name(index));
  const fullValues = list(bounds.values, (index) => toPrintable(names.value(index)));
  return {
    acceptors: list(bounds.acceptors, names.acceptor),
    ballots: list(bounds.ballots, (index) => names.ballot(index + 1)),
    values: fullValues.map(labelValue),
    fullValues,
  };
}
