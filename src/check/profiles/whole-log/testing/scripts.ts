/** Checks whole-log runs that are written in a short notation, in both orders. */
import { nodesWith, SYNOD_HEADER } from '../../../../trace-generator/headers.js';
import type { Trace } from '../../../../trace/trace.js';
import type { TraceEvent, TraceHeader } from '../../../../trace/wire/wire.js';
import type { CheckOptions, CheckResult } from '../../../testing/harness.js';
import { check, checkNodeTraces } from '../../../testing/harness.js';

/**
 * Parses `node kind [ballot] [upto] [field=value ...]`. A single number is the ballot of a `promise`
 * and the length of any other event.
 */
function parseEvent(text: string): TraceEvent {
  const [at, kind, ...words] = text.split(' ');
  const numbers = words.filter((word) => !word.includes('=')).map(Number);
  const names = numbers.length === 2 || kind === 'promise' ? ['ballot', 'upto'] : ['upto'];
  const fields = words
    .filter((word) => word.includes('='))
    .map((word): [string, unknown] => {
      const [name, value] = word.split('=') as [string, string];
      return [name, JSON.parse(value.replace(/n\d+/g, '"$&"'))];
    });
  return {
    at,
    kind,
    ...Object.fromEntries(numbers.map((number, index) => [names[index]!, number])),
    ...Object.fromEntries(fields),
  } as TraceEvent;
}

/** Events are separated by semicolons or line breaks. */
export const eventsOf = (script: string): TraceEvent[] =>
  script
    .split(/[;\n]/)
    .map((text) => text.trim())
    .filter((text) => text !== '')
    .map(parseEvent);

/** The kinds from which the checker reconstructs replicated logs and quorums. */
export const RECONSTRUCTED_KINDS = [
  'promise',
  'accept',
  'accepted',
  'restart',
  'snapshot',
  'configure',
];

/** Returns the header of a whole-log trace of these nodes, with majority quorums. */
export const wholeLogHeader = (
  ids: readonly string[],
  fields: Partial<TraceHeader>,
): TraceHeader => ({
  ...SYNOD_HEADER,
  version: '1.5',
  profile: 'whole-log',
  nodes: nodesWith(['acceptor', 'leader', 'learner'], ids),
  complete: RECONSTRUCTED_KINDS,
  ...fields,
});

/** Returns a function that builds whole-log traces of these nodes. */
export const traceBuilder =
  (ids: readonly string[], fields: Partial<TraceHeader>) =>
  (file: string, order: string, events: readonly TraceEvent[]): Trace => ({
    file,
    headerLine: 1,
    warnings: [],
    header: wholeLogHeader(ids, { order, ...fields } as Partial<TraceHeader>),
    events: events.map((event, index) => ({ event, line: index + 2 })),
  });

const describeOutcome = ({ verdict, first }: CheckResult): string =>
  first === undefined ? verdict : `${verdict} ${first.rule} ${first.at}`;

/**
 * Returns the verdict, with the first violation's rule and node, for the run in total order and for
 * its per-node traces.
 */
export function outcomesOf(
  script: string,
  fields: Partial<TraceHeader>,
  nodeCount = 3,
  options?: CheckOptions,
): string[] {
  const ids = Array.from({ length: nodeCount }, (_, index) => `n${index + 1}`);
  const events = eventsOf(script);
  const traceOf = traceBuilder(ids, fields);
  const nodeTraces = ids.map((id) =>
    traceOf(
      id,
      'per-node',
      events.filter(({ at }) => at === id).map((event, i) => ({ ...event, i })),
    ),
  );
  return [
    check(traceOf('log', 'total', events), options),
    checkNodeTraces(nodeTraces, options),
  ].map(describeOutcome);
}
