/**
 * Exports a trace as a Mermaid sequence diagram. Mermaid cannot show message delay, so each
 * request's arrow is drawn directly above the arrow of its reply.
 */

import { compileTrace } from '../check/rules/compile.js';
import { escapeControls } from '../trace/parse/show.js';
import type { Trace } from '../trace/trace.js';
import type { TraceEvent } from '../trace/wire/wire.js';
import { findCauses } from './causes-by-slot.js';
import { formatEventLabel, assignSafeNames } from './convert.js';

// An ID of letters followed by digits is safe as a participant name, because no Mermaid keyword has
// that form.
const isSafeId = (id: string): boolean => /^[a-z]{1,16}[0-9]{1,16}$/i.test(id);

/** Escapes every character that could be Mermaid syntax or HTML as a numeric entity. */
export const escapeMermaid = (text: string): string =>
  escapeControls(text).replace(
    /[^\p{L}\p{N} "'()[\].,=/_+-]/gu,
    (character) => `#${character.codePointAt(0)!};`,
  );

const labelOf = (id: string): string =>
  escapeMermaid(/^[\w.-]+$/.test(id) ? id : JSON.stringify(id));

/** Returns the kind of request that the event answers, if any. */
function requestKindOf(event: TraceEvent): 'prepare' | 'accept' | undefined {
  if (event.kind === 'promise') return 'prepare';
  if (event.kind === 'accepted') return 'accept';
  return event.kind === 'nack' ? event.of : undefined;
}

/**
 * Yields the Mermaid diagram as chunks of text: first the participants, in the order of the trace
 * header's nodes, then the events.
 */
export function* formatMermaid(trace: Trace): Generator<string> {
  const compiledTrace = compileTrace(trace);
  const names = assignSafeNames(
    trace.header.nodes.map(({ id }) => id),
    isSafeId,
    'node',
  );
  const causes = findCauses(trace);
  const eventLabel = (event: TraceEvent): string =>
    escapeMermaid(formatEventLabel(event, compiledTrace));
  yield 'sequenceDiagram\n';
  for (const [id, name] of names) yield `  participant ${name} as ${labelOf(id)}\n`;
  for (const [eventIndex, { event }] of trace.events.entries()) {
    const kind = requestKindOf(event);
    const request = causes[eventIndex]!.map((cause) => trace.events[cause]!.event).find(
      (cause) => cause.kind === kind,
    );
    const participant = names.get(event.at)!;
    if (request === undefined) {
      yield `  Note over ${participant}: ${eventLabel(event)}\n`;
      continue;
    }
    const leader = names.get(request.at)!;
    yield `  ${leader}->>${participant}: ${eventLabel(request)}\n  ${participant}-->>${leader}: ${eventLabel(event)}\n`;
  }
}
