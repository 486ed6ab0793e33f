/** A run that was explored as a trace, of whatever protocol. Where a log decides about its members, nodes say whose quorums they go by. */
import type { Quorums } from '../../model/quorum.js';
import { membersOf } from '../../model/quorum.js';
import { slotsOf, valuesInSlot } from '../../model/slots.js';
import type { Cluster, Synod } from '../../model/synod.js';
import { saidIn } from '../../model/synod.js';
import { PLAIN_NAMES } from '../../model/words.js';
import type { RunLike, RunTraceOptions } from './from-run.js';
import { traceOfRun } from './from-run.js';
import type { ConfigureEvent, TraceEvent, TraceHeader } from './wire/wire.js';

export const traceOfExplored = (
  protocol: Synod,
  run: RunLike,
  options: RunTraceOptions = {},
): [TraceHeader, ...TraceEvent[]] =>
  protocol.quorums.inForce === undefined
    ? traceOfRun(protocol, run, options)
    : withConfigurations(protocol, run, options);

function withConfigurations(
  protocol: Synod,
  { start, transitions }: RunLike,
  options: RunTraceOptions,
): [TraceHeader, ...TraceEvent[]] {
  const inForce = (cluster: Cluster, slot: number): Quorums =>
    protocol.quorums.inForce!(saidIn(protocol, cluster), slot * valuesInSlot(protocol));
  const headerWith = (quorums: Quorums): TraceHeader =>
    traceOfRun(protocol, { start, transitions: [] }, { ...options, quorums })[0];
  const header = headerWith(inForce(start, 0));
  const told = new Map([[0, JSON.stringify(header.quorums)]]);
  /** Slots are counted from 1. The header has the first configuration, and each slot may have another. */
  const adopted = (cluster: Cluster): ConfigureEvent[] =>
    slotsOf(protocol).flatMap((slot) => {
      const sets = inForce(cluster, slot);
      const { quorums } = headerWith(sets);
      if (sets.phase1.length === 0 || told.get(slot) === JSON.stringify(quorums)) return [];
      told.set(slot, JSON.stringify(quorums));
      const members = membersOf(
        [...sets.phase1, ...sets.phase2].reduce((all, set) => all | set, 0),
      ).map(PLAIN_NAMES.acceptor);
      return ['p1', 'p2'].map((at) => ({
        at,
        kind: 'configure',
        epoch: slot,
        from: slot + 1,
        members,
        quorums,
      }));
    });
  const events = transitions.flatMap((transition, at) => {
    const [, ...step] = traceOfRun(protocol, {
      start: transitions[at - 1]?.next ?? start,
      transitions: [transition],
    });
    return [...step, ...adopted(transition.next)];
  });
  return [
    { ...header, complete: [...header.complete, 'configure'], events: events.length },
    ...events,
  ];
}
