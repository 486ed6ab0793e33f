/** Somebody's own logs: read and checked in the page, as `paxcheck check` does. */
import { isLog } from '../../trace/wire/profiles.js';
import { groupParts } from '../../trace/parts.js';
import { titleOf } from '../../report/check/check.js';
import { TraceError, describeError, traceError } from '../../trace/parse/errors.js';
import type { Trace } from '../../trace/trace.js';
import { TraceReader, collect } from '../../trace/trace.js';
import type { TraceStory } from './trace.js';
import { traceStory } from './trace.js';
import type { CheckResult } from '../../check/pipeline.js';
import { checkNodeLogs, checkTrace, heldLogs } from '../../check/pipeline.js';

export interface LogFile {
  readonly name: string;
  readonly bytes: Uint8Array;
}

export interface LoadedTrace {
  readonly result: CheckResult;
  /** Of a log of many decisions: the one that is shown. */
  readonly slot: number | undefined;
  /** Null for a log of many decisions in which nothing is to be shown, and where the value changes. */
  readonly story: TraceStory | null;
  /** Steps after which the first wrong line was taken; null if none is wrong. */
  readonly wrongAt: number | null;
  /** After how many steps this line was taken; null if it is not drawn. */
  readonly placeOf: (line: number) => number | null;
  /** All that the file has to show, and which of it this is. */
  readonly choices: readonly Choice[];
  readonly chosen: number;
}

/** A trace of the file; of a log of many decisions, one slot. */
export interface Choice {
  readonly title: string;
  readonly show: () => LoadedTrace;
}

export type Loaded =
  | { readonly kind: 'loaded'; readonly trace: LoadedTrace }
  | { readonly kind: 'error'; readonly message: string };

/** Events that the page holds at once. */
const MAX_EVENTS = 300_000;

/** The first trace in the files that does not conform, or else the first. What is wrong with a file is told with line and field. */
export async function loadLogs(files: readonly LogFile[]): Promise<Loaded> {
  try {
    const traces = files.flatMap(({ bytes, name }) => tracesIn(bytes, name));
    refuseHeaderAgain(traces.filter(({ header }) => header.order === 'total'));
    const results = await resultsOf(traces);
    const choices = results.flatMap((result) => choicesIn(result, results.length > 1));
    const all: readonly Choice[] = choices.map(({ title, result, slot }, chosen): Choice => ({
      title,
      show: () => ({ ...shown(result, slot), slot, choices: all, chosen }),
    }));
    const first = Math.max(
      0,
      choices.findIndex(({ isWrong }) => isWrong),
    );
    return { kind: 'loaded', trace: all[first]!.show() };
  } catch (error) {
    if (error instanceof TraceError) return { kind: 'error', message: describeError(error) };
    throw error;
  }
}

/** What rotates a log makes each file begin with a header: nobody can tell whether they are one run, in which more may be wrong than in each. */
function refuseHeaderAgain(traces: readonly Trace[]): void {
  const textOf = ({ header: { events: _, ...header } }: Trace): string => JSON.stringify(header);
  const known = new Map<string, Trace>();
  for (const trace of traces) {
    const { file, headerLine: line, events } = trace;
    const before = known.get(textOf(trace));
    // The same file may be given twice.
    if (
      before !== undefined &&
      before.file !== file &&
      JSON.stringify(before.events.at(-1)) !== JSON.stringify(events.at(-1))
    ) {
      throw traceError(
        'HEADER_AGAIN',
        { file, line },
        {
          expected: `another header than that of ${before.file}`,
          got: 'the same',
          hint: 'if this is one log that was rotated, put its files into one, with the first header only; if these are several runs, give each an "id" of its own',
        },
      );
    }
    known.set(textOf(trace), trace);
  }
}

/** Logs of single nodes belong together, by the ids of their runs. */
async function resultsOf(traces: readonly Trace[]): Promise<CheckResult[]> {
  const whole = traces
    .filter(({ header }) => header.order === 'total')
    .map((trace) => checkTrace(trace, 'log'));
  const runs = groupParts(traces.filter(({ header }) => header.order !== 'total'));
  const joined = runs.map((run) => checkNodeLogs(heldLogs(run), 'log'));
  return [...whole, ...(await Promise.all(joined))];
}

interface Scene {
  readonly title: string;
  readonly result: CheckResult;
  readonly slot: number | undefined;
  readonly isWrong: boolean;
}

/** Slots in which something is wrong come first, the one with the first wrong line before others. */
function choicesIn(result: CheckResult, isOneOfMany: boolean): Scene[] {
  const trace = `${result.verdict}${isOneOfMany ? `: ${titleOf(result)}` : ''}`;
  const wrong = new Set(
    result.findings.flatMap(({ slot, severity }) =>
      slot === undefined || severity === 'warning' ? [] : [slot],
    ),
  );
  const known = new Set([...wrong, ...(result.slots?.keys() ?? [])]);
  const slots = [...known].filter((slot) => result.slots?.has(slot));
  const isWrong = result.verdict !== 'conforms';
  if (!isLog(result.trace.header) || slots.length === 0)
    return [{ title: trace, result, slot: undefined, isWrong }];
  return slots.slice(0, MAX_SLOTS).map((slot) => ({
    title: `slot ${slot}${wrong.has(slot) ? ' (wrong)' : ''}, ${trace}`,
    result,
    slot,
    isWrong,
  }));
}

/** To choose from. */
const MAX_SLOTS = 200;

function tracesIn(bytes: Uint8Array, name: string): Trace[] {
  const traces: Trace[] = [];
  const reader = new TraceReader(name, (context, place) =>
    collect(context, place, MAX_EVENTS, (trace) => traces.push(trace)),
  );
  reader.push(bytes);
  reader.end();
  return traces;
}

function shown(
  result: CheckResult,
  slot: number | undefined,
): Omit<LoadedTrace, 'slot' | 'choices' | 'chosen'> {
  // Registers are drawn as the checker sees them.
  const trace = isLog(result.trace.header) ? result.slots?.get(slot ?? -1) : result.trace;
  if (trace === undefined) return { result, story: null, wrongAt: null, placeOf: () => null };
  const placeOf = (wanted: number): number | null => {
    const place = trace.events.findIndex((traced) => traced.line === wanted);
    return place < 0 ? null : place + 1;
  };
  // What is wrong with a node is so in each of its slots. A warning breaks nothing: a trace with some conforms.
  const here = result.findings.filter(
    (finding) =>
      finding.severity !== 'warning' && (finding.slot === undefined || finding.slot === slot),
  );
  const line =
    slot === undefined
      ? result.first?.line
      : here.find((finding) => placeOf(finding.line) !== null)?.line;
  return {
    result,
    story: traceStory(here, trace),
    wrongAt: line === undefined ? null : placeOf(line),
    placeOf,
  };
}
