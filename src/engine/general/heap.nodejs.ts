import { totalmem } from 'node:os';
import { getHeapSpaceStatistics, getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import type { Heap } from './memory.js';

/** Returns the default memory limit: three quarters of the memory available to this process. */
export const defaultMemoryBytes = (): number =>
  Math.floor(Math.min(totalmem(), process.constrainedMemory() || Infinity) * 0.75);

/** V8 gives up when several collections in a row leave the old generation more than 80% full. */
const MAX_HEAP_FRACTION = 0.75;
/**
 * The heap limit includes three semispaces for young objects. Node reports only their current size,
 * which starts below the usual maximum of 16 MB each.
 */
const MIN_YOUNG_GENERATION_BYTES = 48 * 2 ** 20;

/** The last --max-old-space-size. In a small heap, the estimate of the young generation is too rough. */
function requestedLimitBytes(): number {
  const options = [process.env.NODE_OPTIONS ?? '', ...process.execArgv].join(' ');
  const megabytes = [...options.matchAll(/--max[-_]old[-_]space[-_]size=([1-9]\d*)/g)].at(-1)?.[1];
  return Number(megabytes ?? Infinity) * 2 ** 20;
}

const REQUESTED_LIMIT_BYTES = requestedLimitBytes();

function measureHeap(): { readonly oldBytes: number; readonly youngGenerationBytes: number } {
  let oldBytes = 0;
  let youngGenerationBytes = MIN_YOUNG_GENERATION_BYTES;
  for (const { space_name, space_size, space_used_size } of getHeapSpaceStatistics()) {
    if (space_name !== 'new_space') oldBytes += space_used_size;
    else youngGenerationBytes = Math.max(youngGenerationBytes, 1.5 * space_size);
  }
  return { oldBytes, youngGenerationBytes };
}

/** Counts only objects that survived a collection, because most young objects are garbage. */
export const nodeHeap: Heap = {
  usedBytes: () => measureHeap().oldBytes,
  isNearlyFull: () => exceeds(MAX_HEAP_FRACTION),
};

function exceeds(fraction: number): boolean {
  const { oldBytes, youngGenerationBytes } = measureHeap();
  const limitBytes = getHeapStatistics().heap_size_limit - youngGenerationBytes;
  return oldBytes > fraction * Math.min(limitBytes, REQUESTED_LIMIT_BYTES);
}

/** Confirms a nearly full heap by a collection, because an earlier task may have left it full of garbage. */
export function isHeapFull(fraction = MAX_HEAP_FRACTION): boolean {
  if (!exceeds(fraction)) return false;
  setFlagsFromString('--expose-gc');
  runInNewContext('globalThis.gc?.()');
  return exceeds(fraction);
}
