/**
 * Removes parts of a simulated run, to produce the kinds of incomplete logs that the checker must
 * recognise as incomplete.
 */
import fc from 'fast-check';
import type { Kind, GeneratedLog, LogEvent, NodeId, Order, Profile, SimulatedRun } from './log.js';
import { KINDS, NODES, positionOf } from './log.js';

/**
 * A way to remove events from a run. In a totally ordered log all nodes share one start and one
 * end, so `node` is ignored for prefix and suffix cuts.
 */
export type Cut =
  /** Removes the last `percent` of a log. */
  | { readonly type: 'suffix'; readonly node: NodeId; readonly percent: number }
  /**
   * Removes the start of a log. It first removes everything through the last event whose slot,
   * register ballot or replicated log length is at most 1. It then removes `percent` of the
   * remaining events.
   */
  | { readonly type: 'prefix'; readonly node: NodeId; readonly percent: number }
  | { readonly type: 'node'; readonly node: NodeId }
  | { readonly type: 'kind'; readonly kind: Kind }
  /**
   * Removes the values from events. If `reports` is true, also removes the votes and state that
   * promises and restarts report.
   */
  | { readonly type: 'values'; readonly reports: boolean }
  /**
   * Removes one event, located `percent` of the way through the run. Type `lost` leaves a `lost`
   * marker event in its place. Type `lossy` instead declares that any line of the log may be
   * missing.
   */
  | { readonly type: 'lost' | 'lossy'; readonly percent: number };

/**
 * Returns the log that remains after the cuts have removed parts of a run. Its header never
 * declares an event count, even if `cuts` is empty.
 */
export function cutLog(run: SimulatedRun, order: Order, cuts: readonly Cut[]): GeneratedLog {
  const removedEvents = new Set(cuts.flatMap((cut) => eventsRemovedBy(cut, run, order)));
  const lostEvents = new Set(
    cuts.flatMap((cut) => (cut.type === 'lost' ? eventAtPercent(run, cut.percent) : [])),
  );
  let events = run.events
    .filter((event) => !removedEvents.has(event))
    .map((event): LogEvent =>
      lostEvents.has(event) ? { at: event.at, kind: 'lost', count: 1 } : event,
    );
  for (const cut of cuts)
    if (cut.type === 'values') events = events.map((event) => withoutValues(event, cut.reports));
  return {
    profile: run.profile,
    order,
    events,
    complete: run.complete.filter(
      (kind) => !cuts.some((cut) => cut.type === 'kind' && cut.kind === kind),
    ),
    hasEventCount: false,
    isLossy: cuts.some(({ type }) => type === 'lossy'),
  };
}

const percentOf = (length: number, percent: number): number => Math.floor((length * percent) / 100);

const eventAtPercent = ({ events }: SimulatedRun, percent: number): LogEvent[] =>
  events.filter((_, index) => index === percentOf(events.length, percent));

function eventsRemovedBy(cut: Cut, run: SimulatedRun, order: Order): readonly LogEvent[] {
  const logOf = (node: NodeId): readonly LogEvent[] =>
    run.events.filter(({ at }) => order === 'total' || at === node);
  switch (cut.type) {
    case 'suffix': {
      const events = logOf(cut.node);
      return events.slice(percentOf(events.length, 100 - cut.percent));
    }
    case 'prefix': {
      const events = logOf(cut.node);
      const isEarlyByIndex = events.map(
        (event) => (positionOf(run.profile, event) ?? Infinity) <= 1,
      );
      const start = isEarlyByIndex.lastIndexOf(true) + 1;
      return events.slice(0, start + percentOf(events.length - start, cut.percent));
    }
    case 'node':
      return run.events.filter(({ at }) => at === cut.node);
    case 'kind':
      return run.events.filter(({ kind }) => kind === cut.kind);
    case 'lossy':
      return eventAtPercent(run, cut.percent);
    case 'lost':
    case 'values':
      return [];
  }
}

function withoutValues(event: LogEvent, removesReports: boolean): LogEvent {
  // A decision must name its value or its ballot.
  if (event.kind === 'decided' && event.ballot === undefined) return event;
  const { value: _value, ...otherFields } = event;
  if (removesReports) {
    const {
      votes: _votes,
      last: _last,
      log: _log,
      promised: _promised,
      ...eventWithoutReports
    } = otherFields;
    return eventWithoutReports;
  }
  const votes = otherFields.votes?.map(({ value: _reported, ...vote }) => vote);
  return { ...otherFields, ...(votes && { votes }) };
}

/**
 * Generates up to three ways of removing events from a run, each valid for the protocol profile.
 */
export function cutsFor(profile: Profile): fc.Arbitrary<Cut[]> {
  const node = fc.constantFrom(...NODES);
  const percent = (max: number) => fc.noBias(fc.nat({ max }));
  // Never remove all restarts, because the checker allows an unlogged vote only where a crash or a
  // restart is logged.
  const kind = fc.constantFrom(...KINDS.filter((eventKind) => eventKind !== 'restart'));
  const choices: fc.Arbitrary<Cut>[] = [
    fc.record({ type: fc.constant('suffix'), node, percent: percent(90) }),
    fc.record({ type: fc.constant('node'), node }),
    fc.record({ type: fc.constant('kind'), kind }),
    fc.record({ type: fc.constantFrom('lost', 'lossy'), percent: percent(99) }),
  ];
  // Values are never removed from Fast Paxos logs, because the trace format requires values in fast
  // ballots.
  if (profile !== 'fast')
    choices.push(fc.record({ type: fc.constant('values'), reports: fc.boolean() }));
  // Never remove the start of a single-decree trace. The checker assumes that it starts at the
  // beginning of the run, unless it was converted from another log format.
  if (profile !== 'fast' && profile !== 'synod') {
    const prefix = fc.record({ type: fc.constant('prefix'), node, percent: percent(50) });
    choices.push(prefix, prefix);
  }
  return fc.noBias(fc.array(fc.oneof(...choices), { maxLength: 3 }));
}
