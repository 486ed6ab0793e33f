/**
 * A register operation as a precondition on the value and an update of it. Values are ids from 0
 * upwards.
 */

export interface Effect {
  /** The value that the register must hold, or ANY_VALUE. */
  readonly needs: number;
  /** The value that the register must not hold, or NO_VALUE. */
  readonly not: number;
  /** The value that the operation writes, or UNCHANGED. */
  readonly gives: number;
  readonly begun: number;
  /**
   * The line of the response, or Infinity if there was none. The operation takes effect between its
   * start and this line.
   */
  readonly ended: number;
  /** True if the operation certainly took effect; false if it may or may not have. */
  readonly isSure: boolean;
}

export const ANY = -1;
export const NONE = -1;
export const SAME = -1;
/** Stands for any value that no operation reads. All such values are equivalent. */
export const OTHER = -2;

export const fits = ({ needs, not }: Effect, value: number): boolean =>
  (needs === ANY || needs === value) && (not === NONE || not !== value);

export const isReader = ({ gives }: Effect): boolean => gives === SAME;

/** Returns true for a write that does not depend on the previous value. */
export const isBlind = ({ needs, gives }: Effect): boolean => needs === ANY && gives !== SAME;
