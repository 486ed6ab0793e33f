/**
 * Merges per-node log files, which have no order between nodes, into one trace.
 *
 * An event is enabled once the messages that it depends on have been merged. The merge is greedy: a
 * sent message stays sent, so taking an enabled event never disables another node's event. If no
 * event is enabled, no interleaving is valid. One event is then merged anyway (see
 * `chooseForcedCursor`), and the check reports its violation. Lower ballots go first, so that a
 * leader with unlogged promises can have seen all lower votes. Each step sorts the nodes and tests
 * at most one event of each. linearize.slow.test.ts compares the result with trying every
 * interleaving.
 */
import type { Vote } from '../../../model/types.js';
import type { PartEvent } from '../../trace/node-cursor.js';
import type { JoinedParts } from '../../trace/parts.js';
import type { Trace, TracedEvent } from '../../trace/trace.js';
import type { BallotToken, TraceEvent } from '../../trace/wire/wire.js';
import { loggedEventOf } from '../../trace/logged-event.js';
import type { CheckerContext } from '../rules/context.js';
import { createCheckerContext, createExerciseCounts } from '../rules/context.js';
import { compileTrace } from '../rules/compile.js';
import { checkEvent, checkDecreeEvent } from '../rules/check-event.js';
import type { RuleFilter } from './enabled.js';
import { areVotesEnabled, everyRule, isEventEnabled, isSafetyRule } from './enabled.js';
import { findCrashLostVotes } from './crash-lost-votes.js';
import type { Visibility } from '../diagnosis/classify.js';
import { FindingClassifier } from '../diagnosis/classify.js';
import type { Resolution } from '../evidence/resolution.js';
import type { Finding } from '../rules/finding.js';
import { isUnknownVotesMarker } from '../rules/hidden-votes.js';
import type { Prerequisite } from '../rules/prerequisites.js';
import { LOOKAHEAD_EVENTS, needsEvent, rootCauses } from './root-causes.js';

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
}[];

/**
 * The maximum number of blocked events for which the chain of awaited events is recorded. Building
 * a chain scans all the log files.
 */
const MAX_WAIT_CHAINS = 50;

/** Divides the events into numbered phases, which must not decrease within a node. */
export type PhaseOf = (event: TraceEvent) => number;

/** Per-node logs to merge. With `phaseOf`, each phase is merged completely before the next one. */
export interface PartsToMerge extends JoinedParts {
  readonly phaseOf?: PhaseOf | undefined;
}

/** One node's events and the position of its next event. */
interface NodeCursor {
  readonly node: string;
  readonly events: readonly PartEvent[];
  /**
   * The per-node index (`i`) of the node's last event, counting the events that the check ignores.
   */
  readonly lastIndex: number | string;
  /**
   * The votes that are revealed only after a crash, keyed by the crash or restart that left them
   * unlogged.
   */
  readonly crashLostVotes: ReadonlyMap<TraceEvent, readonly Vote[]>;
  nextEventIndex: number;
}

/**
 * Merges per-node log files into one trace. Without `visibility`, the files are assumed to cover
 * the whole run.
 */
export function linearize(parts: PartsToMerge, visibility?: Visibility): MergedTrace {
  const allEvents = [...parts.eventsByNode.values()].flat();
  const compiledTrace = compileTrace(traceOf(parts, allEvents));
  const areVotesComplete = compiledTrace.isComplete('accepted');
  const cursors = [...parts.eventsByNode].map(([node, events]): NodeCursor => ({
    node,
    events,
    lastIndex: parts.lastIndexByNode.get(node)!,
    crashLostVotes: areVotesComplete
      ? findCrashLostVotes(
          compiledTrace,
          events.map(({ event }) => event),
        )
      : new Map(),
    nextEventIndex: 0,
  }));
  const checker = createCheckerContext(compiledTrace);
  const classifier =
    visibility?.spots.mayLackEvents === true
      ? new FindingClassifier(compiledTrace, visibility)
      : undefined;
  const order: PartEvent[] = [];
  const waitChainByLine = new Map<number, WaitChain>();
  const rankOf = (event: TraceEvent & BallotAndValue): number =>
    event.ballot === undefined ? 0 : compiledTrace.rankOf(event.ballot);
  while (order.length < allEvents.length) {
    const activeCursors = cursorsInCurrentPhase(cursors, parts.phaseOf).sort(
      (a, b) =>
        rankOf(a.events[a.nextEventIndex]!.event) - rankOf(b.events[b.nextEventIndex]!.event),
    );
    const enabledCursor = activeCursors.find((cursor) =>
      isCursorEnabled(checker, cursors, cursor, everyRule),
    );
    const recordsWaitChain = waitChainByLine.size < MAX_WAIT_CHAINS;
    const selectedCursor =
      enabledCursor ?? chooseForcedCursor(checker, cursors, activeCursors, classifier);
    if (enabledCursor === undefined && recordsWaitChain)
      waitChainByLine.set(order.length + 1, buildWaitChain(cursors, selectedCursor));
    const event = selectedCursor.events[selectedCursor.nextEventIndex++]!;
    order.push(event);
    checkEvent(checker, event.event, order.length);
  }
  return { trace: traceOf(parts, order), unexplained: waitChainByLine };
}

function cursorsInCurrentPhase(cursors: readonly NodeCursor[], phaseOf?: PhaseOf): NodeCursor[] {
  const unfinished = cursors.filter(({ events, nextEventIndex }) => nextEventIndex < events.length);
  if (phaseOf === undefined) return unfinished;
  const phases = unfinished.map(({ events, nextEventIndex }) =>
    phaseOf(events[nextEventIndex]!.event),
  );
  return unfinished.filter((_, index) => phases[index] === Math.min(...phases));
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

/** Returns true if all the prerequisites of the node's next event have been merged. */
function isCursorEnabled(
  checker: CheckerContext,
  cursors: readonly NodeCursor[],
  { events, nextEventIndex, crashLostVotes }: NodeCursor,
  isRuleRelevant: RuleFilter,
): boolean {
  const { event } = events[nextEventIndex]!;
  return (
    isCauseMerged(event, cursors) &&
    isEventEnabled(checker, event, isRuleRelevant) &&
    areVotesEnabled(checker, event.at, crashLostVotes.get(event) ?? [], isRuleRelevant)
  );
}

/**
 * Chooses the node whose next event is merged anyway when every node lacks a prerequisite. An event
 * whose prerequisite may simply be unlogged goes first. Merging it may let other log files reach
 * their ends, beyond which further prerequisites may be unlogged. A violation is therefore reported
 * only when no node's missing prerequisite can be unlogged.
 */
function chooseForcedCursor(
  checker: CheckerContext,
  cursors: readonly NodeCursor[],
  activeCursors: readonly NodeCursor[],
  classifier: FindingClassifier | undefined,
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

  const waitsFor = ({ events, nextEventIndex }: NodeCursor, otherCursor: NodeCursor): boolean =>
    otherCursor.events
      .slice(otherCursor.nextEventIndex, otherCursor.nextEventIndex + LOOKAHEAD_EVENTS)
      .some(({ event }) => needsEvent(events[nextEventIndex]!.event, event));
  const rootCauseCursors = rootCauses(activeCursors, waitsFor);
  return (
    rootCauseCursors.find((cursor) => resolutionsByCursor.get(cursor)?.length === 0) ??
    findWithResolutions(() => true) ??
    rootCauseCursors.find((cursor) => isCursorEnabled(checker, cursors, cursor, isSafetyRule)) ??
    rootCauseCursors.find(
      (cursor) => !activeCursors.some((otherCursor) => waitsFor(cursor, otherCursor)),
    ) ??
    // Prefer to blame an event that is not a reply, because no node can really answer a message
    // before it is sent.
    rootCauseCursors.find(({ events, nextEventIndex }) => {
      const { kind, cause } = events[nextEventIndex]!.event;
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
  const tracedEvent = cursor.events[cursor.nextEventIndex]!;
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

/** The ballot and value fields that many kinds of event share. */
interface BallotAndValue {
  readonly ballot?: BallotToken;
  readonly value?: unknown;
}

/**
 * Follows the wait-for chain from a blocked node until it closes a cycle or reaches a prerequisite
 * that no log contains.
 */
function buildWaitChain(cursors: readonly NodeCursor[], startCursor: NodeCursor): WaitChain {
  const chain: WaitChain[number][] = [];
  const add = (how: 'needed' | 'earlier', { file, line, event }: PartEvent): number =>
    chain.push({ how, file, line, kind: loggedEventOf(event).kind });
  const visitedCursors = new Set<NodeCursor>();
  for (let cursor = startCursor; !visitedCursors.has(cursor);) {
    visitedCursors.add(cursor);
    const blockedEvent: TraceEvent = cursor.events[cursor.nextEventIndex]!.event;
    const cursorWithPrerequisite: NodeCursor | undefined = cursors.find((otherCursor) =>
      otherCursor.events
        .slice(otherCursor.nextEventIndex + (otherCursor === cursor ? 1 : 0))
        .some((laterEvent) => needsEvent(blockedEvent, laterEvent.event)),
    );
    if (cursorWithPrerequisite === undefined) break;
    const neededIndex = cursorWithPrerequisite.events.findIndex(
      (laterEvent, index) =>
        index >= cursorWithPrerequisite.nextEventIndex &&
        laterEvent.event !== blockedEvent &&
        needsEvent(blockedEvent, laterEvent.event),
    );
    add('needed', cursorWithPrerequisite.events[neededIndex]!);
    if (neededIndex !== cursorWithPrerequisite.nextEventIndex)
      add('earlier', cursorWithPrerequisite.events[cursorWithPrerequisite.nextEventIndex]!);
    cursor = cursorWithPrerequisite;
  }
  return chain;
}

/**
 * Returns true if the event named by the `cause` field has been merged, along with all earlier
 * events of its node.
 */
function isCauseMerged({ cause }: TraceEvent, cursors: readonly NodeCursor[]): boolean {
  if (cause === undefined) return true;
  const cursor = cursors.find(({ node }) => node === cause.at);
  if (cursor === undefined) return false;
  const nextEvent = cursor.events[cursor.nextEventIndex];
  return nextEvent === undefined
    ? BigInt(cause.i) <= BigInt(cursor.lastIndex)
    : BigInt(cause.i) < BigInt(nextEvent.event.i!);
}
