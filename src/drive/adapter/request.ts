/** What clients ask for: a value; or of a register to do something with the value that it has. */
import { canonicalJson } from '../../trace/wire/values.js';
import type { ClientDeed } from '../../trace/wire/wire.js';

export interface ClientRequest {
  readonly value: unknown;
  readonly does?: ClientDeed;
  /** Of compare-and-set: what it replaces; null: nothing was written so far. */
  readonly expected?: unknown;
}

export const DEEDS: readonly ClientDeed[] = ['write', 'read', 'compare-and-set'];

/** `write "x"`, `read`, `put "y" in place of "x"`; `propose "x"` where it is no register. */
export function showRequest(
  { value, does, expected }: ClientRequest,
  show: (value: unknown) => string,
): string {
  if (does === 'read') return does;
  return does === undefined
    ? `propose ${show(value)}`
    : does === 'write'
      ? `write ${show(value)}`
      : `put ${show(value)} in place of ${expected === null ? 'nothing' : show(expected)}`;
}

/** What the register has after this, if it had `now`. */
export const madeBy = (
  { value, does = 'write', expected }: ClientRequest,
  now: unknown,
): unknown =>
  does === 'write' || (does === 'compare-and-set' && canonicalJson(now) === canonicalJson(expected))
    ? value
    : now;
