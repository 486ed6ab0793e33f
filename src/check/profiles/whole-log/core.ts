/** The lines before a finding that it needs: without any of them the same line would not break the same rule. */
import { minimal } from '../../../base/minimal.js';
import type { Trace, TracedEvent } from '../../../trace/trace.js';
import type { TraceHeader } from '../../../trace/wire/wire.js';
import type { Finding } from '../../rules/finding.js';
import type { WholeFinding } from './bench.js';
import { foundBy, WholeBench } from './bench.js';
import { judge } from './judge.js';

/** All that is wrong in these lines, as if there were no others; what it can cost is not looked for. */
export function findingsOfWhole(
  header: TraceHeader,
  events: readonly TracedEvent[],
): readonly WholeFinding[] {
  const bench = new WholeBench(header);
  for (const { event, line } of events) judge(bench, event, line);
  return foundBy(bench);
}

/** Lines looked at to find a core: a second or so. */
const BUDGET = 300_000;

export function withCore({ header, events }: Trace, finding: Finding): Finding {
  const upTo = events.filter(({ line }) => line <= finding.line);
  const last = upTo.pop();
  if (last?.line !== finding.line || upTo.length * 10 > BUDGET) return finding;
  const enough = (rest: readonly TracedEvent[]): readonly TracedEvent[] | null =>
    findingsOfWhole(header, [...rest, last]).some(
      ({ line, rule }) => line === finding.line && rule === finding.rule,
    )
      ? rest
      : null;
  return enough(upTo) === null
    ? finding
    : { ...finding, because: minimal(upTo, enough, BUDGET).map(({ line }) => line) };
}
