/** What the events of a log of many decisions follow from: in each slot what they follow from in a single decision. */
import { compile } from '../check/rules/compile.js';
import { Configurations } from '../check/profiles/multi/configurations/configurations.js';
import { isLog } from '../trace/wire/profiles.js';
import { slotsNamed } from '../check/profiles/multi/slots/slots.js';
import { LogProjector } from '../check/profiles/multi/slots/slot-traces.js';
import { traceError } from '../trace/parse/errors.js';
import type { Trace } from '../trace/trace.js';
import { causesOf } from './causes.js';

/** Events times slots: who draws more than this sees nothing. */
const MAX_WORK = 2 ** 24;

/** For each event the places of those that it follows from, ascending; whatever the trace is about. Throws TraceSchemaError LIMIT for long logs of many slots. */
export function causesIn(trace: Trace, most = MAX_WORK): number[][] {
  if (!isLog(trace.header)) return causesOf(compile(trace));
  const { events, file, headerLine, header } = trace;
  const slots = [...new Set([0, ...events.flatMap(({ event }) => slotsNamed(event))])];
  if (slots.length * events.length > most) {
    throw traceError(
      'LIMIT',
      { file, line: headerLine },
      {
        expected: `a log whose events times its slots are at most ${most}`,
        got: `${events.length} events of ${slots.length} slots`,
        hint: 'choose one of its slots: --slot',
      },
    );
  }
  const configurations = new Configurations(header);
  const projector = new LogProjector(
    header,
    slots,
    (slot) => configurations.headerIn(slot),
    Infinity,
  );
  for (const [place, { event }] of events.entries()) {
    projector.feed(event, place);
    if (event.kind === 'configure') configurations.learn(event);
  }
  const causes = events.map(() => new Set<number>());
  for (const {
    trace: { events: own, ...rest },
  } of projector.traces(trace)) {
    const found = causesOf(compile({ ...rest, events: own }));
    for (const [index, { line }] of own.entries())
      for (const cause of found[index]!) causes[line]!.add(own[cause]!.line);
  }
  addNamed(trace, causes);
  return causes.map((each) => [...each].sort((one, other) => one - other));
}

/** A `cause` may be of any slot. */
function addNamed({ events }: Trace, causes: readonly Set<number>[]): void {
  const key = (at: string, i: number | string): string => `${i} ${at}`;
  const numbered = new Map<string, number>();
  for (const [
    place,
    {
      event: { at, i, cause },
    },
  ] of events.entries()) {
    const named = cause === undefined ? undefined : numbered.get(key(cause.at, cause.i));
    if (named !== undefined) causes[place]!.add(named);
    if (i !== undefined && !numbered.has(key(at, i))) numbered.set(key(at, i), place);
  }
}
