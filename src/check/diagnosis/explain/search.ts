/**
 * Searches depth-first for unlogged steps that supply every vote and promise that the logged events
 * require. When a requirement cannot be met, the search jumps back to the latest choice that
 * contributed to the conflict and skips unrelated choices. This is conflict-directed backjumping
 * (Prosser, "Hybrid Algorithms for the Constraint Satisfaction Problem", 1993).
 */

import type { Ballot } from '../../../../model/types.js';
import { type Obligation, CandidateRun } from './candidate-run.js';
import { type AssumedException, type Choice, type ChoiceOptions, choicesFor } from './choices.js';
import type { TraceFacts } from './facts.js';

export interface HiddenStepSearchResult {
  /**
   * Whether some correct run explains the trace, or undefined if the search budget ran out before
   * the answer was known.
   */
  readonly isExplained: boolean | undefined;
  /**
   * The candidate run. If the trace is explained, it includes all the unlogged steps that the
   * search assumed.
   */
  readonly candidateRun: CandidateRun;
  /** The search effort used, counted in choices tried and steps visited. */
  readonly usedBudget: number;
  /** The exceptions that the run uses, if the trace is explained. */
  readonly exceptions?: readonly AssumedException[];
}

interface SearchFrame {
  readonly obligation: Obligation;
  readonly choices: Iterator<Choice>;
  currentChoice?: Choice;
  readonly conflicts: Set<number>;
  readonly undoCheckpoint: ReturnType<CandidateRun['createUndoCheckpoint']>;
  readonly markBeforeFrame: ReturnType<CandidateRun['createUndoCheckpoint']>;
}

/**
 * Runs one search. `lowestBallot` may skip phase 1, and `budget` limits the choices tried plus the
 * steps visited.
 */
export function searchHiddenSteps(
  facts: TraceFacts,
  lowestBallot: Ballot,
  options: ChoiceOptions,
  budget: number,
): HiddenStepSearchResult {
  const candidateRun = new CandidateRun(facts, lowestBallot);
  if (candidateRun.contradiction !== null)
    return { isExplained: false, candidateRun, usedBudget: 0 };
  const frames: SearchFrame[] = [];
  const initialVisitedCount = candidateRun.order.visitedStepCount;
  let triedChoices = 0;
  const usedBudget = (): number =>
    candidateRun.order.visitedStepCount - initialVisitedCount + triedChoices;
  for (;;) {
    const obligation = candidateRun.nextObligation();
    if (obligation === undefined) {
      const exceptions = frames.flatMap(({ currentChoice }) => currentChoice?.exception ?? []);
      return { isExplained: true, candidateRun, usedBudget: usedBudget(), exceptions };
    }
    pushFrame(frames, candidateRun, obligation, options);
    let isMet = false;
    while (!isMet) {
      if (usedBudget() > budget)
        return { isExplained: undefined, candidateRun, usedBudget: usedBudget() };
      triedChoices++;
      const frame = frames.at(-1)!;
      const choice = frame.choices.next();
      if (choice.done === true) {
        if (!backjump(frames, candidateRun))
          return { isExplained: false, candidateRun, usedBudget: usedBudget() };
        continue;
      }
      frame.currentChoice = choice.value;
      const failure = choice.value(frames.length);
      isMet = failure === null;
      if (failure === null) continue;
      for (const choicePoint of failure)
        if (choicePoint !== frames.length) frame.conflicts.add(choicePoint);
      candidateRun.undo(frame.undoCheckpoint);
    }
  }
}

function pushFrame(
  frames: SearchFrame[],
  steps: CandidateRun,
  obligation: Obligation,
  options: ChoiceOptions,
): void {
  const conflicts = new Set<number>();
  const markBeforeFrame = steps.createUndoCheckpoint();
  steps.markObligationMet(obligation);
  frames.push({
    obligation,
    choices: choicesFor(steps, obligation, options, conflicts),
    conflicts,
    markBeforeFrame,
    undoCheckpoint: steps.createUndoCheckpoint(),
  });
}

/**
 * Backtracks to the latest choice that conflicts with the current requirement. Returns false if no
 * choice conflicts, which means that no correct run explains the trace.
 */
function backjump(frames: SearchFrame[], steps: CandidateRun): boolean {
  const { obligation, conflicts, markBeforeFrame } = frames.at(-1)!;
  steps.undo(markBeforeFrame);
  frames.pop();
  const reasons = new Set(
    [...conflicts, obligation.choicePoint].filter((choicePoint) => choicePoint > 0),
  );
  const targetChoicePoint = Math.max(0, ...reasons);
  while (frames.length > targetChoicePoint) steps.undo(frames.pop()!.markBeforeFrame);
  if (targetChoicePoint === 0) return false;
  const targetFrame = frames.at(-1)!;
  steps.undo(targetFrame.undoCheckpoint);
  for (const choicePoint of reasons)
    if (choicePoint !== targetChoicePoint) targetFrame.conflicts.add(choicePoint);
  return true;
}
