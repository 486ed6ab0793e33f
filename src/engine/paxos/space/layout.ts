/**
 * Describes how a cluster state is packed into 32-bit words. The fields are one bit that is always
 * set, the bit mask of sent leader messages, and an index for each acceptor's local state (see
 * blocks.ts). No field crosses a word boundary. The top eight bits of the last word are reserved
 * for the visited set, which stores the state's breadth-first level there.
 */

export interface StateLayout {
  /** The number of words per state, at least two. */
  readonly words: number;
  readonly sentMask: number;
  /**
   * For each acceptor, the index of the 32-bit word that holds its local state. `shift` and `mask`
   * locate the field within that word.
   */
  readonly word: Int32Array;
  readonly shift: Int32Array;
  readonly mask: Int32Array;
}

export const LEVEL_BITS = 8;
export const MAX_TAG = 2 ** LEVEL_BITS - 1;
export const LEVEL_SHIFT = 32 - LEVEL_BITS;
/**
 * The bits of a packed state's last word that hold state data. The remaining top bits hold the
 * state's search level.
 */
export const STATE_MASK = 2 ** LEVEL_SHIFT - 1;

/** Lays out `sentBitCount` (at most 31) message bits and one field per acceptor. */
export function buildStateLayout(sentBitCount: number, rowCounts: readonly number[]): StateLayout {
  const layout = {
    word: new Int32Array(rowCounts.length),
    shift: new Int32Array(rowCounts.length),
    mask: new Int32Array(rowCounts.length),
  };
  let [word, usedBits] = [0, 1 + sentBitCount];
  rowCounts.forEach((count, acceptor) => {
    const bits = Math.max(1, 32 - Math.clz32(count - 1));
    if (usedBits + bits > 32) [word, usedBits] = [word + 1, 0];
    layout.word[acceptor] = word;
    layout.shift[acceptor] = usedBits;
    layout.mask[acceptor] = 2 ** bits - 1;
    usedBits += bits;
  });
  if (usedBits > LEVEL_SHIFT) word++;
  return { ...layout, words: Math.max(2, word + 1), sentMask: 2 ** sentBitCount - 1 };
}

/** Packs a state into `target`, starting at word `offset`. */
export function packState(
  layout: StateLayout,
  sentMessages: number,
  rowOffsets: Int32Array,
  target: Uint32Array,
  offset = 0,
): void {
  const { word, shift, words } = layout;
  target[offset] = 1 | (sentMessages << 1);
  for (let wordIndex = 1; wordIndex < words; wordIndex++) target[offset + wordIndex] = 0;
  for (let acceptor = 0; acceptor < rowOffsets.length; acceptor++)
    target[offset + word[acceptor]!]! |= rowOffsets[acceptor]! << shift[acceptor]!;
}

/** Unpacks the state at `offset` into `rowOffsets`, and returns its mask of sent messages. */
export function unpackState(
  layout: StateLayout,
  source: Uint32Array,
  offset: number,
  rowOffsets: Int32Array,
): number {
  const { word, shift, mask } = layout;
  for (let acceptor = 0; acceptor < rowOffsets.length; acceptor++)
    rowOffsets[acceptor] =
      (source[offset + word[acceptor]!]! >>> shift[acceptor]!) & mask[acceptor]!;
  return (source[offset]! >>> 1) & layout.sentMask;
}

/** Copies the packed state at `source[from]` to `target[to]` and stores `tag` in its last word. */
export function copyWithTag(
  source: Uint32Array,
  from: number,
  target: Uint32Array,
  to: number,
  words: number,
  tag: number,
): void {
  const lastWord = words - 1;
  for (let word = 0; word < lastWord; word++) target[to + word] = source[from + word]!;
  target[to + lastWord] = (source[from + lastWord]! & STATE_MASK) | (tag << LEVEL_SHIFT);
}
