/** The states and actions of the model in service.ts. */

import type { CommandStep } from '../rules/command-rules.js';

/** Requests, in order. The empty batch is the no-op. */
export type Batch = readonly number[];

export interface Proposal {
  readonly batch: Batch;
  readonly isChosen: boolean;
}

export interface ServiceMachine {
  /** The commands handled in each applied slot. They stand for the application's state. */
  readonly history: readonly (readonly CommandStep[])[];
  /** The duplicate table: the requests that the replica remembers having executed. */
  readonly table: Batch;
}

export interface ServiceNode {
  readonly machine: ServiceMachine;
  readonly snapshot: ServiceMachine;
}

export interface Service {
  readonly log: readonly (Proposal | null)[];
  /** The reply to each request. */
  readonly replies: readonly ('none' | 'returned' | 'failed')[];
  /**
   * For each request, the highest slot that was acknowledged before it began. Only the properties
   * read it. It stays 0 unless the request is proposed below that slot, because remembering the
   * harmless orders would only multiply the states.
   */
  readonly follows: readonly number[];
  readonly nodes: readonly ServiceNode[];
}

export type ServiceAction =
  | { readonly kind: 'propose'; readonly slot: number; readonly batch: Batch }
  | { readonly kind: 'choose' | 'abandon'; readonly slot: number }
  | { readonly kind: 'reply'; readonly request: number; readonly slot: number }
  | { readonly kind: 'fail'; readonly request: number }
  | { readonly kind: 'apply'; readonly node: number; readonly slot: number }
  | { readonly kind: 'snapshot' | 'restart'; readonly node: number }
  | { readonly kind: 'install'; readonly node: number; readonly from: number };
