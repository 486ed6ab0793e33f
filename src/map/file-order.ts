/**
 * Decides how the log files of one trace follow each other. Only rotation and timestamps show
 * that; the order of file names does not.
 */
import { firstTimestamp } from '../trace/files/timestamps.js';
import { traceError } from '../trace/parse/errors.js';
import { showText } from '../trace/parse/show.js';
import { traceProfileOf } from '../trace/wire/profiles.js';
import type { MapFile } from '../trace/wire/wire.js';
import type { LogFileName, MappedEvent } from './interpreter.js';
import type { LogRecord } from './records.js';
import type { TraceCollector } from './trace-collector.js';
import { hasReplies } from './replies/fields.js';

/** A log file that has been read, with the first and the last of its records that the map uses. */
export interface ReadFile extends LogFileName {
  firstRecord?: LogRecord;
  lastRecord?: LogRecord;
}

export interface PlacedFile {
  readonly fileIndex: number;
  /** `lost` events that precede the file's own, because lines may be missing between two files. */
  readonly gaps: readonly MappedEvent[];
}

export interface FileOrder {
  /** The map's order, or `per-node` if the files cannot give the total order that it declares. */
  readonly order: 'total' | 'per-node';
  /** Files that share a node form a group, oldest first. Groups are not ordered among each other. */
  readonly groups: readonly (readonly PlacedFile[])[];
}

/** The indices of a log file and its rotated files, oldest first. */
type Rotation = readonly number[];

/** Throws a TraceError if the order of two files matters and is unknown. */
export function orderFiles(
  source: MapFile,
  files: readonly ReadFile[],
  collector: TraceCollector,
): FileOrder {
  const { nodesByFile, hasSortKeys } = collector;
  const { order = 'per-node' } = source.header;
  const fileIndices = [...nodesByFile.keys()];
  // Names such as `raft.log.2` look like rotation, but may number the nodes.
  const areNodeFiles = collector.hasOneFilePerNode && collector.files.size > 1;
  const isOneLog = !areNodeFiles && splitIntoRotations(fileIndices, files).length === 1;
  if (hasSortKeys || hasReplies(source) || (order === 'total' && isOneLog))
    return { order, groups: [fileIndices.map(withoutGaps)] };
  const groups = groupBySharedNodes(nodesByFile);
  // In the other profiles, a node may keep one log file for each of its roles.
  if (order === 'per-node' && !traceProfileOf(source.header).adoptsWholeLogs)
    return { order, groups: groups.map((group) => group.map(withoutGaps)) };
  return {
    order: groups.length > 1 || areNodeFiles ? 'per-node' : order,
    groups: groups.map((group) =>
      joinRotations(sortByTime(splitIntoRotations(group, files), files), files, nodesByFile),
    ),
  };
}

const withoutGaps = (fileIndex: number): PlacedFile => ({ fileIndex, gaps: [] });

function groupBySharedNodes(nodesByFile: TraceCollector['nodesByFile']): number[][] {
  let groups: { readonly fileIndices: number[]; readonly nodes: Set<string> }[] = [];
  for (const [fileIndex, nodes] of nodesByFile) {
    const overlapping = groups.filter((group) => [...nodes].some((node) => group.nodes.has(node)));
    groups = groups.filter((group) => !overlapping.includes(group));
    groups.push({
      fileIndices: [...overlapping.flatMap((group) => group.fileIndices), fileIndex],
      nodes: new Set([...overlapping.flatMap((group) => [...group.nodes]), ...nodes]),
    });
  }
  return groups.map(({ fileIndices }) => fileIndices.sort((a, b) => a - b));
}

function splitIntoRotations(
  fileIndices: readonly number[],
  files: readonly ReadFile[],
): Rotation[] {
  const rotationsByOldestFile = new Map<number, number[]>();
  for (const fileIndex of fileIndices) {
    let oldest = fileIndex;
    while (oldest > 0 && files[oldest]!.rotationPredecessor !== undefined) oldest--;
    rotationsByOldestFile.set(oldest, [...(rotationsByOldestFile.get(oldest) ?? []), fileIndex]);
  }
  return [...rotationsByOldestFile.values()];
}

/** Returns NaN if the record has no timestamp. */
function millisecondsOf(record: LogRecord | undefined): number {
  const lines = [record?.rawLine, record?.text, record?.alternativeText];
  return firstTimestamp(lines.join('\n'))?.milliseconds ?? NaN;
}

function sortByTime(rotations: readonly Rotation[], files: readonly ReadFile[]): Rotation[] {
  const spans = rotations
    .map((rotation) => {
      const readFiles = rotation.map((index) => files[index]!).filter((file) => file.firstRecord);
      return {
        rotation,
        file: files[rotation[0]!]!.file,
        startMs: millisecondsOf(readFiles[0]?.firstRecord),
        endMs: millisecondsOf(readFiles.at(-1)?.lastRecord),
      };
    })
    .sort((a, b) => a.startMs - b.startMs);
  for (const [index, later] of spans.slice(1).entries()) {
    const earlier = spans[index]!;
    if (earlier.endMs <= later.startMs && earlier.startMs < later.startMs) continue;
    const hasTimes = !Number.isNaN(earlier.startMs + earlier.endMs + later.startMs + later.endMs);
    throw traceError(
      'UNSUPPORTED',
      { file: later.file },
      {
        expected: `events that precede or follow those of ${showText(earlier.file)}, because the map needs them in real-time order`,
        got: hasTimes ? 'timestamps that overlap' : 'no timestamps that order the two files',
        hint:
          'Join the files into one in real-time order, name them as rotated files (x.log.1, x.log), ' +
          'or set "sort" in the map to a timestamp. Check files of different runs separately.',
      },
    );
  }
  return spans.map(({ rotation }) => rotation);
}

function joinRotations(
  rotations: readonly Rotation[],
  files: readonly ReadFile[],
  nodesByFile: TraceCollector['nodesByFile'],
): PlacedFile[] {
  const earlierNodes = new Set<string>();
  return rotations.flatMap((rotation) => {
    const loc = `${files[rotation[0]!]!.file}:1`;
    const gap = { kind: 'lost', count: 0, 'x-gap': 'join', 'x-line': '(start of a file)', loc };
    const gaps = [...earlierNodes].map((at) => ({ at, ...gap }));
    for (const fileIndex of rotation)
      for (const node of nodesByFile.get(fileIndex)!) earlierNodes.add(node);
    return rotation.map((fileIndex, position) => ({ fileIndex, gaps: position === 0 ? gaps : [] }));
  });
}
