/** Logs of many decisions in files that may be longer than memory: read once, and again only for what is wrong. */
import { LimitError } from '../../../../base/base.js';
import type { Place } from '../../../../trace/parse/errors.js';
import { TraceError, traceError } from '../../../../trace/parse/errors.js';
import type { Keep, Open, Trace, TracedEvent, TraceTaker } from '../../../../trace/trace.js';
import { TraceReader } from '../../../../trace/trace.js';
import type { TraceEvent } from '../../../../trace/wire/wire.js';
import { AlikeEvents } from './alike-events.js';
import { LogChecker } from './log.js';
import type { LogPass } from './log-check.js';
import { endPass, logResult, projectorFor } from './log-check.js';
import type { LogProjector, SlotTrace } from '../slots/slot-traces.js';
import type { CheckOptions, CheckResult } from '../../../analysis/result.js';

/** A log that was read once. */
export interface LogRead {
  readonly about: Omit<Trace, 'events'>;
  readonly pass: LogPass;
  /** The last line that was read: there may be more by now. */
  readonly lastLine: number;
  /** The lines of the slots to look at, if that is known already: of short logs in which nothing is wrong. */
  readonly slots: readonly SlotTrace[] | null;
}

/** Some of its lines are to be looked at, and they are not here. */
export const isReadAgain = ({ pass, slots }: LogRead): boolean =>
  slots === null && pass.looked.length > 0;

/** Logs of more events are read once more, if something in them is to be looked at. */
const HELD_EVENTS = 20_000;
/** It does not pay to know the lines of shorter logs. */
const FEW_EVENTS = 500;

/** Reads a log once. */
export const keepLog: Keep<LogRead> = ({ header }, place, done) => {
  const log = new LogChecker(header);
  let lastLine = place.line;
  // A file may have many short logs: it is not read once more for each.
  let held: TracedEvent[] | null = [];
  const hold = (event: TraceEvent, line: number): void => {
    if (held !== null && held.length < HELD_EVENTS) held.push({ event, line });
    else held = null;
    if (held === null && alike !== null) alike.tell = null;
  };
  let alike: AlikeEvents | null = null;
  return {
    event: (event, line) => {
      lastLine = line;
      try {
        log.feed(event, line);
      } catch (error) {
        throw limited(error, place, line);
      }
      if (log.events === FEW_EVENTS) alike = new AlikeEvents(log, hold);
      alike?.learn(event, line);
      hold(event, line);
    },
    // Events that are announced are counted, each.
    ...(header.events === undefined && {
      skip: (bytes, start, line) => {
        try {
          const skipped = alike?.skip(bytes, start, line) ?? null;
          if (skipped !== null) lastLine = line + skipped.lines - 1;
          return skipped;
        } catch (error) {
          throw limited(error, place, alike!.line);
        }
      },
    }),
    end: ({ warnings }) =>
      within(place, lastLine, () => {
        const about = { file: place.file, header, headerLine: place.line, warnings };
        const pass = endPass(log);
        done({
          about,
          pass,
          lastLine,
          slots:
            held !== null && pass.wrong.length === 0
              ? slotsIn({ ...about, events: held }, pass)
              : null,
        });
      }),
  };
};

function slotsIn(trace: Trace, pass: LogPass): SlotTrace[] {
  const projector = projectorFor(trace.header, pass);
  if (pass.looked.length > 0)
    for (const { event, line } of trace.events) projector.feed(event, line);
  return projector.traces(trace);
}

/** What the checker cannot keep is an error of this trace, and not of others. */
function within(place: Place, line: number, act: () => void): void {
  try {
    act();
  } catch (error) {
    throw limited(error, place, line);
  }
}

const limited = (error: unknown, place: Place, line: number): unknown =>
  error instanceof LimitError
    ? traceError(
        'LIMIT',
        { ...place, line },
        { expected: 'a log that can be checked in memory', got: error.message, hint: error.hint },
      )
    : error;

/** The lines of the wrong slots of these logs, all of the same file, which is read again: up to the last of them, for what comes after it was told of, or will be. */
async function slotsOf(
  logs: readonly LogRead[],
  input: AsyncIterable<Uint8Array>,
  file: string,
): Promise<Map<LogRead, readonly SlotTrace[]>> {
  const projectors = new Map<LogRead, LogProjector>();
  const found = (): Map<LogRead, readonly SlotTrace[]> =>
    new Map([...projectors].map(([read, projector]) => [read, projector.traces(read.about)]));
  const awaited = new Set(logs);
  const open: Open = ({ header }, { line: headerLine }): TraceTaker => {
    const read = logs.find(({ about }) => about.headerLine === headerLine);
    if (read === undefined) return { event: () => undefined, end: () => undefined };
    // Who is strict takes more for complete than the file says.
    const projector = projectorFor({ ...header, complete: read.about.header.complete }, read.pass);
    projectors.set(read, projector);
    const passed = (line: number): void => {
      if (line >= read.lastLine) awaited.delete(read);
    };
    passed(headerLine);
    return {
      event: (event, line) => {
        if (line <= read.lastLine) projector.feed(event, line);
        passed(line);
      },
      end: () => undefined,
    };
  };
  const reader = new TraceReader(file, open, { live: true });
  try {
    for await (const chunk of input) {
      reader.push(chunk);
      if (awaited.size === 0) return found();
    }
    reader.end();
  } catch (error) {
    if (!(error instanceof TraceError) || awaited.size > 0) throw error;
  }
  return found();
}

/** The verdicts of logs of the same file, in their order; `again` reads the file once more. */
export async function logResults(
  logs: readonly LogRead[],
  again: () => AsyncIterable<Uint8Array>,
  options: CheckOptions = {},
): Promise<CheckResult[]> {
  const wrong = logs.filter(isReadAgain);
  const slots =
    wrong.length === 0
      ? new Map<LogRead, readonly SlotTrace[]>()
      : await slotsOf(wrong, again(), wrong[0]!.about.file);
  return logs.map((read) =>
    logResult(read.pass, read.about, read.slots ?? slots.get(read) ?? [], options),
  );
}
