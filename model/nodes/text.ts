/** The text form of messages and actions. */

import type { NodeAction } from './types.js';

/** Also accepts an object without a prototype, or from another realm. */
export function isObjectLiteral(value: unknown): boolean {
  if (typeof value !== 'object' || value === null) return false;
  const prototype: unknown = Object.getPrototypeOf(value);
  return (
    prototype === Object.prototype ||
    prototype === null ||
    Object.getPrototypeOf(prototype) === null
  );
}

/** Formats a value like a JavaScript literal. Keys are sorted, so equal data has equal text. */
export const literalOf = (value: unknown): string => formatLiteral(value, false);

/** Like `literalOf`, but for people: the type of a message comes first. */
export const displayOf = (value: unknown): string => formatLiteral(value, true);

function formatLiteral(value: unknown, isTypeFirst: boolean): string {
  const format = isTypeFirst ? displayOf : literalOf;
  if (typeof value === 'string') return JSON.stringify(value);
  if (typeof value === 'bigint') return `${value}n`;
  if (typeof value !== 'object' || value === null) return String(value);
  if (Array.isArray(value)) return `[${value.map(format).join(', ')}]`;
  // A Set must not pass for `{}`: it has to reach a state, where the search refuses it.
  if (!isObjectLiteral(value)) return `<${value.constructor.name}>`;
  const first = isTypeFirst ? typeFieldOf(value) : undefined;
  const fields = Object.entries(value)
    .filter(([, field]) => field !== undefined)
    .sort(([left], [right]) => (left === first || (right !== first && left < right) ? -1 : 1))
    .map(([key, field]) => `${/^\w+$/.test(key) ? key : JSON.stringify(key)}: ${format(field)}`);
  return `{${fields.join(', ')}}`;
}

/** The fields that commonly hold the type of a message or action, in order of preference. */
const TYPE_FIELDS = ['type', 'kind', 'tag', '_tag', 'mtype', 't', 'op', 'action', 'phase', 'name'];

function typeFieldOf(value: object): string | undefined {
  const fields = value as Readonly<Record<string, unknown>>;
  // Named reads are much faster than computed ones, and this runs for each step of a search.
  if (typeof fields.type === 'string' || typeof fields.type === 'number') return 'type';
  if (typeof fields.kind === 'string' || typeof fields.kind === 'number') return 'kind';
  return TYPE_FIELDS.find((field) => typeof fields[field] === 'string');
}

/** Names the type of a message or action. An object without a type field is named by its keys. */
export function typeNameOf(value: unknown): string {
  const head: unknown = Array.isArray(value) && value.length > 0 ? value[0] : value;
  if (typeof head === 'string') return head;
  if (head === null) return '(null)';
  if (typeof head !== 'object') return `(${typeof head})`;
  const fields = head as Readonly<Record<string, unknown>>;
  const typeField = typeFieldOf(head);
  if (typeField !== undefined) return String(fields[typeField]);
  const keys = Object.keys(fields).filter((key) => fields[key] !== undefined);
  return `{${keys.sort().join(', ')}}`;
}

function describeCause(action: NodeAction<unknown>, format: typeof literalOf): string {
  if (action.kind === 'step') return `${action.node} takes step ${action.name}`;
  if (action.kind === 'crash') return `${action.node} crashes and restarts`;
  const delivery = `${format(action.message)} from ${action.from}`;
  if (action.kind === 'lose') return `the network loses ${delivery} to ${action.node}`;
  return `${action.node} receives ${action.kind === 'duplicate' ? 'a copy of ' : ''}${delivery}`;
}

const formatNodeAction = (action: NodeAction<unknown>, format: typeof literalOf): string =>
  [
    describeCause(action, format),
    ...action.sent.map(({ to, message }) => `sends ${format(message)} to ${to.join(', ')}`),
  ].join('; ');

/** JSON reports hold this text, so its keys stay sorted. */
export const describeNodeAction = (action: NodeAction<unknown>): string =>
  formatNodeAction(action, literalOf);

export const displayNodeAction = (action: NodeAction<unknown>): string =>
  formatNodeAction(action, displayOf);
