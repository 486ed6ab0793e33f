/**
 * Searches depth-first for hidden steps that meet all obligations of a trace. When an obligation
 * cannot be met, the search jumps back to the latest decision in its conflict set and skips
 * unrelated decisions. This is conflict-directed backjumping (Prosser, "Hybrid Algorithms for the
 * Constraint Satisfaction Problem", 1993).
 */
import type { Facts } from './facts.js';
import type { Choice, Options } from './choices.js';
import { choicesFor } from './choices.js';
import type { Need } from './steps.js';
import { Steps } from './steps.js';
import type { Ballot } from '../../../../model/words.js';

export interface Found {
  /** Undefined if the budget ran out first. */
  readonly isExplained: boolean | undefined;
  /** If the trace is explained, these include all assumed steps. */
  readonly steps: Steps;
  /** The part of the budget that was used. */
  readonly spent: number;
}

interface SearchFrame {
  readonly need: Need;
  readonly choices: Iterator<Choice>;
  readonly excluded: Set<number>;
  readonly mark: ReturnType<Steps['mark']>;
  readonly before: ReturnType<Steps['mark']>;
}

/**
 * Runs one search. `lowestBallot` may skip phase 1, and `budget` limits the choices tried plus the
 * steps visited.
 */
export function searchFor(
  facts: Facts,
  lowestBallot: Ballot,
  options: Options,
  budget: number,
): Found {
  const steps = new Steps(facts, lowestBallot);
  if (steps.contradiction !== null) return { isExplained: false, steps, spent: 0 };
  const frames: SearchFrame[] = [];
  const initialVisitedCount = steps.order.visited;
  let triedChoices = 0;
  const usedBudget = (): number => steps.order.visited - initialVisitedCount + triedChoices;
  for (;;) {
    const obligation = steps.nextNeed();
    if (obligation === undefined) return { isExplained: true, steps, spent: usedBudget() };
    pushFrame(frames, steps, obligation, options);
    let isMet = false;
    while (!isMet) {
      if (usedBudget() > budget) return { isExplained: undefined, steps, spent: usedBudget() };
      triedChoices++;
      const frame = frames.at(-1)!;
      const choice = frame.choices.next();
      if (choice.done === true) {
        if (!backjump(frames, steps)) return { isExplained: false, steps, spent: usedBudget() };
        continue;
      }
      const failure = choice.value(frames.length);
      isMet = failure === null;
      if (failure === null) continue;
      for (const decision of failure) if (decision !== frames.length) frame.excluded.add(decision);
      steps.undo(frame.mark);
    }
  }
}

function pushFrame(frames: SearchFrame[], steps: Steps, obligation: Need, options: Options): void {
  const conflicts = new Set<number>();
  const markBeforeFrame = steps.mark();
  steps.meet(obligation);
  frames.push({
    need: obligation,
    choices: choicesFor(steps, obligation, options, conflicts),
    excluded: conflicts,
    before: markBeforeFrame,
    mark: steps.mark(),
  });
}

/**
 * Backjumps to the latest decision that conflicts with the current obligation. Returns false if
 * there is none, so that no explanation exists.
 */
function backjump(frames: SearchFrame[], steps: Steps): boolean {
  const { need: obligation, excluded: conflicts, before } = frames.at(-1)!;
  steps.undo(before);
  frames.pop();
  const reasons = new Set([...conflicts, obligation.decision].filter((decision) => decision > 0));
  const targetDecision = Math.max(0, ...reasons);
  while (frames.length > targetDecision) steps.undo(frames.pop()!.before);
  if (targetDecision === 0) return false;
  const targetFrame = frames.at(-1)!;
  steps.undo(targetFrame.mark);
  for (const decision of reasons)
    if (decision !== targetDecision) targetFrame.excluded.add(decision);
  return true;
}
