/** Numbers the local states and inboxes of a node model, and detects code that modifies them. */
import { withEnvelope } from '../../../model/nodes/network.js';
import type { Inbox } from '../../../model/nodes/network.js';
import type { NodeEnvelope, NodeNetwork } from '../../../model/nodes/types.js';
import { hashOfPair, hashOfText } from '../general/fingerprint.js';
import type { Hash } from '../general/fingerprint.js';
import { ModelError } from '../general/model-error.js';
import { canonicalText, hiddenPartOf, isPlainObject, quoteState } from '../general/plain-data.js';

function refuseMutation(culprit: string, before: unknown, after: unknown): never {
  throw new ModelError(
    'STATE_MODIFIED',
    `${culprit} modified its input: ${quoteState(before)} became ${quoteState(after)}.`,
    'Build a new value instead, as in { ...state, field: value } or [...inbox].sort().',
  );
}

/** Compares a value with parsed JSON, several times faster than its canonical text is built. */
function isEqual(value: unknown, json: unknown): boolean {
  if (typeof json !== 'object' || json === null) return value === json;
  if (typeof value !== 'object' || value === null) return false;
  if (hiddenPartOf(value) !== undefined) return false;
  if (Array.isArray(json))
    return (
      Array.isArray(value) &&
      value.length === json.length &&
      json.every((item, index) => isEqual(value[index], item))
    );
  if (!isPlainObject(value)) return false;
  const fields = json as Record<string, unknown>;
  for (const key in fields) if (!isEqual(value[key], fields[key])) return false;
  for (const key in value)
    if (value[key] !== undefined && !Object.hasOwn(fields, key)) return false;
  return true;
}

/** Gives equal plain data the same id. */
export class ValueIds<T> {
  readonly values: T[] = [];
  /** Unlike the ids, the hashes depend only on the values, so all threads agree on them. */
  readonly hashes: Hash[] = [];
  private readonly originals: unknown[] = [];
  private readonly idByText = new Map<string, number>();

  idOf(value: T): number {
    const text = canonicalText(value);
    let id = this.idByText.get(text);
    if (id === undefined) {
      id = this.values.push(value) - 1;
      this.originals.push(JSON.parse(text));
      this.hashes.push(hashOfText(text));
      this.idByText.set(text, id);
    }
    return id;
  }

  assertIntact(id: number, culprit: string): void {
    if (!isEqual(this.values[id], this.originals[id]))
      refuseMutation(culprit, this.originals[id], this.values[id]);
  }
}

const EMPTY_INBOX_HASH = hashOfText('[]');

/** Gives equal inboxes the same id. */
export class InboxIds {
  readonly values: Inbox[] = [];
  readonly hashes: Hash[] = [];
  private readonly envelopes = new ValueIds<NodeEnvelope<unknown>>();
  private readonly idByEnvelope = new Map<NodeEnvelope<unknown>, number>();
  private readonly contents: number[][] = [];
  private readonly idByContent = new Map<string, number>();

  constructor(private readonly network: NodeNetwork) {}

  envelopeIdOf(envelope: NodeEnvelope<unknown>): number {
    const id = this.envelopes.idOf(envelope);
    this.idByEnvelope.set(this.envelopes.values[id]!, id);
    return id;
  }

  /** `inbox` must consist of envelopes from the inboxes in `values`. */
  idOf(inbox: Inbox): number {
    const content = inbox.map((envelope) => this.idByEnvelope.get(envelope)!);
    const key = content.join();
    let id = this.idByContent.get(key);
    if (id === undefined) {
      id = this.values.push(inbox) - 1;
      this.contents.push(content);
      const envelopeHashes = content.map((envelopeId) => this.envelopes.hashes[envelopeId]!);
      this.hashes.push(envelopeHashes.reduce(hashOfPair, EMPTY_INBOX_HASH));
      this.idByContent.set(key, id);
    }
    return id;
  }

  idAfterSending(id: number, envelopeId: number): number {
    const inbox = this.values[id]!;
    const extended = withEnvelope(this.network, inbox, this.envelopes.values[envelopeId]!);
    return extended === inbox ? id : this.idOf(extended);
  }

  assertIntact(id: number, culprit: string): void {
    const inbox = this.values[id]!;
    const content = this.contents[id]!;
    const original = content.map((envelopeId) => this.envelopes.values[envelopeId]!);
    if (inbox.length !== original.length || original.some((item, index) => item !== inbox[index]))
      refuseMutation(culprit, original, inbox);
    for (const envelopeId of content) this.envelopes.assertIntact(envelopeId, culprit);
  }
}
