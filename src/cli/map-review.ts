/** Checks log files with the map that was drafted from them, to find out how far it can be trusted. */

import { plural } from '../base/base.js';
import { checkNodeLogs, toNodeLogs } from '../check/pipeline.js';
import { type LogMap, readMap } from '../map/map-file.js';
import { type LogFile, type MappingResult, asTraceFile, mapLogs } from '../map/map.js';
import type { Draft } from '../map/propose/draft.js';
import { TraceError } from '../trace/parse/errors.js';
import { toPrintable } from '../trace/parse/show.js';
import { readTraces } from '../trace/trace.js';

async function describeViolation(mapped: MappingResult, map: LogMap): Promise<string[]> {
  for await (const trace of readTraces(asTraceFile(mapped, map), map.name)) {
    const { first } = await checkNodeLogs(toNodeLogs([trace]), 'log', {});
    if (first === undefined) continue;
    const place = trace.events.find(({ line }) => line === first.line)?.event.loc;
    return [
      `With this draft, the log files violate the rule ${first.rule}${place === undefined ? '' : ` at ${place}`}.`,
      'Either the run has a bug or the draft misreads it. Before you believe the verdict, compare',
      'the nodes, ballots, slots and values that "paxcheck map try" shows with the lines.',
    ];
  }
  return [];
}

/** Returns the lines of a warning, or none if the draft reads the log files and finds no fault. */
export async function reviewDraft(
  { yaml, unmapped }: Draft,
  logs: AsyncIterable<LogFile>,
): Promise<string[]> {
  const warnings =
    unmapped.length === 0
      ? []
      : [
          'The draft takes no events from these lines. Write a rule for each that is a protocol step:',
          ...unmapped.map((sample) => `  ${sample}`),
        ];
  try {
    const map = readMap(yaml, 'draft');
    const mapped = await mapLogs(map, logs);
    const events = [...mapped.traces.values()].flat();
    if (!events.some(({ kind }) => kind === 'accepted' || kind === 'decided'))
      warnings.push(
        `The draft finds ${plural(events.length, 'event')}, but no vote or decision, which is too little to check agreement.`,
      );
    if (new Set(events.map(({ at }) => at)).size === 1)
      warnings.push('The draft finds only one node. If there are more, capture "at" in "prefix".');
    if (events.length > 0) warnings.push(...(await describeViolation(mapped, map)));
  } catch (error) {
    if (!(error instanceof TraceError)) throw error;
    warnings.push(`The draft cannot read the log files yet: ${error.message.replace(/\s+/g, ' ')}`);
  }
  return warnings.map((line) => toPrintable(line));
}
