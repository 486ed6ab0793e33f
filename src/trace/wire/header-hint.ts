/**
 * Reports an incomplete header. The error lists all missing fields at once and suggests a
 * valid header.
 */

import { stringifyExactJson } from '../../base/exact-json.js';
import { isObject } from '../../base/objects.js';
import { type SourcePosition, TraceError, traceError } from '../parse/errors.js';
import type { JsonObject } from '../parse/parse.js';
import { withHeaderDefaults } from './profiles.js';
import { EXCEPTIONS_VERSION } from './versions.js';

const DEFAULT_ROLES = ['acceptor', 'leader', 'learner'];

/** The required fields, with their most common values. */
const USUAL_HEADER = {
  format: 'paxos-trace',
  version: '1.0',
  profile: 'synod',
  nodes: ['a1', 'a2', 'a3'].map((id) => ({ id, roles: DEFAULT_ROLES })),
  quorums: { kind: 'majority' },
  ballots: { kind: 'integer' },
  order: 'total',
  complete: ['prepare', 'promise', 'accept', 'accepted', 'decided'],
  durable: 'before-send',
  source: { implementation: 'mine' },
};

/** A node whose roles are not given is an acceptor, a leader and a learner. */
function completeNode(node: unknown): unknown {
  if (typeof node === 'string') return { id: node, roles: DEFAULT_ROLES };
  return isObject(node) ? { ...node, roles: node.roles ?? DEFAULT_ROLES } : node;
}

function completeHeader(partialHeader: JsonObject): JsonObject {
  const { nodes = USUAL_HEADER.nodes, exceptions } = partialHeader;
  return {
    ...USUAL_HEADER,
    ...(exceptions !== undefined && { version: EXCEPTIONS_VERSION }),
    ...partialHeader,
    nodes: Array.isArray(nodes) ? nodes.map(completeNode) : nodes,
  };
}

/** Throws a TraceError for an invalid header. */
type HeaderValidator = (header: JsonObject) => unknown;

/** Throws TraceSchemaError MISSING_FIELD if the header lacks a field that every profile has. */
export function checkRequiredFields(
  header: JsonObject,
  position: SourcePosition,
  validate: HeaderValidator,
): void {
  const knownFields = withHeaderDefaults(header);
  const missingFields = Object.keys(USUAL_HEADER).filter((field) => !(field in knownFields));
  const [field] = missingFields;
  if (field === undefined) return;
  throw traceError(
    'MISSING_FIELD',
    { ...position, field },
    {
      expected: 'a value',
      got: 'no such field',
      hint: `the header lacks ${missingFields.join(', ')}. ${suggestHeader(header, validate)}`,
    },
  );
}

/** Offers the completed header, or names the mistake that would remain in it. */
function suggestHeader(partialHeader: JsonObject, validate: HeaderValidator): string {
  const header = completeHeader(partialHeader);
  try {
    validate(header);
  } catch (error) {
    if (!(error instanceof TraceError)) throw error;
    return `To be offered a full header, first correct ${error.message}; ${error.hint}`;
  }
  const text = stringifyExactJson(header);
  if (text.length > MAX_SUGGESTED_HEADER_LENGTH) return 'spec/trace-format.md lists the fields';
  const explanation =
    'complete' in partialHeader
      ? ''
      : '"complete" lists the event kinds that you always log, so that a missing event did not ' +
        'happen. Remove any kind that you do not log. ';
  return `${explanation}This header is valid:\n${printableJson(text)}`;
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
