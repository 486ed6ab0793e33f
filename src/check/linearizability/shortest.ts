/** Of answers that cannot all be true, the few that cannot be by themselves. */
import { minimal } from '../../base/minimal.js';
import type { History } from './history.js';
import type { Operation } from './operations.js';
import type { Budget } from './search.js';

/** Operations looked at to find them. */
const MOST_LOOKED_AT = 20_000;
/** In a longer history it takes too long to ask of each of them what all others say to that. */
const MOST_WHOLE = 20_000;
/** Of the operations that failed, so many are asked whether all would be explained if they had not. */
const MOST_SUSPECTS = 200;

/**
 * What no order explains, up to the first answer that is wrong; and an operation that seems to have had an effect although it failed. `from`: those that end
 * before this line have an explanation. If there is no time left to find out more, it is a wrong answer all the same, and perhaps not the first, or alone.
 */
export function shortestPart(history: History, from: number): readonly Operation[] {
  const { told } = history;
  const budget = history.newBudget();
  const wrong = firstWrong(
    history,
    told.findIndex(({ ended }) => ended === from),
    budget,
  );
  const last = told[wrong]!;
  const before = told.slice(0, wrong);
  const others = before.filter(({ answer }) => answer !== 'failed');
  const isWrong = (some: readonly Operation[], isShort = true): boolean =>
    isKnownWrong(history.passes(budget, last.ended, new Set([...some, last]), isShort));
  // What is wrong seldom began long ago.
  let size = 1;
  while (size < others.length && budget.left > 0 && !isWrong(others.slice(-size))) size *= 2;
  if (!isWrong(others.slice(-size))) return [last];
  const few = minimal(others.slice(-size), (some) => (isWrong(some) ? some : null), MOST_LOOKED_AT);
  const part =
    told.length > MOST_WHOLE ? few : minimal(few, (some) => (isWrong(some, false) ? some : null));
  const suspects =
    last.answer === 'failed'
      ? []
      : before
          .filter(({ answer }) => answer === 'failed')
          .slice(-MOST_SUSPECTS)
          .reverse();
  const suspect = suspects.find(
    (each) => history.passes(budget, last.ended, new Set([...part, last]), true, each) === Infinity,
  );
  return [...part, ...(suspect === undefined ? [] : [suspect]), last];
}

const isKnownWrong = (passed: number | null): boolean => passed !== null && passed !== Infinity;

/** The first answer with which there is no explanation. The search gives up as soon as it sees that there will be none, which may be before. */
function firstWrong(history: History, from: number, budget: Budget): number {
  const { told } = history;
  const isWrong = (place: number): boolean =>
    isKnownWrong(history.passes(budget, told[place]!.ended));
  let [fine, wrong] = [from - 1, from];
  for (let step = 1; wrong < told.length - 1 && !isWrong(wrong); step *= 2)
    [fine, wrong] = [wrong, Math.min(wrong + step, told.length - 1)];
  while (wrong - fine > 1) {
    const middle = (fine + wrong) >> 1;
    if (isWrong(middle)) wrong = middle;
    else fine = middle;
  }
  return wrong;
}
