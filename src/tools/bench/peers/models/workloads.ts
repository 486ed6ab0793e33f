/**
 * The sizes at which the benchmark explores its custom models. The state counts are Stateright's.
 */

/** How a custom model is written: as a plain `Protocol`, or as nodes and messages. */
export type ModelForm = 'plain Protocol' | 'node model';

type RaftBounds = readonly [terms: number, entries: number];

export type ModelSize =
  | {
      readonly model: 'paxos';
      readonly bounds: readonly [acceptors: number, ballots: number, values: number];
    }
  | { readonly model: 'commit'; readonly bounds: readonly [members: number] }
  | {
      readonly model: 'paxos-commit';
      readonly bounds: readonly [managers: number, ballots: number];
    }
  | { readonly model: 'epaxos'; readonly bounds: readonly [recoveries: number] }
  | { readonly model: 'raft'; readonly bounds: RaftBounds };

/**
 * Two more models serve only as references for reduced searches: a register with Stateright's
 * linearizability tester, and Raft with each heartbeat folded into the step that enables it.
 */
export type PeerModel =
  | ModelSize
  | { readonly model: 'abd'; readonly bounds: readonly [replicas: number] }
  | { readonly model: 'raft-folded'; readonly bounds: RaftBounds };

/** Only two models are also written as a plain `Protocol`, which takes minutes with nine members. */
export const formsOf = ({ model, bounds }: ModelSize): ModelForm[] =>
  model === 'paxos' || (model === 'commit' && bounds[0] < 9)
    ? ['plain Protocol', 'node model']
    : ['node model'];

export type ModelWorkload = ModelSize & { readonly states: number; readonly depth: number };

/** Several sizes of one model show how time and memory grow with the number of states. */
export const MODEL_WORKLOADS: readonly ModelWorkload[] = [
  { model: 'paxos', bounds: [3, 3, 2], states: 185_369, depth: 25 },
  { model: 'paxos', bounds: [3, 4, 1], states: 2_825_761, depth: 33 },
  { model: 'commit', bounds: [7], states: 296_448, depth: 23 },
  { model: 'commit', bounds: [8], states: 1_745_408, depth: 26 },
  { model: 'commit', bounds: [9], states: 10_340_352, depth: 29 },
  { model: 'paxos-commit', bounds: [2, 2], states: 1_321_761, depth: 28 },
  { model: 'epaxos', bounds: [3], states: 436_812, depth: 28 },
  { model: 'raft', bounds: [2, 0], states: 115_413, depth: 21 },
  { model: 'raft', bounds: [1, 2], states: 860_648, depth: 27 },
];

export const QUICK_MODEL_WORKLOADS: readonly ModelWorkload[] = [
  { model: 'paxos', bounds: [3, 2, 2], states: 3_921, depth: 17 },
  { model: 'commit', bounds: [4], states: 1_568, depth: 14 },
  { model: 'paxos-commit', bounds: [1, 2], states: 1_461, depth: 15 },
  { model: 'epaxos', bounds: [1], states: 621, depth: 14 },
  { model: 'raft', bounds: [1, 1], states: 9_878, depth: 19 },
];
