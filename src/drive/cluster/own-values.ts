/**
 * A node may propose values of its own, such as its name in an election. If it does so in place of
 * the clients' values, deciding one completes a request. Beside them, it is no more than a no-op.
 */
import { canonicalJson } from '../../trace/wire/values.js';
import type { TraceEvent } from '../../trace/wire/wire.js';
import type { TraceRecorder } from './trace-recorder.js';

export class OwnValues {
  private readonly ownValues = new Set<string>();
  private readonly clientValues = new Set<string>();
  private usesClientValues = false;
  private readEventCount = 0;

  constructor(private readonly recorder: TraceRecorder) {}

  standsForRequest(value: unknown): boolean {
    const { events, ownProposals } = this.recorder;
    if (ownProposals.size === 0) return false;
    while (this.readEventCount < events.length) this.observe(events[this.readEventCount++]!);
    return !this.usesClientValues && this.ownValues.has(canonicalJson(value));
  }

  private observe(event: TraceEvent): void {
    if (!('value' in event)) return;
    const value = canonicalJson(event.value);
    if (event.kind !== 'propose') this.usesClientValues ||= this.clientValues.has(value);
    else (this.recorder.ownProposals.has(event) ? this.ownValues : this.clientValues).add(value);
  }
}
