/** The kinds of event that each rule depends on, and the rules that go unchecked without them. */
import type { TraceEvent, TraceHeader } from '../../trace/wire/wire.js';

type EventKind = TraceEvent['kind'];

/**
 * For each rule that can be violated because an earlier event is missing, the possible kinds of
 * that missing event.
 */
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
 * Each entry names a rule, the kinds of event that exercise it, and the kinds that must be fully
 * logged for it to be checked.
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
  ['vote-monotone', ['accepted'], ['accepted']],
  ['decision-has-quorum', ['chosen', 'decided', 'returned'], ['accepted']],
  ['validity', ['accepted', 'chosen', 'decided', 'applied'], ['propose']],
  ['applied-is-decided', ['applied'], ['accepted']],
  ['down-is-silent', ['crash'], ['restart']],
];

/**
 * Returns the rules that the trace would have exercised if more kinds of event were fully logged,
 * each with the kinds that it lacks.
 */
export const rulesLackingEvents = (
  { complete }: Pick<TraceHeader, 'complete'>,
  seenKinds: ReadonlySet<string>,
  untestedRules: readonly string[],
): { readonly rule: string; readonly kinds: readonly string[] }[] =>
  RULE_REQUIREMENTS.flatMap(([rule, triggerKinds, requiredKinds]) => {
    const kinds = requiredKinds.filter((kind) => !complete.includes(kind));
    return kinds.length > 0 &&
      untestedRules.includes(rule) &&
      triggerKinds.some((kind) => seenKinds.has(kind))
      ? [{ rule, kinds }]
      : [];
  });
