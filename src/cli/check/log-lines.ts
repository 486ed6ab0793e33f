/** The lines of logs in other words than ours: they are not kept with the events that were made of them, and read again to be shown. */
import { Buffer } from 'node:buffer';
import type { CheckResult } from '../../check/pipeline.js';
import { openLog } from '../../trace/files/files.js';
import { newlinesIn } from '../../trace/files/marks.js';
import type { TraceEvent } from '../../trace/wire/wire.js';

type Shown = TraceEvent & { 'x-line'?: string };

const SHOWN_TEXT = 300;
/** Enough of a line that has not ended yet. */
const MOST_CARRIED = 4 * SHOWN_TEXT;

/** The same result; events of decisions in which something was found have their lines, if they are of a map. */
export async function withLogLines(result: CheckResult): Promise<CheckResult> {
  if ((result.trace.header as { 'x-mapped'?: boolean })['x-mapped'] !== true) return result;
  const slots = new Set(result.findings.map(({ slot }) => slot));
  const files = new Map<string, Map<number, Shown[]>>();
  for (const [slot, { events }] of result.slots ?? [[undefined, result.trace] as const]) {
    if (!slots.has(slot)) continue;
    for (const { event } of events as readonly { readonly event: Shown }[]) {
      const [, file, line] = /^(.*):([0-9]+)$/s.exec(event.loc ?? '') ?? [];
      if (file === undefined || event['x-line'] !== undefined) continue;
      const lines = files.get(file) ?? new Map<number, Shown[]>();
      files.set(file, lines.set(Number(line), [...(lines.get(Number(line)) ?? []), event]));
    }
  }
  for (const [file, lines] of files) await readLines(file, lines);
  return result;
}

async function readLines(file: string, wanted: Map<number, Shown[]>): Promise<void> {
  const last = Math.max(...wanted.keys());
  let line = 1;
  let carry = Buffer.alloc(0);
  const show = (bytes: Buffer): void => {
    for (const text of bytes.toString().split('\n')) {
      for (const event of wanted.get(line) ?? [])
        event['x-line'] = text.trim().slice(0, SHOWN_TEXT);
      line++;
    }
  };
  for await (const chunk of openLog(file).input) {
    const bytes = Buffer.concat([carry, chunk]);
    const end = bytes.lastIndexOf(0x0a);
    carry = Buffer.from(bytes.subarray(end + 1, end + 1 + MOST_CARRIED));
    if (end < 0) continue;
    const next = line + newlinesIn(bytes, 0, end + 1);
    if ([...wanted.keys()].some((each) => each >= line && each < next))
      show(bytes.subarray(0, end));
    line = next;
    if (line > last) return;
  }
  show(carry);
}
