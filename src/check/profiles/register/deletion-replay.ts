/** Applies `mayDeleteVote` to the events of a register, allowing for votes that were not logged. */

import {
  type AcceptorView,
  type DeletionContext,
  type ValueReport,
  laggingAcceptors,
  mayDeleteVote,
} from '../../../../model/deletion/guard.js';
import { type FailedConjunct, allows, blockedBy } from '../../../../model/guard.js';
import { type Ballot, NO_BALLOT } from '../../../../model/types.js';
import type { TracedEvent } from '../../../trace/trace.js';
import { canonicalJson } from '../../../trace/wire/values.js';
import type { TraceEvent, TraceHeader } from '../../../trace/wire/wire.js';
import type { BlindSpots } from '../../evidence/blind-spots.js';
import { type Resolution, resolveFinding } from '../../evidence/resolution.js';
import type { CompiledTrace } from '../../rules/compile.js';
import { isNoBallot } from '../../rules/symbol-table.js';
import { votesOf } from '../../single-decree/partial-events.js';

/** Why a deletion is not allowed, and the blind spots that may hold the votes that it lacks. */
export interface Objection {
  readonly blocked: FailedConjunct[];
  readonly resolution?: Resolution | undefined;
}

interface Judgement {
  readonly tombstone?: Ballot;
  readonly objection?: Objection;
}

interface AcceptorRecord extends AcceptorView {
  promised: Ballot;
  voted: Ballot;
  valueBallot: Ballot;
  pendingReports: ValueReport[];
  hasCrashed: boolean;
  lastReport?: ValueReport;
  /** The highest ballot to which the acceptor has reported its votes. */
  reportedTo: Ballot;
  /** The votes that the acceptor will show, the next one last. A state has no `ballot` limit. */
  readonly comingReports: ValueReport[];
  lastEvent?: TraceEvent;
  hasEnded: boolean;
}

export const showsNoVote = (event: TraceEvent): boolean =>
  'votes' in event && event.votes.length === 0;

/** Returns a test for the value that deletes the key, which is the initial value. */
export function isTombstoneIn({ initial = null }: TraceHeader): (value: unknown) => boolean {
  const text = canonicalJson(initial);
  return (value) => (typeof value === 'object' ? canonicalJson(value) === text : value === initial);
}

/** Tracks what `mayDeleteVote` needs to know about the acceptors, event by event. */
export class DeletionReplay {
  private readonly acceptors: AcceptorRecord[];
  /** By ballot: whether it proposes only the tombstone. Absent if no value is logged. */
  private readonly isTombstone: (boolean | undefined)[] = [];
  /** By ballot: the highest lower ballot that may have another value. */
  private readonly lastValueBallots: Ballot[] = [NO_BALLOT];
  private readonly proposalByBallot = new Map<Ballot, TracedEvent>();
  private readonly proposedBallots = new Set<Ballot>();
  /** By ballot: the highest ballot up to it that proposes the tombstone. */
  private readonly lastTombstones: Ballot[] = [NO_BALLOT];
  private latestProposal = NO_BALLOT;
  /** True if the order of the lines is the real order of all events. */
  readonly isInOrder: boolean;

  constructor(
    private readonly symbols: CompiledTrace,
    private readonly blindSpots: BlindSpots,
  ) {
    this.acceptors = symbols.acceptors.map(() => ({
      promised: NO_BALLOT,
      voted: NO_BALLOT,
      valueBallot: NO_BALLOT,
      pendingReports: [],
      reportedTo: NO_BALLOT,
      hasCrashed: false,
      comingReports: [],
      hasEnded: true,
    }));
    this.isInOrder = symbols.header.order === 'total' && symbols.header.linearized !== true;
    const isInitial = isTombstoneIn(symbols.header);
    const startedBallots = new Set<Ballot>();
    for (const traced of [...symbols.trace.events].reverse()) {
      const { event } = traced;
      if (event.kind === 'promise') startedBallots.add(symbols.rankOf(event.ballot));
      if (event.kind === 'accept') this.proposalByBallot.set(symbols.rankOf(event.ballot), traced);
      for (const { ballot, value } of votesOf(event)) {
        const rank = symbols.rankOf(ballot);
        startedBallots.add(rank);
        if (value !== undefined)
          this.isTombstone[rank] = this.isTombstone[rank] !== false && isInitial(value);
      }
      const acceptor = this.recordOf(event);
      if (acceptor === undefined) continue;
      if (event.kind !== 'lost') acceptor.lastEvent ??= event;
      acceptor.hasEnded = acceptor.lastEvent === undefined;
      const reported = this.shownVote(event);
      const ballot = event.kind === 'promise' ? symbols.rankOf(event.ballot) : Infinity;
      if (reported !== NO_BALLOT) acceptor.comingReports.push({ ballot, reported });
    }
    for (let ballot = 1; ballot <= symbols.ballots; ballot++) {
      const hasValueBelow = startedBallots.has(ballot - 1) && this.isTombstone[ballot - 1] !== true;
      this.lastValueBallots.push(hasValueBelow ? ballot - 1 : this.lastValueBallots.at(-1)!);
      this.lastTombstones.push(
        this.isTombstone[ballot] === true ? ballot : this.lastTombstones.at(-1)!,
      );
    }
  }

  private recordOf({ at }: TraceEvent): AcceptorRecord | undefined {
    return this.acceptors[this.symbols.acceptors.indexOf(at)];
  }

  /**
   * If the highest vote of the event's acceptor is a tombstone, returns the ballot of the value that
   * the tombstone replaced.
   */
  replacedBallotAt(event: TraceEvent): Ballot | undefined {
    const voted = this.recordOf(event)?.voted ?? NO_BALLOT;
    return this.isTombstone[voted] === true ? this.lastValueBallots[voted] : undefined;
  }

  private ifValue(ballot: Ballot): Ballot {
    return this.isTombstone[ballot] === true ? NO_BALLOT : ballot;
  }

  /** Returns the ballot of the highest vote in a promise, restart or state. */
  private shownVote(event: TraceEvent): Ballot {
    const votes = 'votes' in event ? votesOf(event) : [];
    return Math.max(NO_BALLOT, ...votes.map(({ ballot }) => this.symbols.rankOf(ballot)));
  }

  /** Returns the promise in a restart or state, if it is logged. */
  private shownPromise(event: TraceEvent): Ballot | undefined {
    const { rankOf, header } = this.symbols;
    if ('promised' in event) return isNoBallot(event.promised) ? NO_BALLOT : rankOf(event.promised);
    return event.kind === 'restart' && header.durable === 'none' ? NO_BALLOT : undefined;
  }

  /** Describes the deletion of the vote in `ballot`, if the event shows that the vote is gone. */
  private deletionIn(
    event: TraceEvent,
    ballot = this.recordOf(event)?.voted,
  ): DeletionContext | undefined {
    if (!showsNoVote(event) || ballot === undefined || ballot === NO_BALLOT) return undefined;
    const promised = Math.max(this.recordOf(event)!.promised, ballot);
    const isBelowVote = event.kind === 'promise' && this.symbols.rankOf(event.ballot) < ballot;
    return {
      ballot,
      isTombstone: this.isTombstone[ballot] === true,
      promised,
      keptPromise: isBelowVote ? NO_BALLOT : (this.shownPromise(event) ?? promised),
      lastValueBallot: this.lastValueBallots[ballot]!,
      acceptors: this.acceptors,
    };
  }

  /** Describes the deletion of a later tombstone, if the acceptor's vote for it may be unlogged. */
  private unloggedDeletionIn(event: TraceEvent, canWait = false): DeletionContext | undefined {
    const acceptor = this.recordOf(event);
    if (acceptor === undefined || !showsNoVote(event)) return undefined;
    const { rankOf, isComplete } = this.symbols;
    if (isComplete('accepted') && acceptor.valueBallot === NO_BALLOT) return undefined;
    const highestPossibleVote =
      event.kind === 'promise'
        ? rankOf(event.ballot) - 1
        : (this.shownPromise(event) ?? Math.max(acceptor.promised, this.latestProposal));
    let ballot =
      this.lastTombstones[
        Math.min(highestPossibleVote, this.isInOrder ? this.latestProposal : Infinity)
      ]!;
    while (this.precedesOwnProposal(event, ballot) || (!canWait && this.isProposedLater(ballot)))
      ballot = this.lastTombstones[ballot - 1]!;
    return ballot > acceptor.voted && ballot >= acceptor.reportedTo
      ? this.deletionIn(event, ballot)
      : undefined;
  }

  /** In per-node order, no interleaving puts a node's vote before its own proposal. */
  private precedesOwnProposal({ at, i = Infinity }: TraceEvent, ballot: Ballot): boolean {
    const proposal = this.proposalByBallot.get(ballot)?.event;
    return !this.isInOrder && proposal?.at === at && i < (proposal.i ?? 0);
  }

  private isProposedLater(ballot: Ballot): boolean {
    return this.proposalByBallot.has(ballot) && !this.proposedBallots.has(ballot);
  }

  /** Returns true for a deletion that further events of other nodes may yet allow. */
  readonly mustWait = (event: TraceEvent): boolean => {
    const context = this.unloggedDeletionIn(event, true) ?? this.deletionIn(event);
    return (
      context?.isTombstone === true &&
      (this.isProposedLater(context.ballot) || !allows(mayDeleteVote, context))
    );
  };

  /** Returns the tombstone that the event may be assumed to show, and any objection to that. */
  judge(traced: TracedEvent): Judgement {
    const [guess, context] = [this.unloggedDeletionIn(traced.event), this.deletionIn(traced.event)];
    const judgement = guess && this.judgeDeletion(traced, guess);
    if (judgement?.tombstone !== undefined) return judgement;
    return context?.isTombstone === true ? this.judgeDeletion(traced, context) : {};
  }

  private judgeDeletion(before: TracedEvent, context: DeletionContext): Judgement {
    const { ballot } = context;
    const { symbols, acceptors } = this;
    const blocked = blockedBy(mayDeleteVote, context, symbols.names);
    if (blocked.length === 0) return { tombstone: ballot };
    const laggards = laggingAcceptors(context);
    // A promise for the tombstone's ballot or a lower one precedes the vote, and so says nothing.
    const nextReport = (reports: readonly ValueReport[]): Ballot | undefined => {
      let index = reports.length - 1;
      while (index >= 0 && reports[index]!.ballot <= ballot) index--;
      return reports[index]?.reported;
    };
    const mayHaveVoted = ({ lastReport, comingReports }: AcceptorRecord): boolean =>
      (nextReport(comingReports) ?? ballot) >= ballot &&
      !(lastReport && lastReport.ballot > ballot && lastReport.reported < ballot);
    if (
      !allows(mayDeleteVote, { ...context, acceptors: [] }) ||
      !laggards.every((index) => mayHaveVoted(acceptors[index]!))
    )
      return { objection: { blocked } };
    // A vote that was stored just before a crash is never logged, but a later report reveals it.
    const candidates = laggards.flatMap((index) => {
      const { hasCrashed, comingReports, hasEnded, promised } = acceptors[index]!;
      if (!symbols.isComplete('accepted') || (hasCrashed && nextReport(comingReports) === ballot))
        return [];
      const node = symbols.acceptors[index]!;
      return [{ node, fitsBeforeStart: true, fitsAfterEnd: hasEnded && promised <= ballot }];
    });
    if (candidates.length === 0) return { tombstone: ballot };
    const resolution = resolveFinding(
      [
        {
          kind: 'accepted',
          ballot: symbols.tokenOf(ballot),
          candidates,
          after: this.proposalByBallot.get(ballot),
          before,
          suffices: (nodes) => nodes.length === candidates.length,
        },
      ],
      this.blindSpots,
    );
    return { ...(resolution && { tombstone: ballot }), objection: { blocked, resolution } };
  }

  record(event: TraceEvent, tombstone = NO_BALLOT): void {
    const { rankOf } = this.symbols;
    for (const { ballot } of votesOf(event)) this.recordProposal(rankOf(ballot));
    const acceptor = this.recordOf(event);
    if (acceptor === undefined) return;
    const reported = this.shownVote(event);
    if (reported !== NO_BALLOT) acceptor.comingReports.pop();
    const castVote = event.kind === 'accepted' ? rankOf(event.ballot) : NO_BALLOT;
    acceptor.voted = Math.max(acceptor.voted, castVote, reported, tombstone);
    acceptor.valueBallot = this.ifValue(acceptor.voted);
    acceptor.promised = Math.max(acceptor.promised, acceptor.voted);
    acceptor.hasEnded ||= event === acceptor.lastEvent;
    acceptor.hasCrashed ||= event.kind === 'crash' || event.kind === 'restart';
    if (event.kind !== 'promise') return;
    const ballot = rankOf(event.ballot);
    acceptor.promised = Math.max(acceptor.promised, ballot);
    if (event.votes !== undefined) acceptor.reportedTo = Math.max(acceptor.reportedTo, ballot);
    if (reported !== NO_BALLOT) acceptor.lastReport = { ballot, reported };
    if (!this.proposedBallots.has(ballot) && acceptor.valueBallot !== NO_BALLOT)
      acceptor.pendingReports.push({ ballot, reported: acceptor.valueBallot });
  }

  private recordProposal(ballot: Ballot): void {
    if (this.proposedBallots.has(ballot)) return;
    this.proposedBallots.add(ballot);
    this.latestProposal = Math.max(this.latestProposal, ballot);
    for (const acceptor of this.acceptors)
      acceptor.pendingReports = acceptor.pendingReports.filter(
        (report) => report.ballot !== ballot,
      );
  }
}
