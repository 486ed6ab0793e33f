/** Finds out how long a program's nodes need to join each other, and whether they die if they cannot. */

import { entryOf } from '../../../base/entries.js';
import { segmentOf } from '../../../schedule/segment.js';
import { DriverError } from '../../adapter/error.js';
import type { ClusterHarness } from '../harness/harness.js';
import { runWithoutRequests } from '../run/calm-start.js';
import type { DrivenCluster, InFlightMessage } from '../run/cluster.js';
import type { Joining } from '../run/traits.js';
import { shapeIn } from '../simulation/message-shape.js';

const WATCHED_MS = 20_000;
/** A call may take minutes to time out. */
const CUT_OFF_MS = 300_000;

/** More are no kinds, but words that a layer has found in binary data, such as a random id. */
const MAX_KINDS_PER_LINK = 16;

/** Timeouts are random, so several seeds are watched, and a calm start takes longer than any did. */
const SEEDS = 3;
const MARGIN = { factor: 2, ms: 10 };

async function createEarlyCluster(
  harness: ClusterHarness,
  seed: number,
  nodes = harness.nodes.length,
): Promise<DrivenCluster> {
  const cluster = await harness.createCluster({ nodes, calmMs: 0, seed: seed % 2 ** 31 });
  cluster.recorder.stopChecking();
  return cluster;
}

/** True if a segment brings no write beyond the last of its stream, which this updates. */
function isUpkeep(message: InFlightMessage, lastWrites: Map<string, number>): boolean {
  const segment = segmentOf(message);
  if (segment === undefined || segment.isConnect) return false;
  if (segment.lastWrite <= (lastWrites.get(segment.stream) ?? -1)) return true;
  lastWrites.set(segment.stream, segment.lastWrite);
  return false;
}

const calmAfter = (joinedMs: number): number => MARGIN.factor * joinedMs + MARGIN.ms;

/**
 * Returns the times at which one node tells another something of a new kind. Nodes that have told
 * `usualCount` such things and then stay calm have joined, so a later election does not count.
 */
async function timeNews(
  harness: ClusterHarness,
  cluster: DrivenCluster,
  ms: number,
  usualCount: number,
): Promise<number[]> {
  const kindsByLink = new Map<string, Set<string>>();
  const lastWrites = new Map<string, number>();
  const timesMs: number[] = [];
  const hasJoined = (): boolean =>
    timesMs.length >= usualCount && cluster.nowMs > calmAfter(timesMs.at(-1)!);
  await runWithoutRequests(cluster, ms, {
    isLate: () => hasJoined() || harness.options.isLate(),
    arrives(inFlight) {
      const { from, to, message } = inFlight;
      const [seen, kind] = [
        entryOf(kindsByLink, `${from} ${to}`, () => new Set()),
        shapeIn(cluster, message),
      ];
      const isNews = !seen.has(kind) && seen.size < MAX_KINDS_PER_LINK;
      if (from !== to && !isUpkeep(inFlight, lastWrites) && isNews) timesMs.push(cluster.nowMs);
      seen.add(kind);
      return true;
    },
  });
  return timesMs;
}

/** Returns the error, if a node dies when it reaches nobody, or when its peers are slow to start. */
export async function findFatalError(harness: ClusterHarness): Promise<string | undefined> {
  for (const departures of [{ arrives: () => false }, { onlyTimersOf: harness.nodes.at(-1)! }]) {
    const cluster = await createEarlyCluster(harness, harness.options.seed);
    let error: string | undefined;
    cluster.onUncaught = ({ message }) => void (error ??= message.split('\n', 1)[0]);
    await runWithoutRequests(cluster, CUT_OFF_MS, {
      ...departures,
      isLate: harness.options.isLate,
    });
    if (error !== undefined) return error;
  }
  return undefined;
}

/** Throws DriverError if a node that should get requests never takes any, even without faults. */
async function requireReadyClients(harness: ClusterHarness, watched: DrivenCluster): Promise<void> {
  const findAdvice = ({ layout, unready }: DrivenCluster): string | undefined =>
    layout.clients.map((node) => unready.get(node)).find((advice) => advice !== undefined);
  if (findAdvice(watched) === undefined) return;
  const cluster = await createEarlyCluster(harness, harness.options.seed);
  await runWithoutRequests(cluster, CUT_OFF_MS, { isLate: harness.options.isLate });
  const reported = findAdvice(cluster);
  // A node may wait for a peer that has died.
  if (reported === undefined || harness.statistics.uncaught.size > 0) return;
  throw new DriverError('ADAPTER_ERROR', reported, { reported, isHostLimit: true });
}

/** Returns undefined if the nodes need no calm start, or cannot have one. Throws DriverError. */
export async function watchJoining(
  harness: ClusterHarness,
  seeksFatalError = true,
): Promise<Joining | undefined> {
  let calmMs = 0;
  let usualCount = Infinity;
  for (let count = 0; count < SEEDS; count++) {
    const cluster = await createEarlyCluster(harness, harness.options.seed + count);
    const watchedMs = count === 0 ? WATCHED_MS : MARGIN.factor * calmMs;
    const timesMs = await timeNews(harness, cluster, watchedMs, usualCount);
    if (count === 0) {
      usualCount = timesMs.length;
      await requireReadyClients(harness, cluster);
    }
    const joinedMs = timesMs.at(-1);
    if (joinedMs === undefined) break;
    // The only value would be chosen before the first fault.
    const { profile, recorder } = cluster;
    const hasDecided = recorder.events.some(({ kind }) => profile.completionKinds.includes(kind));
    if ((profile.isSingleDecree && hasDecided) || harness.statistics.uncaught.size > 0)
      return undefined;
    calmMs = Math.max(calmMs, calmAfter(joinedMs));
  }
  if (calmMs === 0) return undefined;
  const fatalError = seeksFatalError && (await findFatalError(harness));
  return { calmMsPerNode: calmMs / harness.nodes.length, ...(fatalError && { fatalError }) };
}

/** Returns a calm start for nodes that have not joined by the end of the saved one. Throws DriverError. */
export async function findLongerCalmStart(
  harness: ClusterHarness,
  savedMs: number,
): Promise<number | undefined> {
  const joining = await watchJoining(harness, false);
  const calmMs = Math.ceil(harness.nodes.length * (joining?.calmMsPerNode ?? 0));
  return calmMs > calmAfter(savedMs) ? calmMs : undefined;
}

/**
 * The calm start grows with the cluster, since nodes may join one after another. Most join at once,
 * so this watches one such start of `size` nodes, and returns the time that will do. Throws DriverError.
 */
export async function watchLargerStart(
  harness: ClusterHarness,
  { calmMsPerNode }: Joining,
  size: number,
): Promise<number> {
  const cluster = await createEarlyCluster(harness, harness.options.seed, size);
  let error: string | undefined;
  cluster.onUncaught = ({ message }) => void (error ??= message);
  const joinedMs = (await timeNews(harness, cluster, size * calmMsPerNode, Infinity)).at(-1);
  if (error !== undefined || joinedMs === undefined) return Infinity;
  return Math.max(harness.nodes.length * calmMsPerNode, calmAfter(joinedMs));
}
