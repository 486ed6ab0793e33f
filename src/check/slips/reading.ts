/** A *slip* is a mistake in how a run was reported. A *reading* is the run with one slip corrected. */

import type { TracedEvent } from '../../trace/trace.js';
import type { TraceEvent, TraceHeader } from '../../trace/wire/wire.js';
import type { Finding } from '../rules/finding.js';

export interface Run {
  readonly header: TraceHeader;
  /** In total order. An added event shares the line of its neighbour. */
  readonly events: readonly TracedEvent[];
}

/** What `drive` knows beyond the events. */
export interface AdapterFacts {
  /** The words for what the user wrote: an adapter, a host or a module. */
  readonly terms: {
    readonly place: string;
    readonly isProgram?: boolean;
    readonly enable: (name: 'requests') => string;
  };
  /** True if the event's node sent a message between that event and its next crash. */
  readonly sendsAfter: (line: number) => boolean;
  /** True if the node's last crash before the event, or its next one, kept its unsynced writes. */
  readonly keepsWritesAround: (line: number) => boolean;
}

export type Cause = Pick<Finding, 'rule' | 'line' | 'at' | 'slot' | 'expected' | 'because'>;

export interface FailedRun extends Run {
  /** The earliest violation. */
  readonly cause: Cause;
  readonly adapter: AdapterFacts | undefined;
}

export interface Reading extends Partial<Run> {
  /** What the user must confirm in the code, because a bug can produce the same events. */
  readonly condition: string;
  readonly remedy: string;
}

export const placeOfDeclarations = ({ adapter }: FailedRun): string =>
  adapter?.terms.place ?? 'the header';

export const rewriteEvents = (
  { events }: Run,
  rewrite: (event: TraceEvent, line: number) => TraceEvent | TraceEvent[],
): TracedEvent[] =>
  events.flatMap(({ event, line }) =>
    [rewrite(event, line)].flat().map((rewritten) => ({ event: rewritten, line })),
  );

export const eventsOfKind = <Kind extends TraceEvent['kind']>({ events }: Run, ...kinds: Kind[]) =>
  events
    .map(({ event }) => event)
    .filter((event): event is TraceEvent & { kind: Kind } => kinds.includes(event.kind as Kind));
