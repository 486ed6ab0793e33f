/**
 * What a pass guarantees to the clients of a replicated log (spec/multi.md, "What a pass means").
 *
 * Order the requests by the slot in which each takes effect, and put each read after the last slot
 * that it covers. If the rules below hold, that order explains every answer and respects real time,
 * so the log is linearizable. Each request takes effect at most once, and a failed one never.
 *
 * The trace must be in total order and have no blind spot. A pass lists each rule that lacks its
 * events as untested, and each answer that does not show its slot or its request as unjudged.
 */

import type { RuleId } from './rules.js';

export interface ClientGuarantee {
  readonly rule: RuleId;
  /** The rule applies if the trace has an event of this kind. */
  readonly trigger: 'returned' | 'failed' | 'read';
  /** Some violations go unnoticed unless these kinds are complete. */
  readonly needs: readonly ('propose' | 'accepted' | 'executed')[];
  /** True if the rule compares the times of events at different nodes. */
  readonly needsTotalOrder?: true;
}

export const LINEARIZABLE_LOG: readonly ClientGuarantee[] = [
  // A successful request has a place in the order, which was fixed before its answer.
  { rule: 'reply-is-chosen', trigger: 'returned', needs: ['accepted'] },
  // No request has two places.
  { rule: 'executed-once', trigger: 'returned', needs: ['executed'] },
  // A failed request has none.
  { rule: 'failed-has-no-effect', trigger: 'failed', needs: [] },
  // Whatever begins after an answer has a later place.
  { rule: 'write-follows-reply', trigger: 'returned', needs: ['propose'], needsTotalOrder: true },
  { rule: 'read-is-fresh', trigger: 'read', needs: [], needsTotalOrder: true },
];
