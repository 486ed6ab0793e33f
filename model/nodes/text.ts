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
