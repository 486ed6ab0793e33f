/**
 * The token codec for Multi-Paxos acceptors. Votes on the wire name their slot; in the model, the
 * value index encodes the slot (model/slots.ts).
 */
import { slotOf, valuesInSlot } from '../../../model/slots.js';
import type { Names, PromiseMessage, Reply, Request, Value, Vote } from '../../../model/words.js';
import type {
  DriveDecision,
  DriveKnowledge,
  DriveReply,
  DriveRequest,
  DriveVote,
} from '../../trace/wire/wire.js';
import type { BallotKind, Claim, Known, Naming } from './tokens.js';
import { Tokens } from './tokens.js';

/** A vote on the wire. It may omit its slot if there is only one. */
type SlotVote = Pick<DriveVote, 'slot' | 'ballot' | 'value'>;

export class SlotTokens extends Tokens {
  constructor(
    kind: BallotKind,
    naming: Naming,
    readonly slots: number,
  ) {
    super(kind, naming);
  }

  override get values(): number {
    return this.naming.values.length * this.slots;
  }

  override get names(): Names {
    if (this.slots === 1) return super.names;
    const valuesPerSlot = valuesInSlot(this);
    const { names } = new Tokens(this.kind, this.naming);
    return {
      ...names,
      value: (value) =>
        value < this.values
          ? `${names.value(value % valuesPerSlot)} in slot ${slotOf(this, value) + 1}`
          : super.names.value(value - this.values + valuesPerSlot),
    };
  }

  override called(naming: Naming): Tokens {
    return new SlotTokens(this.kind, naming, this.slots);
  }

  override value(value: Value): unknown {
    return super.value(value < this.values ? value % valuesInSlot(this) : value);
  }

  override request(request: Request): DriveRequest {
    const message = super.request(request);
    return message.kind === 'accept' && request.kind === 'accept'
      ? {
          kind: 'accept',
          slot: slotOf(this, request.value) + 1,
          ballot: message.ballot,
          value: message.value,
        }
      : message;
  }

  /**
   * Decodes a reply. A promise becomes one model reply per slot with the highest vote in that slot.
   * Votes in slots beyond the tested ones are ignored.
   */
  override replies(message: DriveReply): Reply[] {
    if (message.kind === 'nack') return [this.reply(message)];
    const ballot = this.rankOf(message.ballot);
    if (message.kind === 'accepted')
      return this.votesOf([message]).map((vote) => ({ kind: 'accepted', ...vote }));
    const trimmedSlots = (message.floor ?? 1) - 1;
    if (trimmedSlots >= this.slots) return [];
    const votes = this.votesOf(message.votes);
    const highestVotes = votes.filter((vote) =>
      votes.every(
        (other) =>
          slotOf(this, other.value) !== slotOf(this, vote.value) || other.ballot <= vote.ballot,
      ),
    );
    const reportedVotes = [
      ...new Map(
        highestVotes.sort((a, other) => a.value - other.value).map((vote) => [vote.value, vote]),
      ).values(),
    ];
    return (reportedVotes.length > 0 ? reportedVotes : [null]).map((vote): PromiseMessage => ({
      kind: 'promise',
      ballot,
      vote,
      ...(trimmedSlots > 0 && { floor: trimmedSlots }),
    }));
  }

  override claims(message: DriveReply): Claim[] {
    return message.kind === 'nack' ? super.claims(message) : (this.replies(message) as Claim[]);
  }

  /**
   * With several slots, only the promise is decoded; later promises reveal which votes were
   * recovered.
   */
  override known({ promised, votes }: DriveKnowledge): Known {
    if (this.slots === 1)
      return super.known({
        ...(promised !== undefined && { promised }),
        ...(votes !== undefined && { votes: votes.filter(({ slot = 1 }) => slot === 1) }),
      });
    return promised === undefined ? {} : { promised: this.rankOf(promised) };
  }

  /** Decodes decisions, numbering slots from 0. */
  decisions(decided: readonly DriveDecision[]): { readonly slot: number; readonly value: Value }[] {
    return decided.flatMap((decision) =>
      this.votesOf([{ ...decision, ballot: this.ballot(1) }]).map(({ value }) => ({
        slot: decision.slot - 1,
        value,
      })),
    );
  }

  private votesOf(votes: readonly SlotVote[]): Vote[] {
    return votes
      .filter(({ slot = 1 }) => slot <= this.slots)
      .map(({ slot = 1, ...vote }) => {
        const { ballot, value } = this.vote(vote);
        return {
          ballot,
          value: value < this.values ? (slot - 1) * valuesInSlot(this) + value : value,
        };
      });
  }
}
