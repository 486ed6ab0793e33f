/** Selects the rules that a text report counts and lists. The JSON keeps all of them. */

import type { RuleId } from '../../../model/rules/rules.js';

const SLOT_RULES: readonly string[] = [
  'promise-covers-slots',
  'applied-is-decided',
  'applied-in-order',
  'configuration-of-slot',
  'read-is-fresh',
] satisfies RuleId[];

/** Leaves out the unexercised rules about a replicated log, if the nodes have none. */
export const applicableRules = <Rule extends { readonly id: string; readonly exercised: number }>({
  rules,
  withoutSlots = false,
}: {
  readonly rules: readonly Rule[];
  readonly withoutSlots?: boolean;
}): Rule[] =>
  rules.filter(({ id, exercised }) => !withoutSlots || exercised > 0 || !SLOT_RULES.includes(id));
