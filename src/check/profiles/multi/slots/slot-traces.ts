/** The lines of some slots of a log, each as the trace of a single decision. */
import type { Trace } from '../../../../trace/trace.js';
import type { BallotToken, TraceEvent, TraceHeader } from '../../../../trace/wire/wire.js';
import { eventIn, onlySlotOf, slotsNamed, voteIn } from './slots.js';
import { wholeTrace } from '../../../single-decree/whole.js';
import type { Heard } from './elections.js';
import { Elections, isOfElection } from './elections.js';
import { Ranks } from './ranks.js';
import { unknownVotes } from '../../../rules/hidden-votes.js';
import type { BlindSpots } from '../../../evidence/blind-spots.js';
import type { Linearized } from '../../../ordering/linearize.js';

/** A slot with its lines. */
export interface SlotTrace {
  readonly slot: number;
  readonly trace: Trace;
  /** Lines of promises for many slots that do not name this one. */
  readonly unnamed: ReadonlySet<number>;
  /** Of per-node logs: the events that no order of this slot explains. */
  readonly unexplained?: Linearized['unexplained'];
}

interface Collected {
  readonly slot: number;
  /** Besides elections. */
  readonly events: Heard<number>[];
  /** What was proposed in which ballot, and who has voted for it by voting for all. */
  readonly proposals: {
    readonly rank: number;
    readonly value: unknown;
    readonly voters: Set<string>;
  }[];
}

export class LogProjector {
  private readonly slots: readonly Collected[];
  private readonly byNumber: ReadonlyMap<number, Collected>;
  private readonly elections: Elections<number>;
  private readonly ranks: Ranks;
  private order = 0;

  /** `headerIn`: the header with the quorums of the slot. `few`: see Elections; Infinity: all lines are looked at, which is slow. */
  constructor(
    private readonly header: TraceHeader,
    slots: readonly number[],
    private readonly headerIn: (slot: number) => TraceHeader = () => header,
    few?: number,
  ) {
    this.slots = slots.map((slot) => ({ slot, events: [], proposals: [] }));
    this.byNumber = new Map(this.slots.map((collected) => [collected.slot, collected]));
    this.elections = new Elections(header, few);
    this.ranks = new Ranks(header);
  }

  feed(event: TraceEvent, line: number): void {
    this.order += 1;
    const slot = onlySlotOf(event);
    if (slot !== undefined || isOfElection(event)) {
      for (const named of slotsNamed(event)) this.add(this.byNumber.get(named), event, line);
      if (isOfElection(event)) this.elections.add(event, line, { time: '', order: this.order });
    } else if (event.kind === 'accepted')
      for (const collected of this.slots) this.voteUpto(collected, event, line);
    else for (const collected of this.slots) this.add(collected, event, line);
  }

  private push({ events }: Collected, event: TraceEvent, line: number): void {
    events.push({ event, place: line, time: '', order: this.order });
  }

  private add(collected: Collected | undefined, event: TraceEvent, line: number): void {
    const seen = collected && eventIn(event, collected.slot);
    if (seen == null) return;
    this.push(collected!, seen, line);
    if (event.kind === 'accept') this.proposed(collected!, event.ballot, event.value);
  }

  private proposed({ proposals }: Collected, ballot: BallotToken, value: unknown): void {
    proposals.push({ rank: this.ranks.of(ballot), value, voters: new Set() });
  }

  private voteUpto(
    collected: Collected,
    event: TraceEvent & { kind: 'accepted' },
    line: number,
  ): void {
    if (!this.header.complete.includes('accept')) this.push(collected, unknownVotes(event), line);
    if (Number(event.upto) < collected.slot) return;
    const rank = this.ranks.of(event.ballot);
    for (const proposal of collected.proposals) {
      if (proposal.rank !== rank || proposal.voters.has(event.at)) continue;
      proposal.voters.add(event.at);
      this.push(collected, voteIn(event, proposal.value), line);
    }
  }

  /** `file`, `headerLine`: where the log is. */
  traces(
    { file, headerLine }: Pick<Trace, 'file' | 'headerLine'>,
    spots?: BlindSpots,
  ): SlotTrace[] {
    return this.slots.map(({ slot, events: own }) => {
      const header = this.headerIn(slot);
      const heard = this.elections.heardIn(slot, header, own);
      const events = [...own, ...heard]
        .sort((one, other) => one.order - other.order)
        .map(({ event, place: line }) => ({ event, line }));
      const unnamed = new Set(
        heard.flatMap(({ event, place }) => (event.kind === 'promise' ? [place] : [])),
      );
      return {
        slot,
        unnamed,

        trace: wholeTrace(
          { file, header, headerLine, events, warnings: [] },
          spots && { spots, slot },
        ),
      };
    });
  }
}
