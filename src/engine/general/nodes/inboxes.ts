/** Numbers the inboxes of a node model. An inbox is a shorter inbox followed by one envelope. */

import { keepsOneCopy, withEnvelope, type Inbox } from '../../../../model/nodes/network.js';
import type { NodeAction, NodeEnvelope, NodeNetwork } from '../../../../model/nodes/types.js';
import { hashOfPair, hashOfText, type Hash } from '../fingerprint.js';
import { canonicalText } from '../plain-data.js';
import { ABSENT, IntList, PairMap, RowMap } from '../tables.js';
import type { Argument } from './orders/recorded-call.js';
import { refuseMutation, ValueIds } from './values.js';

export const EMPTY_INBOX = 0;

/** The columns of an inbox. Its id is the number of its row. */
const PREFIX = 0;
const LAST_ENVELOPE = 1;
const HASH_LOW = 2;
const HASH_HIGH = 3;
/** Two words with a bit for each envelope that the inbox would not take a second time. */
const HELD = 4;
const WIDTH = 6;
/** Only the envelopes with smaller ids have such a bit. They are the earliest, and so the most resent. */
export const HELD_BITS = 64;

/** Where the network puts a new envelope, relative to one that the inbox holds. */
const BEFORE = 0;
const MERGED = 1;
const AFTER = 2;

/** Reading all messages of an inbox again takes longer than most steps, so few calls get the check. */
const INTEGRITY_SAMPLE_INTERVAL = 128;

export interface InboxEntry extends NodeEnvelope<unknown> {
  readonly id: number;
}

interface Loan {
  readonly id: number;
  readonly inbox: Inbox;
  readonly original: Inbox;
}

export class InboxIds {
  readonly envelopes: ValueIds<NodeEnvelope<unknown>>;
  private readonly entries: InboxEntry[] = [];
  private readonly table = new IntList();
  private readonly appended = new RowMap(4);
  private readonly places = new PairMap();
  /** Scratch space for the envelopes that follow a new one. */
  private readonly displaced: number[] = [];
  /** The arrays that the running step or property has read are the first `loanCount`. */
  private readonly loans: Loan[] = [];
  private loanCount = 0;
  private integrityChecks = 0;

  constructor(
    private readonly network: NodeNetwork,
    keepsKeyOrder: boolean,
  ) {
    this.envelopes = new ValueIds(keepsKeyOrder);
    const { low, high } = hashOfText('[]');
    this.table.push(ABSENT, ABSENT, low, high, 0, 0);
  }

  get bytes(): number {
    return this.table.items.byteLength + this.appended.bytes + this.places.bytes;
  }

  hashOf(id: number): Hash {
    const { items } = this.table;
    return { low: items[id * WIDTH + HASH_LOW]!, high: items[id * WIDTH + HASH_HIGH]! };
  }

  heldWordOf(id: number, word: 0 | 1): number {
    return this.table.items[id * WIDTH + HELD + word]!;
  }

  envelopeIdsOf(id: number): number[] {
    const { items } = this.table;
    const envelopeIds: number[] = [];
    for (let rest = id; rest !== EMPTY_INBOX; rest = items[rest * WIDTH + PREFIX]!)
      envelopeIds.push(items[rest * WIDTH + LAST_ENVELOPE]!);
    return envelopeIds.reverse();
  }

  entriesOf(id: number): readonly InboxEntry[] {
    return this.envelopeIdsOf(id).map((envelopeId) => this.entryOf(envelopeId));
  }

  valueOf(id: number): Inbox {
    const { items } = this.table;
    const inbox: NodeEnvelope<unknown>[] = [];
    for (let rest = id; rest !== EMPTY_INBOX; rest = items[rest * WIDTH + PREFIX]!)
      inbox.push(this.envelopes.values[items[rest * WIDTH + LAST_ENVELOPE]!]!);
    return inbox.reverse();
  }

  idOf(entries: readonly InboxEntry[]): number {
    return entries.reduce((prefix, { id }) => this.append(prefix, id), EMPTY_INBOX);
  }

  /** An inbox is sorted, so the envelope's place follows from comparisons with single envelopes. */
  idAfterSending(id: number, envelopeId: number): number {
    const { items } = this.table;
    const { displaced } = this;
    let count = 0;
    let prefix = id;
    for (; prefix !== EMPTY_INBOX; prefix = items[prefix * WIDTH + PREFIX]!) {
      const last = items[prefix * WIDTH + LAST_ENVELOPE]!;
      const place = this.placeOf(envelopeId, last);
      if (place === MERGED) return id;
      if (place === AFTER) break;
      displaced[count++] = last;
    }
    let extended = this.append(prefix, envelopeId);
    while (count > 0) extended = this.append(extended, displaced[--count]!);
    return extended;
  }

  idOfList(envelopeIds: readonly number[]): number {
    return envelopeIds.reduce((prefix, id) => this.append(prefix, id), EMPTY_INBOX);
  }

  /** Like `idAfterSending`, for an inbox that has no id. */
  listAfterSending(envelopeIds: readonly number[], envelopeId: number): readonly number[] {
    let position = envelopeIds.length;
    for (; position > 0; position--) {
      const place = this.placeOf(envelopeId, envelopeIds[position - 1]!);
      if (place === MERGED) return envelopeIds;
      if (place === AFTER) break;
    }
    const extended = new Array<number>(envelopeIds.length + 1);
    for (let index = 0; index < envelopeIds.length; index++)
      extended[index < position ? index : index + 1] = envelopeIds[index]!;
    extended[position] = envelopeId;
    return extended;
  }

  idWithout(id: number, isDropped: (envelopeId: number) => boolean): number {
    const { items } = this.table;
    const kept: number[] = [];
    let prefix = id;
    let countAfterPrefix = 0;
    for (let rest = id; rest !== EMPTY_INBOX; rest = items[rest * WIDTH + PREFIX]!) {
      const last = items[rest * WIDTH + LAST_ENVELOPE]!;
      if (isDropped(last)) {
        prefix = items[rest * WIDTH + PREFIX]!;
        countAfterPrefix = kept.length;
      } else {
        kept.push(last);
      }
    }
    while (countAfterPrefix > 0) prefix = this.append(prefix, kept[--countAfterPrefix]!);
    return prefix;
  }

  everyEnvelope(id: number, predicate: (envelopeId: number) => boolean): boolean {
    const { items } = this.table;
    for (let rest = id; rest !== EMPTY_INBOX; rest = items[rest * WIDTH + PREFIX]!)
      if (!predicate(items[rest * WIDTH + LAST_ENVELOPE]!)) return false;
    return true;
  }

  /** Returns the same id for all inboxes whose messages are variants of each other. */
  firstEqualIdOf(id: number): number {
    return this.envelopeIdsOf(id).reduce(
      (prefix, envelopeId) => this.append(prefix, this.envelopes.firstEqualIdOf(envelopeId)),
      EMPTY_INBOX,
    );
  }

  /** Returns the inbox for the model's code. Call `assertIntact` when that code has returned. */
  lend(id: number): Inbox {
    const { loans } = this;
    for (let index = 0; index < this.loanCount; index++)
      if (loans[index]!.id === id) return loans[index]!.inbox;
    // A node's steps read the same inbox one after the other.
    const earlier = loans.at(this.loanCount);
    const original = earlier?.id === id ? earlier.original : this.valueOf(id);
    return (loans[this.loanCount++] = { id, inbox: original.slice(), original }).inbox;
  }

  /** Checks the inboxes that were lent since the last call. */
  assertIntact(culprit: string): void {
    while (this.loanCount > 0) this.assertLoanIntact(this.loans[--this.loanCount]!, culprit);
  }

  argumentOf(id: number): Argument {
    const parts = this.envelopeIdsOf(id).map((envelopeId) => this.envelopes.partOf(envelopeId));
    return { parts, isInbox: true, assemble: (envelopes) => envelopes };
  }

  /** The parts of an action are the messages that it sends, and then the one that it receives. */
  actionArgumentOf(action: NodeAction<unknown>): Argument {
    const { envelopes } = this;
    const all = action.sent.map(({ message }) => ({ from: action.node, message }));
    if ('message' in action) all.push({ from: action.from, message: action.message });
    return {
      parts: all.map((envelope) => envelopes.partOf(envelopes.idOf(envelope))),
      assemble(values) {
        const chosen = values as Inbox;
        const sent = action.sent.map(({ to }, index) => ({ to, message: chosen[index]!.message }));
        return { ...action, ...chosen[sent.length], sent };
      },
    };
  }

  private assertLoanIntact({ id, inbox, original }: Loan, culprit: string): void {
    if (inbox.length !== original.length || original.some((item, index) => item !== inbox[index]))
      refuseMutation(culprit, canonicalText(original), inbox);
    const count = this.integrityChecks++;
    if (count < INTEGRITY_SAMPLE_INTERVAL || count % INTEGRITY_SAMPLE_INTERVAL === 0)
      for (const envelopeId of this.envelopeIdsOf(id))
        this.envelopes.assertIntact(envelopeId, culprit);
  }

  private placeOf(envelopeId: number, otherId: number): number {
    const known = this.places.get(envelopeId, otherId);
    if (known !== ABSENT) return known;
    const other = this.entryOf(otherId);
    const both = withEnvelope(this.network, [other], this.entryOf(envelopeId));
    const place = both.length === 1 ? MERGED : both[0] === other ? AFTER : BEFORE;
    return this.places.add(envelopeId, otherId, place);
  }

  private entryOf(id: number): InboxEntry {
    const { entries, envelopes } = this;
    while (entries.length <= id) {
      const { from, message } = envelopes.values[entries.length]!;
      entries.push({ id: entries.length, from, message });
    }
    return entries[id]!;
  }

  private append(prefix: number, envelopeId: number): number {
    const known = this.appended.get(prefix, envelopeId);
    if (known !== ABSENT) return known;
    const id = this.table.length / WIDTH;
    const { low, high } = hashOfPair(this.hashOf(prefix), this.envelopes.hashes[envelopeId]!);
    const held = [this.heldWordOf(prefix, 0), this.heldWordOf(prefix, 1)];
    if (envelopeId < HELD_BITS && keepsOneCopy(this.network))
      held[envelopeId >> 5]! |= 1 << envelopeId;
    this.table.push(prefix, envelopeId, low, high, held[0]!, held[1]!);
    return this.appended.add(prefix, envelopeId, id);
  }
}
