/**
 * A node that is leader and acceptor in one sends itself no message. Its own promise opens its
 * ballot, and its own vote is its proposal, which must meet every rule for one. It may tell the
 * others later or never, just as the network may delay or lose a message, so no new run arises.
 */

import type { Guard } from '../guard.js';

export interface LeadershipContext {
  readonly node: string;
  /** The nodes that the ballot names, or that send its prepares and proposals. */
  readonly leaders: readonly string[];
  /** The nodes that take the same step in the ballot: a promise, or a vote. */
  readonly answerers: readonly string[];
}

/** Tells a leader's own promise or vote from an answer to a message that nobody sent. */
export const leadsBallot: Guard<LeadershipContext> = {
  'node-leads-ballot': {
    formula: 'the node is the leader of b, or b has no known leader and no other node answers it',
    holds: ({ node, leaders, answerers }) =>
      leaders.length > 0 ? leaders.includes(node) : answerers.every((other) => other === node),
    numbers: ({ node }) => `${node} does not lead this ballot`,
  },
};
