/**
 * Classifies each finding (suspected rule violation) of one consensus instance. A finding is
 * "unresolved" if the events that it lacks may have happened without being logged, and a definite
 * violation otherwise.
 */

import type { Ballot } from '../../../model/types.js';
import type { TracedEvent } from '../../trace/trace.js';
import { votesWithBallot } from '../../trace/wire/promise-votes.js';
import type { TraceEvent } from '../../trace/wire/wire.js';
import type { BlindSpots } from '../evidence/blind-spots.js';
import type { CausalHorizon } from '../evidence/horizon.js';
import {
  type CandidateNode,
  type MissingEvents,
  type Resolution,
  resolveFinding,
} from '../evidence/resolution.js';
import { type CompiledTrace, hasInferredReport } from '../rules/compile.js';
import { type CheckerContext, createCheckerContext } from '../rules/context.js';
import { ExceptionUses } from '../rules/exception-uses.js';
import type { Finding } from '../rules/finding.js';
import { compactedBy } from '../rules/forgotten-votes.js';
import { mayOmitDecisions } from '../rules/leader-knowledge.js';
import type { Prerequisite } from '../rules/prerequisites.js';
import type { ShortQuorum } from '../rules/short-quorum.js';
import { deniersByBallot } from './denied-votes.js';
import { silentTrimLines } from './silent-trims.js';

/** Describes which parts of one consensus instance the input may not show. */
export interface Visibility {
  readonly spots: BlindSpots;
  /** The slot number, if the consensus instance is part of a replicated log. */
  readonly slot?: number;
  readonly horizon?: CausalHorizon | undefined;
}

/** Maps each kind of event to the kind of message that must precede it in the same ballot. */
const CAUSE_KINDS: Readonly<Record<string, string>> = {
  promise: 'prepare',
  accept: 'prepare',
  accepted: 'accept',
};

/**
 * A summary of one node's logged events in a consensus instance. It restricts which unlogged events
 * the node can have had.
 */
interface NodeIndex {
  lastLine: number;
  hasCrashed: boolean;
  lowestPromise: Ballot;
  /** The highest ballot that the node promised or voted in. */
  highestBallot: Ballot;
  /**
   * The open ballot ranges in which the node cannot have voted. Each lies between the highest vote
   * that a promise reports and that promise's own ballot.
   */
  readonly voteFreeRanges: { readonly above: Ballot; readonly below: Ballot }[];
}

const newNodeIndex = (): NodeIndex => ({
  lastLine: 0,
  hasCrashed: false,
  lowestPromise: Infinity,
  highestBallot: 0,
  voteFreeRanges: [],
});

class DecisionIndex {
  readonly eventsByLine = new Map<number, TracedEvent>();
  private readonly nodes = new Map<string, NodeIndex>();
  private readonly firstEvents = new Map<string, TracedEvent>();

  constructor(
    private readonly compiledTrace: CompiledTrace,
    private readonly trimmedLines: ReadonlySet<number>,
  ) {
    for (const tracedEvent of compiledTrace.trace.events) this.add(tracedEvent);
  }

  private add(tracedEvent: TracedEvent): void {
    const { event, line } = tracedEvent;
    const node = this.node(event.at);
    this.eventsByLine.set(line, tracedEvent);
    if (event.kind !== 'lost') node.lastLine = line;
    node.hasCrashed ||= event.kind === 'crash' || event.kind === 'restart';
    if (!('ballot' in event)) return;
    const ballot = this.compiledTrace.rankOf(event.ballot);
    for (const key of [`${event.kind} ${ballot} `, `${event.kind} ${ballot} ${event.at}`])
      if (!this.firstEvents.has(key)) this.firstEvents.set(key, tracedEvent);
    if (event.kind !== 'promise' && event.kind !== 'accepted') return;
    node.highestBallot = Math.max(node.highestBallot, ballot);
    if (event.kind !== 'promise') return;
    node.lowestPromise = Math.min(node.lowestPromise, ballot);
    if (event.votes === undefined || event.floor !== undefined || hasInferredReport(event)) return;
    if (this.trimmedLines.has(line)) return;
    // A report of a chosen value says nothing about the acceptor's own votes.
    if (event.votes.some(({ chosen }) => chosen)) return;
    const reportedBallots = votesWithBallot(event.votes).map((vote) =>
      this.compiledTrace.rankOf(vote.ballot),
    );
    node.voteFreeRanges.push({ above: Math.max(0, ...reportedBallots), below: ballot });
  }

  node(id: string): NodeIndex {
    const node = this.nodes.get(id) ?? newNodeIndex();
    this.nodes.set(id, node);
    return node;
  }

  /** Returns the first event of this kind and ballot, at the given node or at any. */
  findFirstEvent(
    kind: string | undefined,
    ballot: Ballot | undefined,
    node = '',
  ): TracedEvent | undefined {
    return this.firstEvents.get(`${kind} ${ballot} ${node}`);
  }
}

const mayBeUnresolved = (
  { hasInferredReports }: CompiledTrace,
  visibility: Visibility | undefined,
): boolean =>
  visibility !== undefined && (visibility.spots.mayLackEvents || hasInferredReports === true);

const byUnloggedKind = (kind: TraceEvent['kind']): Resolution => ({
  needs: [kind],
  blindSpots: [{ kind: 'inferred-events', eventKinds: [kind] }],
});

/** The events that can be the source of a stored entry, or show that it had one. */
const SOURCE_KINDS = ['decided', 'promise', 'prepare'] as const;

export class FindingClassifier {
  private lazyIndex: DecisionIndex | undefined;

  constructor(
    private readonly compiledTrace: CompiledTrace,
    private readonly visibility: Visibility,
  ) {}

  /** The index is built lazily, because most traces have no finding. */
  private get index(): DecisionIndex {
    return (this.lazyIndex ??= new DecisionIndex(
      this.compiledTrace,
      new Set(silentTrimLines(this.compiledTrace.trace, this.visibility, true)),
    ));
  }

  /**
   * Classifies a finding once the order of the trace's events is fixed. Returns why the finding is
   * unresolved, or undefined for a definite violation.
   */
  classify(
    { line }: Pick<Finding, 'line'>,
    prerequisites: readonly Prerequisite[],
  ): Resolution | undefined {
    if (prerequisites.length === 0) return undefined;
    if (!mayBeUnresolved(this.compiledTrace, this.visibility))
      return this.resolveByUnloggedSource(prerequisites);
    const hasEnded = (node: string): boolean => this.index.node(node).lastLine < line;
    const resolve = (alternatives: readonly Prerequisite[]): Resolution | undefined =>
      this.classifyAt(this.index.eventsByLine.get(line)!, alternatives, hasEnded);
    const resolution = resolve(prerequisites);
    if (resolution?.excuse === undefined) return resolution;
    const excusable = prerequisites.filter(({ isInexcusable }) => isInexcusable !== true);
    if (
      excusable.length === prerequisites.length &&
      excusable.every(({ chosenValue }) => chosenValue === undefined)
    )
      return resolution;
    const { excuse: _excuse, ...unexcused } = resolution;
    return resolve(excusable.flatMap((each) => this.withoutDeniedVotes(each, line))) ?? unexcused;
  }

  /** Leaves out the voters whose promises deny the choice. The result is empty if too few remain. */
  private withoutDeniedVotes(prerequisite: Prerequisite, line: number): Prerequisite[] {
    const { spots, slot } = this.visibility;
    const { chosenValue: value, ballot } = prerequisite;
    if (value === undefined || slot === undefined) return [prerequisite];
    return deniersByBallot({ slot, value, ballot, line }, this.compiledTrace, spots)
      .map((deniers) => prerequisite.nodes.filter((node) => !deniers.has(node)))
      .filter((nodes) => prerequisite.suffices(nodes, false))
      .map((nodes) => ({ ...prerequisite, nodes }));
  }

  /**
   * Decides whether a finding at the `dependent` event is a definite violation or could be
   * explained by unlogged events. `hasEnded` tells whether all logged events of a node precede the
   * `dependent` event.
   */
  classifyAt(
    dependentEvent: TracedEvent,
    prerequisites: readonly Prerequisite[],
    hasEnded: (node: string) => boolean,
  ): Resolution | undefined {
    const { spots, horizon } = this.visibility;
    const mayHaveEnded = (node: string): boolean =>
      hasEnded(node) && horizon?.hasLoggedAfter(node, dependentEvent.event) !== true;
    const alternatives = prerequisites.map((prerequisite) =>
      this.missingEvents(prerequisite, dependentEvent, mayHaveEnded),
    );
    const resolution =
      resolveFinding(alternatives, spots) ?? this.resolveByUnloggedSource(prerequisites);
    if (
      resolution === undefined &&
      this.mayFollowUnloggedDecisions(dependentEvent.event, prerequisites)
    )
      return byUnloggedKind('decided');
    const { at } = dependentEvent.event;
    const mayFollow = prerequisites.find((each) => each.mayFollow === true);
    if (resolution === undefined && mayFollow !== undefined && !spots.hasClosedEnd(at))
      return { needs: [mayFollow.kind], blindSpots: [{ kind: 'open-end', node: at }] };
    if (resolution !== undefined || this.compiledTrace.hasInferredReports !== true)
      return resolution;
    const isExplained = alternatives.some(
      (missingEvents, position) =>
        prerequisites[position]!.changesReport === true && this.mayBeInferred(missingEvents),
    );
    return isExplained ? byUnloggedKind('accepted') : undefined;
  }

  /** Without every decision, a trace cannot show what a node knew when it trimmed. */
  private mayFollowUnloggedDecisions(
    event: TraceEvent,
    prerequisites: readonly Prerequisite[],
  ): boolean {
    return (
      compactedBy(event)?.includes(event.at) === true &&
      mayOmitDecisions(this.compiledTrace.header) &&
      prerequisites.some(({ kind }) => kind === 'decided')
    );
  }

  /** This holds even for a whole run, because the nodes need not log such an event. */
  private resolveByUnloggedSource(prerequisites: readonly Prerequisite[]): Resolution | undefined {
    const source = prerequisites.find(
      ({ kind, mayBeInferred }) => mayBeInferred === true && !this.compiledTrace.isComplete(kind),
    );
    return source && byUnloggedKind(source.kind);
  }

  /**
   * Returns true if a vote may be unlogged although no log file has a gap: either the trace does
   * not log every vote, or the acceptor crashed.
   */
  private mayBeInferred({ candidates, after, before }: MissingEvents): boolean {
    if (this.compiledTrace.isInOrder && after !== undefined && after.line > before.line)
      return false;
    return candidates.some(
      ({ node }) => !this.compiledTrace.isComplete('accepted') || this.index.node(node).hasCrashed,
    );
  }

  private missingEvents(
    prerequisite: Prerequisite,
    dependentEvent: TracedEvent,
    mayHaveEnded: (node: string) => boolean,
  ): MissingEvents {
    const { index } = this;
    const { kind, ballot } = prerequisite;
    const leader = kind === 'prepare' || kind === 'accept' ? this.leaderOf(ballot) : undefined;
    const nodes = leader === undefined ? prerequisite.nodes : [leader];
    return {
      kind,
      ballot: ballot === undefined ? undefined : this.compiledTrace.tokenOf(ballot),
      slot: this.visibility.slot,
      isApproximate: prerequisite.isApproximate,
      candidates: nodes.flatMap(
        (node) => this.describeCandidateNode(prerequisite, node, mayHaveEnded(node)) ?? [],
      ),
      after:
        index.eventsByLine.get(prerequisite.after ?? -1) ??
        index.findFirstEvent(CAUSE_KINDS[kind], ballot),
      before: index.eventsByLine.get(prerequisite.before ?? -1) ?? dependentEvent,
      suffices:
        leader === undefined ? prerequisite.suffices : (loggingNodes) => loggingNodes.length > 0,
    };
  }

  private leaderOf(ballot: Ballot | undefined): string | undefined {
    const token = ballot === undefined ? undefined : this.compiledTrace.tokenOf(ballot);
    if (token === undefined) return undefined;
    if (Array.isArray(token)) return token[1];
    if (this.compiledTrace.header.ballots.shared === true)
      return this.index.findFirstEvent('accept', ballot)?.event.at;
    const message =
      this.index.findFirstEvent('prepare', ballot) ?? this.index.findFirstEvent('accept', ballot);
    return message?.event.at ?? this.visibility.horizon?.leaderOf(token);
  }

  /**
   * Describes where a missing event could lie: before, within or after the node's log file. Returns
   * undefined if the node's own promises show that the event never happened.
   */
  private describeCandidateNode(
    { kind, ballot }: Prerequisite,
    node: string,
    mayHaveEnded: boolean,
  ): CandidateNode | undefined {
    if (ballot === undefined) return { node, fitsBeforeStart: true, fitsAfterEnd: mayHaveEnded };
    const { lowestPromise, highestBallot, voteFreeRanges } = this.index.node(node);
    const isVote = kind === 'accepted';
    if (isVote && voteFreeRanges.some(({ above, below }) => above < ballot && ballot < below))
      return undefined;
    const isLogged = this.index.findFirstEvent(kind, ballot, node) !== undefined;
    const isForbiddenAtEnd = (isVote || kind === 'promise') && highestBallot > ballot;
    return {
      node,
      fitsBeforeStart: kind !== 'promise' || lowestPromise >= ballot,
      fitsAfterEnd: mayHaveEnded && !isLogged && !isForbiddenAtEnd,
      // An acceptor may repeat a vote at any time, so a vote that is logged later does not make an
      // earlier, unlogged copy less plausible.
      isLoggedLater: isLogged && !isVote,
    };
  }
}

/** A checker context that also records which findings could be explained by unlogged events. */
export interface ClassifyingContext extends CheckerContext<CompiledTrace> {
  readonly resolutions: Map<Finding, Resolution>;
  readonly shortQuorums: Map<Finding, ShortQuorum>;
}

/**
 * Creates a checker context that tests whether unlogged events could explain each finding. Without
 * `visibility`, every finding is a definite violation.
 */
export function createClassifyingContext(
  compiledTrace: CompiledTrace,
  visibility?: Visibility,
): ClassifyingContext {
  const resolutions = new Map<Finding, Resolution>();
  const classifier = visibility && new FindingClassifier(compiledTrace, visibility);
  const onFinding = (finding: Finding, prerequisites: readonly Prerequisite[]): void => {
    const resolution = classifier?.classify(finding, prerequisites);
    if (resolution !== undefined) resolutions.set(finding, resolution);
  };
  return {
    ...createCheckerContext(compiledTrace),
    exceptionUses: new ExceptionUses(compiledTrace.header),
    resolutions,
    shortQuorums: new Map(),
    ...((mayBeUnresolved(compiledTrace, visibility) ||
      !SOURCE_KINDS.every(compiledTrace.isComplete)) &&
      classifier && { onFinding }),
  };
}

/**
 * Lists the missing events that could explain a contradiction of unknown cause: a vote, a proposal
 * or a promise at any node. Only the kinds of event that the header declares fully logged are
 * listed. Votes are also listed if the checker had to infer which votes the promises reported.
 */
export const anyCompleteEvent = ({ header, hasInferredReports }: CompiledTrace): Prerequisite[] =>
  (['accepted', 'accept', 'promise'] as TraceEvent['kind'][])
    .filter(
      (kind) =>
        header.complete.includes(kind) || (kind === 'accepted' && hasInferredReports === true),
    )
    .map((kind) => ({
      kind,
      isApproximate: true,
      changesReport: kind === 'accepted',
      nodes: header.nodes
        .filter(({ roles }) => roles.includes(kind === 'accept' ? 'leader' : 'acceptor'))
        .map(({ id }) => id),
      suffices: (nodes, withUnknownMember) => nodes.length > 0 || withUnknownMember,
    }));
