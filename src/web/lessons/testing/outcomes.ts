/**
 * The expected outcome of each lesson run. An entry gives the number of steps, the first violated
 * property, the step that violates it, and the step at which safety fails. The step counts match
 * docs/reference/bugs.md.
 */
export const LESSON_OUTCOMES: readonly (readonly [
  lesson: number,
  run: number,
  steps: number,
  first: string | null,
  at: number,
  lost: number | null,
])[] = [
  [1, 1, 6, null, 0, null],
  [2, 1, 8, 'QuorumsIntersect', 0, 8],
  [3, 1, 9, 'OneValuePerBallot', 7, 9],
  [4, 1, 21, null, 0, null],
  [5, 1, 12, 'SafeAt', 10, 12],
  [6, 1, 12, 'PromiseKept', 9, 12],
  [6, 2, 13, 'PromiseKept', 10, 13],
  [7, 1, 13, 'PromiseReportsHighestVote', 10, 13],
  [8, 1, 17, 'SafeAt', 15, 17],
  [9, 1, 17, 'PromiseReportsHighestVote', 13, 17],
  [10, 1, 20, 'DecidedIsChosen', 17, 20],
  [11, 1, 14, null, 0, null],
  [11, 2, 10, 'QuorumsIntersect', 0, 10],
  [12, 1, 13, 'FreshBallotDecides', 0, null],
  [13, 1, 14, 'ReadIsChosen', 8, 14],
  [14, 1, 13, 'PromiseKept', 13, 13],
  [15, 1, 16, null, 0, null],
  [15, 2, 14, 'SafeAt', 12, 14],
  [16, 1, 13, 'PromiseReportsHighestVote', 9, 13],
  [17, 1, 17, null, 0, null],
  [18, 1, 14, null, 0, null],
  [18, 2, 15, null, 0, null],
  [18, 3, 20, null, 0, null],
  [18, 4, 21, null, 0, null],
  [18, 5, 23, null, 0, null],
];
