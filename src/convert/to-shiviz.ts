/** Exports a trace as a ShiViz log, in which each event has a vector clock. */

import { compileTrace } from '../check/rules/compile.js';
import { escapeControls } from '../trace/parse/show.js';
import type { Trace } from '../trace/trace.js';
import { findCauses } from './causes-by-slot.js';
import { formatEventLabel, assignSafeNames } from './convert.js';

/**
 * The regular expression with which ShiViz parses the log. ShiViz reads it from the first line of
 * the exported file.
 */
export const SHIVIZ_PARSER = '(?<event>.*)\\n(?<host>\\S*) (?<clock>{.*})';

const RESERVED_KEYS = new Set(['__proto__', 'constructor', 'prototype']);
const isSafeId = (id: string): boolean => /^[\w.:@-]+$/.test(id) && !RESERVED_KEYS.has(id);

/**
 * Returns each event's vector clock. A clock's entry for a node counts the events of that node that
 * causally precede the event, including the event itself.
 */
export function vectorClocksOf(
  { events }: Pick<Trace, 'events'>,
  causes: readonly (readonly number[])[],
  nodes: readonly string[],
): Uint32Array[] {
  const nodeIndices = new Map(nodes.map((node, nodeIndex) => [node, nodeIndex]));
  const latestClocks = nodes.map(() => new Uint32Array(nodes.length));
  const clocks: Uint32Array[] = [];
  for (const [index, { event }] of events.entries()) {
    const eventNodeIndex = nodeIndices.get(event.at)!;
    const clock = latestClocks[eventNodeIndex]!.slice();
    for (const cause of causes[index]!)
      for (const [nodeIndex, count] of clocks[cause]!.entries())
        clock[nodeIndex] = Math.max(clock[nodeIndex]!, count);
    clock[eventNodeIndex]! += 1;
    latestClocks[eventNodeIndex] = clock;
    clocks.push(clock);
  }
  return clocks;
}

/**
 * Adds a space to an event label such as `propose {"a":1}`, which ShiViz would otherwise mistake
 * for a host name followed by a vector clock.
 */
const escapeClockLookalike = (text: string): string => text.replace(/^(\S*) \{/, '$1  {');

/** Yields the ShiViz log in pieces, with two lines for each event. */
export function* formatShiviz(trace: Trace): Generator<string> {
  const compiledTrace = compileTrace(trace);
  const nodes = trace.header.nodes.map(({ id }) => id);
  const hosts = [...assignSafeNames(nodes, isSafeId, 'node').values()];
  const clocks = vectorClocksOf(trace, findCauses(trace), nodes);
  yield `${SHIVIZ_PARSER}\n\n`;
  for (const [index, { event }] of trace.events.entries()) {
    const clock = Object.fromEntries(
      [...clocks[index]!.entries()]
        .filter(([, count]) => count > 0)
        .map(([nodeIndex, count]) => [hosts[nodeIndex]!, count]),
    );
    yield (
      `${escapeClockLookalike(escapeControls(formatEventLabel(event, compiledTrace)))}\n` +
      `${hosts[nodes.indexOf(event.at)]!} ${JSON.stringify(clock)}\n`
    );
  }
}
