/**
 * An *input* is what a property can read: a part of the candidate, a part of the source, or the action.
 * Its bits are, from the lowest: the kind of part (two bits), `OF_SOURCE`, the column in the row,
 * and the number of a field (field-memo.ts), which is 0 for the whole part.
 */
export const LOCAL_INPUT = 0;
export const INBOX_INPUT = 1;
export const CRASHES_INPUT = 2;
export const ACTION_INPUT = 3;
export const KIND_MASK = 3;
export const OF_SOURCE = 4;
export const COLUMN_SHIFT = 3;
export const FIELD_SHIFT = 20;
export const MAX_FIELDS = 1 << (30 - FIELD_SHIFT);

export const wholeOf = (input: number): number => input & ((1 << FIELD_SHIFT) - 1);

/** Returns the same input of another node. An input that belongs to no node stays as it is. */
export function movedInput(input: number, moveNode: (node: number) => number): number {
  const kind = input & KIND_MASK;
  if (kind !== LOCAL_INPUT && kind !== INBOX_INPUT) return input;
  const node = wholeOf(input) >> COLUMN_SHIFT;
  return input + ((moveNode(node) - node) << COLUMN_SHIFT);
}
