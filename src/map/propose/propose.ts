/**
 * Drafts a map for log files that no built-in map fits, without knowledge of any particular system.
 *
 * fields.ts guesses the file format, prefix.ts and tokens.ts take a line apart, shapes.ts groups the
 * messages, roles.ts and candidates.ts guess their meaning, rules.ts (raft-rules.ts for Raft) drafts
 * the rules, and draft.ts writes the YAML.
 *
 * compounds.ts and ballot-layout.ts keep a ballot whole, and phrases.ts and value-tails.ts a value.
 */

import { basename } from 'node:path';
import type { LogFile } from '../map.js';
import { type LogRecord, readRecords } from '../records.js';
import { compilePattern } from '../syntax/patterns.js';
import { type Draft, type LogFormat, NODE_IN_FILE_NAME, draftMap } from './draft.js';
import { guessFieldRoles, guessInputFormat, guessRecordStart } from './fields.js';
import { guessSharedNodeNames, nodePrefixPattern } from './prefix.js';
import { MessageShapes } from './shapes.js';
import { DRAFT_PATTERNS } from './tokens.js';

/** Opens the log files from their start. It is called once for each pass over them. */
type OpenLogs = () => AsyncIterable<LogFile>;
type RecordFormat = Parameters<typeof readRecords>[1];

const FORMAT_SAMPLE_RECORDS = 20_000;
const MAX_RECORDS_PER_FILE = 200_000;

interface Batch {
  /** The node after which the file is named. */
  readonly fileNode: string;
  readonly records: readonly LogRecord[];
}

async function* recordsOf(openLogs: OpenLogs, format: RecordFormat): AsyncGenerator<Batch> {
  for await (const { file, name = basename(file), input } of openLogs()) {
    const fileNode = new RegExp(NODE_IN_FILE_NAME).exec(name)?.[1] ?? name;
    let recordCount = 0;
    for await (const records of readRecords(input, format, file)) {
      yield { fileNode, records };
      recordCount += records.length;
      if (recordCount >= MAX_RECORDS_PER_FILE) break;
    }
  }
}

/** Returns the first records, by the node after which their file is named. */
async function sampleRecords(
  openLogs: OpenLogs,
  format: RecordFormat,
): Promise<Map<string, LogRecord[]>> {
  const sample = new Map<string, LogRecord[]>();
  let recordCount = 0;
  for await (const { fileNode, records } of recordsOf(openLogs, format)) {
    sample.set(fileNode, [
      ...(sample.get(fileNode) ?? []),
      ...records.slice(0, FORMAT_SAMPLE_RECORDS),
    ]);
    recordCount += records.length;
    if (recordCount >= FORMAT_SAMPLE_RECORDS) break;
  }
  return sample;
}

async function guessFormat(openLogs: OpenLogs): Promise<LogFormat> {
  const sample = await sampleRecords(openLogs, { source: {} });
  const linesByFile = new Map(
    sample.entries().map(([node, records]) => [node, records.map(({ text }) => text)]),
  );
  const lines = [...linesByFile.values()].flat();
  const input = guessInputFormat(lines.slice(0, 100));
  const fields =
    input === 'lines'
      ? null
      : guessFieldRoles(
          [...(await sampleRecords(openLogs, { source: { input } })).values()].flat(),
        );
  return fields === null
    ? {
        input: 'lines',
        fields,
        begin: guessRecordStart(lines),
        nodes: guessSharedNodeNames(linesByFile),
      }
    : { input, fields, begin: undefined, nodes: [] };
}

/** Returns a draft map, or undefined if the log files hold no messages. */
export async function proposeMap(openLogs: OpenLogs): Promise<Draft | undefined> {
  const format = await guessFormat(openLogs);
  const { input, fields, begin, nodes } = format;
  const shapes = new MessageShapes(nodes, fields?.messageField);
  const recordFormat = {
    ...(begin !== undefined && { recordStartPattern: new RegExp(begin) }),
    source: { input, ...(fields !== null && { text: fields.messageField }) },
  };
  const prefix = nodes.length > 0 ? compilePattern(nodePrefixPattern(nodes), DRAFT_PATTERNS) : null;
  for await (const { fileNode, records } of recordsOf(openLogs, recordFormat))
    for (const record of records) {
      const node = record.fields[fields?.nodeField ?? ''] ?? prefix?.exec(record.text)?.groups?.at;
      shapes.add(record, node ?? fileNode);
    }
  const { sorted } = shapes;
  return sorted.length === 0 ? undefined : draftMap(sorted, format);
}
