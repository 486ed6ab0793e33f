/** Makes a wrong schedule short: leaves out every action without which it is wrong in the same way. */
import type { Goal } from '../cluster/journal.js';
import type { Lab, Ran } from '../cluster/lab.js';
import type { NodeAction } from '../cluster/schedule.js';

/** What a shorter schedule must still show. */
export interface Aim {
  readonly goal: Goal;
  readonly isSame: (ran: Ran) => boolean;
  readonly progress: (text: string) => void;
}

/**
 * Leaves out ever smaller pieces, from the end on, and at last single actions; what can then not be done is left out as well.
 * Runs end at the goal; `isSame` says whether one is wrong in the same way. At most `budget` runs. Returns the shortest run found.
 */
export async function shorten(
  lab: Lab,
  ran: Ran,
  { goal, isSame, progress }: Aim,
  budget: number,
): Promise<Ran> {
  let best = ran;
  let left = budget;
  const tryOut = async (actions: readonly NodeAction[]): Promise<boolean> => {
    left = lab.options.isLate() ? 0 : left - 1;
    progress(`making the schedule short: ${budget - left} runs`);
    const next = await lab.run(actions, goal, true);
    if (!isSame(next) || next.actions.length >= best.actions.length) return false;
    best = next;
    return true;
  };
  for (let size = Math.max(1, best.actions.length >> 1); left > 0; size = Math.max(1, size >> 1)) {
    let dropped = false;
    for (
      let at = best.actions.length - size;
      at > -size && left > 0;
      at = Math.min(at, best.actions.length) - size
    ) {
      const without = [...best.actions.slice(0, Math.max(0, at)), ...best.actions.slice(at + size)];
      if (await tryOut(without)) dropped = true;
    }
    if (size === 1 && !dropped) break;
  }
  return best;
}
