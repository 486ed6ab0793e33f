/** The monitor of a single decision. It keeps all events, and analyses them on request. */
import type { Trace, TracedEvent } from '../../../trace/trace.js';
import type { TraceEvent } from '../../../trace/wire/wire.js';
import type { Analysis } from '../../types/analysis.js';
import type { CheckContext, Monitor, MonitorOptions } from '../../types/profile.js';
import { KnownShapes } from './slots/known-shapes.js';
import type { Shape } from './slots/slot-states.js';
import { LogChecker } from './stream/log.js';

/** Tells in constant time whether an event may have introduced a violation. */
export type Detector = (event: TraceEvent, line: number) => boolean;

/** Without a detector, all work is left to `analyze`. */
export function decisionMonitor(
  analyze: (trace: Trace) => Analysis,
  detect: Detector | undefined,
): Monitor {
  const events: TracedEvent[] = [];
  return {
    push(event, line) {
      events.push({ event, line });
      return detect?.(event, line) ?? false;
    },
    diagnose: (about) => ({ finish: () => analyze({ events, ...about }) }),
  };
}

/** The states that earlier runs of a series have reached, with the outcome of each event in them. */
const statesBySeries = new WeakMap<object, KnownShapes<Shape>>();

function statesOf(series: object): KnownShapes<Shape> {
  const known = statesBySeries.get(series);
  const states =
    known === undefined || known.isFull || known.isBiased ? new KnownShapes<Shape>() : known;
  statesBySeries.set(series, states);
  return states;
}

/** Treats the decision as a replicated log with one slot, whose checker caches state transitions. */
export function classicDetector(
  { header, spots }: CheckContext,
  { series }: MonitorOptions,
): Detector {
  const log = new LogChecker(header, {
    eager: true,
    spots,
    ...(series && { shared: statesOf(series) }),
  });
  return (event, line) => log.feed(event, line);
}
