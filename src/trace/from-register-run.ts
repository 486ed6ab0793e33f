/**
 * Converts a run of the register model to a trace with clients. A leader may compute any new value,
 * so only the clients' operations show which value it updated, and how often.
 */

import { ballotsApplyingChange } from '../../model/properties/register.js';
import type { Synod } from '../../model/synod.js';
import { type Ballot, NO_BALLOT } from '../../model/types.js';
import { type RunLike, type RunTraceOptions, traceOfRun, valueOfBallot } from './from-run.js';
import type { TraceEvent, TraceHeader } from './wire/wire.js';

/** Each ballot has its own client, because a request may stay open for ever. */
const clientOf = (ballot: Ballot): string => `c${ballot}`;

/**
 * Writes each update as a compare-and-set, which returns when its ballot is decided. A ballot that
 * applies an earlier update again has no request of its own, so a client reads its result instead.
 */
export function traceOfRegisterRun(
  protocol: Synod,
  run: RunLike,
  options: RunTraceOptions,
): [TraceHeader, ...TraceEvent[]] {
  const [header, ...nodeEvents] = traceOfRun(protocol, run, options);
  const { accepts } = run.transitions.at(-1)?.next ?? run.start;
  const isReapplied = (ballot: Ballot): boolean =>
    ballotsApplyingChange(protocol, accepts, ballot).length > 1;
  const requested = new Set<Ballot>();

  function requestEvents(ballot: Ballot): TraceEvent[] {
    if (requested.has(ballot) || isReapplied(ballot)) return [];
    requested.add(ballot);
    const origin = accepts.find((proposal) => proposal.ballot === ballot)!.value;
    const update = { value: valueOfBallot(ballot), expected: valueOfBallot(origin) };
    return [{ at: clientOf(ballot), kind: 'propose', does: 'compare-and-set', ...update }];
  }

  function resultEvents(ballot: Ballot): TraceEvent[] {
    const at = clientOf(ballot);
    if (requested.has(ballot)) return [{ at, kind: 'returned', applied: true }];
    return [
      { at, kind: 'propose', does: 'read', value: null },
      { at, kind: 'returned', value: valueOfBallot(ballot) },
    ];
  }

  const events = nodeEvents.flatMap((event) => {
    if (event.kind === 'accept') return [...requestEvents(event.ballot as Ballot), event];
    return event.kind === 'decided' ? [event, ...resultEvents(event.ballot as Ballot)] : [event];
  });
  const clients = new Set(events.filter(({ kind }) => kind === 'propose').map(({ at }) => at));
  return [
    {
      ...header,
      version: header.since === undefined ? '1.1' : header.version,
      nodes: [...header.nodes, ...[...clients].map((id) => ({ id, roles: ['client' as const] }))],
      complete: [...header.complete, 'propose'],
      initial: valueOfBallot(NO_BALLOT),
      events: events.length,
    },
    ...events,
  ];
}
