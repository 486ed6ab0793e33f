/**
 * Defines which configuration governs each slot, for both the reconfiguration model and the trace
 * checker. Traces can have thousands of epochs and millions of slots, so the checker searches a
 * sorted index of epochs instead (src/check/profiles/multi/configurations); a randomized test
 * compares that index with this definition. The definition stays separate because the teaching page
 * bundles it.
 */
import type { AcceptorSet, Quorums } from './quorum.js';

/** The members and quorums that apply from slot `from` until a later epoch takes over. */
export interface Configuration {
  readonly epoch: number;
  readonly from: number;
  readonly members: AcceptorSet;
  /**
   * The quorums, as sets over all known acceptors. An acceptor outside `members` is in no quorum.
   */
  readonly quorums: Quorums;
}

/**
 * Returns the configuration with the highest epoch among those that start at or before `slot`, or
 * undefined if there is none.
 */
export const configurationOf = <C extends Configuration>(
  slot: number,
  configurations: readonly C[],
): C | undefined =>
  configurations.reduce<C | undefined>(
    (latestConfiguration, candidate) =>
      candidate.from <= slot &&
      (latestConfiguration === undefined || candidate.epoch > latestConfiguration.epoch)
        ? candidate
        : latestConfiguration,
    undefined,
  );
