/**
 * The sizes at which the benchmark explores its custom models. The state counts and depths are
 * those of Stateright's breadth-first search.
 */

/** How a custom model is written: as a plain `Protocol`, or as nodes and messages. */
export const MODEL_FORMS = ['plain Protocol', 'node model'] as const;
export type ModelForm = (typeof MODEL_FORMS)[number];

export type ModelSize =
  | {
      readonly model: 'paxos';
      readonly bounds: readonly [acceptors: number, ballots: number, values: number];
    }
  | { readonly model: 'commit'; readonly bounds: readonly [members: number] };

export type ModelWorkload = ModelSize & { readonly states: number; readonly depth: number };

/** Each model has two sizes, which show how time and memory grow with the number of states. */
export const MODEL_WORKLOADS: readonly ModelWorkload[] = [
  { model: 'paxos', bounds: [3, 3, 2], states: 185_369, depth: 25 },
  { model: 'paxos', bounds: [3, 4, 1], states: 2_825_761, depth: 33 },
  { model: 'commit', bounds: [7], states: 296_448, depth: 23 },
  { model: 'commit', bounds: [8], states: 1_745_408, depth: 26 },
];

export const QUICK_MODEL_WORKLOADS: readonly ModelWorkload[] = [
  { model: 'paxos', bounds: [3, 2, 2], states: 3_921, depth: 17 },
  { model: 'commit', bounds: [4], states: 1_568, depth: 14 },
];
