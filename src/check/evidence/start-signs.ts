/**
 * Judges from the events alone whether a log file begins with the run. "The start of a trace" in
 * spec/evidence.md lists the signs.
 */
import { provenanceOf } from '../../trace/provenance.js';
import type { TraceHeader } from '../../trace/wire/wire.js';
import type { LogStart } from './log-start.js';
import { HIGHEST_INITIAL_NUMBER } from './opening.js';
import type { Survey } from './survey.js';

/**
 * The unit in which a protocol family measures a run's progress. A single-decree run has no such
 * unit.
 */
export type ProgressUnit = 'slot' | 'ballot' | 'none';

/** Returns false for events that name no slot and no ballot, such as a client's. */
export const hasStartingPoint = ({ firstSlot, firstBallot }: LogStart): boolean =>
  firstSlot !== undefined || firstBallot !== undefined;

export class StartSigns {
  private readonly isMapped: boolean;

  constructor(
    private readonly header: TraceHeader,
    private readonly survey: Survey,
    private readonly unit: ProgressUnit,
    private readonly isTotalOrder: boolean,
  ) {
    this.isMapped = provenanceOf(header) !== undefined;
  }

  /** Returns true if events may precede the log file. */
  isOpen(start: LogStart): boolean {
    return this.isMidRun(start) || this.isUnclear(start);
  }

  /** True if events may precede any of the log files that have a starting point. */
  get isAnyOpen(): boolean {
    return [...this.survey.nodes.values()].some(
      ({ start }) => hasStartingPoint(start) && this.isOpen(start),
    );
  }

  /** Returns true if the first slot or ballot of a log file is not the first of a run. */
  isMidRun({ firstSlot, firstBallot, lastInProgressSlot = 0, opening }: LogStart): boolean {
    // A system that is read through a map may clear its votes after a decision.
    // A register's first ballot may be far above 1 with its phase 1 cut off, although nobody has
    // voted yet. Only a writer that counts its events is taken to have logged that phase.
    const mayLackPhase1 = this.unit === 'ballot' && this.header.events === undefined;
    if (opening.showsRunStart && !this.isMapped && !mayLackPhase1) return false;
    switch (this.unit) {
      case 'slot':
        if (firstSlot === undefined || firstSlot > HIGHEST_INITIAL_NUMBER) return true;
        // In total order, the first vote or proposal shows how far the cluster is. One node's
        // first vote does not, because the node may have been cut off until then.
        return this.isTotalOrder && opening.skipsAhead && lastInProgressSlot > firstSlot + 1;
      case 'ballot': {
        const { lowestBallot, isInitialBallot, compareBallots } = this.survey;
        // A trace with only client events has no ballots, so it is taken to start at the beginning
        // of the run.
        if (firstBallot === undefined) return lowestBallot !== undefined;
        return !isInitialBallot(firstBallot) || compareBallots(lowestBallot!, firstBallot) < 0;
      }
      case 'none':
        return this.isMapped;
    }
  }

  /** True if most acceptors' log files start in mid-run, which shows that the files were cut. */
  get areMostMidRun(): boolean {
    const starts = this.survey.acceptors.flatMap((id) => this.survey.nodes.get(id)?.start ?? []);
    const midRunStarts = starts.filter((start) => this.isMidRun(start) || start.opening.skipsAhead);
    return midRunStarts.length > starts.length / 2;
  }

  /** Returns true if a log file begins with the first slot, but an earlier history is likely. */
  private isUnclear({ opening, firstAcceptorBallot }: LogStart): boolean {
    if (this.unit !== 'slot') return false;
    if (opening.skipsAhead || (!this.isTotalOrder && this.areMostMidRun)) return true;
    const { lowestVotedBallot, lowestResumedBallot, hasVoteAfterFirstSlot, compareBallots } =
      this.survey;
    if (opening.showsRunStart || lowestVotedBallot === undefined || !hasVoteAfterFirstSlot)
      return false;
    const { complete } = this.header;
    if (this.isTotalOrder && opening.resumesSeveralSlots && complete.includes('promise'))
      return true;
    if (firstAcceptorBallot === undefined) return false;
    const hasRunningLeader =
      lowestResumedBallot !== undefined &&
      complete.includes('prepare') &&
      compareBallots(lowestResumedBallot, firstAcceptorBallot) <= 0;
    return hasRunningLeader || compareBallots(lowestVotedBallot, firstAcceptorBallot) < 0;
  }
}
