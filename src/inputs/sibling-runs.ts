/** Notices log files that may come from several runs, which a map reads as one cluster. */

import { join, resolve, sep } from 'node:path';
import type { InputNote } from '../report/formats/inputs.js';
import { groupRotatedLogs } from '../trace/files/rotation.js';

/** Returns a note if sibling folders each hold several logs. A folder with one is usually a node. */
export function noteSiblingRuns(files: readonly string[]): InputNote[] {
  const logs = groupRotatedLogs(files.map((file) => ({ file }))).map(([oldest]) => ({
    file: oldest!.file,
    segments: resolve(oldest!.file).split(sep),
  }));
  const forkDepth =
    logs[0]?.segments.findIndex((name, depth) =>
      logs.some(({ segments }) => segments[depth] !== name),
    ) ?? -1;
  const [first, second] = [...Map.groupBy(logs, ({ segments }) => segments[forkDepth]).values()]
    .filter((group) => group.length > 1)
    .map(([log]) => join(log!.file, '../'.repeat(log!.segments.length - forkDepth - 1)));
  if (first === undefined || second === undefined) return [];
  return [
    {
      file: second,
      message: `this folder and ${first} were read as one run of one cluster`,
      hint: 'if the folders hold different runs, check them separately',
    },
  ];
}
