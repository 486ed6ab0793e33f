/**
 * Defines which cluster configuration (members and quorums) applies to each slot.
 *
 * Traces can have thousands of configurations and millions of slots, so the trace checker uses a
 * faster sorted index (src/check/profiles/multi/configurations). A randomized test compares that
 * index with this definition. The index is kept out of this file to keep the teaching page's bundle
 * small.
 */
import type { AcceptorSet, Quorums } from './quorum.js';

/**
 * A cluster configuration: the members and quorums that apply from slot `from` until a later
 * configuration replaces them.
 */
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
