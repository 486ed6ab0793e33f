/** Notes whether leaders log their own promises and votes, which some count without an event. */

import { isSameJson } from '../../base/objects.js';
import type { TraceEvent } from '../../trace/wire/wire.js';

type LatestBallots = Partial<Record<'promise' | 'accept' | 'accepted', unknown>>;

export class OwnAnswers {
  readonly loggedPhases = new Set<1 | 2>();
  private readonly ballotsByNode = new Map<string, LatestBallots>();

  /** Only these nodes can answer themselves. */
  constructor(leadingAcceptors: readonly string[]) {
    for (const node of leadingAcceptors) this.ballotsByNode.set(node, {});
  }

  recordEvent(event: TraceEvent): void {
    if (this.loggedPhases.size === 2 || this.ballotsByNode.size === 0) return;
    if (event.kind !== 'promise' && event.kind !== 'accept' && event.kind !== 'accepted') return;
    const latest = this.ballotsByNode.get(event.at);
    if (latest === undefined) return;
    latest[event.kind] = event.ballot;
    if (latest.accept === undefined) return;
    if (isSameJson(latest.promise, latest.accept)) this.loggedPhases.add(1);
    if (isSameJson(latest.accepted, latest.accept)) this.loggedPhases.add(2);
  }
}
