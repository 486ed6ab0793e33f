/** Writes a run as a whole, per-node or cut trace. */

import type { CheckResult } from '../../../src/index.js';
import { type Event, type Run, CLIENTS, SERVERS } from './events.js';
import { type Knowledge, slotOf } from './history.js';
import type { Scenario } from './scenario.js';

export interface ViewedRun {
  /** The events that the trace has, in their real order. */
  readonly run: Run;
  /** What a reader of the trace can know about them. */
  readonly knowledge: Knowledge;
  /** The same events in the order of the file, from line 2 on. */
  readonly lines: readonly Event[];
  /** Set if the trace is cut, and its header does not say so. */
  readonly hasUndeclaredCut?: boolean;
  readonly text: string;
}

function textOf({ profile, complete }: Run, fields: object, events: readonly object[]): string {
  const header = {
    format: 'paxos-trace',
    version: '1.10',
    profile,
    nodes: [
      ...SERVERS.map((id) => ({ id, roles: ['acceptor', 'leader', 'learner'] })),
      ...CLIENTS.map((id) => ({ id, roles: ['client'] })),
    ],
    quorums: { kind: 'majority' },
    ballots: { kind: 'integer' },
    order: 'total',
    complete,
    durable: 'before-send',
    source: { implementation: 'generated' },
    noop: null,
    ...(profile === 'whole-log' && { stamp: 'entry' }),
    ...fields,
  };
  return [header, ...events].map((line) => `${JSON.stringify(line)}\n`).join('');
}

function whole(run: Run): ViewedRun {
  const text = textOf(run, { since: 0, events: run.events.length }, run.events);
  return { run, knowledge: {}, lines: run.events, text };
}

function perNode(run: Run): ViewedRun {
  const files = [...CLIENTS, ...SERVERS].map((node) => run.events.filter(({ at }) => at === node));
  const numbered = files.flatMap((events) => events.map((event, i) => ({ ...event, i })));
  const text = textOf(run, { order: 'per-node', since: 0, events: numbered.length }, numbered);
  return { run, knowledge: { isPerNode: true }, lines: files.flat(), text };
}

function cut(run: Run, { view, cutAfter, cutPercent }: Scenario): ViewedRun {
  const ofKind = run.events.filter(({ kind }) => kind === cutAfter);
  const candidates = ofKind.length > 0 ? ofKind : run.events;
  const lastRemoved = candidates[Math.floor((candidates.length * cutPercent) / 100)];
  const removed = run.events.slice(0, run.events.findIndex((event) => event === lastRemoved) + 1);
  const events = run.events.slice(removed.length);
  // A lower `since` would not declare a late start.
  const since = Math.max(2, ...removed.map((event) => (slotOf(event) ?? 0) + 1));
  return {
    run: { ...run, events },
    knowledge: { cutBelowSlot: since },
    lines: events,
    hasUndeclaredCut: view === 'cut',
    text: textOf(run, view === 'declared-cut' ? { since } : {}, events),
  };
}

export function viewOf(run: Run, scenario: Scenario): ViewedRun {
  if (scenario.view === 'whole') return whole(run);
  return scenario.view === 'per-node' ? perNode(run) : cut(run, scenario);
}

/** The event on a line that the result cites. Merging a per-node trace renumbers its lines. */
export function citedEvent({ lines }: ViewedRun, { trace }: CheckResult, line: number): Event {
  return lines[(trace.places?.[line]?.line ?? line) - 2]!;
}
