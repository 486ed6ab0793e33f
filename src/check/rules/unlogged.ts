/** The kinds of event that each rule depends on, and the rules that go unchecked without them. */
import type { TraceEvent, TraceHeader } from '../../trace/wire/wire.js';

type Kind = TraceEvent['kind'];

/** The rules that are broken where something is missing before a line, and the kinds that it may be of. */
export const MISSED: Readonly<Record<string, readonly Kind[]>> = {
  'promise-has-prepare': ['prepare'],
  'ballot-opened': ['prepare'],
  'accept-has-quorum': ['promise'],
  'vote-has-proposal': ['accept'],
  'promise-reports-highest-vote': ['accepted'],
  'decision-has-quorum': ['accepted'],
  'applied-is-decided': ['accepted'],
  validity: ['propose', 'accept'],
};

/** Rules that one kind of event puts to the test, if every event of another is in the log. Where none is named, it takes something else. */
const ASKS: readonly (readonly [rule: string, by: readonly Kind[], needs: readonly Kind[]])[] = [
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
  // Nobody was told of a slot before; or other nodes were, and there is no order between nodes.
  ['read-is-fresh', ['read'], []],
];

/** Rules that the log would have put to the test, but for these kinds, of which events may be missing. */
export const lackingIn = (
  { complete }: Pick<TraceHeader, 'complete'>,
  seen: ReadonlySet<string>,
  notTested: readonly string[],
): { readonly rule: string; readonly kinds: readonly string[] }[] =>
  ASKS.flatMap(([rule, by, needs]) => {
    const kinds = needs.filter((kind) => !complete.includes(kind));
    return (kinds.length > 0 || needs.length === 0) &&
      notTested.includes(rule) &&
      by.some((kind) => seen.has(kind))
      ? [{ rule, kinds }]
      : [];
  });
