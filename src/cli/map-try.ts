/** `paxcheck map try`: shows the events that a map produces from log files. */

import { statSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { Command } from '@commander-js/extra-typings';
import { plural } from '../base/base.js';
import { exitCodeOf } from '../base/exit-code.js';
import { listLogFiles, loadMap, openLogFiles } from '../inputs/mapped.js';
import { joinRecordLines } from '../map/interpreter.js';
import { type LogMap, limitationsOf } from '../map/map-file.js';
import { mapLogs } from '../map/map.js';
import { MessageShapes } from '../map/propose/shapes.js';
import type { LogRecord } from '../map/records.js';
import { TraceError } from '../trace/parse/errors.js';
import { toPrintable } from '../trace/parse/show.js';
import { reportFailure } from './terminal/failure.js';
import { withHelp } from './terminal/help.js';
import { print } from './terminal/print.js';

export const mapTryCommand = () =>
  withHelp(
    new Command('try')
      .summary('Show the events that a map produces')
      .description(
        'Show the events that a map produces from log files, and the unmatched messages that may be protocol steps.',
      )
      .argument('<map>', 'A map file, or the name of a built-in map')
      .argument('<logs...>', 'Log files or folders')
      .option('--watch', 'Run again whenever the map is saved, until Ctrl-C')
      .action(async (name, logs, { watch = false }) => {
        for (;;) {
          const lastModifiedMs = modifiedTimeMs(name);
          try {
            await previewMap(loadMap(name), listLogFiles(logs));
          } catch (error) {
            if (!watch || !(error instanceof TraceError)) throw error;
            reportFailure(error);
          }
          if (!watch) return;
          print(`Waiting for changes to ${toPrintable(name)}. Press Ctrl-C to stop.`);
          while (modifiedTimeMs(name) === lastModifiedMs) await sleep(200);
        }
      }),
    {
      examples: [
        ['Preview your map while you edit it', 'paxcheck map try --watch mine.yaml n1.log'],
        ['See how a built-in map reads a log file', 'paxcheck map try ceph mon.a.log'],
      ],
      notes: [
        `The first ${MAX_SHOWN_LINES} lines that produce events are shown; the counts cover all lines. ` +
          'This command does not check the events. Use "paxcheck check --map" for that.',
      ],
    },
  );

const modifiedTimeMs = (file: string): number =>
  statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? 0;

const MAX_SHOWN_LINES = 200;

async function previewMap(map: LogMap, logs: readonly string[]): Promise<void> {
  const unmatchedShapes = new MessageShapes();
  const sampleByMissingField = new Map<string, LogRecord>();
  const preparedBallots = new Set<string>();
  let firstUnpreparedAccept: string | undefined;
  let matchedLineCount = 0;
  const { events, recordCount, matchCounts, missingCaptureCounts, unreadableCountByReason } =
    await mapLogs(map, openLogFiles(logs), (file, record, mappedRecord) => {
      if (
        mappedRecord.missingCaptureName !== undefined &&
        !sampleByMissingField.has(mappedRecord.missingCaptureName)
      )
        sampleByMissingField.set(mappedRecord.missingCaptureName, record);
      for (const { kind, at, ballot } of mappedRecord.events) {
        if (kind === 'prepare') preparedBallots.add(`${at} ${ballot}`);
        else if (kind === 'accept' && !preparedBallots.has(`${at} ${ballot}`))
          firstUnpreparedAccept ??= `${toPrintable(file)}:${record.line}: ${toPrintable(`${at} proposes in ballot ${ballot}`)}`;
      }
      if (mappedRecord.rules.length === 0 && record.text === '' && !sampleByMissingField.has(''))
        sampleByMissingField.set('', record);
      if (mappedRecord.rules.length === 0) unmatchedShapes.add(record);
      else if (mappedRecord.events.length > 0 && ++matchedLineCount <= MAX_SHOWN_LINES) {
        print(`${toPrintable(file)}:${record.line}: ${toPrintable(joinRecordLines(record.text))}`);
        for (const { loc: _, 'x-line': __, order: ___, ...event } of mappedRecord.events)
          print(
            '    ' +
              (mappedRecord.missingCaptureName === undefined
                ? ''
                : `{${mappedRecord.missingCaptureName}} was not captured: `) +
              toPrintable(JSON.stringify(event)),
          );
      }
    });
  if (matchedLineCount > MAX_SHOWN_LINES)
    print(`... and ${plural(matchedLineCount - MAX_SHOWN_LINES, 'more line')}`);
  print(`\n${plural(events, 'event')} from ${plural(recordCount, 'line')}. Matches per rule:`);
  for (const [rule, count] of matchCounts)
    print(
      `  ${String(count).padStart(8)}  ${rule.includedFrom ?? 'map'} line ${rule.line}: ${toPrintable(rule.match)}`,
    );
  for (const [name, count] of missingCaptureCounts)
    print(
      `  {${name}} was missing ${plural(count, 'time')}: ` +
        (map.source.join?.[name] === undefined
          ? 'neither the matching line nor an earlier line captured it.'
          : 'the lines with the same id captured no value, or different values.') +
        describeAvailableFields(sampleByMissingField.get(name)!),
    );
  for (const [reason, count] of unreadableCountByReason)
    print(`  ${plural(count, 'unreadable record')}: ${reason}`);
  if (events === 0 && sampleByMissingField.has(''))
    print(
      `  Some records have no message in the field "${map.source.text ?? 'msg'}". Set "text" ` +
        `in the map to the field that holds the message.${describeAvailableFields(sampleByMissingField.get('')!)}`,
    );
  if (preparedBallots.size > 0 && firstUnpreparedAccept !== undefined)
    print(
      `${firstUnpreparedAccept}, but no earlier line shows its prepare.\n  This is normal if the ` +
        'log file starts in mid-run. Otherwise, a rule may be missing.',
    );
  const likelySteps = unmatchedShapes.sorted.filter(({ step }) => step !== undefined).slice(0, 10);
  if (likelySteps.length > 0) print('Unmatched messages that may be protocol steps:');
  for (const { count, step, sample } of likelySteps)
    print(`  ${String(count).padStart(8)}  ${step!.kind}?  ${toPrintable(sample.slice(0, 200))}`);
  for (const limit of limitationsOf(map.source)) print(`Note: ${toPrintable(limit)}`);
  if (events === 0) process.exitCode = exitCodeOf({ isUntested: true });
}

/**
 * Returns a hint on where a missing field may be: the record's field names, or advice to parse the
 * line as JSON.
 */
function describeAvailableFields({ fields, text }: LogRecord): string {
  if (Object.keys(fields).length > 0)
    return ` The record's fields are ${toPrintable(Object.keys(fields).join(', '))}.`;
  return text.trimStart().startsWith('{')
    ? ' For JSON lines, set "input: json" in the map; templates can then use the field names.'
    : '';
}
