/**
 * Who counts in which slot of a log: one rule, for the model of reconfiguration (reconfiguration.ts) and for logs that are checked. Logs have thousands of
 * epochs and millions of slots, so `check` keeps the epochs in the order in which they take over, and searches there (src/check/configurations); a test
 * draws lists of epochs, and compares it with this rule. To build that order by asking the rule takes more code, which the teaching page would carry.
 */
import type { AcceptorSet, Quorums } from './quorum.js';

/** Which acceptors count from some slot on, until a later epoch takes over. */
export interface Configuration {
  readonly epoch: number;
  readonly from: number;
  readonly members: AcceptorSet;
  /** Of all acceptors there are: the others are in none of them. */
  readonly quorums: Quorums;
}

/** The configuration in force in a slot: that of the highest epoch that has begun by then; undefined if none has. */
export const configurationOf = <C extends Configuration>(
  slot: number,
  all: readonly C[],
): C | undefined =>
  all.reduce<C | undefined>(
    (found, each) =>
      each.from <= slot && (found === undefined || each.epoch > found.epoch) ? each : found,
    undefined,
  );
