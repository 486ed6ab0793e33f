/**
 * Determines the blind spots of the input: the parts of a run that its log files do not show. See
 * spec/evidence.md.
 */
import type { MapProvenance } from '../../trace/provenance.js';
import { provenanceOf } from '../../trace/provenance.js';
import type { BallotToken, TraceHeader } from '../../trace/wire/wire.js';
import type { LogStart } from './log-start.js';
import type { Gap } from './survey.js';
import { Survey } from './survey.js';
import type { BlindSpot, GapCause, Trust } from './types.js';
import type { Trace } from '../../trace/trace.js';

/**
 * The unit in which a protocol family measures a run's progress. A single-decree run has no such
 * unit.
 */
export type ProgressUnit = 'slot' | 'ballot' | 'none';

/** Implementations number their slots and ballots from 0 or from 1. */
const HIGHEST_INITIAL_NUMBER = 1;

/** The kinds of event that other events depend on. */
const PREREQUISITE_KINDS = ['prepare', 'promise', 'accept', 'accepted', 'propose'] as const;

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
   * The nodes whose log files are known to cover the whole run, because the header gives an event
   * count or the input is trusted to be complete.
   */
  private fullyCoveredNodes: Set<string> | 'all';

  constructor(
    readonly header: TraceHeader,
    readonly trust: Trust,
    readonly unit: ProgressUnit,
  ) {
    this.survey = new Survey(header);
    this.provenance = provenanceOf(header);
    this.isTotalOrder = header.order === 'total' && header.linearized !== true;
    const hasEventCount = header.order === 'total' && header.events !== undefined;
    this.fullyCoveredNodes =
      trust !== 'log' || (hasEventCount && !('x-open-ended' in header)) ? 'all' : new Set();
  }

  /**
   * Registers one log file of a run that is split across files, and the nodes that have events in
   * that file.
   */
  addLogFile({ file, header }: Pick<Trace, 'file' | 'header'>, nodes: readonly string[]): void {
    this.files.add(file);
    if (header.events === undefined || this.fullyCoveredNodes === 'all') return;
    if (nodes.length > 1) this.fullyCoveredNodes = 'all';
    else for (const node of nodes) this.fullyCoveredNodes.add(node);
  }

  private coversWholeRun(node: string): boolean {
    return this.fullyCoveredNodes === 'all' || this.fullyCoveredNodes.has(node);
  }

  /** True if the input may be missing events of a kind that its header declares fully logged. */
  get mayLackEvents(): boolean {
    return this.trust === 'log' || this.survey.hasGaps;
  }

  /** Returns the start of the node's log file if the node may have been running before it. */
  openStartOf(node: string): LogStart | undefined {
    if (this.coversWholeRun(node) || this.header.since !== undefined) return undefined;
    const start = this.isTotalOrder ? this.survey.traceStart : this.survey.nodes.get(node)?.start;
    return start !== undefined && this.isMidRun(start) ? start : undefined;
  }

  private isMidRun({ firstSlot, firstBallot }: LogStart): boolean {
    switch (this.unit) {
      case 'slot':
        return firstSlot === undefined || firstSlot > HIGHEST_INITIAL_NUMBER;
      case 'ballot':
        // A trace with only client events has no ballots, so it is taken to start at the beginning
        // of the run.
        if (firstBallot === undefined) return this.survey.traceStart.firstBallot !== undefined;
        return !this.isInitialBallot(firstBallot);
      case 'none':
        return this.provenance !== undefined;
    }
  }

  private isInitialBallot(ballot: BallotToken): boolean {
    const { ballots } = this.header;
    if (ballots.kind !== 'list')
      return Number(Array.isArray(ballot) ? ballot[0] : ballot) <= HIGHEST_INITIAL_NUMBER;
    // For log files converted by a log map, the header lists only the ballots that were seen, so
    // its first ballot need not be the run's first ballot.
    return this.provenance === undefined && ballots.order[0] === ballot;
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

  hasOpenEnd(node: string): boolean {
    return !this.isTotalOrder && !this.coversWholeRun(node) && this.survey.nodes.has(node);
  }

  gapsOf(node: string): readonly Gap[] {
    return this.survey.nodes.get(node)?.gaps ?? [];
  }

  isAbsent(node: string): boolean {
    return !this.coversWholeRun(node) && !this.survey.nodes.has(node);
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
