/**
 * The mutants of each whole node that have violated agreement or validity in some run. Add any that
 * a longer search exposes. The ids are positions, so a new `mutantCount` calls for a new list.
 */
export const KNOWN_UNSAFE: Readonly<
  Record<string, { readonly mutantCount: number; readonly ids: readonly number[] }>
> = {
  'multi-paxos-node': {
    mutantCount: 196,
    ids: [
      6, 8, 9, 14, 16, 17, 18, 19, 20, 22, 23, 25, 26, 29, 32, 39, 40, 41, 44, 48, 49, 50, 52, 53,
      55, 56, 57, 64, 65, 80, 81, 86, 89, 90, 93, 94, 114, 124, 125, 137, 139, 153, 189, 191,
    ],
  },
  'raft-node': {
    mutantCount: 226,
    ids: [
      5, 7, 8, 13, 14, 15, 17, 19, 20, 21, 22, 23, 24, 26, 27, 30, 31, 37, 38, 39, 42, 45, 50, 53,
      55, 56, 65, 66, 70, 73, 80, 81, 84, 96, 97, 98, 104, 105, 106, 107, 108, 109, 110, 112, 113,
      114, 115, 116, 117, 118, 120, 132, 135, 138, 139, 141, 142, 143, 158, 159, 161, 163, 176, 181,
      195, 197, 201, 203, 216, 218,
    ],
  },
  'held-out-node': {
    mutantCount: 184,
    ids: [
      2, 6, 8, 16, 18, 19, 22, 23, 24, 25, 26, 27, 28, 29, 30, 31, 32, 33, 35, 38, 39, 40, 41, 44,
      46, 51, 52, 53, 55, 56, 63, 65, 67, 68, 75, 76, 77, 83, 84, 86, 94, 96, 97, 100, 101, 114,
      117, 120, 121, 128, 129, 133, 135, 136, 143, 144, 146, 148, 150, 153,
    ],
  },
};
