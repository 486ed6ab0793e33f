/**
 * The benchmark's exit codes. If one program gave a wrong answer and another timed out, the
 * benchmark exits with `wrongAnswer`.
 */

import type { TaskResults } from './results.js';

export const EXIT_CODES = { done: 0, wrongAnswer: 1, timedOut: 2, badInput: 3, usage: 64 } as const;

export function exitCodeOf(tasks: readonly TaskResults[]): number {
  const statuses = new Set(tasks.flatMap(({ results }) => results.map(({ status }) => status)));
  if (statuses.has('wrong') || statuses.has('failed')) return EXIT_CODES.wrongAnswer;
  return statuses.has('gave up') ? EXIT_CODES.timedOut : EXIT_CODES.done;
}
