/**
 * Keeps compiled classes between tests. An entry is one file, which each test checks and unpacks
 * into its own folder, so no test depends on the cache while it runs.
 */

import { createHash, randomUUID } from 'node:crypto';
import {
  closeSync,
  fstatSync,
  futimesSync,
  mkdirSync,
  openSync,
  readFileSync,
  readdirSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { homedir } from 'node:os';
import { dirname, isAbsolute, join, relative } from 'node:path';
import { deserialize, serialize } from 'node:v8';

/** The contents of files, by their relative paths. */
type Files = Map<string, Buffer>;

export const MAX_ENTRIES = 16;

const CHECKSUM_BYTES = 32;
const WRITABLE_BY_OTHERS = 0o022;

/** The Go builder uses the same folder `paxcheck`. The installed package may be read-only. Throws if the user has no home. */
function findCacheFolder({ XDG_CACHE_HOME = '' } = process.env): string {
  const usual = join(homedir(), process.platform === 'darwin' ? 'Library/Caches' : '.cache');
  return join(isAbsolute(XDG_CACHE_HOME) ? XDG_CACHE_HOME : usual, 'paxcheck/java');
}

/** It covers the key, so that an entry is not valid under another's name. */
const checksumOf = (key: string, content: Buffer): Buffer =>
  createHash('sha256').update(key).update(content).digest();

/** Returns nothing if the entry is missing or damaged, or if another user could have written it. */
function readEntry(key: string, folder?: string): Files | undefined {
  let descriptor: number | undefined;
  try {
    descriptor = openSync(join(folder ?? findCacheFolder(), key), 'r');
    const { uid, mode } = fstatSync(descriptor);
    if (uid !== process.geteuid?.() || (mode & WRITABLE_BY_OTHERS) !== 0) return undefined;
    const entry = readFileSync(descriptor);
    const content = entry.subarray(CHECKSUM_BYTES);
    if (!checksumOf(key, content).equals(entry.subarray(0, CHECKSUM_BYTES))) return undefined;
    markAsUsed(descriptor);
    return deserialize(content) as Files;
  } catch {
    return undefined;
  } finally {
    if (descriptor !== undefined) closeSync(descriptor);
  }
}

function markAsUsed(descriptor: number): void {
  try {
    futimesSync(descriptor, new Date(), new Date());
  } catch {
    // Nothing is removed from a read-only cache.
  }
}

function writeEntry(key: string, files: Files, folder?: string): void {
  const content = serialize(files);
  const entry = Buffer.concat([checksumOf(key, content), content]);
  try {
    folder ??= findCacheFolder();
    const unfinished = join(folder, randomUUID());
    mkdirSync(folder, { recursive: true });
    removeLeastRecent(folder);
    writeFileSync(unfinished, entry, { mode: 0o600 });
    renameSync(unfinished, join(folder, key));
  } catch {
    // The cache only saves time, so continue without it.
  }
}

/** Makes room for one entry. What an interrupted test has left ages like any other. */
function removeLeastRecent(folder: string): void {
  const entries = readdirSync(folder)
    .map((name) => join(folder, name))
    .map((path) => ({ path, usedMs: statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0 }))
    .sort((a, b) => b.usedMs - a.usedMs);
  for (const { path } of entries.slice(MAX_ENTRIES - 1)) rmSync(path, { force: true });
}

const readFiles = (output: string): Files =>
  new Map(
    readdirSync(output, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map((entry) => join(entry.parentPath, entry.name))
      .map((path) => [relative(output, path), readFileSync(path)]),
  );

function writeFiles(output: string, files: Files): void {
  for (const [name, content] of files) {
    mkdirSync(dirname(join(output, name)), { recursive: true });
    writeFileSync(join(output, name), content);
  }
}

/**
 * Fills the folder `output`, with `build` or from the cache. `describeInputs` must return all that
 * the result depends on.
 */
export async function buildOrRestore(
  output: string,
  describeInputs: () => unknown,
  build: () => Promise<void>,
  folder?: string,
): Promise<void> {
  const findKey = () => createHash('sha256').update(JSON.stringify(describeInputs())).digest('hex');
  const key = findKey();
  const files = readEntry(key, folder);
  if (files !== undefined) {
    writeFiles(output, files);
    return;
  }
  await build();
  // A source may have been edited during the build.
  if (findKey() === key) writeEntry(key, readFiles(output), folder);
}
