/** Finds what makes a node model large, from the values that a search has numbered. */

import type { Cluster } from '../../../../model/nodes/cluster.js';
import { typeNameOf } from '../../../../model/nodes/text.js';
import { isRecord } from '../fields/place.js';
import { canonicalText } from '../plain-data.js';
import type { WidestPart } from '../types.js';
import type { Views } from './views.js';

/** The search has reached a limit, so the count must take little time and memory. */
const MAX_COUNTED_VALUES = 20_000;

type NamedValue = readonly [name: string, value: unknown];

function partsOf(kind: WidestPart['kind'], values: readonly NamedValue[]): WidestPart[] {
  const textsByName = new Map<string, Set<string>>();
  for (const [name, value] of values)
    textsByName.set(
      name,
      (textsByName.get(name) ?? new Set<string>()).add(canonicalText({ value })),
    );
  return Array.from(textsByName, ([name, { size }]) => ({ kind, name, values: size }));
}

const fieldsOf = (group: string, local: unknown): NamedValue[] =>
  isRecord(local)
    ? Object.entries(local).map(([key, value]) => [`${group}.${key}`, value])
    : [[group, local]];

/** Returns at most one field and one type of message. */
export function widestPartsOf({ nodes }: Cluster, { locals, inboxes }: Views): WidestPart[] {
  const fields = nodes.flatMap(({ group }, node) => {
    const states = locals[node]!.values.slice(0, MAX_COUNTED_VALUES / nodes.length);
    return partsOf(
      'field',
      states.flatMap((local) => fieldsOf(group, local)),
    );
  });
  const messages = inboxes.envelopes.values
    .slice(0, MAX_COUNTED_VALUES)
    .map(({ message }): NamedValue => [typeNameOf(message), message]);
  return [fields, partsOf('message', messages)]
    .flatMap((parts) => parts.sort((left, right) => right.values - left.values).slice(0, 1))
    .filter(({ values }) => values > 1);
}
