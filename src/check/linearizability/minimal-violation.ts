/** Reduces a non-linearizable history to a few responses that already contradict each other. */
import { minimizeList } from '../../base/minimize.js';
import type { ClientHistory } from './history.js';
import type { RegisterOperation } from './operations.js';
import type { LinearizationBudget } from './search.js';

/** The total number of operations that minimization may examine. */
const MAX_EXAMINED_OPERATIONS = 20_000;
/**
 * Histories with more operations than this limit skip the second minimization pass, which rechecks
 * the whole history for each candidate.
 */
const MAX_OPERATIONS_FOR_FULL_PASS = 20_000;
/**
 * The maximum number of operations that were reported as failed and are tested for having taken
 * effect anyway.
 */
const MAX_SUSPECTS = 200;

/**
 * Returns a small set of operations that contradict each other, ending with the first response that
 * no linearization allows. The set includes an operation that was reported as failed if it appears
 * to have taken effect. The history before `fromLine` must be linearizable. If the budget runs out,
 * the set may be incomplete, and its last response is wrong but may not be the first wrong one.
 */
export function findMinimalViolation(
  history: ClientHistory,
  fromLine: number,
): readonly RegisterOperation[] {
  const { completedOperations } = history;
  const budget = history.newBudget();
  const violatingIndex = findFirstViolation(
    history,
    completedOperations.findIndex(({ endLine }) => endLine === fromLine),
    budget,
  );
  const violatingOperation = completedOperations[violatingIndex]!;
  const earlierOperations = completedOperations.slice(0, violatingIndex);
  const candidates = earlierOperations.filter(({ outcome }) => outcome !== 'failed');
  const isViolation = (subset: readonly RegisterOperation[], skipsPrefix = true): boolean =>
    isDefiniteFailure(
      history.findFailureLine(
        budget,
        violatingOperation.endLine,
        new Set([...subset, violatingOperation]),
        skipsPrefix,
      ),
    );
  // The operations that cause a violation are usually recent, so try suffixes of the history,
  // doubling their length each time.
  let size = 1;
  while (size < candidates.length && budget.remaining > 0 && !isViolation(candidates.slice(-size)))
    size *= 2;
  if (!isViolation(candidates.slice(-size))) return [violatingOperation];
  const reducedOperations = minimizeList(
    candidates.slice(-size),
    (subset) => (isViolation(subset) ? subset : null),
    MAX_EXAMINED_OPERATIONS,
  );
  const minimalOperations =
    completedOperations.length > MAX_OPERATIONS_FOR_FULL_PASS
      ? reducedOperations
      : minimizeList(reducedOperations, (subset) => (isViolation(subset, false) ? subset : null));
  const suspects =
    violatingOperation.outcome === 'failed'
      ? []
      : earlierOperations
          .filter(({ outcome }) => outcome === 'failed')
          .slice(-MAX_SUSPECTS)
          .reverse();
  const suspect = suspects.find(
    (failedOperation) =>
      history.findFailureLine(
        budget,
        violatingOperation.endLine,
        new Set([...minimalOperations, violatingOperation]),
        true,
        failedOperation,
      ) === Infinity,
  );
  return [...minimalOperations, ...(suspect === undefined ? [] : [suspect]), violatingOperation];
}

const isDefiniteFailure = (failureLine: number | null): boolean =>
  failureLine !== null && failureLine !== Infinity;

/**
 * Returns the index of the first response that makes the history non-linearizable, by exponential
 * and then binary search. The linearization search looks ahead to prune states, so the response at
 * which it stopped may be too early.
 */
function findFirstViolation(
  history: ClientHistory,
  startIndex: number,
  budget: LinearizationBudget,
): number {
  const { completedOperations } = history;
  const isViolation = (index: number): boolean =>
    isDefiniteFailure(history.findFailureLine(budget, completedOperations[index]!.endLine));
  let [validIndex, violatingIndex] = [startIndex - 1, startIndex];
  for (
    let step = 1;
    violatingIndex < completedOperations.length - 1 && !isViolation(violatingIndex);
    step *= 2
  )
    [validIndex, violatingIndex] = [
      violatingIndex,
      Math.min(violatingIndex + step, completedOperations.length - 1),
    ];
  while (violatingIndex - validIndex > 1) {
    const middle = (validIndex + violatingIndex) >> 1;
    if (isViolation(middle)) violatingIndex = middle;
    else validIndex = middle;
  }
  return violatingIndex;
}
