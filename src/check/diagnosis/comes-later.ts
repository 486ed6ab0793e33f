/** What a line misses may stand further down: then the log has its lines in another order than things happened, or they happened too late. */
import { minimal } from '../../base/minimal.js';
import type { TracedEvent } from '../../trace/trace.js';
import type { Compiled } from '../rules/compile.js';
import type { Finding } from '../rules/finding.js';
import { findingsIn } from './contradiction.js';
import { MISSED } from '../rules/unlogged.js';

/** In longer traces it is not looked for, nor among more lines than these. */
const MAX_EVENTS = 20_000;
const MAX_LATER = 200;
/** Lines looked at to find out which of them suffice. */
const BUDGET = 50_000;

/** The lines after a finding without which it misses something: had they come before, the rule would have been kept. Empty if there are none. */
export function comingLater(compiled: Compiled, finding: Finding): readonly number[] {
  const { events } = compiled.trace;
  const kinds = MISSED[finding.rule];
  const at = events.findIndex(({ line }) => line === finding.line);
  if (kinds === undefined || at < 0 || events.length > MAX_EVENTS) return [];
  const isMissed = ({ event }: TracedEvent): boolean =>
    kinds.includes(event.kind) &&
    (finding.rule !== 'promise-reports-highest-vote' || event.at === finding.at);
  const later = events
    .slice(at + 1)
    .filter(isMissed)
    .slice(0, MAX_LATER);
  const before = events.slice(0, at);
  const enough = (some: readonly TracedEvent[]): readonly TracedEvent[] | null =>
    findingsIn(compiled, [...before, ...some, events[at]!]).some(
      ({ line, rule }) => line === finding.line && rule === finding.rule,
    )
      ? null
      : some;
  return later.length === 0 || enough(later) === null
    ? []
    : minimal(later, enough, BUDGET).map(({ line }) => line);
}
