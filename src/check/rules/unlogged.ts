/** Finds the rules that go unchecked because a kind of event is not logged completely. */

import { RULE_ATTRIBUTES } from '../../../model/rules/attributes.js';
import type { TraceHeader } from '../../trace/wire/wire.js';

/**
 * Returns the rules that the trace would have exercised if more kinds of event were fully logged,
 * each with the kinds that it lacks.
 */
export const rulesLackingEvents = (
  { complete }: Pick<TraceHeader, 'complete'>,
  seenKinds: ReadonlySet<string>,
  untestedRules: readonly string[],
): { readonly rule: string; readonly kinds: readonly string[] }[] =>
  Object.entries(RULE_ATTRIBUTES).flatMap(([rule, { needs }]) =>
    needs !== null &&
    !complete.includes(needs.complete) &&
    untestedRules.includes(rule) &&
    needs.triggers.some((kind) => seenKinds.has(kind))
      ? [{ rule, kinds: [needs.complete] }]
      : [],
  );
