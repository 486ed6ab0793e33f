/** Follows a file that another process is still writing. Requires Node. */

import { type FileHandle, open, stat } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { traceError } from '../parse/errors.js';
import { showText } from '../parse/show.js';

const CHUNK_BYTES = 256 * 1024;
/** Each read repeats this many bytes, which show whether the file was overwritten meanwhile. */
const OVERLAP_BYTES = 64 * 1024;

/**
 * Yields the file's contents and all bytes appended before the signal aborts. Calls `onIdle`
 * whenever it reaches the end, then waits `pollIntervalMs`. Throws TraceError FILE_NOT_READABLE,
 * including when the file is truncated, overwritten, replaced or removed.
 */
export async function* followFile(
  file: string,
  stopSignal: AbortSignal,
  onIdle: () => Promise<void>,
  pollIntervalMs = 200,
): AsyncGenerator<Uint8Array> {
  const handle = await openFile(file);
  try {
    let finalSize: number | undefined;
    let overlap = Buffer.alloc(0);
    for (let offset = 0; offset < (finalSize ?? Infinity);) {
      if (stopSignal.aborted) finalSize ??= (await handle.stat()).size;
      const buffer = Buffer.alloc(overlap.length + CHUNK_BYTES);
      const { bytesRead } = await handle.read(buffer, 0, buffer.length, offset - overlap.length);
      const bytes = buffer.subarray(0, bytesRead);
      if (!overlap.equals(bytes.subarray(0, overlap.length)))
        throw unreadableError(
          file,
          bytesRead < overlap.length ? 'a file that became shorter' : 'a file that was overwritten',
          '--follow needs an append-only file. If the file was rewritten, run the command again',
        );
      const newBytes = bytes.subarray(overlap.length);
      if (newBytes.length > 0) {
        offset += newBytes.length;
        overlap = Buffer.from(bytes.subarray(-OVERLAP_BYTES));
        yield newBytes;
        continue;
      }
      if (finalSize !== undefined) return;
      if (!(await isSameFile(file, handle)))
        throw unreadableError(
          file,
          'a file that was replaced or removed',
          'the file may have been rotated. Check the old file under its new name, and follow the new file',
        );
      await onIdle();
      await sleep(pollIntervalMs, undefined, { signal: stopSignal }).catch(() => undefined);
    }
  } finally {
    await handle.close();
  }
}

/** Returns true if the path still names the open file. */
async function isSameFile(file: string, handle: FileHandle): Promise<boolean> {
  const [pathStats, handleStats] = await Promise.all([
    stat(file, { bigint: true }).catch(() => null),
    handle.stat({ bigint: true }),
  ]);
  return pathStats?.ino === handleStats.ino && pathStats.dev === handleStats.dev;
}

async function openFile(file: string): Promise<FileHandle> {
  try {
    return await open(file);
  } catch (error) {
    throw unreadableError(
      file,
      showText((error as Error).message),
      'check the path; the file must exist before --follow starts',
    );
  }
}

const unreadableError = (file: string, problemDescription: string, hint: string): Error =>
  traceError(
    'FILE_NOT_READABLE',
    { file },
    { expected: 'a readable, append-only file', got: problemDescription, hint },
  );
