import { mkdtempSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const folders: string[] = [];

/**
 * Creates an empty folder. It lasts until the test file's last hook has run, so hooks and
 * concurrent tests may call this too.
 */
export function temporaryFolder(prefix = 'paxcheck-test-'): string {
  const folder = mkdtempSync(join(tmpdir(), prefix));
  folders.push(folder);
  return folder;
}

/** Retries, because Windows keeps a folder locked for a moment after a process in it has ended. */
export async function removeTemporaryFolders(): Promise<void> {
  for (const folder of folders.splice(0))
    await rm(folder, { recursive: true, force: true, maxRetries: 3 });
}
