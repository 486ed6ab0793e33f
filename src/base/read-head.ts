import { closeSync, openSync, readSync } from 'node:fs';

/** Returns up to `byteCount` bytes from the start of a regular file. Throws file system errors. */
export function readHead(file: string, byteCount: number): Buffer {
  const descriptor = openSync(file, 'r');
  try {
    const head = Buffer.allocUnsafe(byteCount);
    return head.subarray(0, readSync(descriptor, head, 0, byteCount, 0));
  } finally {
    closeSync(descriptor);
  }
}
