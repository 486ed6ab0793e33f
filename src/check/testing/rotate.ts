/** Splits a log into files, as log rotation does. */

import type { GeneratedLog } from './log.js';
import { eventsByNode, traceFile } from './ndjson.js';
import type { Random } from './random.js';

export interface LogFile {
  readonly name: string;
  readonly text: string;
}

/** Returns one file per node, or a single file for a totally ordered log. */
export const unrotatedFiles = (log: GeneratedLog): LogFile[] =>
  log.order === 'total'
    ? [{ name: 'cluster.ndjson', text: traceFile(log, log.events) }]
    : eventsByNode(log).map((events) => ({
        name: `${events[0]!.at}.ndjson`,
        text: traceFile(log, events),
      }));

/**
 * Splits a log file into up to three rotated files, oldest first, with numeric or date suffixes.
 * Either every file repeats the header, or only the oldest file has it.
 */
export function rotate({ name, text }: LogFile, random: Random): LogFile[] {
  const [header, ...lines] = text.split(/(?<=\n)/);
  const starts = [...new Set([0, random.intBelow(lines.length), random.intBelow(lines.length)])];
  starts.sort((a, b) => a - b);
  const usesDates = random.percentChance(50);
  const repeatsHeader = random.percentChance(50);
  return starts.map((start, index) => {
    const age = starts.length - 1 - index;
    const suffix = age === 0 ? '' : usesDates ? `-2026030${index + 1}` : `.${age}`;
    const events = lines.slice(start, starts[index + 1]).join('');
    return { name: name + suffix, text: index === 0 || repeatsHeader ? header! + events : events };
  });
}
