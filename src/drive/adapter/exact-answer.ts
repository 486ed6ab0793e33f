/** Recovers the numbers of an adapter's answer that `JSON.parse` has changed. */

import { mayHaveUnusualNumber, parseExactJson } from '../../base/exact-json.js';
import { isObject } from '../../base/objects.js';
import { quoteUnsafeNumbers, quoteWideBallots } from '../../trace/wire/wide-numbers.js';
import type { AnsweringRole } from './validate.js';

type Fields = Record<string, unknown>;

/**
 * Data that paxcheck only carries keeps the text of its numbers. A node's events and no-op become
 * part of a trace, so they get its notation. Elsewhere, as in a timer's delay, 50.0 is just 50.
 */
export function withExactNumbers(rounded: unknown, json: string, role?: AnsweringRole): unknown {
  if (!isObject(rounded)) return rounded;
  if (role !== 'node')
    return 'snapshot' in rounded ? keepExact(rounded, json, ['snapshot']) : rounded;
  if (!mayHaveUnusualNumber(json)) return rounded;
  const answer = keepExact(rounded, json, ['out', 'state', 'settings']);
  const quotedJson = quoteUnsafeNumbers(json);
  const { events, noop } = quotedJson === json ? rounded : (JSON.parse(quotedJson) as Fields);
  if (events !== undefined) answer.events = quoteWideBallots(events);
  if (noop !== undefined) answer.noop = noop;
  return answer;
}

function keepExact(rounded: Fields, json: string, names: readonly string[]): Fields {
  const exact = parseExactJson(json, rounded) as Fields;
  const answer = { ...rounded };
  for (const name of names) if (name in exact) answer[name] = exact[name];
  return answer;
}
