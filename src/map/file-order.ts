/** Groups the log files of one trace, which time-order.ts has put in order wherever it could. */

import { traceError } from '../trace/parse/errors.js';
import { showText } from '../trace/parse/show.js';
import { traceProfileOf } from '../trace/wire/profiles.js';
import type { MapFile } from '../trace/wire/wire.js';
import type { LogFileName } from './interpreter.js';
import { hasReplies } from './replies/fields.js';
import { groupBySharedKeys } from './timeline/groups.js';
import type { TraceCollector } from './trace-collector.js';

export interface FileOrder {
  /** The map's order, or `per-node` if the files cannot give the total order that it declares. */
  readonly order: 'total' | 'per-node';
  /** The indices of files that share a node, oldest first. Groups are not ordered among each other. */
  readonly groups: readonly (readonly number[])[];
  /** True if nothing shows the order of some files within a group. */
  readonly isGuessed: boolean;
}

/** Throws a TraceError if the order of two files matters and is unknown. */
export function orderFiles(
  source: MapFile,
  files: readonly LogFileName[],
  collector: TraceCollector,
): FileOrder {
  const { nodesByFile, hasSortKeys } = collector;
  const { order = 'per-node' } = source.header;
  const fileIndices = [...nodesByFile.keys()];
  // Names such as `raft.log.2` look like rotation, but may number the nodes.
  const areNodeFiles = collector.hasOneFilePerNode && collector.files.size > 1;
  const isOneLog = !areNodeFiles && oldestFilesOf(fileIndices, files).length === 1;
  if (hasSortKeys || hasReplies(source) || (order === 'total' && isOneLog))
    return { order, groups: [fileIndices], isGuessed: false };
  const groups = groupBySharedKeys(fileIndices, (fileIndex) => nodesByFile.get(fileIndex)!);
  // In the other profiles, a node may keep one log file for each of its roles.
  if (order === 'total' || traceProfileOf(source.header).adoptsWholeLogs)
    for (const group of groups) requireOneSeries(oldestFilesOf(group, files));
  const isGuessed = groups.some((group) => oldestFilesOf(group, files).length > 1);
  return { order: groups.length > 1 || areNodeFiles ? 'per-node' : order, groups, isGuessed };
}

/** Returns the first file of each series of consecutive files. */
function oldestFilesOf(
  fileIndices: readonly number[],
  files: readonly LogFileName[],
): LogFileName[] {
  const oldestFiles = new Set<LogFileName>();
  for (const fileIndex of fileIndices) {
    let oldest = fileIndex;
    while (oldest > 0 && files[oldest]!.rotationPredecessor !== undefined) oldest--;
    oldestFiles.add(files[oldest]!);
  }
  return [...oldestFiles];
}

function requireOneSeries([first, second]: readonly LogFileName[]): void {
  if (first === undefined || second === undefined) return;
  throw traceError(
    'UNSUPPORTED',
    { file: second.file },
    {
      expected: `events that precede or follow those of ${showText(first.file)}, because the map needs them in real-time order`,
      got: 'timestamps that overlap or are missing',
      hint:
        'Join the files into one in real-time order, name them as rotated files (x.log.1, x.log), ' +
        'or set "sort" in the map to a timestamp. Check files of different runs separately.',
    },
  );
}
