/** The `--limit NAME=N` option. */

import { InvalidArgumentError } from '@commander-js/extra-typings';
import { count } from '../../../base/base.js';
import { type Limits, DEFAULT_LIMITS } from '../../../check/evidence/limits.js';
import { integerParser } from '../../terminal/options.js';

const NAMES = Object.keys(DEFAULT_LIMITS);

export const LIMITS_HELP = `The names and defaults for --limit: ${Object.entries(DEFAULT_LIMITS)
  .map(([name, value]) => `${name} (${count(value)})`)
  .join(', ')}.`;

/** Adds one `NAME=N` to the limits that earlier `--limit` options set. */
export function parseLimitOption(text: string, earlierLimits: Limits | undefined): Limits {
  const [, name = '', value = ''] = /^(.*?)=(.*)$/.exec(text) ?? [];
  if (!NAMES.includes(name))
    throw new InvalidArgumentError(`Expected NAME=N, where NAME is one of ${NAMES.join(', ')}.`);
  return { ...earlierLimits, [name]: integerParser(1, 2 ** 31 - 1)(value) };
}
