/**
 * What several folders stand on and none of them owns; it knows nothing of them. Here is what most of them need: numbers as people
 * read them, and the error for bounds that do not fit. Then random.ts (all that is random comes from there), minimal.ts (lists made
 * smaller) and temp-error.ts (places for files that cannot be used).
 */

/** A whole number with its thousands separated. By hand: the tables of languages take longer to load than a small exploration. */
export const count = (number: number): string => String(number).replace(/\B(?=(\d{3})+$)/g, ',');

/** `1 ballot`, `2 ballots`. */
export const plural = (number: number, noun: string): string =>
  `${count(number)} ${noun}${number === 1 ? '' : 's'}`;

/** The bounds that were asked for do not fit; nothing is wrong with the subject. */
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
