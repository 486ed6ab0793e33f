/** The kinds of event that each rule depends on, and the rules that go unchecked without them. */
import type { TraceEvent, TraceHeader } from '../../trace/wire/wire.js';

type EventKind = TraceEvent['kind'];

/** For each rule that a missing earlier event can violate, the kinds that this event may have. */
export const PREREQUISITE_KINDS_BY_RULE: Readonly<Record<string, readonly EventKind[]>> = {
  'promise-has-prepare': ['prepare'],
  'ballot-opened': ['prepare'],
  'accept-has-quorum': ['promise'],
  'vote-has-proposal': ['accept'],
  'promise-reports-highest-vote': ['accepted'],
  'decision-has-quorum': ['accepted'],
  'applied-is-decided': ['accepted'],
  validity: ['propose', 'accept'],
};

/**
 * Each row names a rule, the kinds of event that exercise it, and the kinds that must be complete
 * for it to be checked. An empty last list means that the rule depends on something else.
 */
const RULE_REQUIREMENTS: readonly (readonly [
  rule: string,
  triggerKinds: readonly EventKind[],
  requiredKinds: readonly EventKind[],
])[] = [
  ['promise-has-prepare', ['promise'], ['prepare']],
  ['promise-reports-highest-vote', ['promise'], ['accepted']],
  ['ballot-opened', ['accept'], ['prepare']],
  ['accept-has-quorum', ['accept', 'accepted'], ['promise']],
  ['vote-has-proposal', ['accepted'], ['accept']],
  ['decision-has-quorum', ['chosen', 'decided', 'returned'], ['accepted']],
  ['validity', ['accepted', 'chosen', 'decided', 'applied'], ['propose']],
  ['applied-is-decided', ['applied'], ['accepted']],
  ['applied-in-order', ['applied'], ['applied', 'snapshot']],
  ['down-is-silent', ['crash'], ['restart']],
  // Unchecked if no client had seen a slot before the read, or only at other nodes whose order is
  // unknown.
  ['read-is-fresh', ['read'], []],
];

/**
 * Returns the rules that the trace would have exercised if more kinds of event were complete, each
 * with those kinds.
 */
export const rulesLackingEvents = (
  { complete }: Pick<TraceHeader, 'complete'>,
  seenKinds: ReadonlySet<string>,
  notTested: readonly string[],
): { readonly rule: string; readonly kinds: readonly string[] }[] =>
  RULE_REQUIREMENTS.flatMap(([rule, triggerKinds, requiredKinds]) => {
    const kinds = requiredKinds.filter((kind) => !complete.includes(kind));
    return (kinds.length > 0 || requiredKinds.length === 0) &&
      notTested.includes(rule) &&
      triggerKinds.some((kind) => seenKinds.has(kind))
      ? [{ rule, kinds }]
      : [];
  });
