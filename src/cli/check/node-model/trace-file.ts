/** Reads one file of a model trace, and tells which node logged each event. */

import { createHash } from 'node:crypto';
import { basename } from 'node:path';
import { Readable } from 'node:stream';
import { finished } from 'node:stream/promises';
import { plural } from '../../../base/base.js';
import type { ModelEvent } from '../../../check/node-model/types.js';
import type { InputNote } from '../../../report/formats/inputs.js';
import type { TraceSourceFile } from '../../../trace/files/files.js';
import { TraceError, traceError } from '../../../trace/parse/errors.js';
import type { Line } from '../../../trace/parse/lines.js';
import { parseLine } from '../../../trace/parse/parse.js';
import { showChoice, showJson } from '../../../trace/parse/show.js';
import { applyConvertEvent, type ConvertEvent } from './convert-event.js';
import type { ModelVocabulary } from './dialect.js';
import {
  type FoundLine,
  type ModelHeader,
  findModelLines,
  parseModelLine,
  validateModelLine,
} from './lines.js';

/** Returns the node whose name is the file's, apart from extensions. */
export const nodeNamedBy = (file: string, nodeNames: readonly string[]): string | undefined =>
  nodeNames
    .filter((name) => `${basename(file)}.`.startsWith(`${name}.`))
    .sort()
    .at(-1);

export class ModelTraceFile {
  header: ModelHeader | undefined;
  /** The node of the whole file, before any conversion. It is undefined if each event names its own. */
  node: string | undefined;
  /** Set once reading has reached an unfinished last line. */
  cutNote: InputNote | undefined;
  /** The number of lines that are not trace lines, once the file has been read. */
  skippedLineCount = 0;
  hasTraceLines = false;
  private headerLine = 0;
  private ignored: { readonly firstLine: number; count: number } | undefined;

  private constructor(
    readonly file: string,
    private readonly reopen: TraceSourceFile['reopen'],
    private readonly vocabulary: ModelVocabulary,
  ) {}

  static async open(source: TraceSourceFile, vocabulary: ModelVocabulary): Promise<ModelTraceFile> {
    // A pipe can be reopened only as far as it has been read.
    if (source.isPipe === true) await finished(Readable.from(source.input).resume());
    source.keepCopy?.();
    return new ModelTraceFile(source.file, source.reopen, vocabulary);
  }

  get ignoredNote(): InputNote | undefined {
    const { file, ignored } = this;
    return (
      ignored && {
        file,
        line: ignored.firstLine,
        message: `convertEvent ignored ${plural(ignored.count, 'event')}, first this one`,
      }
    );
  }

  async hashContent(): Promise<string> {
    const hash = createHash('sha256');
    for await (const chunk of this.reopen()) hash.update(chunk);
    return hash.digest('hex');
  }

  /** Sets `header` and `node`. After log rotation, the older file's header is the default. */
  async readStart(olderHeader: ModelHeader | undefined): Promise<void> {
    const start = [];
    for await (const batch of this.read((line) => ({
      line,
      data: parseLine(line, this.file),
    })))
      if (start.push(...batch) > 1) break;
    const [first] = start;
    this.hasTraceLines = first !== undefined;
    this.header = olderHeader;
    if (first !== undefined && 'format' in first.data) {
      this.header = parseModelLine(first.line, this.file) as ModelHeader;
      this.headerLine = first.line.number;
      start.shift();
    }
    const isNamedInEvents = start[0]?.data.node !== undefined;
    this.node =
      this.header?.node ??
      (isNamedInEvents ? undefined : nodeNamedBy(this.file, this.vocabulary.nodeNames));
    if (this.vocabulary.convertEvent !== undefined) return;
    if (this.node !== undefined && !this.vocabulary.nodeNames.includes(this.node))
      throw this.nodeError(this.node, this.headerLine, this.vocabulary.nodeNames);
  }

  async listNodes(): Promise<string[]> {
    const { convertEvent, nodeNames } = this.vocabulary;
    if (this.node !== undefined && convertEvent === undefined) return [this.node];
    const nodes = new Set<string>();
    for await (const batch of this.events()) for (const { node } of batch) nodes.add(node);
    // A file without events still declares things about its node.
    return nodes.size > 0 ? [...nodes] : nodeNames.filter((name) => name === this.node);
  }

  /** `isContinued` means that the log goes on in another file, so that no line may be lost. */
  events(isContinued = false): AsyncGenerator<ModelEvent[]> {
    const { convertEvent } = this.vocabulary;
    this.ignored = undefined;
    return this.read(
      (line) =>
        convertEvent === undefined ? this.toEvent(line) : this.toConvertedEvent(line, convertEvent),
      !isContinued && this.header?.complete !== true,
    );
  }

  private async *read<T>(
    convert: (line: Line) => T | undefined,
    mayBeCut = true,
  ): AsyncGenerator<T[]> {
    const batches = findModelLines(this.reopen(), this.file, this.vocabulary, (count) => {
      this.skippedLineCount = count;
    });
    try {
      for await (const lines of batches) {
        if (lines[0]?.number === this.headerLine) lines.shift();
        if (lines.length > 0) yield lines.map(convert).filter((item) => item !== undefined);
      }
    } catch (error) {
      if (!(mayBeCut && error instanceof TraceError && error.code === 'TRACE_CUT')) throw error;
      this.cutNote = {
        file: this.file,
        line: error.location.line!,
        message: 'the unfinished last line was ignored',
      };
    }
  }

  private toConvertedEvent(line: FoundLine, convertEvent: ConvertEvent): ModelEvent | undefined {
    const {
      file,
      vocabulary: { nodeNames },
    } = this;
    const logged = line.data ?? parseLine(line, file);
    if ('format' in logged) return this.toEvent(line);
    const position = { file, line: line.number };
    const node = logged.node ?? this.node ?? basename(file).split('.')[0];
    const event = applyConvertEvent(convertEvent, { ...logged, node }, position, (converted) => {
      const data = validateModelLine(converted, line, file);
      if ('format' in data) throw new TypeError('The result is a header.');
      if (data.node === undefined || !nodeNames.includes(data.node))
        throw this.nodeError(data.node, line.number, nodeNames);
      return { ...position, node: data.node, data };
    });
    if (event === undefined) (this.ignored ??= { firstLine: line.number, count: 0 }).count++;
    return event;
  }

  private toEvent(line: Line): ModelEvent {
    const { file } = this;
    const data = parseModelLine(line, file);
    if ('format' in data)
      throw traceError(
        'HEADER_AGAIN',
        { file, line: line.number },
        {
          expected: 'a header only as the first line',
          got: 'another one',
          hint: 'write each run to its own files, and log a restart as {"restart":true}',
        },
      );
    const node = data.node ?? this.node;
    if (node === undefined) throw this.nodeError(node, line.number, this.vocabulary.nodeNames);
    if (this.node !== undefined && node !== this.node)
      throw this.nodeError(node, line.number, [this.node]);
    return { file, line: line.number, node, data };
  }

  private nodeError(
    node: string | undefined,
    line: number,
    expected: readonly string[],
  ): TraceError {
    return traceError(
      node === undefined ? 'MISSING_FIELD' : 'BAD_VALUE',
      { file: this.file, line, field: 'node' },
      {
        expected: showChoice(expected),
        got: showJson(node),
        hint:
          'give every event a "node", or write one file per node, named NODE.ndjson. ' +
          'If the model lacks a node, check --param',
      },
    );
  }
}
