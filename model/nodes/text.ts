/** The text form of messages and actions. */
import type { NodeAction } from './types.js';

/** Also accepts an object without a prototype, or from another realm. */
export function isObjectLiteral(value: unknown): boolean {
  if (typeof value !== 'object' || value === null) return false;
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === null || Object.getPrototypeOf(prototype) === null;
}

/** Formats a value like a JavaScript literal. Keys are sorted, so equal data has equal text. */
export function literalOf(value: unknown): string {
  if (typeof value === 'string') return JSON.stringify(value);
  if (typeof value === 'bigint') return `${value}n`;
  if (typeof value !== 'object' || value === null) return String(value);
  if (Array.isArray(value)) return `[${value.map(literalOf).join(', ')}]`;
  // A Set must not pass for `{}`: it has to reach a state, where the search refuses it.
  if (!isObjectLiteral(value)) return `<${value.constructor.name}>`;
  const fields = Object.entries(value)
    .filter(([, field]) => field !== undefined)
    .sort(([left], [right]) => (left < right ? -1 : 1))
    .map(([key, field]) => `${/^\w+$/.test(key) ? key : JSON.stringify(key)}: ${literalOf(field)}`);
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

function describeCause(action: NodeAction<unknown>): string {
  if (action.kind === 'step') return `${action.node} takes step ${action.name}`;
  if (action.kind === 'crash') return `${action.node} crashes and restarts`;
  const delivery = `${literalOf(action.message)} from ${action.from}`;
  if (action.kind === 'lose') return `the network loses ${delivery} to ${action.node}`;
  return `${action.node} receives ${action.kind === 'duplicate' ? 'a copy of ' : ''}${delivery}`;
}

export const describeNodeAction = (action: NodeAction<unknown>): string =>
  [
    describeCause(action),
    ...action.sent.map(({ to, message }) => `sends ${literalOf(message)} to ${to.join(', ')}`),
  ].join('; ');
