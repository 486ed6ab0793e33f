/** The explicit state graph that ../paxos/state-graph.ts and graph.ts build, for export. */

import { count, LimitError } from '../../base/base.js';
import type { SearchLimits, StopReason } from '../search-limits.js';
import type { Heap } from './memory.js';

export interface GraphState<S> {
  /** States are numbered from 0 in order of discovery. */
  readonly id: number;
  /** The length of a shortest run to this state. */
  readonly level: number;
  readonly state: S;
  /** The names of the state invariants that this state violates. */
  readonly broken: readonly string[];
}

/** A step between two states. Under symmetry reduction, the action uses the source state's names. */
export interface GraphEdge<A> {
  readonly from: number;
  readonly to: number;
  readonly action: A;
}

export interface Graph<S, A> {
  readonly states: readonly GraphState<S>[];
  readonly edges: readonly GraphEdge<A>[];
}

/**
 * The default limit on graph size, which is enough for three acceptors, three ballots and two
 * values without symmetry reduction. A larger graph is too big to draw and takes hundreds of
 * megabytes as a file.
 */
export const MAX_GRAPH_STATES = 200_000;

export const graphTooLarge = (maxStates: number): LimitError =>
  new LimitError(
    'GRAPH_TOO_LARGE',
    `The state graph exceeds the limit of ${count(maxStates)} states.`,
    'Use smaller bounds, or full symmetry reduction.',
  );

export interface GraphLimits extends SearchLimits {
  /** Without it, the memory limit does not count the graph. */
  readonly heap?: Heap;
}

export const graphUnfinished = (limit: StopReason): LimitError =>
  new LimitError(
    'GRAPH_UNFINISHED',
    limit === 'interrupt'
      ? 'The state graph was interrupted.'
      : `The state graph exceeds the ${limit === 'states' ? 'state' : limit} limit.`,
    'Use smaller bounds or a higher limit.',
  );
