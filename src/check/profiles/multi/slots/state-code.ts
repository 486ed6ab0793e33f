/**
 * A slot's state is stored as a code: one of the two marks below, or else the id of a state in the
 * cache plus one. A new `Int32Array` thus holds only slots without a state.
 */

/** The code of a slot that no event has named, or that has moved to the store of trimmed slots. */
export const NO_STATE = 0;

/** The code of a slot that is no longer monitored. */
export const ABANDONED_STATE = -1;

export const holdsState = (code: number): boolean => code > NO_STATE;

export const encodeStateId = (id: number): number => id + 1;

/** For a mark, the result is the id of no state. */
export const decodeStateId = (code: number): number => code - 1;
