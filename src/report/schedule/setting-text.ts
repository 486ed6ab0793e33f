/** Formats the settings of a run. Their names and values come from the nodes. */

import { stringifyExactJson } from '../../base/exact-json.js';
import type { InitSettings } from '../../trace/wire/wire.js';

export const formatSetting = (name: string, value: unknown): string =>
  `${name} = ${stringifyExactJson(value)}`;

/** Returns one line, or none if there are no settings. `defaults` names those to mark as such. */
export function describeSettings(
  { chosen = {}, seed }: InitSettings = {},
  defaults: readonly string[] = [],
): string[] {
  const parts = Object.entries(chosen).map(
    ([name, value]) => formatSetting(name, value) + (defaults.includes(name) ? ' (default)' : ''),
  );
  if (seed !== undefined) parts.push(`any others are drawn from seed ${seed}`);
  return parts.length === 0 ? [] : [`Settings: ${parts.join(', ')}.`];
}
