/**
 * The coverage of a memoised search. The search only counts how often it expands each view, and
 * this file multiplies those counts by the view's moves.
 */

import { type Coverage, sumCoverage } from '../coverage/coverage.js';
import { ABSENT } from '../tables.js';
import {
  type Views,
  COVERAGE_ROW,
  CRASH_EXPANSIONS,
  CRASHES,
  EXPANSIONS,
  INBOX,
  LOCAL,
  MOVE_END,
  MOVES,
  OWNER,
  SENDS,
  TARGET,
  VIEW_WIDTH,
} from './views.js';

function countMoves(views: Views, view: number, listColumn: number, countColumn: number): void {
  const table = views.table.items;
  const moves = views.moves.items;
  const times = table[view + countColumn]! >>> 0;
  if (times === 0) return;
  const locals = views.locals[table[view + OWNER]!]!;
  const local = table[view + LOCAL]!;
  for (
    let move = table[view + listColumn]!;
    moves[move] !== ABSENT;
    move = moves[move + MOVE_END]!
  ) {
    const sends = moves[move + MOVE_END]! > move + SENDS;
    const changesLocal = !locals.areEqual(table[moves[move + TARGET]! + LOCAL]!, local);
    views.tally.count(moves[move + COVERAGE_ROW]!, sends || changesLocal, times);
  }
}

export function coverageOfViews(views: Views): Coverage {
  const { tally, locals, inboxes } = views;
  const { items: table, length } = views.table;
  for (const row of tally.rows) row.taken = row.effective = 0;
  for (let view = 0; view < length; view += VIEW_WIDTH) {
    countMoves(views, view, MOVES, EXPANSIONS);
    countMoves(views, view, CRASHES, CRASH_EXPANSIONS);
  }
  // This pass comes second, because it runs handlers for each message that has had no effect.
  const usedEnvelopes = locals.map((): (true | undefined)[] => []);
  for (let view = 0; view < length; view += VIEW_WIDTH) {
    if (table[view + EXPANSIONS] === 0) continue;
    const node = table[view + OWNER]!;
    const inbox = table[view + INBOX]!;
    const isUsed = usedEnvelopes[node]!;
    if (inboxes.everyEnvelope(inbox, (envelope) => isUsed[envelope] === true)) continue;
    const local = locals[node]!.values[table[view + LOCAL]!];
    if (tally.noteInbox(node, local, inboxes.valueOf(inbox)))
      for (const envelope of inboxes.envelopeIdsOf(inbox)) isUsed[envelope] = true;
  }
  for (const [node, envelopes] of views.deadMessages?.dropped.entries() ?? [])
    for (const id of envelopes) tally.noteDropped(node, inboxes.envelopes.values[id]!.message);
  return sumCoverage([tally.rows]);
}
