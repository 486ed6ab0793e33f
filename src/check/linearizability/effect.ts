/**
 * A register operation as a precondition on the value and an update of it. Values are ids from 0
 * upwards.
 */

export interface RegisterEffect {
  /** The value that the register must hold, or ANY_VALUE. */
  readonly requiredValue: number;
  /** The value that the register must not hold, or NO_VALUE. */
  readonly forbiddenValue: number;
  /** The value that the operation writes, or UNCHANGED. */
  readonly writtenValue: number;
  readonly startLine: number;
  /**
   * The line of the response, or Infinity if there was none. The operation takes effect between its
   * start and this line.
   */
  readonly endLine: number;
  /** True if the operation certainly took effect; false if it may or may not have. */
  readonly isCertain: boolean;
}

export const ANY_VALUE = -1;
export const NO_VALUE = -1;
export const UNCHANGED = -1;
/** Stands for any value that no operation reads. All such values are equivalent. */
export const UNOBSERVED_VALUE = -2;

export const canApply = (
  { requiredValue, forbiddenValue }: RegisterEffect,
  value: number,
): boolean =>
  (requiredValue === ANY_VALUE || requiredValue === value) &&
  (forbiddenValue === NO_VALUE || forbiddenValue !== value);

export const isReadOnly = ({ writtenValue }: RegisterEffect): boolean => writtenValue === UNCHANGED;

/** Returns true for a write that does not depend on the previous value. */
export const isBlindWrite = ({ requiredValue, writtenValue }: RegisterEffect): boolean =>
  requiredValue === ANY_VALUE && writtenValue !== UNCHANGED;
