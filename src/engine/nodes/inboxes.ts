/** Numbers the inboxes of a node model. An inbox is a shorter inbox followed by one envelope. */
import { withEnvelope } from '../../../model/nodes/network.js';
import type { Inbox } from '../../../model/nodes/network.js';
import { literalOf } from '../../../model/nodes/text.js';
import type { NodeAction, NodeEnvelope, NodeNetwork } from '../../../model/nodes/types.js';
import { hashOfPair, hashOfText } from '../general/fingerprint.js';
import type { Hash } from '../general/fingerprint.js';
import { canonicalText } from '../general/plain-data.js';
import type { Argument } from './orders/recorded-call.js';
import { ABSENT, IntList, PairMap } from './tables.js';
import { refuseMutation, ValueIds } from './values.js';

export const EMPTY_INBOX = 0;

/** The columns of an inbox. Its id is the number of its row. */
const PREFIX = 0;
const LAST_ENVELOPE = 1;
const HASH_LOW = 2;
const HASH_HIGH = 3;
const WIDTH = 4;

/** Reading all messages of an inbox again takes longer than most steps, so few calls get the check. */
const INTEGRITY_SAMPLE_INTERVAL = 128;

/** An envelope with its id, and with the text by which the network sorts it. */
export interface InboxEntry extends NodeEnvelope<unknown> {
  readonly id: number;
  readonly text: string;
}

const textOf = ({ text }: InboxEntry): string => text;

export class InboxIds {
  readonly envelopes: ValueIds<NodeEnvelope<unknown>>;
  private readonly entries: InboxEntry[] = [];
  private readonly table = new IntList();
  private readonly appended = new PairMap();
  /** The arrays that the running step or property has read. */
  private readonly lent = new Map<number, Inbox>();
  private integrityChecks = 0;

  constructor(
    private readonly network: NodeNetwork,
    keepsKeyOrder: boolean,
  ) {
    this.envelopes = new ValueIds(keepsKeyOrder);
    const { low, high } = hashOfText('[]');
    this.table.push(ABSENT, ABSENT, low, high);
  }

  get bytes(): number {
    return this.table.items.byteLength + this.appended.bytes;
  }

  hashOf(id: number): Hash {
    const { items } = this.table;
    return { low: items[id * WIDTH + HASH_LOW]!, high: items[id * WIDTH + HASH_HIGH]! };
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
    return this.envelopeIdsOf(id).map((envelopeId) => this.envelopes.values[envelopeId]!);
  }

  idOf(entries: readonly InboxEntry[]): number {
    return entries.reduce((prefix, { id }) => this.append(prefix, id), EMPTY_INBOX);
  }

  idAfterSending(id: number, envelopeId: number): number {
    const entries = this.entriesOf(id);
    const extended = withEnvelope(this.network, entries, this.entryOf(envelopeId), textOf);
    return extended === entries ? id : this.idOf(extended);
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
    if (!this.lent.has(id)) this.lent.set(id, this.valueOf(id));
    return this.lent.get(id)!;
  }

  assertIntact(id: number, culprit: string): void {
    const inbox = this.lent.get(id);
    if (inbox === undefined) return;
    this.lent.delete(id);
    const original = this.valueOf(id);
    if (inbox.length !== original.length || original.some((item, index) => item !== inbox[index]))
      refuseMutation(culprit, canonicalText(original), inbox);
    const count = this.integrityChecks++;
    if (count < INTEGRITY_SAMPLE_INTERVAL || count % INTEGRITY_SAMPLE_INTERVAL === 0)
      for (const envelopeId of this.envelopeIdsOf(id))
        this.envelopes.assertIntact(envelopeId, culprit);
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

  private entryOf(id: number): InboxEntry {
    const { entries, envelopes } = this;
    while (entries.length <= id) {
      const { from, message } = envelopes.values[entries.length]!;
      entries.push({ id: entries.length, from, message, text: literalOf(message) });
    }
    return entries[id]!;
  }

  private append(prefix: number, envelopeId: number): number {
    const known = this.appended.get(prefix, envelopeId);
    if (known !== ABSENT) return known;
    const id = this.table.length / WIDTH;
    const { low, high } = hashOfPair(this.hashOf(prefix), this.envelopes.hashes[envelopeId]!);
    this.table.push(prefix, envelopeId, low, high);
    return this.appended.add(prefix, envelopeId, id);
  }
}
