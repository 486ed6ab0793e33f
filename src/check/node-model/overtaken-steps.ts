/**
 * An unlogged step is placed at its first send, because trying it before every input is slow. After
 * a mismatch, the last lines are followed again to see whether an earlier place explains them.
 */

import type { Candidate } from './candidates.js';
import type { Handlers } from './handlers.js';
import { LineSearch, MAX_STEP_DELAY, type NodeRules } from './line-search.js';
import { HeapFullError } from './monitor.js';
import type { PendingLines, TakenLine } from './pending-lines.js';

const MAX_REPLAYED_CANDIDATES = 64;

interface Checkpoint {
  readonly candidates: readonly Candidate[];
  readonly restoreHandlers: (lines: PendingLines) => Handlers;
  readonly taken: TakenLine[];
}

function canPass(position: number, start: readonly Candidate[], rules: NodeRules): boolean {
  const { lines, handlers } = rules;
  let candidates = [...start];
  while (candidates.length > 0 && lines.size > 0 && lines.position <= position + MAX_STEP_DELAY) {
    if (lines.position > position && candidates.some(({ late }) => late.length === 0)) return true;
    candidates = new LineSearch(rules, candidates, lines.at(0)!).after.list
      .sort((left, right) => left.assumptions - right.assumptions)
      .slice(0, MAX_REPLAYED_CANDIDATES);
    handlers.noteArrival(lines.take().data);
  }
  return candidates.length > 0;
}

export class OvertakenSteps {
  private older: Checkpoint | undefined;
  private newer: Checkpoint | undefined;

  /** Takes the candidates before the next line. */
  note(candidates: readonly Candidate[], { lines, handlers, unloggedSteps }: NodeRules): void {
    if (unloggedSteps.length === 0) return;
    if (this.newer === undefined || this.newer.taken.length === MAX_STEP_DELAY) {
      this.older = this.newer;
      this.newer = { candidates: [...candidates], restoreHandlers: handlers.save(), taken: [] };
    }
    this.newer.taken.push({ line: lines.at(0)!, isRepeat: lines.mayBeRetransmission });
  }

  canExplainLine(rules: NodeRules): boolean {
    const { older, newer } = this;
    if (newer === undefined) return false;
    const { candidates, restoreHandlers } = older ?? newer;
    const lines = rules.lines.rewound([...(older?.taken ?? []), ...newer.taken.slice(0, -1)]);
    try {
      return canPass(rules.lines.position, candidates, {
        ...rules,
        lines,
        handlers: restoreHandlers(lines),
        hasHiddenSteps: false,
        hasOvertakenSteps: true,
      });
    } catch (error) {
      if (error instanceof HeapFullError) throw error;
      // A handler may fail in a state that the node was never in.
      return false;
    }
  }
}
