/** The *cause* of a move is what happens to its node, as one integer: a tag, and above it an id. */

/** The id is that of the envelope. A `DUPLICATE` leaves a copy in a consuming network. */
export const RECEIVE = 0;
export const DUPLICATE = 1;
export const LOSE = 2;
/** The id is the position of the step in its group. */
export const STEP = 3;
export const CRASH = 4;

const TAG_BITS = 3;

export const DELIVERY_TAGS = { receive: RECEIVE, duplicate: DUPLICATE, lose: LOSE } as const;

export const causeOf = (tag: number, id: number): number => (id << TAG_BITS) | tag;
export const tagOf = (cause: number): number => cause & ((1 << TAG_BITS) - 1);
export const idOf = (cause: number): number => cause >> TAG_BITS;
