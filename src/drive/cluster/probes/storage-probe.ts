/** Finds out whether a program stores anything, and so is meant to be restarted. */

import { createHash } from 'node:crypto';
import { closeSync, fstatSync, lstatSync, openSync, readSync, readdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { ClusterHarness } from '../harness/harness.js';
import { runWithoutRequests } from '../run/calm-start.js';
import type { DrivenCluster } from '../run/cluster.js';
import { type TimerRoles, UNWATCHED } from '../timers/timer-roles.js';
import { serve } from './timer-probe.js';
import { WatchedRun } from './watched-run.js';

/** A database may map a sparse file of gigabytes, but it fills that from the front. */
const COMPARED_BYTES = 1 << 20;

/** A program may save its state on a timer. */
const EFFORT_AFTER_DECISION = 100;

/** Times would not do: a write through a mapping leaves them as they are. */
function digestOf(path: string): string {
  const descriptor = openSync(path, 'r');
  try {
    const { size } = fstatSync(descriptor);
    const front = Buffer.alloc(Math.min(size, COMPARED_BYTES));
    readSync(descriptor, front);
    return `${size} ${createHash('sha256').update(front).digest('hex')}`;
  } finally {
    closeSync(descriptor);
  }
}

function listDigests(path: string): [path: string, digest: string][] {
  try {
    const entry = lstatSync(path);
    if (!entry.isDirectory()) return entry.isFile() ? [[path, digestOf(path)]] : [];
    return readdirSync(path)
      .sort()
      .flatMap((name) => listDigests(join(path, name)));
  } catch {
    return [[path, 'unreadable']];
  }
}

const digestFiles = (cluster: DrivenCluster): Map<string, string> =>
  new Map(cluster.nodes.flatMap((node) => listDigests(cluster.folderOf(node))));

/**
 * Returns the names of the files that the nodes write in a run without faults. What they write as
 * they start does not count, since that may be the adapter's configuration or a process id.
 */
export async function watchFiles(harness: ClusterHarness, timers: TimerRoles): Promise<string[]> {
  // What a node writes during its calm start counts, such as the promise of the first election.
  const { joining } = harness.traits;
  const cluster = await harness.createCluster(joining && { calmMs: 0 });
  const atStart = digestFiles(cluster);
  if (joining) await runWithoutRequests(cluster, joining.calmMsPerNode * cluster.nodes.length);
  const listWritten = (): string[] =>
    [...digestFiles(cluster)]
      .filter(([path, digest]) => atStart.get(path) !== digest)
      .map(([path]) => basename(path));
  const run = new WatchedRun(cluster, timers, () => harness.options.isLate());
  // Nodes that complete no request would use up all attempts again.
  const mayEndEarly = timers === UNWATCHED;
  if (mayEndEarly) await serve(harness, run, undefined, 1);
  if (!mayEndEarly || listWritten().length === 0) await serve(harness, run);
  if (listWritten().length === 0) await run.runFor(EFFORT_AFTER_DECISION);
  return [...new Set(listWritten())];
}
