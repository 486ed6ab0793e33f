/**
 * Finds the leaders that keep the promises of a ballot that they have abandoned, where no client can
 * observe the difference (model/rules/abandoned-ballots.ts). Such a leader runs phase 1 once for
 * several ballots, so the run is harmless if it obeys the rules with those ballots merged into one.
 */

import { keepsObservedUpdates } from '../../../../model/rules/abandoned-ballots.js';
import type { Ballot } from '../../../../model/types.js';
import { derivedFrom } from '../../../trace/logged-event.js';
import type { Trace } from '../../../trace/trace.js';
import type { BallotToken, TraceEvent, TraceHeader } from '../../../trace/wire/wire.js';
import { hasBallotBetween } from '../../diagnosis/unseen-ballots.js';
import {
  type RegisterOperation,
  parseOperations,
  ValueIds,
} from '../../linearizability/operations.js';
import type { CompiledTrace } from '../../rules/compile.js';
import { isNoBallot } from '../../rules/symbol-table.js';
import { votesOf } from '../../single-decree/partial-events.js';

interface Proposal {
  /** The index of the event that makes the proposal, or else of the first event that shows it. */
  readonly index: number;
  /** True if that event is the leader's `accept`, or its own vote ahead of it. */
  readonly isAtLeader?: true;
  /** The value's id in `ValueIds`. */
  readonly value: number;
  /** Undefined if neither the ballot nor an `accept` event names the leader. */
  readonly leader: string | undefined;
}

/**
 * Maps each ballot that harmlessly keeps an earlier ballot's promises to the ballot of that phase 1.
 * `events` are the events as logged, in each node's order.
 */
export function findKeptPromises(
  header: TraceHeader,
  events: readonly TraceEvent[],
  compiledTrace: CompiledTrace,
): Map<Ballot, Ballot> {
  const phase1Ballots = new Map<Ballot, Ballot>();
  // With `finishes`, clients may also read the values that acceptors have learned.
  if (!header.complete.includes('propose') || (header.finishes ?? false) !== false)
    return phase1Ballots;
  const { rankOf, tokenOf } = compiledTrace;
  const run = new ClientView(header, events, compiledTrace);
  const preparedBallots = new Set(
    events.flatMap((event) =>
      event.kind === 'prepare' || event.kind === 'promise' ? [rankOf(event.ballot)] : [],
    ),
  );
  for (let ballot = 2; ballot <= compiledTrace.ballots; ballot++) {
    const [earlier, later] = [run.proposals.get(ballot - 1), run.proposals.get(ballot)];
    if (earlier === undefined || later === undefined || preparedBallots.has(ballot)) continue;
    const leader = earlier.leader ?? later.leader;
    // A restarted leader may have forgotten the value that its promises reported.
    const hasRestarted = events
      .slice(earlier.index, later.index)
      .some(({ kind, at }) => (kind === 'crash' || kind === 'restart') && at === leader);
    if (
      leader === (later.leader ?? leader) &&
      !hasRestarted &&
      keepsObservedUpdates({
        isAbandoned: run.isAbandoned(ballot - 1, earlier),
        hasBallotBetween: hasBallotBetween(header, tokenOf(ballot - 1), tokenOf(ballot)),
      })
    )
      phase1Ballots.set(ballot, phase1Ballots.get(ballot - 1) ?? ballot - 1);
  }
  return phase1Ballots;
}

/** Relates a run's proposals to the requests of its clients. The trace links them only by value. */
class ClientView {
  readonly proposals = new Map<Ballot, Proposal>();
  private readonly valueIds = new ValueIds();
  /** The operations, with event indices in place of line numbers. */
  private readonly operations: readonly RegisterOperation[];

  constructor(
    private readonly header: TraceHeader,
    private readonly events: readonly TraceEvent[],
    private readonly compiledTrace: CompiledTrace,
  ) {
    const indexedEvents = events.map((event, line) => ({ event, line }));
    this.operations = parseOperations(indexedEvents, this.valueIds);
    for (const [index, event] of events.entries())
      for (const { ballot, value } of votesOf(event)) {
        const rank = compiledTrace.rankOf(ballot);
        if (value === undefined || this.proposals.has(rank)) continue;
        const owner = Array.isArray(ballot) ? ballot[1] : undefined;
        this.proposals.set(rank, { index, value: this.valueIds.idOf(value), leader: owner });
      }
    for (const [index, event] of [...events.entries()].reverse()) {
      if (event.kind !== 'accept' && event.kind !== 'accepted') continue;
      const rank = compiledTrace.rankOf(event.ballot);
      const proposal = this.proposals.get(rank);
      if (proposal === undefined) continue;
      if (
        event.kind === 'accept' ||
        (event.at === proposal.leader && compiledTrace.isComplete('accept'))
      )
        this.proposals.set(rank, { ...proposal, index, leader: event.at, isAtLeader: true });
    }
  }

  /**
   * Returns true if no client has learned of the ballot's update from that ballot, or still can. A
   * ballot that serves no write leaves the value as it was, so it has no update to learn of.
   */
  isAbandoned(ballot: Ballot, proposal: Proposal): boolean {
    const writes = this.operations.filter(
      ({ type, value }) => type !== 'read' && value === proposal.value,
    );
    const isInitialValue = proposal.value === this.valueIds.idOf(this.header.initial ?? null);
    // If no request names the value, as when values carry versions, any request may have caused it.
    if (writes.length === 0 && !isInitialValue) return false;
    return (
      this.operations.some((operation) => this.isGivenUp(operation)) &&
      !this.isDecided(ballot, proposal) &&
      (isInitialValue || !this.isReadFromOnlyBallot(proposal)) &&
      writes.every((write) => this.isGivenUp(write) || !this.mayServe(proposal, write))
    );
  }

  private isDecided(ballot: Ballot, { value }: Proposal): boolean {
    return this.events.some(
      (event) =>
        (event.kind === 'decided' || event.kind === 'chosen') &&
        (event.ballot === undefined
          ? this.valueIds.idOf(event.value) === value
          : this.compiledTrace.rankOf(event.ballot) === ballot),
    );
  }

  /** Returns true if a client found the proposal's value, and no other ballot proposed it. */
  private isReadFromOnlyBallot(proposal: Proposal): boolean {
    return (
      this.operations.some(({ observedValue }) => observedValue === proposal.value) &&
      [...this.proposals.values()].every(
        (other) => other === proposal || other.value !== proposal.value,
      )
    );
  }

  /** Returns true if the client was told that the outcome is unknown, and no result followed. */
  private isGivenUp({ timeoutLine }: RegisterOperation): boolean {
    if (timeoutLine === undefined) return false;
    const { op } = this.events[timeoutLine] as { readonly op?: string };
    return (
      op === undefined || !this.events.some((event) => event.kind === 'returned' && event.op === op)
    );
  }

  /** Returns true if the proposal may have been made for this write of the same value. */
  private mayServe(proposal: Proposal, write: RegisterOperation): boolean {
    if (write.outcome === 'refused') return false;
    const { index, value, leader } = proposal;
    const node = this.events[write.startLine]!.at;
    // In per-node order, the indices of different nodes' events cannot be compared.
    const isOrderKnown = (other: Proposal): boolean =>
      (other.leader === node && other.isAtLeader === true) ||
      (this.header.order === 'total' && this.compiledTrace.isInOrder);
    if (isOrderKnown(proposal) && (write.endLine < index || write.startLine > index)) return false;
    // A node that proposes the value itself has not forwarded the request.
    return (
      node === leader ||
      leader === undefined ||
      ![...this.proposals.values()].some(
        (other) =>
          other.leader === node &&
          other.value === value &&
          isOrderKnown(other) &&
          other.index > write.startLine,
      )
    );
  }
}

/** Returns the trace with each ballot replaced by the ballot of its phase 1. */
export function mergeBallots(
  trace: Trace,
  phase1Ballots: ReadonlyMap<Ballot, Ballot>,
  { rankOf, tokenOf }: CompiledTrace,
): Trace {
  const merge = (token: BallotToken): BallotToken => {
    const phase1Ballot = phase1Ballots.get(rankOf(token));
    return phase1Ballot === undefined ? token : tokenOf(phase1Ballot)!;
  };
  const mergeIn = <Fields extends object>(fields: Fields): Fields => {
    const { ballot, promised, votes } = fields as {
      readonly ballot?: BallotToken;
      readonly promised?: BallotToken | [];
      readonly votes?: readonly object[];
    };
    return {
      ...fields,
      ...(ballot !== undefined && { ballot: merge(ballot) }),
      ...(promised !== undefined && !isNoBallot(promised) && { promised: merge(promised) }),
      ...(votes !== undefined && { votes: votes.map(mergeIn) }),
    };
  };
  const events = trace.events.map(({ event, line }) => ({
    event: derivedFrom(event, mergeIn(event)),
    line,
  }));
  return { ...trace, events };
}
