/**
 * Drafts a map for log files that no built-in map fits, without knowledge of any particular system.
 *
 * fields.ts guesses the file format, prefix.ts and tokens.ts take a line apart, shapes.ts groups the
 * messages, roles.ts and rules.ts guess their meaning (raft-rules.ts for Raft), and draft.ts writes
 * the YAML.
 */

import type { LogFile } from '../map.js';
import { type LogRecord, readRecords } from '../records.js';
import { type LogFormat, draftMap } from './draft.js';
import { guessFieldRoles, guessInputFormat, guessRecordStart } from './fields.js';
import { guessNodeNames } from './prefix.js';
import { MessageShapes } from './shapes.js';

/** Opens the log files from their start. It is called once for each pass over them. */
type OpenLogs = () => AsyncIterable<LogFile>;
type RecordFormat = Parameters<typeof readRecords>[1];

const FORMAT_SAMPLE_RECORDS = 20_000;
const MAX_RECORDS_PER_FILE = 200_000;

async function* recordsOf(
  openLogs: OpenLogs,
  format: RecordFormat,
): AsyncGenerator<readonly LogRecord[]> {
  for await (const { file, input } of openLogs()) {
    let recordCount = 0;
    for await (const records of readRecords(input, format, file)) {
      yield records;
      recordCount += records.length;
      if (recordCount >= MAX_RECORDS_PER_FILE) break;
    }
  }
}

async function sampleRecords(openLogs: OpenLogs, format: RecordFormat): Promise<LogRecord[]> {
  const sample: LogRecord[] = [];
  for await (const records of recordsOf(openLogs, format)) {
    sample.push(...records.slice(0, FORMAT_SAMPLE_RECORDS));
    if (sample.length >= FORMAT_SAMPLE_RECORDS) break;
  }
  return sample;
}

async function guessFormat(openLogs: OpenLogs): Promise<LogFormat> {
  const lines = (await sampleRecords(openLogs, { source: {} })).map(({ text }) => text);
  const input = guessInputFormat(lines.slice(0, 100));
  const fields =
    input === 'lines'
      ? null
      : guessFieldRoles(await sampleRecords(openLogs, { source: { input } }));
  return fields === null
    ? { input: 'lines', fields, begin: guessRecordStart(lines), nodes: guessNodeNames(lines) }
    : { input, fields, begin: undefined, nodes: [] };
}

/** Returns a draft map in YAML, or undefined if the log files hold no messages. */
export async function proposeMap(openLogs: OpenLogs): Promise<string | undefined> {
  const format = await guessFormat(openLogs);
  const { input, fields, begin, nodes } = format;
  const shapes = new MessageShapes(nodes, fields?.messageField);
  const recordFormat = {
    ...(begin !== undefined && { recordStartPattern: new RegExp(begin) }),
    source: { input, ...(fields !== null && { text: fields.messageField }) },
  };
  for await (const records of recordsOf(openLogs, recordFormat))
    for (const record of records) shapes.add(record);
  const { sorted } = shapes;
  return sorted.length === 0 ? undefined : draftMap(sorted, format);
}
