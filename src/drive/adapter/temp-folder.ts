/** A folder of the kit's own, gone when the kit is done with it or ends. */
import { randomUUID } from 'node:crypto';
import {
  cpSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  rmSync,
  rmdirSync,
  statfsSync,
  unlinkSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, sep } from 'node:path';
import { TempFolderError, writingBelow } from '../../base/temp-error.js';
import { undoAtExit } from './cleanup.js';
import { watchFolder } from './watchdog.js';

/** A copy of a disk, and how many bytes it has. */
export interface Kept {
  readonly path: string;
  readonly bytes: number;
}

/** The disks that acceptors are given, one folder for each. */
export interface Disks {
  /** What paths start with; a transcript leaves it out, so that it does not depend on the machine. */
  readonly root: string;
  /** A new folder, empty but for these folders in it; the one before it is removed. */
  next(within?: readonly string[]): string;
  /** The folder that `next` will return after so many others, empty already. */
  ahead(others: number): string;
  /** None of those is taken: somebody may have written there. */
  skipAhead(): void;
  /** Keeps a copy of what is in the last one. `alone`: in the place of all that was kept before. */
  keep(alone: boolean): Kept;
  /** As `next`, with what was kept in it. */
  nextAsKept(kept: Kept): string;
  /** Throws TempFolderError if there is no room left, for then acceptors fail that are not to blame. */
  checkRoom(): void;
  remove(): void;
}

/** In memory where Linux offers that, for thousands of files are made and removed; but where TMPDIR says, if it does. */
const IN_MEMORY = '/dev/shm';

/** A new folder in this one, for nobody else to read. It is watched before it is there, so that no SIGKILL comes between the two. */
function watchedFolder(parent: string): { root: string; forget: () => void } {
  const root = join(parent, `paxcheck-${randomUUID()}`);
  const forget = watchFolder(root);
  try {
    mkdirSync(root, { mode: 0o700 });
  } catch (error) {
    forget();
    throw error;
  }
  return { root, forget };
}

function newRoot(): { root: string; forget: () => void } {
  if (process.env.TMPDIR === undefined) {
    try {
      return watchedFolder(IN_MEMORY);
    } catch {
      // Not there, not ours, or full.
    }
  }
  return writingBelow(tmpdir(), () => watchedFolder(tmpdir()));
}

const erase = (path: string): void => rmSync(path, { recursive: true, force: true, maxRetries: 3 });

/** The same, sooner where few files are in it, as in most disks: there are thousands of them. `mayBeEmpty`: all before it were; returns whether that is still so. */
function eraseDisk(path: string, mayBeEmpty = false): boolean {
  try {
    if (mayBeEmpty) rmdirSync(path);
    // An adapter may have put a link there, and what that points to is not ours.
    else if (lstatSync(path).isDirectory()) eraseFolder(path);
    else unlinkSync(path);
    return mayBeEmpty;
  } catch {
    erase(path);
    return false;
  }
}

function eraseFolder(path: string): void {
  for (const entry of readdirSync(path, { withFileTypes: true })) {
    if (entry.isDirectory()) eraseFolder(join(path, entry.name));
    else unlinkSync(join(path, entry.name));
  }
  rmdirSync(path);
}

const bytesIn = (path: string): number =>
  readdirSync(path, { recursive: true, encoding: 'utf8' }).reduce(
    (sum, name) => sum + lstatSync(join(path, name)).size,
    0,
  );

/** Throws TempFolderError, as `next` does, where they cannot be made. */
export function temporaryDisks(): Disks {
  const { root, forget } = newRoot();
  const remove = undoAtExit(() => {
    erase(root);
    forget();
  });
  let used = 0;
  /** The number of the last folder that there is, or was. */
  let made = 0;
  let current: string | undefined;
  const copies = join(root, 'kept');
  let kept = 0;
  let areEmpty = true;
  const writing = <T>(act: () => T): T => writingBelow(dirname(root), act);
  const copy = (from: string, to: string): void =>
    writing(() => cpSync(from, to, { recursive: true, verbatimSymlinks: true }));
  const pathOf = (number: number): string => `${root}${sep}disk-${number}`;
  const makeUpTo = (number: number): void =>
    writing(() => {
      for (; made < number; made++) mkdirSync(pathOf(made + 1));
    });
  const next = (within: readonly string[] = []): string => {
    if (current !== undefined) areEmpty = eraseDisk(current, areEmpty);
    makeUpTo(++used);
    const disk = pathOf(used);
    writing(() => {
      for (const name of within) mkdirSync(join(disk, name));
    });
    return (current = disk);
  };
  return {
    root,
    next,
    ahead(others) {
      makeUpTo(used + others + 1);
      return pathOf(used + others + 1);
    },
    skipAhead() {
      while (used < made) eraseDisk(pathOf(++used));
    },
    keep(alone) {
      if (alone) erase(copies);
      const path = join(copies, String(++kept));
      writing(() => mkdirSync(path, { recursive: true }));
      if (current !== undefined) copy(current, path);
      return { path, bytes: bytesIn(path) };
    },
    nextAsKept({ path }) {
      const disk = next();
      copy(path, disk);
      return disk;
    },
    checkRoom() {
      const { bavail, files, ffree } = statfsSync(dirname(root));
      if (bavail === 0 || (files > 0 && ffree === 0))
        throw new TempFolderError(dirname(root), 'ENOSPC');
    },
    remove,
  };
}

/** Names only: for acceptors in memory, which take them for keys. */
export function namedDisks(): Disks {
  let used = 0;
  const next = (): string => `memory/disk-${++used}`;
  const ahead = (others: number): string => `memory/disk-${used + others + 1}`;
  return {
    root: 'memory',
    next,
    ahead,
    skipAhead: () => undefined,
    keep: () => ({ path: '', bytes: 0 }),
    nextAsKept: next,
    checkRoom: () => undefined,
    remove: () => undefined,
  };
}
