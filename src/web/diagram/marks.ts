/** Tells the steps in which a node goes wrong from the later violations that follow from them. */

import type { PlaybackRow } from '../playback/playback.js';

/** A violation is `wrong`, and not an `effect`, if no earlier step is known to be its cause. */
export type StepMark = 'cause' | 'effect' | 'wrong';

export function markOf(rows: readonly PlaybackRow[], stepIndex: number): StepMark | null {
  const { isCause, violations } = rows[stepIndex]!;
  if (isCause) return 'cause';
  if (violations.length === 0) return null;
  return rows.some((row, index) => row.isCause && index < stepIndex) ? 'effect' : 'wrong';
}
