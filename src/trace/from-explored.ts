/**
 * Converts a run of any model to a trace. For models with reconfiguration, it adds `configure`
 * events that name the quorums in force, and for a register it adds the clients' operations.
 */

import { modelProfileOf } from '../../model/profiles.js';
import { type Quorums, membersOf } from '../../model/quorum.js';
import { slotsOf, valuesInSlot } from '../../model/slots.js';
import { type Cluster, type Synod, messageHistoryOf } from '../../model/synod.js';
import { PLAIN_NAMES } from '../../model/types.js';
import { traceOfRegisterRun } from './from-register-run.js';
import { type RunLike, type RunTraceOptions, traceOfRun } from './from-run.js';
import type { ConfigureEvent, TraceEvent, TraceHeader } from './wire/wire.js';

export function traceOfExploredRun(
  protocol: Synod,
  run: RunLike,
  options: RunTraceOptions = {},
): [TraceHeader, ...TraceEvent[]] {
  if (modelProfileOf(protocol).hasDerivedValues) return traceOfRegisterRun(protocol, run, options);
  return protocol.quorums.inForce === undefined
    ? traceOfRun(protocol, run, options)
    : traceWithConfigurations(protocol, run, options);
}

function traceWithConfigurations(
  protocol: Synod,
  { start, transitions }: RunLike,
  options: RunTraceOptions,
): [TraceHeader, ...TraceEvent[]] {
  const quorumsInForce = (cluster: Cluster, slot: number): Quorums =>
    protocol.quorums.inForce!(messageHistoryOf(protocol, cluster), slot * valuesInSlot(protocol));
  const headerWithQuorums = (quorums: Quorums): TraceHeader =>
    traceOfRun(protocol, { start, transitions: [] }, { ...options, quorums })[0];
  const header = headerWithQuorums(quorumsInForce(start, 0));
  const loggedQuorumsBySlot = new Map([[0, JSON.stringify(header.quorums)]]);
  /**
   * Returns `configure` events for the slots whose quorums have changed. The header holds the first
   * configuration, and trace slots count from 1.
   */
  const newConfigureEvents = (cluster: Cluster): ConfigureEvent[] =>
    slotsOf(protocol).flatMap((slot) => {
      const slotQuorums = quorumsInForce(cluster, slot);
      const { quorums } = headerWithQuorums(slotQuorums);
      if (
        slotQuorums.phase1.length === 0 ||
        loggedQuorumsBySlot.get(slot) === JSON.stringify(quorums)
      )
        return [];
      loggedQuorumsBySlot.set(slot, JSON.stringify(quorums));
      const members = membersOf(
        [...slotQuorums.phase1, ...slotQuorums.phase2].reduce((union, set) => union | set, 0),
      ).map(PLAIN_NAMES.acceptor);
      return ['p1', 'p2'].map((leaderId) => ({
        at: leaderId,
        kind: 'configure',
        epoch: slot,
        from: slot + 1,
        members,
        quorums,
      }));
    });
  const events = transitions.flatMap((transition, stepIndex) => {
    const [, ...stepEvents] = traceOfRun(protocol, {
      start: transitions[stepIndex - 1]?.next ?? start,
      transitions: [transition],
    });
    return [...stepEvents, ...newConfigureEvents(transition.next)];
  });
  return [
    { ...header, complete: [...header.complete, 'configure'], events: events.length },
    ...events,
  ];
}
