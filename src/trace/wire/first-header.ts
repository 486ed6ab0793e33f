/** The first header that somebody writes lacks much: all of it is told at once, with a header that works. */
import type { JsonObject } from '../parse/parse.js';

const ROLES = ['acceptor', 'leader', 'learner'];

/** The smallest header, but for the version, which says what the others mean. */
const SMALLEST = {
  format: 'paxos-trace',
  version: '1.0',
  profile: 'synod',
  nodes: ['a1', 'a2', 'a3'].map((id) => ({ id, roles: ROLES })),
  quorums: { kind: 'majority' },
  ballots: { kind: 'integer' },
  order: 'total',
  complete: [],
  durable: 'before-send',
  source: { implementation: 'mine' },
};

/** The given header with all that it lacks; nodes that are named only can be everything. */
export function completed(given: JsonObject): JsonObject {
  const { nodes = SMALLEST.nodes } = given;
  return {
    ...SMALLEST,
    ...given,
    nodes: Array.isArray(nodes)
      ? nodes.map((node: unknown) => (typeof node === 'string' ? { id: node, roles: ROLES } : node))
      : nodes,
  };
}

/** What to do about a header without these fields. */
export function headerHint(given: JsonObject): string {
  const missing = Object.keys(SMALLEST).filter((field) => !(field in given));
  const text = JSON.stringify(completed(given));
  return `it lacks ${missing.join(', ')}. ${text.length > MOST ? 'spec/trace-format.md has a table of the fields' : `This one works:\n${printableJson(text)}`}`;
}

/** What is longer is no first header. */
const MOST = 2000;

/** Fit to be pasted: what a terminal would obey is written as JSON can write it. */
const printableJson = (text: string): string =>
  text.replace(
    /[^\x20-\x7e]/g,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
