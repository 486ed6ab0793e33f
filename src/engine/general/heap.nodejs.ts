import { totalmem } from 'node:os';
import {
  getHeapSpaceStatistics,
  getHeapStatistics,
  setFlagsFromString,
  type HeapSpaceInfo,
} from 'node:v8';
import { runInNewContext } from 'node:vm';
import type { Heap } from './memory.js';

/** Returns the default memory limit: three quarters of the memory available to this process. */
export const defaultMemoryBytes = (): number =>
  Math.floor(Math.min(totalmem(), process.constrainedMemory() || Infinity) * 0.75);

/** V8 gives up when several collections in a row leave the old generation more than 80% full. */
const MAX_HEAP_FRACTION = 0.75;
/** V8 also gives up when it cannot add a page, and big objects can leave a third of each page empty. */
const MAX_PAGE_FRACTION = 0.85;
/** With less room than this leaves, the next collection would follow almost at once. */
const MAX_FILL_AFTER_COLLECTION = 0.95;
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

interface HeapSizes {
  readonly oldBytes: number;
  /** The room that the old generation needs if all young objects survive. */
  readonly pageBytes: number;
  readonly youngGenerationBytes: number;
}

function measureHeap(spaces: readonly HeapSpaceInfo[]): HeapSizes {
  let oldBytes = 0;
  let pageBytes = 0;
  let youngGenerationBytes = MIN_YOUNG_GENERATION_BYTES;
  for (const { space_name, space_size, space_used_size } of spaces) {
    if (space_name === 'new_space') {
      pageBytes += space_used_size;
      youngGenerationBytes = Math.max(youngGenerationBytes, 1.5 * space_size);
    } else {
      oldBytes += space_used_size;
      pageBytes += space_size;
    }
  }
  return { oldBytes, pageBytes, youngGenerationBytes };
}

export const nodeHeap: Heap = {
  // Counts only objects that survived a collection, because most young objects are garbage.
  usedBytes: () => measureHeap(getHeapSpaceStatistics()).oldBytes,
  isNearlyFull: () => isHeapFull(),
};

/** Returns the heap's size relative to the nearer of its two limits, in bytes and in pages. */
export function heapFill(
  fraction: number,
  spaces: readonly HeapSpaceInfo[] = getHeapSpaceStatistics(),
  heapLimitBytes: number = getHeapStatistics().heap_size_limit,
  reservedBytes = 0,
): number {
  const { oldBytes, pageBytes, youngGenerationBytes } = measureHeap(spaces);
  const limitBytes = Math.min(heapLimitBytes - youngGenerationBytes, REQUESTED_LIMIT_BYTES);
  if (limitBytes <= 0) return Infinity;
  return (
    Math.max((oldBytes + reservedBytes) / fraction, pageBytes / MAX_PAGE_FRACTION) / limitBytes
  );
}

/**
 * Confirms a nearly full heap by a collection, because much of it may be garbage. `reservedBytes`
 * count as used.
 */
export function isHeapFull(fraction = MAX_HEAP_FRACTION, reservedBytes = 0): boolean {
  const fill = (): number => heapFill(fraction, undefined, undefined, reservedBytes);
  if (fill() <= 1) return false;
  setFlagsFromString('--expose-gc');
  runInNewContext('globalThis.gc?.()');
  return fill() > MAX_FILL_AFTER_COLLECTION;
}
