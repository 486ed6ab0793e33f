/**
 * Attaches to each trace event the application log line from which it was translated, for display.
 * The lines are not stored with the events, so they are reread from the files.
 */
import { Buffer } from 'node:buffer';
import type { CheckResult } from '../../check/pipeline.js';
import { openLogFile } from '../../trace/files/files.js';
import { countNewlines } from '../../trace/files/markers.js';
import { TraceError } from '../../trace/parse/errors.js';
import type { TraceEvent } from '../../trace/wire/wire.js';

type EventWithLogLine = TraceEvent & { 'x-line'?: string };

const MAX_LINE_CHARACTERS = 300;
/**
 * The maximum number of bytes of an unfinished line that are carried over to the next chunk. UTF-8
 * needs at most four bytes per character.
 */
const MAX_CARRY_BYTES = 4 * MAX_LINE_CHARACTERS;

/**
 * Adds the original log line to each event that was translated from an application log, but only in
 * slots that have findings. Mutates and returns the result.
 */
export async function withLogLines(result: CheckResult): Promise<CheckResult> {
  if ((result.trace.header as { 'x-mapped'?: boolean })['x-mapped'] !== true) return result;
  const slots = new Set(result.findings.map(({ slot }) => slot));
  const files = new Map<string, Map<number, EventWithLogLine[]>>();
  for (const [slot, { events }] of result.slots ?? [[undefined, result.trace] as const]) {
    if (!slots.has(slot)) continue;
    for (const { event } of events as readonly { readonly event: EventWithLogLine }[]) {
      const [, file, line] = /^(.*):([0-9]+)$/s.exec(event.loc ?? '') ?? [];
      if (file === undefined || event['x-line'] !== undefined) continue;
      const lines = files.get(file) ?? new Map<number, EventWithLogLine[]>();
      files.set(file, lines.set(Number(line), [...(lines.get(Number(line)) ?? []), event]));
    }
  }
  for (const [file, lines] of files)
    await attachLinesFromFile(file, lines).catch((error: unknown) => {
      // A trace from `shrink` or `convert` may be checked where its log files do not exist.
      if (!(error instanceof TraceError)) throw error;
    });
  return result;
}

async function attachLinesFromFile(
  file: string,
  eventsByLine: Map<number, EventWithLogLine[]>,
): Promise<void> {
  const lastNeededLine = Math.max(...eventsByLine.keys());
  let line = 1;
  let unfinishedLine = Buffer.alloc(0);
  const attachLines = (bytes: Buffer): void => {
    for (const text of bytes.toString().split('\n')) {
      for (const event of eventsByLine.get(line) ?? [])
        event['x-line'] = text.trim().slice(0, MAX_LINE_CHARACTERS);
      line++;
    }
  };
  for await (const chunk of openLogFile(file).input) {
    const bytes = Buffer.concat([unfinishedLine, chunk]);
    const end = bytes.lastIndexOf(0x0a);
    unfinishedLine = Buffer.from(bytes.subarray(end + 1, end + 1 + MAX_CARRY_BYTES));
    if (end < 0) continue;
    const nextLine = line + countNewlines(bytes, 0, end + 1);
    if ([...eventsByLine.keys()].some((neededLine) => neededLine >= line && neededLine < nextLine))
      attachLines(bytes.subarray(0, end));
    line = nextLine;
    if (line > lastNeededLine) return;
  }
  attachLines(unfinishedLine);
}
