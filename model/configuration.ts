/**
 * Defines which cluster configuration (members and quorums) is in force at a position of the
 * replicated log. The models and the trace checkers of `multi` and `whole-log` share this definition.
 */

import type { AcceptorSet, Quorums } from './quorum.js';
import { findFirstIndex } from './util/lists.js';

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
 * Returns the last configuration that starts at or before `position`, or undefined if there is
 * none. The list must be sorted by `from`. Traces can have thousands of configurations, so this is a
 * binary search; configuration.test.ts compares it with a linear one.
 */
export function configurationInForce<C extends Pick<Configuration, 'from'>>(
  position: number,
  configurations: readonly C[],
): C | undefined {
  const firstLater = findFirstIndex(configurations, ({ from }) => from > position);
  return firstLater === 0 ? undefined : configurations[firstLater - 1];
}
