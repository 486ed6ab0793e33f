/** Tells diagrams and reports which `accepted` events the checker reads as stored entries. */

import { isWholeLog } from '../../trace/wire/profiles.js';
import { checkEvent } from './check-event.js';
import type { CompiledTrace } from './compile.js';
import { createCheckerContext } from './context.js';
import { allowsShortcuts } from './reports.js';

/** Returns the lines of the stored entries in the trace of one consensus instance. */
export function findStoredLines(compiled: CompiledTrace): Set<number> {
  const { trace, acceptors, rankOf, valueOf } = compiled;
  const lines = new Set<number>();
  if (isWholeLog(trace.header) || !allowsShortcuts(trace.header)) return lines;
  const checker = createCheckerContext(compiled);
  for (const { event, line } of trace.events) checkEvent(checker, event, line);
  // Only the final state tells, because a leader may yet propose its entry, which makes it a vote.
  for (const { event, line } of trace.events) {
    if (event.kind !== 'accepted' || event.value === undefined) continue;
    const entry = { ballot: rankOf(event.ballot), value: valueOf(event.value) };
    if (checker.state.hasStored(acceptors.indexOf(event.at), entry)) lines.add(line);
  }
  return lines;
}
