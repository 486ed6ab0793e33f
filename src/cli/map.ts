/**
 * `paxcheck map`: lists the built-in maps, which translate log lines into trace events, and helps
 * users write their own.
 */
import { statSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { Command } from '@commander-js/extra-typings';
import { plural } from '../base/base.js';
import {
  builtInMap,
  builtInMapText as findBuiltInMapText,
  builtInMapNames,
} from '../map/built-in-maps.js';
import { mapLogs } from '../map/map.js';
import type { LogMap } from '../map/map-file.js';
import { distinguishingNames } from '../map/file-names.js';
import { joinRecordLines } from '../map/interpreter.js';
import { MessagePatternCounter, draftMap, guessNodeNames } from '../map/propose/propose.js';
import { guessRecordStart, guessFieldRoles, guessInputFormat } from '../map/propose/fields.js';
import type { LogRecord } from '../map/records.js';
import { readRecords } from '../map/records.js';
import { TraceError } from '../trace/parse/errors.js';
import { didYouMean } from '../trace/parse/spelling.js';
import { toPrintable } from '../trace/parse/show.js';
import { loadMap, openLogFiles } from './check/mapped.js';
import { EXIT } from './terminal/exit-code.js';
import { reportFailure } from './terminal/failure.js';
import { print } from './terminal/print.js';
import { shippedPath } from './terminal/shipped.js';
import { UsageError } from './terminal/usage-error.js';

const EXAMPLES = `
Examples:
  paxcheck map                             the maps that come along
  paxcheck map ceph                        one of them, to learn from
  paxcheck map new n1.log > mine.yaml      a first map for a log that none fits
  paxcheck map try mine.yaml n1.log        which lines are which events; with --watch again whenever the map is saved
  paxcheck check --map mine.yaml *.log     then the logs are checked

The format is in ${shippedPath('docs/reference/maps.md')}.`;

export const mapCommand = () =>
  new Command('map')
    .alias('maps')
    .description('Maps: which lines of a log in other words than ours are which events.')
    .argument('[name]', 'show this one')
    .addHelpText('after', EXAMPLES)
    .action((name) => {
      if (name !== undefined) print(builtInMapText(name).trimEnd());
      else
        for (const mapName of builtInMapNames())
          print(`${mapName.padEnd(16)}${builtInMap(mapName)!.source.about?.trim() ?? ''}`);
    })
    .addCommand(tryCommand())
    .addCommand(newCommand());

function builtInMapText(name: string): string {
  const text = findBuiltInMapText(name);
  if (text === undefined)
    throw new UsageError(
      `there is no map ${toPrintable(name)}`,
      didYouMean(name, builtInMapNames(), `there are ${builtInMapNames().join(', ')}`),
    );
  return text;
}

const tryCommand = () =>
  new Command('try')
    .description(
      'Show which lines of logs are which events by a map, and which look as if they should be.',
    )
    .argument('<map>', 'a file, or the name of a map that comes along')
    .argument('<logs...>', 'files')
    .option('--watch', 'again whenever the map is saved, until Ctrl-C')
    .action(async (name, logs, { watch = false }) => {
      for (;;) {
        const lastModifiedMs = modifiedTimeMs(name);
        try {
          await previewMap(loadMap(name), logs);
        } catch (error) {
          if (!watch || !(error instanceof TraceError)) throw error;
          reportFailure(error);
        }
        if (!watch) return;
        print(`-- waiting for ${name} to be saved; Ctrl-C ends it`);
        while (modifiedTimeMs(name) === lastModifiedMs) await sleep(200);
      }
    });

const modifiedTimeMs = (file: string): number =>
  statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? 0;

const MAX_SHOWN_LINES = 200;

async function previewMap(map: LogMap, logs: readonly string[]): Promise<void> {
  const unmatchedPatterns = new MessagePatternCounter();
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
          firstUnpreparedAccept ??= `${toPrintable(file)}:${record.line}: ${at} proposes in ballot ${ballot}`;
      }
      if (mappedRecord.rules.length === 0 && record.text === '' && !sampleByMissingField.has(''))
        sampleByMissingField.set('', record);
      if (mappedRecord.rules.length === 0) unmatchedPatterns.add(record);
      else if (mappedRecord.events.length > 0 && ++matchedLineCount <= MAX_SHOWN_LINES) {
        print(`${toPrintable(file)}:${record.line}: ${toPrintable(joinRecordLines(record.text))}`);
        for (const { loc: _, 'x-line': __, order: ___, ...event } of mappedRecord.events)
          print(
            '    ' +
              (mappedRecord.missingCaptureName === undefined
                ? ''
                : `{${mappedRecord.missingCaptureName}} is not known here: `) +
              JSON.stringify(event),
          );
      }
    });
  if (matchedLineCount > MAX_SHOWN_LINES)
    print(`... and ${plural(matchedLineCount - MAX_SHOWN_LINES, 'more line')}`);
  print(
    `\n${plural(events, 'event')} from ${plural(recordCount, 'line')}. By the lines of the map:`,
  );
  for (const [rule, count] of matchCounts)
    print(`  ${String(count).padStart(8)}  line ${rule.line}: ${rule.match}`);
  for (const [name, count] of missingCaptureCounts)
    print(
      `  {${name}} was missing ${plural(count, 'time')}: no line before said ` +
        `it${describeAvailableFields(sampleByMissingField.get(name)!)}`,
    );
  for (const [reason, count] of unreadableCountByReason)
    print(`  ${plural(count, 'unreadable record')}: ${reason}`);
  if (events === 0 && sampleByMissingField.has(''))
    print(
      `  Many lines have nothing in "${map.source.text ?? 'msg'}", where the patterns look ` +
        `("text" in the map)${describeAvailableFields(sampleByMissingField.get('')!)}`,
    );
  if (preparedBallots.size > 0 && firstUnpreparedAccept !== undefined)
    print(
      `${firstUnpreparedAccept}, and no line before says that it prepared it.\n  If this log ` +
        'begins in the middle, add its older rotated files or set "since" in the header.',
    );
  const likelyEventPatterns = unmatchedPatterns.sortedPatterns
    .filter(({ kind }) => kind !== undefined)
    .slice(0, 10);
  if (likelyEventPatterns.length > 0)
    print('Lines that fit nothing, and sound like steps of the protocol:');
  for (const { count, kind, sample } of likelyEventPatterns)
    print(`  ${String(count).padStart(8)}  ${kind}?  ${toPrintable(sample.slice(0, 200))}`);
  if (events === 0) process.exitCode = EXIT.nothingTested;
}

/**
 * Returns a hint on where a missing field may be: the record's field names, or advice to parse the
 * line as JSON.
 */
function describeAvailableFields({ fields, text }: LogRecord): string {
  if (Object.keys(fields).length > 0)
    return `; what it has are ${toPrintable(Object.keys(fields).join(', '))}`;
  return text.trimStart().startsWith('{')
    ? '; write "input: json" in the map for lines of JSON: their fields are known by their names'
    : '';
}

const newCommand = () =>
  new Command('new')
    .description('Propose a first map for logs: their messages by shape, the most promising first.')
    .argument('<logs...>', 'files')
    .action(async (logs) => {
      const lines = (await sampleRecords(logs, { source: {} })).map(({ text }) => text);
      const input = guessInputFormat(lines.slice(0, 100));
      const recordStartPattern = input === 'lines' ? guessRecordStart(lines) : undefined;
      const fields =
        input === 'lines'
          ? null
          : guessFieldRoles(await sampleRecords(logs, { source: { input } }));
      const nodes = logs.map(nodeIdFromFile);
      const messagePatterns = new MessagePatternCounter(
        logs.length > 1 ? nodes : guessNodeNames(lines),
      );
      const recordFormat = {
        ...(recordStartPattern !== undefined && {
          recordStartPattern: new RegExp(recordStartPattern),
        }),
        source: { input, ...(fields !== null && { text: fields.messageField }) },
      };
      for await (const { file, input: log } of openLogFiles(logs))
        for await (const records of readRecords(log, recordFormat, file))
          for (const record of records) messagePatterns.add(record, nodeIdFromFile(file));
      if (messagePatterns.sortedPatterns.length === 0)
        throw new UsageError(
          'these logs have no messages',
          'name files with lines of text, or of JSON',
        );
      print(draftMap(messagePatterns.sortedPatterns, { fields, input, begin: recordStartPattern }));
    });

/** Guesses the node ID from a log file's name. */
const nodeIdFromFile = (file: string): string =>
  distinguishingNames([file])[0]!.replace(/\..*/, '');

/** The number of records sampled to detect the log format. */
const SAMPLE_RECORDS = 20_000;

async function sampleRecords(
  logs: readonly string[],
  recordFormat: Parameters<typeof readRecords>[1],
): Promise<readonly LogRecord[]> {
  const sampledRecords: LogRecord[] = [];
  for await (const { file, input } of openLogFiles(logs)) {
    for await (const records of readRecords(input, recordFormat, file)) {
      sampledRecords.push(...records);
      if (sampledRecords.length > SAMPLE_RECORDS) return sampledRecords;
    }
  }
  return sampledRecords;
}
