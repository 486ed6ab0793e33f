/** Cells and tables of spec/results.md. */
import { count } from '../../base/base.js';
import type { Comparison } from '../tla/comparison.js';
import type { Ours } from '../tla/ours.js';
import type { Answer } from '../tla/tlc.js';

export const answer = (of: Ours | Answer | undefined): string => {
  if (of?.kind === 'holds') return `${count(of.distinct)} / ${of.depth}`;
  return of?.kind === 'broken' ? `${of.invariant} ${of.length}` : '';
};

/** What TLC says beside our answer. Its time only if it is known where it was taken. */
export function theirs({ agrees, tlc, why, taken }: Comparison): string {
  if (tlc === undefined || tlc.kind === 'not finished') return why ?? '';
  const seconds = taken !== undefined && 'seconds' in tlc ? [`${tlc.seconds.toFixed(0)} s`] : [];
  return [agrees === true ? 'the same' : `DIFFERS: ${answer(tlc)}`, ...seconds].join(', ');
}

export const table = (head: readonly string[], rows: readonly (readonly string[])[]): string[] => [
  `| ${head.join(' | ')} |`,
  `|${'---|'.repeat(head.length)}`,
  ...rows.map((cells) => `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`),
];

export const idOf = ({ name }: Comparison): string => name.slice(0, name.indexOf(' '));
