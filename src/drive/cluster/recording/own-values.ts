/**
 * The values that nodes make up themselves. One stands for the request that the node was handling,
 * as its name does in an election, and for those that it contains, as a batch does. Any other, such
 * as a new leader's marker, is no more progress than a no-op.
 */

import { canonicalJson, scalarsIn } from '../../../trace/wire/values.js';
import type { TraceEvent } from '../../../trace/wire/wire.js';

export class OwnValues {
  /** The `propose` events that nodes have reported. */
  readonly proposals = new Set<TraceEvent>();
  private readonly requestsByValue = new Map<string, Set<unknown>>();

  /** `handledRequests` holds the value of the step's request, if it has one. */
  add(proposal: TraceEvent, value: unknown, handledRequests: readonly unknown[]): void {
    this.proposals.add(proposal);
    const key = canonicalJson(value);
    // Clients' values are scalars, except in a few scripted runs.
    const requests = this.requestsByValue.get(key) ?? new Set(scalarsIn(value));
    for (const request of handledRequests) requests.add(request);
    this.requestsByValue.set(key, requests);
  }

  /** Lists the client values that `value` would stand for. None if it is no node's own. */
  requestsBehind(value: unknown): unknown[] {
    if (this.proposals.size === 0) return [];
    return [...(this.requestsByValue.get(canonicalJson(value)) ?? [])];
  }
}
