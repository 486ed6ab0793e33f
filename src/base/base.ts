/**
 * Number formatting and the limit error, shared by most folders. Nothing in src/base imports from
 * the rest of src.
 */

/**
 * Formats an integer with thousands separators. It avoids `Intl`, whose locale data takes longer to
 * load than a small exploration takes to run.
 */
export const count = (number: number): string => String(number).replace(/\B(?=(\d{3})+$)/g, ',');

/** Formats a count with its noun: `1 ballot`, `2 ballots`. */
export const plural = (number: number, noun: string): string =>
  `${count(number)} ${noun}${number === 1 ? '' : 's'}`;

/**
 * Thrown when the requested bounds exceed a limit of the tool. It does not indicate a bug in the
 * implementation under test.
 */
export class LimitError extends Error {
  override readonly name = 'LimitError';
  constructor(
    readonly code: string,
    message: string,
    readonly hint: string,
  ) {
    super(message);
  }
}
