/** The part of the trace format that the generator writes and the oracle reads. */

export const SERVERS = ['n1', 'n2', 'n3'];
export const CLIENTS = ['c1', 'c2', 'c3'];
export const QUORUM_SIZE = 2;

/** A request's value, a batch of them, or the no-op. */
export type Value = string | readonly string[] | null;

export interface Event {
  readonly at: string;
  readonly kind: string;
  readonly op?: string;
  readonly slot?: number;
  readonly upto?: number;
  readonly value?: Value;
  readonly ops?: readonly string[];
  readonly result?: string;
  readonly ballot?: number;
  readonly votes?: readonly [];
  readonly to?: string;
  readonly last?: readonly [number, number];
}

/** A run's events in their real order, and what its header says about them. */
export interface Run {
  readonly profile: 'multi' | 'whole-log';
  readonly complete: readonly string[];
  readonly events: readonly Event[];
}
