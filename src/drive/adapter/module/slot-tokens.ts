/**
 * Converts ballots and values between the wire format and the model for Multi-Paxos acceptors. On
 * the wire a vote has a slot number; in the model, the value's index encodes the slot
 * (model/slots.ts). A value in a slot beyond the tested ones was never proposed there, so it gets an
 * index above all slots, like any other value that was never proposed.
 */

import { slotOf, valuesInSlot } from '../../../../model/slots.js';
import type {
  Names,
  PromiseMessage,
  Reply,
  Request,
  Value,
  Vote,
} from '../../../../model/types.js';
import type {
  DriveDecision,
  DriveKnowledge,
  DriveReply,
  DriveRequest,
  DriveVote,
} from '../../../trace/wire/wire.js';
import { formatWireValue, jsonValueKey } from './token-text.js';
import {
  type BallotKind,
  type BallotMention,
  type ReportedState,
  type TokenNaming,
  TokenCodec,
} from './tokens.js';

/** A vote in a wire message. The slot may be omitted if only one slot is tested. */
type SlotVote = Pick<DriveVote, 'slot' | 'ballot' | 'value'>;

export class SlotTokenCodec extends TokenCodec {
  constructor(
    kind: BallotKind,
    naming: TokenNaming,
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
    const names = super.names;
    return {
      ...names,
      value: (value) =>
        value < this.values
          ? `${names.value(value % valuesPerSlot)} in slot ${slotOf(this, value) + 1}`
          : names.value(value),
    };
  }

  override copyWithTokenNaming(naming: TokenNaming): TokenCodec {
    return new SlotTokenCodec(this.kind, naming, this.slots);
  }

  override value(value: Value): unknown {
    return super.value(value < this.values ? value % valuesInSlot(this) : value);
  }

  override encodeRequest(request: Request): DriveRequest {
    const message = super.encodeRequest(request);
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
   * It becomes none if it covers no tested slot and reports only values that were proposed.
   */
  override decodeReplies(message: DriveReply): Reply[] {
    if (message.kind === 'nack') return [this.decodeReply(message)];
    const ballot = this.rankOf(message.ballot);
    if (message.kind === 'accepted')
      return this.decodeVotes([message]).map((vote) => ({ kind: 'accepted', ...vote }));
    const trimmedSlotCount = (message.floor ?? 1) - 1;
    const coversTestedSlot = trimmedSlotCount < this.slots;
    const votes = this.decodeVotes(message.votes).filter(
      ({ value }) => coversTestedSlot || value >= this.values,
    );
    if (!coversTestedSlot && votes.length === 0) return [];
    const highestVotes = votes.filter((vote) =>
      votes.every(
        (otherVote) =>
          slotOf(this, otherVote.value) !== slotOf(this, vote.value) ||
          otherVote.ballot <= vote.ballot,
      ),
    );
    const reportedVotes = [
      ...new Map(
        highestVotes
          .sort((a, otherVote) => a.value - otherVote.value)
          .map((vote) => [vote.value, vote]),
      ).values(),
    ];
    return (reportedVotes.length > 0 ? reportedVotes : [null]).map((vote): PromiseMessage => ({
      kind: 'promise',
      ballot,
      vote,
      ...(trimmedSlotCount > 0 && { floor: trimmedSlotCount }),
    }));
  }

  override decodeMentions(message: DriveReply): BallotMention[] {
    return message.kind === 'nack'
      ? super.decodeMentions(message)
      : (this.decodeReplies(message) as BallotMention[]);
  }

  /**
   * Decodes the state that an acceptor reports after a restart. With several slots, only the
   * promised ballot is decoded, because the acceptor's later promises reveal which votes it
   * recovered.
   */
  override decodeState({ promised, votes }: DriveKnowledge): ReportedState {
    if (this.slots === 1)
      return super.decodeState({
        ...(promised !== undefined && { promised }),
        ...(votes !== undefined && { votes: votes.filter(({ slot = 1 }) => slot === 1) }),
      });
    return promised === undefined ? {} : { promised: this.rankOf(promised) };
  }

  /** Decodes decisions, numbering slots from 0. */
  decodeDecisions(
    wireDecisions: readonly DriveDecision[],
  ): { readonly slot: number; readonly value: Value }[] {
    return wireDecisions.map(({ slot, value }) => ({
      slot: slot - 1,
      value: this.indexInSlot(value, slot),
    }));
  }

  private decodeVotes(votes: readonly SlotVote[]): Vote[] {
    return votes.map(({ slot = 1, ballot, value }) => ({
      ballot: this.rankOf(ballot),
      value: this.indexInSlot(value, slot),
    }));
  }

  private indexInSlot(value: unknown, slot: number): Value {
    const index = this.indexOf(value);
    const isOnlySlot = slot === 1 && this.slots === 1;
    if (isOnlySlot || (slot <= this.slots && index < this.values))
      return (slot - 1) * valuesInSlot(this) + index;
    return this.indexOfUnproposed(
      `${slot} ${jsonValueKey(value)}`,
      `${formatWireValue(value)} in slot ${slot}`,
    );
  }
}
