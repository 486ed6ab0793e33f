/** Chooses the marks that the picture's key explains. Its words must answer no lesson's question. */

import type { BallotTable } from '../playback/ballot-table.js';
import type { Picture } from './picture.js';

export interface KeyEntry {
  readonly mark: string;
  readonly text: string;
}

export function keyOf({ leaders, acceptors, envelopes }: Picture, table?: BallotTable): KeyEntry[] {
  const promises = leaders.flatMap((leader) => leader.promises);
  const uses = promises.flatMap(({ reports }) => reports.map(({ use }) => use));
  const cells = table?.rows.flatMap((row) => (row.hasBegun ? row.cells : [])) ?? [];
  const entries = [
    ['adopted', 'adopted', uses.includes('adopted')],
    ['quorum', 'quorum', promises.some(({ isInQuorum }) => isInQuorum)],
    ['request', 'request in flight', envelopes.some(({ isCurrent }) => !isCurrent)],
    ['ballot', 'own ballot', leaders.some(({ ballot }) => ballot !== '')],
    ['promise', 'promised ballot', acceptors.some(({ ballot }) => ballot !== '')],
    ['never', 'moved on', cells.some(({ kind }) => kind === 'never')],
    ['open', 'no vote yet', cells.some(({ kind }) => kind === 'open')],
  ] as const;
  return entries.flatMap(([mark, text, isShown]) => (isShown ? { mark, text } : []));
}
