/** The monitor for single-decree traces. It keeps all events and analyses them on request. */

import type { Trace, TracedEvent } from '../../trace/trace.js';
import { traceProfileOf } from '../../trace/wire/profiles.js';
import type { TraceEvent } from '../../trace/wire/wire.js';
import { withSlotlessClientRules } from '../clients/slotless.js';
import type { Analysis } from '../types/analysis.js';
import type { CheckContext, Monitor, MonitorOptions } from '../types/profile.js';
import type { CanonicalState } from './multi/slots/state-cache.js';
import { SlotStateStore } from './multi/slots/state-store.js';
import { StreamingChecker } from './multi/stream/streaming-checker.js';

/** Returns true if an event may have introduced a violation, without analysing the full trace. */
export type Detector = (event: TraceEvent, line: number) => boolean;

/**
 * Creates a monitor that runs `analyze` on request. Without a detector, `push` always returns
 * false.
 */
export function createSingleDecreeMonitor(
  context: CheckContext,
  analyze: (trace: Trace) => Analysis,
  detect: Detector | undefined,
): Monitor {
  const events: TracedEvent[] = [];
  return {
    push(event, line) {
      events.push({ event, line });
      return detect !== undefined && (detect(event, line) || mayShowFailedEffect(context, event));
    },
    diagnose: (traceInfo) => ({
      finish() {
        const trace = { events, ...traceInfo };
        return withSlotlessClientRules(analyze(trace), () => trace, context);
      },
    }),
  };
}

const EFFECT_KINDS: ReadonlySet<string> = new Set([
  'failed',
  'accepted',
  'chosen',
  'decided',
  'returned',
]);

/** A register's run may be long, so it has a more selective detector (live-failures.ts). */
const mayShowFailedEffect = ({ header, blindSpots }: CheckContext, { kind }: TraceEvent): boolean =>
  blindSpots.survey.kinds.has('failed') &&
  EFFECT_KINDS.has(kind) &&
  traceProfileOf(header).isSingleDecree;

/**
 * The cache of slot states and transitions for each series of runs. A series is the set of checkers
 * that one `createCheckerFactory` call creates.
 */
const cacheBySeries = new WeakMap<object, SlotStateStore<CanonicalState>>();

function stateCacheFor(series: object): SlotStateStore<CanonicalState> {
  const existingCache = cacheBySeries.get(series);
  const cache =
    existingCache === undefined || existingCache.isFull || existingCache.isRunSpecific
      ? new SlotStateStore<CanonicalState>()
      : existingCache;
  cacheBySeries.set(series, cache);
  return cache;
}

/**
 * Creates a violation detector for single-decree Paxos. It treats the trace as a replicated log
 * with one slot, in order to reuse the Multi-Paxos checker's cache of state transitions.
 */
export function createClassicDetector(
  { header, blindSpots, options }: CheckContext,
  { series }: MonitorOptions,
): Detector {
  const checker = new StreamingChecker(header, {
    reportsImmediately: true,
    limits: options.limits,
    blindSpots,
    ...(series && { sharedStore: stateCacheFor(series) }),
  });
  return (event, line) => checker.feed(event, line);
}
