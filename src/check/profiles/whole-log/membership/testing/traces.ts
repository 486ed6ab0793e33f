/** Builds and checks whole-log traces for the membership tests. */

import type { Activation } from '../../../../../../model/whole-log/membership.js';
import { buildHeader, colocated } from '../../../../../testing/traces.js';
import type { Trace } from '../../../../../trace/trace.js';
import type { TraceEvent, TraceHeader } from '../../../../../trace/wire/wire.js';
import {
  type CheckOptions,
  type CheckResult,
  checkNodeTraces,
  checkTrace,
} from '../../../../pipeline.js';

/** These tests are about findings, so they skip the search for a counterexample. */
const OPTIONS: CheckOptions = { limits: { 'impact-searches': 0 } };

export const headerOf = (activation: Activation, ids: readonly string[]): TraceHeader =>
  buildHeader({
    profile: 'whole-log',
    nodes: colocated(ids),
    stamp: activation === 'stop-sign' ? 'history' : 'entry',
    activation,
  });

/** The first event is on line 1. */
const traceOf = (file: string, header: TraceHeader, events: readonly TraceEvent[]): Trace => ({
  file,
  header,
  headerLine: 0,
  warnings: [],
  events: events.map((event, index) => ({ event, line: index + 1 })),
});

export const checkInOrder = (header: TraceHeader, events: readonly TraceEvent[]): CheckResult =>
  checkTrace(traceOf('trace', header, events), 'log', OPTIONS);

/** Checks the events as one file per node. */
export const checkPerNode = (header: TraceHeader, events: readonly TraceEvent[]): CheckResult =>
  checkNodeTraces(
    [...new Set(events.map(({ at }) => at))].map((node) =>
      traceOf(
        node,
        { ...header, order: 'per-node' },
        events.filter(({ at }) => at === node).map((event, i) => ({ ...event, i })),
      ),
    ),
    'log',
    OPTIONS,
  );
