/**
 * Determines the blind spots of the input: the parts of a run that its log files do not show. See
 * spec/evidence.md.
 */
import type { MapProvenance } from '../../trace/provenance.js';
import { provenanceOf } from '../../trace/provenance.js';
import type { BallotToken, TraceHeader } from '../../trace/wire/wire.js';
import type { LogStart } from './log-start.js';
import type { ProgressUnit } from './start-signs.js';
import { hasStartingPoint, StartSigns } from './start-signs.js';
import type { Gap } from './survey.js';
import { Survey } from './survey.js';
import type { BlindSpot, GapCause, Trust } from './types.js';
import type { Trace } from '../../trace/trace.js';

/** The kinds of event that other events depend on. */
const PREREQUISITE_KINDS = ['prepare', 'promise', 'accept', 'accepted', 'propose'] as const;

/**
 * The number of slots that a leader may have in progress at once. Nothing in a trace marks a
 * message as a first copy, so without this bound no missing vote after an open start is definite.
 */
const MAX_SLOTS_IN_PROGRESS = 256;

const GAP_CAUSES: readonly GapCause[] = ['lost', 'unreadable', 'join'];

/**
 * Answers questions about which parts of a run the log files do not show, based on the events that
 * `survey` has seen so far.
 */
export class BlindSpots {
  readonly survey: Survey;
  readonly provenance: MapProvenance | undefined;
  /** The files of a run that is split across several files. */
  readonly files = new Set<string>();
  /**
   * True if the trace records the real order of events across nodes, rather than a reconstructed
   * order.
   */
  readonly isTotalOrder: boolean;
  /**
   * The nodes whose log files are known to reach the end of the run, because the header gives an
   * event count or the input is trusted to be complete. A count says nothing about the start.
   */
  private nodesWithClosedEnd: Set<string> | 'all';
  private readonly startSigns: StartSigns;
  private readonly nodesBlamedForRunStart = new Set<string>();
  /** True only during `testRunStartAssumption`. */
  private doubtsRunStart = false;

  constructor(
    readonly header: TraceHeader,
    readonly trust: Trust,
    readonly unit: ProgressUnit,
  ) {
    this.survey = new Survey(header);
    this.provenance = provenanceOf(header);
    this.isTotalOrder = header.order === 'total' && header.linearized !== true;
    this.startSigns = new StartSigns(header, this.survey, unit, this.isTotalOrder);
    const hasEventCount = header.order === 'total' && header.events !== undefined;
    this.nodesWithClosedEnd =
      trust !== 'log' || (hasEventCount && !('x-open-ended' in header)) ? 'all' : new Set();
  }

  /**
   * Registers one log file of a run that is split across files, and the nodes that have events in
   * that file.
   */
  addLogFile({ file, header }: Pick<Trace, 'file' | 'header'>, nodes: readonly string[]): void {
    this.files.add(file);
    if (header.events === undefined || this.nodesWithClosedEnd === 'all') return;
    if (nodes.length > 1) this.nodesWithClosedEnd = 'all';
    else for (const node of nodes) this.nodesWithClosedEnd.add(node);
  }

  private hasClosedEnd(node: string): boolean {
    return this.nodesWithClosedEnd === 'all' || this.nodesWithClosedEnd.has(node);
  }

  /** True if the input may be missing events of a kind that its header declares fully logged. */
  get mayLackEvents(): boolean {
    return this.trust === 'log' || this.survey.hasGaps;
  }

  private get isStartDeclared(): boolean {
    return this.trust !== 'log' || this.header.since !== undefined;
  }

  private logStartOf(node: string): LogStart | undefined {
    return this.isTotalOrder ? this.survey.traceStart : this.survey.nodes.get(node)?.start;
  }

  /** Returns the start of the node's log file if the node may have been running before it. */
  openStartOf(node: string): LogStart | undefined {
    const start = this.isStartDeclared ? undefined : this.logStartOf(node);
    if (start === undefined) return undefined;
    if (this.doubtsRunStart) return start;
    // A client's events show no starting point, so its counted file starts where the others do.
    const followsOthers = this.hasClosedEnd(node) && !hasStartingPoint(start);
    const isOpen = followsOthers ? this.startSigns.isAnyOpen : this.startSigns.isOpen(start);
    return isOpen ? start : undefined;
  }

  /**
   * Returns true if the node's log file may have been cut although it begins with the first slot,
   * because another node's has an open start. A new leader may propose the first slots again.
   */
  mayShareOpenStart(node: string): boolean {
    if (this.isStartDeclared || this.isTotalOrder) return false;
    return this.logStartOf(node)?.opening.showsRunStart === false && this.startSigns.isAnyOpen;
  }

  /**
   * Returns true if the node's missing events from before its open start may be excused, so that
   * the trace can still conform.
   */
  excusesStartOf(node: string): boolean {
    const start = this.openStartOf(node);
    if (start === undefined || !this.startSigns.isMidRun(start)) return false;
    // If the other counted files begin with the run, this node may only have been partitioned.
    return this.isTotalOrder || !this.hasClosedEnd(node) || this.startSigns.areMostMidRun;
  }

  /**
   * Tests whether a violation by the node depends on the assumption that the trace begins with the
   * run. It does if `isExplained` holds while every start that the user did not declare is open.
   */
  testRunStartAssumption(node: string, isExplained: () => boolean): void {
    if (this.isStartDeclared || this.nodesBlamedForRunStart.has(node)) return;
    this.doubtsRunStart = true;
    if (isExplained()) this.nodesBlamedForRunStart.add(node);
    this.doubtsRunStart = false;
  }

  assumesRunStart(node: string): boolean {
    return this.nodesBlamedForRunStart.has(node);
  }

  private get midRunLogStarts(): LogStart[] {
    return this.header.nodes.flatMap(({ id }) => this.openStartOf(id) ?? []);
  }

  /**
   * The highest starting slot among the log files that may start in mid-run, or -1 if there is
   * none.
   */
  get latestSlot(): number {
    return Math.max(
      -1,
      ...this.midRunLogStarts.map(({ lastInProgressSlot = -1 }) => lastInProgressSlot),
    );
  }

  /**
   * The highest starting ballot among the log files that may start in mid-run, or undefined if
   * there is none.
   */
  get latestBallot(): BallotToken | undefined {
    return this.midRunLogStarts
      .flatMap(({ firstBallot, firstAcceptorBallot }) => [firstBallot, firstAcceptorBallot])
      .filter((ballot) => ballot !== undefined)
      .sort(this.survey.compareBallots)
      .at(-1);
  }

  /** Returns true if the acceptor's first promise shows that it cast no vote before its log file. */
  hadNeverVoted(node: string): boolean {
    const opening = this.survey.nodes.get(node)?.start.opening;
    return this.unit === 'slot' && opening?.acceptorsWithoutVotes.has(node) === true;
  }

  /** Returns true if a leader may have proposed in the slot before a log file's open start. */
  mayHaveBeenInProgress(slot: number): boolean {
    return this.midRunLogStarts.some(
      ({ firstActiveSlot, opening }) =>
        slot <= Math.max(firstActiveSlot, opening.highestSlot) + MAX_SLOTS_IN_PROGRESS,
    );
  }

  /** Lists where a `trim` event of the node may be missing, if the trace shows that nodes trim. */
  placesOfUnloggedTrim(node: string): BlindSpot[] {
    if (this.trust !== 'log' || !this.survey.showsTrimming) return [];
    if (!this.header.complete.includes('trim'))
      return [{ kind: 'inferred-events', eventKinds: ['trim'] }];
    if (this.isLossy) return [{ kind: 'lossy' }];
    const openStart = this.openStartOf(node) === undefined ? [] : [this.describeOpenStart(node)];
    return [...openStart, ...this.describeGaps(node)];
  }

  hasOpenEnd(node: string): boolean {
    return !this.isTotalOrder && !this.hasClosedEnd(node) && this.survey.nodes.has(node);
  }

  gapsOf(node: string): readonly Gap[] {
    return this.survey.nodes.get(node)?.gaps ?? [];
  }

  isAbsent(node: string): boolean {
    if (this.survey.nodes.has(node)) return false;
    if (!this.hasClosedEnd(node)) return true;
    // The node has no events in the counted file, but it may have had some before the file starts.
    return (
      !this.isTotalOrder &&
      !this.isStartDeclared &&
      (this.doubtsRunStart || this.startSigns.areMostMidRun)
    );
  }

  /** True if the cluster may have a member that no log mentions. */
  get mayHaveUnknownMember(): boolean {
    const isInferred = this.trust === 'log' && this.provenance?.hasInferredMembers === true;
    return isInferred && !this.isTotalOrder && this.header.quorums.kind === 'majority';
  }

  get isLossy(): boolean {
    return this.trust === 'log' && this.provenance?.isLossy === true;
  }

  /**
   * The kinds of event that never occur in the input, although other events depend on them and the
   * header declares them fully logged.
   */
  get unloggedKinds(): string[] {
    const { complete } = this.header;
    return PREREQUISITE_KINDS.filter(
      (kind) => complete.includes(kind) && !this.survey.kinds.has(kind),
    );
  }

  isNeverLogged(kind: string): boolean {
    return this.trust === 'log' && this.unloggedKinds.includes(kind);
  }

  describeOpenStart(node: string): BlindSpot {
    const { lastInProgressSlot, firstBallot } = this.logStartOf(node)!;
    const startPosition = this.unit === 'slot' ? lastInProgressSlot : firstBallot;
    return {
      kind: 'open-start',
      node,
      ...(startPosition !== undefined && { beginning: String(startPosition) }),
    };
  }

  describeGaps(node: string, gaps = this.gapsOf(node)): BlindSpot[] {
    return GAP_CAUSES.flatMap((cause) => {
      const count = gaps.filter((gap) => gap.cause === cause).length;
      return count === 0 ? [] : [{ kind: 'gap' as const, node, cause, count }];
    });
  }

  /**
   * Lists all parts of the run that the input does not show. `inferredKinds` are the kinds of event
   * that the checker infers because they are not fully logged.
   */
  describe(inferredKinds: readonly string[]): BlindSpot[] {
    const spots: BlindSpot[] = [];
    for (const { id: node, roles } of this.header.nodes) {
      if (this.isAbsent(node)) {
        if (roles.some((role) => role !== 'learner')) spots.push({ kind: 'absent-member', node });
        continue;
      }
      if (this.survey.nodes.has(node) && this.openStartOf(node) !== undefined)
        spots.push(this.describeOpenStart(node));
      spots.push(...this.describeGaps(node));
      if (this.hasOpenEnd(node)) spots.push({ kind: 'open-end', node });
    }
    if (this.mayHaveUnknownMember) spots.push({ kind: 'unknown-member' });
    if (this.isLossy) spots.push({ kind: 'lossy' });
    if (this.trust === 'log')
      for (const eventKind of this.unloggedKinds) spots.push({ kind: 'never-logged', eventKind });
    if (inferredKinds.length > 0)
      spots.push({ kind: 'inferred-events', eventKinds: inferredKinds });
    return spots;
  }
}
