/** Checks per-node traces while they are merged, because the order depends on the checker's state. */

import { type PartEvent, NodeCursor } from '../../../../trace/node-cursor.js';
import type { JoinedParts } from '../../../../trace/parts.js';
import type { TracedEvent } from '../../../../trace/trace.js';
import type { TraceHeader } from '../../../../trace/wire/wire.js';
import { mergeNodes } from '../../../ordering/merge.js';
import type { Analysis } from '../../../types/analysis.js';
import type { CheckContext } from '../../../types/profile.js';
import { WholeLogChecker } from '../checker.js';
import { WholeLogMergePolicy } from './order.js';
import { RunSummary } from './sent-messages.js';

export class MergedCheck {
  /** The header of the merged trace. */
  readonly header: TraceHeader;
  readonly checker: WholeLogChecker;
  /** The merged line of each node's last event, or Infinity until that event is merged. */
  private readonly lastLines: Map<string, number>;

  constructor(
    private readonly context: CheckContext,
    private readonly summary: RunSummary,
  ) {
    this.header = { ...context.header, order: 'total', linearized: true };
    this.lastLines = new Map([...summary.lastIndexByNode.keys()].map((node) => [node, Infinity]));
    this.checker = new WholeLogChecker({ ...context, header: this.header }, this.lastLines);
  }

  /** Checks and yields each event of the merged order. `mergeNodes` describes the arguments. */
  *run<Loading extends Promise<void> = never>(
    cursors: readonly NodeCursor[],
    fill?: (isBlocked: boolean) => Loading | undefined,
  ): Generator<PartEvent | Loading> {
    const { checker, summary, context } = this;
    const { checkerState, boundary } = checker;
    const policy = new WholeLogMergePolicy(
      cursors,
      summary,
      checkerState,
      context.blindSpots,
      boundary,
    );
    for (const next of mergeNodes(cursors, policy, fill)) {
      if (!(next instanceof Promise)) {
        const { event } = next;
        const line = checker.eventCount + 1;
        if (Number(event.i) === summary.lastIndexByNode.get(event.at))
          this.lastLines.set(event.at, line);
        policy.record(next);
        checker.feed(event, line);
      }
      yield next;
    }
  }
}

/** Merges and checks per-node traces that are in memory. The result holds every event. */
export function analyzeJoinedParts(parts: JoinedParts, context: CheckContext): Analysis {
  const { eventsByNode, firstHeaderPosition, warnings } = parts;
  const summary = new RunSummary(context.header);
  for (const nodeEvents of eventsByNode.values())
    for (const { event } of nodeEvents) summary.add(event);
  const check = new MergedCheck(context, summary);
  const cursors = [...eventsByNode].map(([node, nodeEvents]) => new NodeCursor(node, nodeEvents));
  const events: TracedEvent[] = [];
  const places = [firstHeaderPosition];
  for (const { event, file, line } of check.run(cursors))
    events.push({ event, line: places.push({ file, line }) - 1 });
  const { file } = firstHeaderPosition;
  return check.checker.analyze({
    file,
    header: check.header,
    headerLine: 0,
    events,
    warnings,
    places,
  });
}
