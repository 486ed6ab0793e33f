/**
 * Builds the hint for an incomplete header. It lists all missing fields at once and suggests a
 * valid header.
 */
import type { JsonObject } from '../parse/parse.js';

const DEFAULT_ROLES = ['acceptor', 'leader', 'learner'];

/** A minimal valid header. */
const MINIMAL_HEADER = {
  format: 'paxos-trace',
  version: '1.0',
  profile: 'synod',
  nodes: ['a1', 'a2', 'a3'].map((id) => ({ id, roles: DEFAULT_ROLES })),
  quorums: { kind: 'majority' },
  ballots: { kind: 'integer' },
  order: 'total',
  complete: [],
  durable: 'before-send',
  source: { implementation: 'mine' },
};

/**
 * Fills in the fields that the header lacks. A node given only by its name gets the acceptor,
 * leader and learner roles.
 */
export function completeHeader(partialHeader: JsonObject): JsonObject {
  const { nodes = MINIMAL_HEADER.nodes } = partialHeader;
  return {
    ...MINIMAL_HEADER,
    ...partialHeader,
    nodes: Array.isArray(nodes)
      ? nodes.map((node: unknown) =>
          typeof node === 'string' ? { id: node, roles: DEFAULT_ROLES } : node,
        )
      : nodes,
  };
}

/** Returns a hint that names the header's missing fields and shows a completed header. */
export function incompleteHeaderHint(partialHeader: JsonObject): string {
  const missingFields = Object.keys(MINIMAL_HEADER).filter((field) => !(field in partialHeader));
  const text = JSON.stringify(completeHeader(partialHeader));
  return (
    `the header lacks ${missingFields.join(', ')}. ` +
    (text.length > MAX_SUGGESTED_HEADER_LENGTH
      ? 'spec/trace-format.md lists the fields'
      : `This header is valid:\n${printableJson(text)}`)
  );
}

/** The maximum length, in characters, of a suggested header that is printed in an error's hint. */
const MAX_SUGGESTED_HEADER_LENGTH = 2000;

/**
 * Escapes control and non-ASCII characters, so that the JSON is safe to print and can be pasted.
 */
const printableJson = (text: string): string =>
  text.replace(
    /[^\x20-\x7e]/g,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
