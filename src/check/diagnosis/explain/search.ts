/**
 * Looks for assumptions that meet all that the lines of a log need. Depth first; a need that cannot be met says which
 * decisions are to blame, and the search goes back to the last of these (Prosser, "Hybrid Algorithms for the Constraint
 * Satisfaction Problem", 1993): what has nothing to do with it is not tried again.
 */
import type { Facts } from './facts.js';
import type { Choice, Options } from './choices.js';
import { choicesFor } from './choices.js';
import type { Need } from './steps.js';
import { Steps } from './steps.js';
import type { Ballot } from '../../../../model/words.js';

export interface Found {
  /** Undefined: nobody knows, for the budget is spent. */
  readonly isExplained: boolean | undefined;
  /** With all that is assumed, if something explains the log. */
  readonly steps: Steps;
  /** What was looked at. */
  readonly spent: number;
}

interface Frame {
  readonly need: Need;
  readonly choices: Iterator<Choice>;
  readonly excluded: Set<number>;
  readonly mark: ReturnType<Steps['mark']>;
  readonly before: ReturnType<Steps['mark']>;
}

/** `lowest`: the ballot that may do without phase 1. `budget`: so much may be looked at. */
export function searchFor(facts: Facts, lowest: Ballot, options: Options, budget: number): Found {
  const steps = new Steps(facts, lowest);
  if (steps.contradiction !== null) return { isExplained: false, steps, spent: 0 };
  const frames: Frame[] = [];
  const read = steps.order.visited;
  let tried = 0;
  const spent = (): number => steps.order.visited - read + tried;
  for (;;) {
    const need = steps.nextNeed();
    if (need === undefined) return { isExplained: true, steps, spent: spent() };
    enter(frames, steps, need, options);
    let isMet = false;
    while (!isMet) {
      if (spent() > budget) return { isExplained: undefined, steps, spent: spent() };
      tried++;
      const frame = frames.at(-1)!;
      const choice = frame.choices.next();
      if (choice.done === true) {
        if (!goBack(frames, steps)) return { isExplained: false, steps, spent: spent() };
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

function enter(frames: Frame[], steps: Steps, need: Need, options: Options): void {
  const excluded = new Set<number>();
  const before = steps.mark();
  steps.meet(need);
  frames.push({
    need,
    choices: choicesFor(steps, need, options, excluded),
    excluded,
    before,
    mark: steps.mark(),
  });
}

/** To the last decision that is to blame for what cannot be met; false if none is. */
function goBack(frames: Frame[], steps: Steps): boolean {
  const { need, excluded, before } = frames.at(-1)!;
  steps.undo(before);
  frames.pop();
  const reasons = new Set([...excluded, need.decision].filter((decision) => decision > 0));
  const last = Math.max(0, ...reasons);
  while (frames.length > last) steps.undo(frames.pop()!.before);
  if (last === 0) return false;
  const culprit = frames.at(-1)!;
  steps.undo(culprit.mark);
  for (const decision of reasons) if (decision !== last) culprit.excluded.add(decision);
  return true;
}
