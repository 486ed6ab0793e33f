/**
 * Reads the files of a rotated trace as one stream. A header stays in force across file boundaries.
 * A `lost` event is inserted at each boundary where lines may be missing. Requires Node.
 */

import { Buffer } from 'node:buffer';
import { createHash } from 'node:crypto';
import { countNewlines } from '../log-lines/markers.js';
import { peekInput } from '../log-lines/peek.js';
import { TraceError } from '../parse/errors.js';
import { LineSplitter, MAX_LINE_BYTES } from '../parse/lines.js';
import { PER_PART_HEADER_FIELDS } from '../parts.js';
import type { Segment } from '../trace.js';
import { fieldNameOf } from '../wire/field-names.js';
import { canonicalJson } from '../wire/values.js';
import { type TraceSourceFile, openTrace } from './files.js';
import type { RotatedFile } from './rotation.js';
import { createLineSkipper } from './skip.js';

/**
 * Several rotated files as one source, named after the oldest file. Line numbers run through all
 * files.
 */
export interface JoinedSource extends TraceSourceFile {
  readonly segments: readonly Segment[];
  /** The files, oldest first. `skippedLines` counts the lines that hold no event. */
  readonly files: readonly { readonly file: string; readonly skippedLines: number }[];
}

type Fields = Readonly<Record<string, unknown>>;

interface Header {
  readonly line: number;
  readonly text: string;
  readonly fields: Fields;
}

/**
 * A sequence of consecutive events within one file: either those that follow one header, or those
 * that precede the file's first header.
 */
interface Section {
  readonly header: Header | undefined;
  /**
   * The number of events in this section of the file. It is exact only if the header declares an
   * event count. Otherwise the scan may skip lines without counting them.
   */
  events: number;
  /** The lowest and highest event index (`i`) of each node. Empty if the events have no index. */
  readonly indexRangeByNode: Map<string, { first: number; last: number }>;
}

/**
 * The result of a preliminary scan of one rotated file. The scan validates nothing; errors are
 * reported when the file is read again for checking.
 */
interface FileScan extends RotatedFile {
  /** The header in force at the end of the previous file. */
  readonly inheritedHeader: Header | undefined;
  /** The file's sections, of which there is at least one. */
  readonly sections: readonly Section[];
  readonly newlineCount: number;
  readonly endsWithNewline: boolean;
  readonly skippedLines: number;
  readonly sha256: string;
}

/** A rotated file, as one element of the stream that concatenates a log's files. */
interface ChainedFile extends FileScan {
  /** True if the file's first events continue the trace of the previous file. */
  readonly continuesTrace: boolean;
}

/**
 * Returns the sources for the files of one rotated log, which are given oldest first. A file that
 * starts an unrelated trace starts a new source.
 */
export async function joinRotated(
  files: readonly RotatedFile[],
): Promise<(TraceSourceFile | JoinedSource)[]> {
  if (files.length === 1) return [openTrace(files[0]!.file)];
  const chains: ChainedFile[][] = [];
  let header: Header | undefined;
  let eventCount = 0;
  for (const file of files) {
    const fileScan = await scanFile(file, header);
    const chain = chains.at(-1);
    const isCopy =
      fileScan.sections[0]!.header !== undefined && chain?.at(-1)?.sha256 === fileScan.sha256;
    const relation = isCopy
      ? 'unrelated'
      : classifyContinuation(header, eventCount, fileScan.sections[0]!.header);
    const continuesTrace = relation === 'continues';
    if (relation === 'unrelated')
      chains.push([{ ...fileScan, inheritedHeader: undefined, continuesTrace }]);
    else chain!.push({ ...fileScan, continuesTrace });
    const lastSection = fileScan.sections.at(-1)!;
    if (continuesTrace && fileScan.sections.length === 1) eventCount += lastSection.events;
    else [header, eventCount] = [lastSection.header, lastSection.events];
  }
  return chains.map((chain) =>
    chain.length === 1 ? openTrace(chain[0]!.file) : createJoinedSource(chain),
  );
}

/**
 * Classifies how a rotated file relates to the last trace of the previous file, which has
 * `eventCount` events so far. `nextHeader` is the header at the start of the new file, if any.
 *
 * The result `repeats` means that the file starts a new trace whose header identifies the same run.
 * Such a file stays in the joined stream, so that it is handled like a duplicate header within one
 * file.
 */
function classifyContinuation(
  openHeader: Header | undefined,
  eventCount: number,
  nextHeader: Header | undefined,
): 'continues' | 'repeats' | 'unrelated' {
  if (openHeader === undefined) return 'unrelated';
  if (nextHeader === undefined) return 'continues';
  const { id, order, events: announcedEvents } = openHeader.fields;
  const hasSameIdentity = headerIdentityOf(openHeader) === headerIdentityOf(nextHeader);
  const isComplete = typeof announcedEvents === 'number' && eventCount >= announcedEvents;
  if (hasSameIdentity && announcedEvents === nextHeader.fields.events && !isComplete)
    return 'continues';
  const claimsSameRun = id === undefined ? hasSameIdentity : id === nextHeader.fields.id;
  return claimsSameRun && order === 'total' ? 'repeats' : 'unrelated';
}

const headerIdentityOf = ({ fields }: Header): string =>
  canonicalJson(
    Object.fromEntries(
      Object.entries(fields).filter(
        ([name]) => !PER_PART_HEADER_FIELDS.has(name) && !name.startsWith('x-'),
      ),
    ),
  );

const NEWLINE = 0x0a;

async function scanFile(
  rotatedFile: RotatedFile,
  inheritedHeader: Header | undefined,
): Promise<FileScan> {
  const { input, countSkippedLines } = openTrace(rotatedFile.file, inheritedHeader?.text);
  const sections: Section[] = [];
  const skipLinesWithoutIndex = createLineSkipper(['"i"', '"I"']);
  const splitter = new LineSplitter(
    {
      tryFastPath: () => 0,
      line: ({ text, number }) => scanLine(text, number, sections),
      skip: (...line) => {
        const section = sections.at(-1);
        const hasEventCount = (section?.header ?? inheritedHeader)?.fields.events !== undefined;
        return section === undefined || hasEventCount ? null : skipLinesWithoutIndex(...line);
      },
    },
    rotatedFile.file,
    MAX_LINE_BYTES,
  );
  const hash = createHash('sha256');
  let newlineCount = 0;
  let endsWithNewline = true;
  try {
    for await (const chunk of input) {
      hash.update(chunk);
      newlineCount += countNewlines(chunk);
      if (chunk.length > 0) endsWithNewline = chunk.at(-1) === NEWLINE;
      splitter.push(chunk);
    }
    splitter.end();
  } catch (error) {
    if (!(error instanceof TraceError)) throw error;
  }
  return {
    ...rotatedFile,
    inheritedHeader,
    sections: sections.length > 0 ? sections : [emptySection(undefined)],
    newlineCount,
    endsWithNewline,
    skippedLines: countSkippedLines?.() ?? 0,
    sha256: hash.digest('hex'),
  };
}

const emptySection = (header: Header | undefined): Section => ({
  header,
  events: 0,
  indexRangeByNode: new Map(),
});

function scanLine(text: string, line: number, sections: Section[]): void {
  const fields = /"(?:i|format)"/i.test(text) ? parseFields(text) : {};
  if ('format' in fields) {
    sections.push(emptySection({ line, text, fields }));
    return;
  }
  if (sections.length === 0) sections.push(emptySection(undefined));
  const section = sections.at(-1)!;
  section.events++;
  const { at } = fields;
  const index = Number(fields.i);
  if (typeof at !== 'string' || !Number.isSafeInteger(index)) return;
  const { first = index, last = index } = section.indexRangeByNode.get(at) ?? {};
  section.indexRangeByNode.set(at, { first: Math.min(first, index), last: Math.max(last, index) });
}

function parseFields(text: string): Fields {
  try {
    const data: unknown = JSON.parse(text);
    if (typeof data !== 'object' || data === null) return {};
    return Object.fromEntries(
      Object.entries(data as Fields)
        .filter(([, value]) => value !== null)
        .map(([key, value]) => [fieldNameOf(key), value]),
    );
  } catch {
    return {};
  }
}

/**
 * A `lost` event that marks missing lines between two rotated files. It is followed by
 * `placeholderCount` placeholder lines, which the checker ignores and which keep the node's event
 * indices consecutive.
 */
interface Gap {
  readonly event: { readonly at: string; readonly i?: number } & Fields;
  readonly placeholderCount: number;
}

/**
 * The maximum number of missing event indices that are filled with placeholder lines. The trace
 * reader rejects a larger jump in `i` as INDEX_GAP.
 */
const MAX_FILLERS = 10_000_000;

/** Returns, for each rotated file, the `lost` events to insert before it. */
function findGaps(chain: readonly ChainedFile[]): Gap[][] {
  let expectedIndexByNode = new Map<string, number>();
  return chain.map((chainedFile, position) => {
    const gaps = chainedFile.continuesTrace
      ? gapsBefore(chainedFile, nextIndexes(chain, position), expectedIndexByNode)
      : [];
    for (const { event, placeholderCount } of gaps)
      if (event.i !== undefined) expectedIndexByNode.set(event.at, event.i + placeholderCount + 1);
    if (!chainedFile.continuesTrace || chainedFile.sections.length > 1)
      expectedIndexByNode = new Map();
    for (const [node, range] of chainedFile.sections.at(-1)!.indexRangeByNode)
      expectedIndexByNode.set(node, range.last + 1);
    return gaps;
  });
}

/**
 * Returns each node's first event index (`i`) in the file at `position` or in the later files that
 * continue the same trace.
 */
function nextIndexes(chain: readonly ChainedFile[], position: number): Map<string, number> {
  const nextIndexByNode = new Map<string, number>();
  for (const { continuesTrace, sections } of chain.slice(position)) {
    if (!continuesTrace) break;
    for (const [node, { first }] of sections[0]!.indexRangeByNode)
      if (!nextIndexByNode.has(node)) nextIndexByNode.set(node, first);
    if (sections.length > 1) break;
  }
  return nextIndexByNode;
}

/**
 * Returns the `lost` events to insert before one file. `expectedIndexByNode` holds the event index
 * that should come next for each node that has logged one.
 */
function gapsBefore(
  { inheritedHeader, followsMissingFile }: ChainedFile,
  nextIndexByNode: ReadonlyMap<string, number>,
  expectedIndexByNode: ReadonlyMap<string, number>,
): Gap[] {
  const { events, order, nodes } = inheritedHeader!.fields;
  // If the header declares an event count, the trace reader verifies it, so no gap can go
  // unnoticed.
  if (events !== undefined) return [];
  if (order === 'per-node') {
    // A node that first appears in this file may have had earlier events in a missing rotated file.
    // If no file is missing, any earlier events of that node belong to a different log.
    const affectedNodes = followsMissingFile
      ? [...expectedIndexByNode.keys(), ...nextIndexByNode.keys()]
      : expectedIndexByNode.keys();
    return [...new Set(affectedNodes)].flatMap((at): Gap[] => {
      const i = expectedIndexByNode.get(at) ?? 0;
      if (!nextIndexByNode.has(at))
        return followsMissingFile ? [{ event: { at, i, kind: 'lost' }, placeholderCount: 0 }] : [];
      const count = nextIndexByNode.get(at)! - i;
      return count > 0 && count <= MAX_FILLERS
        ? [{ event: { at, i, kind: 'lost', count }, placeholderCount: count - 1 }]
        : [];
    });
  }
  const hasConsecutiveIndex = (node: string): boolean =>
    nextIndexByNode.get(node) === (expectedIndexByNode.get(node) ?? 0);
  if (
    !followsMissingFile &&
    nextIndexByNode.size > 0 &&
    [...nextIndexByNode.keys()].every(hasConsecutiveIndex)
  )
    return [];
  const cause = followsMissingFile ? {} : { count: 0, 'x-gap': 'join' };
  return nodeIdsOf(nodes)
    .filter((node) => !hasConsecutiveIndex(node))
    .map((at) => ({ event: { at, kind: 'lost', ...cause }, placeholderCount: 0 }));
}

const nodeIdsOf = (nodes: unknown): string[] =>
  (Array.isArray(nodes) ? (nodes as (Fields | null)[]) : [])
    .map((node) => node?.id)
    .filter((id) => typeof id === 'string');

/**
 * Returns the number of leading lines to drop from a file, up to and including its repeated header.
 */
const droppedLineCount = ({ continuesTrace, sections }: ChainedFile): number =>
  continuesTrace ? (sections[0]!.header?.line ?? 0) : 0;

function createJoinedSource(chain: readonly ChainedFile[]): JoinedSource {
  const gaps = findGaps(chain);
  const segments: Segment[] = [];
  let start = 1;
  chain.forEach((chainedFile, position) => {
    const { file, newlineCount, endsWithNewline } = chainedFile;
    const insertedLines = gaps[position]!.reduce(
      (sum, { placeholderCount }) => sum + 1 + placeholderCount,
      0,
    );
    if (insertedLines > 0) segments.push({ start, file, line: 1, isInserted: true });
    start += insertedLines;
    segments.push({ start, file, line: droppedLineCount(chainedFile) + 1 });
    start += newlineCount + Number(!endsWithNewline) - droppedLineCount(chainedFile);
  });
  async function* readJoinedFiles(): AsyncGenerator<Uint8Array> {
    for (const [position, chainedFile] of chain.entries()) {
      for (const gap of gaps[position]!) yield* gapLines(gap);
      const { input } = openTrace(chainedFile.file, chainedFile.inheritedHeader?.text);
      yield* withoutFirstLines(withoutByteOrderMark(input), droppedLineCount(chainedFile));
      const isHeaderOnly = droppedLineCount(chainedFile) > chainedFile.newlineCount;
      if (!chainedFile.endsWithNewline && !isHeaderOnly && position < chain.length - 1)
        yield Uint8Array.of(NEWLINE);
    }
  }
  return {
    file: chain[0]!.file,
    input: readJoinedFiles(),
    reopen: readJoinedFiles,
    countSkippedLines: () => chain.reduce((sum, { skippedLines }) => sum + skippedLines, 0),
    isPipe: true,
    canAlwaysReopen: true,
    segments,
    files: chain.map(({ file, skippedLines }) => ({ file, skippedLines })),
  };
}

const FILLERS_PER_CHUNK = 4096;

function* gapLines({ event, placeholderCount }: Gap): Generator<Uint8Array> {
  let text = `${JSON.stringify(event)}\n`;
  for (let number = 1; number <= placeholderCount; number++) {
    text += `${JSON.stringify({ at: event.at, i: event.i! + number, kind: 'x-lost' })}\n`;
    if (number % FILLERS_PER_CHUNK > 0) continue;
    yield Buffer.from(text);
    text = '';
  }
  yield Buffer.from(text);
}

const BYTE_ORDER_MARK = Buffer.from('\ufeff');

async function* withoutByteOrderMark(input: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  const { head, fullInput } = await peekInput(input, BYTE_ORDER_MARK.length);
  if (BYTE_ORDER_MARK.equals(head.subarray(0, BYTE_ORDER_MARK.length))) {
    await fullInput.next();
    yield head.subarray(BYTE_ORDER_MARK.length);
  }
  yield* fullInput;
}

async function* withoutFirstLines(
  input: AsyncIterable<Uint8Array>,
  lines: number,
): AsyncGenerator<Uint8Array> {
  let remainingLines = lines;
  for await (const chunk of input) {
    let start = 0;
    while (remainingLines > 0 && start < chunk.length) {
      const newline = chunk.indexOf(NEWLINE, start);
      start = newline < 0 ? chunk.length : newline + 1;
      if (newline >= 0) remainingLines--;
    }
    if (start < chunk.length) yield chunk.subarray(start);
  }
}
