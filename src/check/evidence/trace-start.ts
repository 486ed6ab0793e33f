/** The rule for a trace that may start in mid-run. See "The start of a trace" in spec/evidence.md. */

import { provenanceOf } from '../../trace/provenance.js';
import { isMultiPaxos } from '../../trace/wire/profiles.js';
import type { TraceHeader } from '../../trace/wire/wire.js';
import type { LogStart } from './log-start.js';
import { HIGHEST_INITIAL_NUMBER } from './opening.js';
import type { Survey } from './survey.js';

/** The unit in which a protocol family measures progress. A single-decree run has none. */
export type ProgressUnit = 'slot' | 'ballot' | 'none';

/**
 * Where a trace, or one node's part of it, begins. Nothing precedes a `whole` start. What precedes a
 * `cut` is excused up to a boundary. What may precede an `unknown` one prevents both blame and a pass.
 */
export interface Start {
  readonly kind: 'whole' | 'cut' | 'unknown';
  /** A trace that is only `assumed` to be whole goes on long enough to be a window of a run. */
  readonly reason:
    | 'declared'
    | 'one-slot'
    | 'assumed'
    | 'late-trace'
    | 'late-file'
    | 'no-election'
    | 'supposed';
  /** The first events of a node that has any, unless its start is whole. */
  readonly firstEvents?: LogStart | undefined;
}

/** Classifies the starts by the events that the survey has seen. Make a new one when it sees more. */
export class TraceStart {
  readonly ofTrace: Start;

  constructor(
    private readonly header: TraceHeader,
    private readonly survey: Survey,
    private readonly unit: ProgressUnit,
    private readonly isTotalOrder: boolean,
    private readonly since: number | undefined,
    supposesCut: boolean,
  ) {
    if (since === 0) this.ofTrace = { kind: 'whole', reason: 'declared' };
    else if (this.showsLateStart())
      this.ofTrace = { kind: unit === 'slot' ? 'cut' : 'unknown', reason: 'late-trace' };
    else if (supposesCut) this.ofTrace = { kind: 'unknown', reason: 'supposed' };
    else this.ofTrace = { kind: 'whole', reason: this.goesOn ? 'assumed' : 'one-slot' };
  }

  /** The first row that applies decides. `isCounted` says that the node's file has an event count. */
  ofNode(firstEvents: LogStart | undefined, isCounted: boolean): Start {
    const { ofTrace } = this;
    if (ofTrace.kind === 'cut') return { ...ofTrace, firstEvents };
    if (firstEvents === undefined || (ofTrace.kind === 'whole' && this.since !== undefined))
      return { ...ofTrace, kind: 'whole' };
    const isBeyondFirst = this.isBeyondFirstSlot(firstEvents);
    if (isBeyondFirst && (!isCounted || ofTrace.reason === 'late-trace'))
      return { kind: 'cut', reason: 'late-file', firstEvents };
    if (ofTrace.kind === 'unknown') return { ...ofTrace, firstEvents };
    // Beside a file that begins with the run, a counted one may be that of a partitioned node.
    if (isBeyondFirst && firstEvents.hasStartingPoint)
      return { kind: 'unknown', reason: 'late-file', firstEvents };
    if (ofTrace.reason === 'assumed' && this.missesElection(firstEvents))
      return { kind: 'unknown', reason: 'no-election', firstEvents };
    return ofTrace;
  }

  /** The starts of the nodes' traces, or the one start that they share in total order. */
  get logStarts(): LogStart[] {
    const { traceStart, nodes } = this.survey;
    return this.isTotalOrder ? [traceStart] : Array.from(nodes.values(), ({ start }) => start);
  }

  /** True if the whole trace starts in mid-run, which no trace of a whole run seems to do. */
  private showsLateStart(): boolean {
    const { since } = this.header;
    // A whole run may declare `since: 1`, so then only a missing election shows a cut.
    if (since !== undefined) return Number(since) > (this.lacksElection ? 0 : 1);
    const starts = this.logStarts.filter(({ hasStartingPoint }) => hasStartingPoint);
    if (!this.lacksElection && starts.some(({ opening }) => opening.proposesFirstSlot))
      return false;
    if (starts.length > 0 && starts.every((start) => this.isBeyondFirstSlot(start))) return true;
    // A replay or a delayed message may name the first slot at any time.
    const firstProposedSlots = starts.flatMap(({ firstProposedSlot }) => firstProposedSlot ?? []);
    return (
      this.header.complete.includes('accept') &&
      firstProposedSlots.length > 0 &&
      Math.min(...firstProposedSlots) > HIGHEST_INITIAL_NUMBER + 1 &&
      !this.showsFirstElection
    );
  }

  /** Returns true if the events begin beyond the first slot or ballot of a run. */
  private isBeyondFirstSlot(start: LogStart): boolean {
    if (this.joinsLoggedRun(start)) return false;
    const { firstSlot = Infinity, firstBallot, isFresh } = start;
    const { lowestBallot, isInitialBallot, compareBallots } = this.survey;
    // A system that is read through a map may clear its votes after a decision.
    const isMapped = provenanceOf(this.header) !== undefined;
    if (this.unit === 'none') return isMapped;
    const hadNoVotes =
      !isMapped && (this.isTotalOrder ? this.areMostFresh : isFresh && !this.mayFollowTrim);
    if (this.unit === 'slot') return !hadNoVotes && firstSlot > HIGHEST_INITIAL_NUMBER;
    // A register's first phase 1 may be cut off before any vote, unless the events are counted.
    if (lowestBallot === undefined || (hadNoVotes && this.header.events !== undefined))
      return false;
    if (firstBallot === undefined) return true;
    return !isInitialBallot(firstBallot) || compareBallots(lowestBallot, firstBallot) < 0;
  }

  /** Returns true if the events begin in the first slot, but not as those of a run do. */
  private missesElection(start: LogStart): boolean {
    const { opening, isFresh, initialKind } = start;
    if (this.joinsLoggedRun(start)) return false;
    if (this.lacksPartOfElection(start)) return true;
    const joinsElection = this.isTotalOrder || isFresh || initialKind !== undefined;
    if (this.showsFirstElection)
      return !joinsElection && (opening.skipsAhead || this.missesFirstBallot(start));
    return opening.skipsAhead || this.header.complete.includes('promise');
  }

  private missesFirstBallot({ firstAcceptorBallot }: LogStart): boolean {
    const { lowestBallot, compareBallots } = this.survey;
    if (lowestBallot === undefined || firstAcceptorBallot === undefined) return false;
    const logsPromises = this.header.complete.includes('promise');
    return logsPromises && compareBallots(lowestBallot, firstAcceptorBallot) < 0;
  }

  /** A cut may remove the leader's part of the first election and leave the empty promises. */
  private lacksPartOfElection({ beginsAsLeader, firstKind, lacksPrepare }: LogStart): boolean {
    const { complete } = this.header;
    if (this.isTotalOrder) return lacksPrepare && complete.includes('prepare');
    const logsPhase1 = complete.includes('prepare') || complete.includes('promise');
    return beginsAsLeader && logsPhase1 && !this.beginsElection(firstKind);
  }

  /** A new member's first entries say when it joined, not when its logging began. */
  private joinsLoggedRun({ joinsLater }: LogStart): boolean {
    return (
      joinsLater &&
      !this.isTotalOrder &&
      !isMultiPaxos(this.header) &&
      this.logStarts.some(({ firstProposedSlot }) => firstProposedSlot === 0)
    );
  }

  /** False for a trace that stays in its first slot, unless it begins among later elections. */
  private get goesOn(): boolean {
    if (this.continuesAfter(HIGHEST_INITIAL_NUMBER)) return true;
    const { lowestBallot, isInitialBallot } = this.survey;
    if (this.unit !== 'slot' || lowestBallot === undefined) return false;
    return !isInitialBallot(lowestBallot) && !this.showsFirstElection;
  }

  continuesAfter(slot: number): boolean {
    return this.unit === 'slot' && this.logStarts.some(({ opening }) => opening.highestSlot > slot);
  }

  get showsFirstElection(): boolean {
    return (
      this.areMostFresh ||
      this.logStarts.some(({ initialKind }) => this.beginsElection(initialKind))
    );
  }

  get lacksElection(): boolean {
    const hasElection = this.logStarts.some(({ firstKind }) => this.beginsElection(firstKind));
    return !hasElection && this.header.complete.includes('promise');
  }

  private beginsElection(kind: string | undefined): boolean {
    return kind === 'prepare' || (kind === 'promise' && !this.header.complete.includes('prepare'));
  }

  /**
   * True if the first promises may be empty because their votes were trimmed: a Multi-Paxos trace
   * begins beyond the first ballot and slot, in a slot that it does not propose first.
   */
  get mayFollowTrim(): boolean {
    if (!isMultiPaxos(this.header)) return false;
    const starts = this.logStarts;
    const isInitial = ({ firstBallot, opening }: LogStart): boolean =>
      opening.proposesFirstSlot ||
      (firstBallot !== undefined && this.survey.isInitialBallot(firstBallot));
    if (starts.some(isInitial)) return false;
    const lowestSlot = Math.min(...starts.map(({ firstSlot = Infinity }) => firstSlot));
    const lowestUnproposedSlot = Math.min(
      ...starts.map(({ firstSlot = Infinity, firstProposedSlot }) =>
        firstSlot === firstProposedSlot ? Infinity : firstSlot,
      ),
    );
    return (
      lowestSlot > HIGHEST_INITIAL_NUMBER &&
      lowestUnproposedSlot < Infinity &&
      starts.every(({ firstProposedSlot }) => firstProposedSlot !== lowestUnproposedSlot)
    );
  }

  private get areMostFresh(): boolean {
    if (this.mayFollowTrim) return false;
    const { acceptors, nodes } = this.survey;
    const freshCount = acceptors.filter((id) => nodes.get(id)?.start.isFresh).length;
    // If members change, a majority of the header's nodes may never have been voters.
    return this.header.activation === undefined
      ? freshCount > acceptors.length / 2
      : freshCount === acceptors.length;
  }
}
