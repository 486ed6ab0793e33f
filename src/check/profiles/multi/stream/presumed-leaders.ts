/**
 * One slot may not show who leads a ballot, and then presumes it of the only node that answers it.
 * The slot becomes suspect if, in the whole replicated log, only other nodes send in that ballot.
 */

import { allows } from '../../../../../model/guard.js';
import { leadsBallot } from '../../../../../model/rules/own-steps.js';
import type { Ballot } from '../../../../../model/types.js';
import type { TracedEvent } from '../../../../trace/trace.js';
import type { TraceEvent, TraceHeader } from '../../../../trace/wire/wire.js';
import type { BlindSpots } from '../../../evidence/blind-spots.js';
import { ABSENT_LEADER } from '../../../rules/ballot-leaders.js';
import { withOutsideFacts } from '../../../rules/outside-facts.js';
import type { StreamingSymbols } from '../../../symbols/streaming-symbols.js';
import type { SlotTransition } from '../slots/state-cache.js';
import type { CandidateViolations } from './candidate-violations.js';

interface Presumption extends TracedEvent {
  readonly slot: number;
  /** The rule that the event violates if its node is not the leader. */
  readonly rule: string;
}

export class PresumedLeaders {
  private readonly senders = new Map<Ballot, readonly string[]>();
  /** One presumption for each node that has sent nothing in the ballot yet, preferably a vote. */
  private readonly presumptions = new Map<Ballot, Map<string, Presumption>>();

  constructor(
    private readonly symbols: StreamingSymbols,
    private readonly candidates: CandidateViolations,
    private readonly blindSpots: BlindSpots | undefined,
  ) {}

  feed(event: TraceEvent): void {
    if ((event.kind !== 'prepare' && event.kind !== 'accept') || Array.isArray(event.ballot))
      return;
    const ballot = this.symbols.ballotsOf(event)[0]!;
    const senders = this.senders.get(ballot) ?? [];
    if (senders.includes(event.at)) return;
    this.senders.set(ballot, [...senders, event.at]);
    const presumptions = this.presumptions.get(ballot);
    presumptions?.delete(event.at);
    if (presumptions?.size === 0) this.presumptions.delete(ballot);
  }

  add(slot: number, event: TraceEvent, line: number, { presumedBallots }: SlotTransition): void {
    for (const position of presumedBallots) {
      const ballot = this.symbols.ballotsOf(event)[position]!;
      if (this.senders.get(ballot)?.includes(event.at) === true) continue;
      const isPromise = event.kind === 'promise' && position === 0;
      const presumptions = this.presumptions.get(ballot) ?? new Map<string, Presumption>();
      if (isPromise && presumptions.has(event.at)) continue;
      const rule = isPromise ? 'promise-has-prepare' : 'vote-has-proposal';
      this.presumptions.set(ballot, presumptions.set(event.at, { slot, event, line, rule }));
    }
  }

  end(): void {
    for (const [ballot, presumptions] of this.presumptions)
      for (const [node, presumption] of presumptions) {
        const leaders = this.leadersOf(ballot);
        if (allows(leadsBallot, { node, leaders, answerers: [] })) continue;
        const { slot, rule } = presumption;
        this.candidates.add(slot, presumption, { suspectedRules: [rule], isCertain: false });
        presumptions.delete(node);
      }
  }

  private leadersOf(ballot: Ballot): readonly string[] {
    return this.senders.get(ballot) ?? (this.blindSpots?.mayLackLeader ? [ABSENT_LEADER] : []);
  }

  markHeader(header: TraceHeader): TraceHeader {
    return withOutsideFacts(header, {
      leadersOf: (token) => this.leadersOf(this.symbols.ranks.rankOf(token)),
    });
  }
}
