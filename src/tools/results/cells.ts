/** Formats the cells and tables of docs/reference/measurements.md. */

import { count } from '../../base/base.js';
import type { Comparison } from '../tla/comparison.js';
import type { EngineOutcome } from '../tla/engine-query.js';
import type { TlcOutcome } from '../tla/tlc.js';

export const formatOutcome = (outcome: EngineOutcome | TlcOutcome | undefined): string => {
  if (outcome?.kind === 'holds') return `${count(outcome.distinct)} / ${outcome.depth}`;
  return outcome?.kind === 'broken' ? `${outcome.invariant} ${outcome.length}` : '';
};

/**
 * Formats TLC's result by saying whether it matches the engine's result. TLC's time is shown only
 * if the machine that measured it is recorded.
 */
export function formatTlcCell({ agrees, tlc, why: skipReason, taken }: Comparison): string {
  if (tlc === undefined || tlc.kind === 'not finished') return skipReason ?? '';
  const seconds = taken !== undefined && 'seconds' in tlc ? [`${tlc.seconds.toFixed(0)} s`] : [];
  return [agrees === true ? 'same' : `DIFFERS: ${formatOutcome(tlc)}`, ...seconds].join(', ');
}

export const markdownTable = (
  header: readonly string[],
  rows: readonly (readonly string[])[],
): string[] => [
  `| ${header.join(' | ')} |`,
  `|${'---|'.repeat(header.length)}`,
  ...rows.map((cells) => `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`),
];
