/**
 * Determines the blind spots of the input: the parts of a run that its log files do not show. See
 * spec/evidence.md.
 */
import type { MapProvenance } from '../../trace/provenance.js';
import { provenanceOf } from '../../trace/provenance.js';
import type { BallotToken, TraceHeader } from '../../trace/wire/wire.js';
import type { LogStart } from './log-start.js';
import { HIGHEST_INITIAL_NUMBER } from './opening.js';
import type { Gap } from './survey.js';
import { Survey } from './survey.js';
import type { BlindSpot, GapCause, Trust } from './types.js';
import type { Trace } from '../../trace/trace.js';

/**
 * The unit in which a protocol family measures a run's progress. A single-decree run has no such
 * unit.
 */
export type ProgressUnit = 'slot' | 'ballot' | 'none';

/** The kinds of event that other events depend on. */
const PREREQUISITE_KINDS = ['prepare', 'promise', 'accept', 'accepted', 'propose'] as const;

/**
 * The number of slots that a leader may have in progress at once. Nothing in a trace marks a
 * message as a first copy, so without this bound no missing vote after an open start is definite.
 */
const MAX_SLOTS_IN_PROGRESS = 256;

const hasStartingPoint = ({ firstSlot, firstBallot }: LogStart): boolean =>
  firstSlot !== undefined || firstBallot !== undefined;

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
    if (this.hasClosedEnd(node) && !hasStartingPoint(start))
      return this.startsWithPoint.some((other) => this.isOpen(other)) ? start : undefined;
    return this.isOpen(start) ? start : undefined;
  }

  private isOpen(start: LogStart): boolean {
    return this.isMidRun(start) || this.isUnclear(start);
  }

  private get startsWithPoint(): LogStart[] {
    return [...this.survey.nodes.values()].map(({ start }) => start).filter(hasStartingPoint);
  }

  /**
   * Returns true if the node's missing events from before its open start may be excused, so that
   * the trace can still conform.
   */
  excusesStartOf(node: string): boolean {
    const start = this.openStartOf(node);
    if (start === undefined || !this.isMidRun(start)) return false;
    // Counted files that otherwise begin with the run more likely had a node that was cut off.
    return this.isTotalOrder || !this.hasClosedEnd(node) || this.startsInMidRun;
  }

  /** Returns true if the first slot or ballot of a log file is not the first of a run. */
  private isMidRun(start: LogStart): boolean {
    const { firstSlot, firstBallot, lastInProgressSlot = 0, opening } = start;
    switch (this.unit) {
      case 'slot':
        if (opening.showsRunStart && this.isFirstReportTrusted) return false;
        if (firstSlot === undefined || firstSlot > HIGHEST_INITIAL_NUMBER) return true;
        // In total order, the first vote or proposal shows how far the cluster is. One node's
        // first vote does not, because the node may have been cut off until then.
        return this.isTotalOrder && opening.skipsAhead && lastInProgressSlot > firstSlot + 1;
      case 'ballot': {
        const { lowestBallot, isInitialBallot, compareBallots } = this.survey;
        // A trace with only client events has no ballots, so it is taken to start at the beginning
        // of the run.
        if (firstBallot === undefined) return lowestBallot !== undefined;
        if (opening.showsRunStart && this.isFirstReportTrusted) return false;
        return !isInitialBallot(firstBallot) || compareBallots(lowestBallot!, firstBallot) < 0;
      }
      case 'none':
        return this.provenance !== undefined;
    }
  }

  /** False for a system that is read through a map, which may clear its votes after a decision. */
  private get isFirstReportTrusted(): boolean {
    return this.provenance === undefined;
  }

  /** Returns true if a log file begins with the first slot, but shows signs of an earlier history. */
  private isUnclear(start: LogStart): boolean {
    if (this.unit !== 'slot') return false;
    const { opening, firstAcceptorBallot } = start;
    if (opening.skipsAhead || (!this.isTotalOrder && this.startsInMidRun)) return true;
    const olderBallot = this.survey.lowestBallotAfterFirstSlot;
    if (opening.showsRunStart || olderBallot === undefined) return false;
    return (
      firstAcceptorBallot !== undefined &&
      this.survey.compareBallots(olderBallot, firstAcceptorBallot) < 0
    );
  }

  /** True if most acceptors' log files start in mid-run, which shows that the files were cut. */
  private get startsInMidRun(): boolean {
    const starts = this.header.nodes.flatMap(({ id, roles }) =>
      roles.includes('acceptor') ? (this.survey.nodes.get(id)?.start ?? []) : [],
    );
    const midRunStarts = starts.filter((start) => this.isMidRun(start) || start.opening.skipsAhead);
    return midRunStarts.length > starts.length / 2;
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
      !this.isTotalOrder && !this.isStartDeclared && (this.doubtsRunStart || this.startsInMidRun)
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
    const { lastInProgressSlot, firstBallot } = this.openStartOf(node)!;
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
