/**
 * The policy by which per-node single-decree traces are merged in memory (see merge.ts).
 *
 * An event is ready if it violates no rule for lack of another node's message. If no event is ready,
 * no interleaving is valid. One event is then merged anyway (see `chooseForcedCursor`), and the
 * check reports its violation. Lower ballots go first, so that a leader with unlogged promises can
 * have seen all lower votes. An event that is ready before its logged causes goes last (see
 * logged-causes.ts). linearize.slow.test.ts compares the result with trying every
 * interleaving.
 */

import { loggedEventOf } from '../../trace/logged-event.js';
import { type PartEvent, NodeCursor } from '../../trace/node-cursor.js';
import type { JoinedParts } from '../../trace/parts.js';
import type { Trace, TracedEvent } from '../../trace/trace.js';
import type { BallotToken, TraceEvent } from '../../trace/wire/wire.js';
import { type Visibility, FindingClassifier } from '../diagnosis/classify.js';
import type { Resolution } from '../evidence/resolution.js';
import { checkEvent, checkDecreeEvent } from '../rules/check-event.js';
import { compileTrace } from '../rules/compile.js';
import {
  type CheckerContext,
  createCheckerContext,
  createExerciseCounts,
} from '../rules/context.js';
import type { Finding } from '../rules/finding.js';
import { isUnknownVotesMarker } from '../rules/hidden-votes.js';
import type { Prerequisite } from '../rules/prerequisites.js';
import { findCrashLostVotes } from './crash-lost-votes.js';
import { type RuleScope, areVotesEnabled, awaitsPromises, isEventEnabled } from './enabled.js';
import { LoggedCauses } from './logged-causes.js';
import { eventOf, mergeNodes, sortCursors } from './merge.js';
import { findWriter, isDecision, needsEvent, rootCauses, waitsFor } from './root-causes.js';

/** The result of merging per-node logs into a total order. */
export interface MergedTrace {
  /**
   * The merged trace. Its lines are numbered from 1 in merge order, and `places` maps them to their
   * source files.
   */
  readonly trace: Trace;
  /**
   * The lines that had to be merged although a prerequisite was missing, each with the chain of
   * events that it was waiting for. Holds at most MAX_WAIT_CHAINS entries.
   */
  readonly unexplained: ReadonlyMap<number, WaitChain>;
}

/**
 * A chain of events that shows why an event could not be merged. Each entry is a prerequisite of
 * the previous entry, or precedes it at the same node. The chain is empty if no log file contains
 * the prerequisite.
 */
export type WaitChain = readonly {
  readonly how: 'needed' | 'earlier';
  readonly file: string;
  readonly line: number;
  readonly kind: string;
  /** The event's `loc`. In a mapped trace, only this is a place in a log file. */
  readonly loc?: string | undefined;
}[];

/**
 * The maximum number of blocked events for which the chain of awaited events is recorded. Building
 * a chain scans all the log files.
 */
const MAX_WAIT_CHAINS = 50;

/** A priority that precedes only those events whose logged causes are still to come. */
const AFTER_ALL_BALLOTS = Number.MAX_VALUE;

/** Divides the events into numbered phases, which must not decrease within a node. */
export type PhaseOf = (event: TraceEvent) => number;

/** Per-node logs to merge. With `phaseOf`, each phase is merged completely before the next one. */
export interface PartsToMerge extends JoinedParts {
  readonly phaseOf?: PhaseOf | undefined;
}

/**
 * Merges per-node log files into one trace. Without `visibility`, the files are assumed to cover
 * the whole run.
 */
export function linearize(parts: PartsToMerge, visibility?: Visibility): MergedTrace {
  const allEvents = [...parts.eventsByNode.values()].flat();
  const compiledTrace = compileTrace(traceOf(parts, allEvents));
  const cursors = [...parts.eventsByNode].map(([node, events]) => new NodeCursor(node, events));
  const crashLostVotes = new Map(
    (compiledTrace.isComplete('accepted') ? [...parts.eventsByNode.values()] : []).flatMap(
      (events) => [
        ...findCrashLostVotes(
          compiledTrace,
          events.map(({ event }) => event),
        ),
      ],
    ),
  );
  const checker = createCheckerContext(compiledTrace);
  const classifier =
    visibility?.spots.mayLackEvents === true
      ? new FindingClassifier(compiledTrace, visibility)
      : undefined;
  const order: PartEvent[] = [];
  const proposals: TraceEvent[] = [];
  const waitChainByLine = new Map<number, WaitChain>();
  const isEnabled = (cursor: NodeCursor, scope: RuleScope, isWrite = false): boolean => {
    const event = eventOf(cursor);
    return (
      isCauseMerged(event, cursors, parts) &&
      isEventEnabled(checker, event, scope, isWrite) &&
      areVotesEnabled(checker, event.at, crashLostVotes.get(event) ?? [], scope, isWrite)
    );
  };
  const rankOf = ({ ballot }: TraceEvent & { readonly ballot?: BallotToken }): number =>
    ballot === undefined ? 0 : compiledTrace.rankOf(ballot);
  const loggedCauses = new LoggedCauses(compiledTrace);
  const priorityOf = (event: TraceEvent): number => {
    const awaitedBallot = loggedCauses.awaitedBallotOf(event);
    if (awaitedBallot === undefined)
      return awaitsPromises(checker, event) ? AFTER_ALL_BALLOTS : rankOf(event);
    // If promises may be unlogged, no higher ballot may overtake the event.
    return compiledTrace.isComplete('promise') ? Infinity : awaitedBallot + 0.5;
  };
  const sortBy = (activeCursors: NodeCursor[], keyOf: typeof priorityOf): NodeCursor[] =>
    sortCursors(
      cursorsInCurrentPhase(activeCursors, parts.phaseOf),
      (a, b) => keyOf(eventOf(a)) < keyOf(eventOf(b)),
    );
  const prioritize = (activeCursors: NodeCursor[]): NodeCursor[] =>
    sortBy(sortBy(activeCursors, rankOf), priorityOf);
  const chooseWhenBlocked = (blockedCursors: NodeCursor[]): NodeCursor => {
    const writer = findWriter(
      sortBy(blockedCursors, rankOf),
      (cursor) => isEnabled(cursor, 'all', true),
      () => checker.state.chosenOrDecided.length > 0,
    );
    if (writer !== undefined) return writer;
    const isSafe = (cursor: NodeCursor): boolean => isEnabled(cursor, 'safety');
    const suspects = withProposersFirst(sortBy(blockedCursors, rankOf), proposals);
    const cursor = chooseForcedCursor(checker, suspects, classifier, isSafe);
    if (waitChainByLine.size < MAX_WAIT_CHAINS)
      waitChainByLine.set(order.length + 1, buildWaitChain(cursors, cursor));
    return cursor;
  };
  const isReady = (cursor: NodeCursor): boolean => isEnabled(cursor, 'all');
  for (const partEvent of mergeNodes(cursors, { prioritize, isReady, chooseWhenBlocked })) {
    order.push(partEvent);
    loggedCauses.record(partEvent.event);
    if (partEvent.event.kind === 'accept') proposals.push(partEvent.event);
    checkEvent(checker, partEvent.event, order.length);
  }
  return { trace: traceOf(parts, order), unexplained: waitChainByLine };
}

/**
 * Reorders the nodes that are blocked at a decision, so that the latest proposer of its value comes
 * first. A proposer counts the votes, and the other nodes may only have believed it.
 */
function withProposersFirst(cursors: NodeCursor[], proposals: readonly TraceEvent[]): NodeCursor[] {
  const positionOf = (cursor: NodeCursor): number =>
    proposals
      .map((proposal) => proposal.at === cursor.node && needsEvent(eventOf(cursor), proposal))
      .lastIndexOf(true);
  const deciders = cursors.filter((cursor) => isDecision(eventOf(cursor)));
  sortCursors(deciders, (a, b) => positionOf(a) > positionOf(b));
  return cursors.map((cursor) => (isDecision(eventOf(cursor)) ? deciders.shift()! : cursor));
}

function cursorsInCurrentPhase(cursors: NodeCursor[], phaseOf?: PhaseOf): NodeCursor[] {
  if (phaseOf === undefined) return cursors;
  const phases = cursors.map((cursor) => phaseOf(eventOf(cursor)));
  return cursors.filter((_, index) => phases[index] === Math.min(...phases));
}

/**
 * Builds a trace from events in the given order. If some votes have unknown values, the new header
 * no longer declares votes fully logged, because those votes may have been cast at any time.
 */
function traceOf(
  { header, firstHeaderPosition, warnings }: JoinedParts,
  events: readonly PartEvent[],
): Trace {
  const hasUnknownVotes = events.some(({ event }) => isUnknownVotesMarker(event));
  const places = [firstHeaderPosition, ...events.map(({ file, line }) => ({ file, line }))];
  return {
    file: firstHeaderPosition.file,
    header: {
      ...header,
      order: 'total',
      linearized: true,
      complete: header.complete.filter((kind) => kind !== 'accepted' || !hasUnknownVotes),
    },
    headerLine: 0,
    events: events.map(({ event }, index): TracedEvent => ({ event, line: index + 1 })),
    warnings,
    places,
  };
}

/**
 * Chooses the node whose next event is merged anyway when every node lacks a prerequisite. An event
 * whose prerequisite may simply be unlogged goes first. Merging it may let other log files reach
 * their ends, beyond which further prerequisites may be unlogged. A violation is therefore reported
 * only when no node's missing prerequisite can be unlogged.
 */
function chooseForcedCursor(
  checker: CheckerContext,
  activeCursors: readonly NodeCursor[],
  classifier: FindingClassifier | undefined,
  keepsSafetyRules: (cursor: NodeCursor) => boolean,
): NodeCursor {
  if (activeCursors.length === 1) return activeCursors[0]!;
  const resolutionsByCursor = new Map(
    classifier === undefined
      ? []
      : activeCursors.map((cursor) => [
          cursor,
          classifyNextEvent(checker, activeCursors, cursor, classifier),
        ]),
  );
  const findWithResolutions = (
    predicate: (resolution: Resolution) => boolean,
  ): NodeCursor | undefined =>
    activeCursors.find((cursor) => {
      const resolutions = resolutionsByCursor.get(cursor) ?? [];
      return (
        resolutions.length > 0 &&
        resolutions.every((resolution) => resolution !== undefined && predicate(resolution))
      );
    });
  const unresolvedCursor =
    findWithResolutions(({ excuse }) => excuse !== undefined) ??
    findWithResolutions(({ assumesRetransmission }) => assumesRetransmission !== true);
  if (unresolvedCursor !== undefined) return unresolvedCursor;

  const rootCauseCursors = rootCauses(activeCursors, waitsFor);
  return (
    rootCauseCursors.find((cursor) => resolutionsByCursor.get(cursor)?.length === 0) ??
    findWithResolutions(() => true) ??
    rootCauseCursors.find(keepsSafetyRules) ??
    rootCauseCursors.find(
      (cursor) => !activeCursors.some((otherCursor) => waitsFor(cursor, otherCursor)),
    ) ??
    // Prefer to blame an event that is not a reply, because no node can really answer a message
    // before it is sent.
    rootCauseCursors.find((cursor) => {
      const { kind, cause } = eventOf(cursor);
      return kind !== 'accepted' && cause === undefined;
    }) ??
    rootCauseCursors[0]!
  );
}

/**
 * For each rule that the node's next event would violate if it were merged now, returns how
 * unlogged events could explain the violation. An entry is undefined if they cannot explain it.
 */
function classifyNextEvent(
  checker: CheckerContext,
  activeCursors: readonly NodeCursor[],
  cursor: NodeCursor,
  classifier: FindingClassifier,
): (Resolution | undefined)[] {
  const tracedEvent = cursor.head!;
  const hasEnded = (node: string): boolean =>
    !activeCursors.some((otherCursor) => otherCursor.node === node);
  const resolutions: (Resolution | undefined)[] = [];
  const onFinding = ({ severity }: Finding, needs: readonly Prerequisite[]): void => {
    // Skip warnings and violations that need no event of another node, because merging in a
    // different order cannot affect them.
    if (severity === 'warning' || needs.every(({ nodes }) => nodes.length === 0)) return;
    resolutions.push(classifier.classifyAt(tracedEvent, needs, hasEnded));
  };
  checkDecreeEvent(
    {
      ...checker,
      state: checker.state.copy(),
      findings: [],
      exercised: createExerciseCounts(),
      onFinding,
    },
    tracedEvent.event,
    0,
  );
  return resolutions;
}

/**
 * Follows the wait-for chain from a blocked node until it closes a cycle or reaches a prerequisite
 * that no log contains.
 */
function buildWaitChain(cursors: readonly NodeCursor[], startCursor: NodeCursor): WaitChain {
  const chain: WaitChain[number][] = [];
  const add = (how: 'needed' | 'earlier', { file, line, event }: PartEvent): number =>
    chain.push({ how, file, line, kind: loggedEventOf(event).kind, loc: event.loc });
  const visitedCursors = new Set<NodeCursor>();
  for (let cursor = startCursor; !visitedCursors.has(cursor);) {
    visitedCursors.add(cursor);
    const blockedEvent = eventOf(cursor);
    const needed = cursors
      .flatMap((otherCursor) => otherCursor.upcoming())
      .find(({ event }) => event !== blockedEvent && needsEvent(blockedEvent, event));
    if (needed === undefined) break;
    cursor = cursors.find(({ node }) => node === needed.event.at)!;
    add('needed', needed);
    if (needed !== cursor.head) add('earlier', cursor.head!);
  }
  return chain;
}

/**
 * Returns true if the event named by the `cause` field has been merged, along with all earlier
 * events of its node.
 */
function isCauseMerged(
  { cause }: TraceEvent,
  cursors: readonly NodeCursor[],
  { lastIndexByNode }: JoinedParts,
): boolean {
  if (cause === undefined) return true;
  const cursor = cursors.find(({ node }) => node === cause.at);
  if (cursor === undefined) return false;
  return cursor.head === undefined
    ? Number(cause.i) <= Number(lastIndexByNode.get(cause.at))
    : Number(cause.i) < cursor.nextIndex;
}
