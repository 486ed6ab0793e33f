/**
 * Reduces what nodes report to their *outcomes*: what they decide, apply and answer. The rules on
 * ballots and votes then have nothing to judge, so a variant of Paxos can pass.
 */

import { isSameJson } from '../../../base/objects.js';
import { canonicalJson } from '../../../trace/wire/values.js';
import type { HelloAnswer, NodeEvent, TraceEvent } from '../../../trace/wire/wire.js';
import { type DriveProfile, driveProfileOf } from '../../adapter/profiles.js';
import type { SubjectHello } from '../../terms.js';

/** What an adapter declares, as far as the test relies on it. */
export interface JudgedHello extends SubjectHello {
  readonly outcomesOnly?: true;
}

const PROTOCOL_KINDS = ['prepare', 'promise', 'accept', 'accepted', 'nack', 'state', 'trim'];
const COMMIT_KINDS = ['decided', 'chosen'];

/** Only votes say which entries a whole-log decision covers, or in what order a register's came. */
export const isOutcomeKind = (
  kind: string,
  { adoptsWholeLog, hasMutableValue }: DriveProfile,
): boolean =>
  !PROTOCOL_KINDS.includes(kind) &&
  !(COMMIT_KINDS.includes(kind) && (adoptsWholeLog || hasMutableValue));

export function judgingOutcomes(hello: HelloAnswer): JudgedHello {
  const kinds = (hello.complete ?? []).filter((kind) => isOutcomeKind(kind, driveProfileOf(hello)));
  // A replica may apply a chosen value before any node reports the decision.
  const complete = kinds.filter((kind) => kind !== 'decided' || !kinds.includes('applied'));
  return { ...hello, complete, outcomesOnly: true };
}

/** Returns true if judging these events by their outcomes would leave some out. */
export const showsProtocol = (events: readonly { readonly kind: string }[]): boolean =>
  events.some(({ kind }) => PROTOCOL_KINDS.includes(kind));

const REPORTED_OUTCOMES = [...COMMIT_KINDS, 'applied', 'executed', 'returned', 'snapshot', 'state'];

/** Returns true if events that `Outcomes` has filtered have anything in which harm could show. */
export const showsOutcome = (events: readonly TraceEvent[]): boolean =>
  events.some(
    (event) =>
      REPORTED_OUTCOMES.includes(event.kind) || (event.kind === 'read' && event.upto !== undefined),
  );

/** Filters the events of one run. */
export class Outcomes {
  /** The requests that proposals list for a slot and value. */
  private readonly opsByEntry = new Map<string, unknown>();
  /** The value that proposals and votes give for a slot and ballot. */
  private readonly valueByBallot = new Map<string, unknown>();

  constructor(private readonly profile: DriveProfile) {}

  /** Returns undefined for an event that shows no outcome. */
  of(event: NodeEvent): NodeEvent | undefined {
    const { kind } = event;
    if (kind === 'accept' || kind === 'accepted') this.noteEntry(event);
    if (kind === 'state' && event.decided !== undefined && isOutcomeKind('decided', this.profile))
      return { kind, decided: event.decided };
    if (!isOutcomeKind(kind, this.profile)) return undefined;
    if (kind === 'restart') return { kind, ...(event.at !== undefined && { at: event.at }) };
    if (!COMMIT_KINDS.includes(kind) && kind !== 'applied') return event;
    const { ballot: _ballot, quorum: _quorum, ...outcome } = event;
    const { value = this.valueByBallot.get(keyOf(event, event.ballot)) } = event;
    if (value === undefined) return kind === 'applied' ? outcome : undefined;
    const ops = event.ops ?? this.opsByEntry.get(keyOf(event, value));
    return { ...outcome, value, ...(ops != null && { ops }) };
  }

  /** A decision may name only its ballot, and a batch may list its requests only where proposed. */
  private noteEntry(event: NodeEvent): void {
    const { kind, ballot, value, ops } = event;
    if (value === undefined) return;
    if (ballot !== undefined) keepIfUnanimous(this.valueByBallot, keyOf(event, ballot), value);
    if (kind === 'accept' && ops !== undefined)
      keepIfUnanimous(this.opsByEntry, keyOf(event, value), ops);
  }
}

const keyOf = ({ slot = 0 }: NodeEvent, field: unknown = null): string =>
  canonicalJson([String(slot), field]);

/** Once two reports differ, the key stays undefined. */
function keepIfUnanimous(map: Map<string, unknown>, key: string, report: unknown): void {
  map.set(key, !map.has(key) || isSameJson(map.get(key), report) ? report : undefined);
}
