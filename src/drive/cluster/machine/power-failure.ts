/**
 * What a power failure keeps. A write needs a later sync of its file, or of a range that it touches. A new name, a rename and a
 * removal need a later sync of their folder, but the sync of a new file also keeps its name, as on
 * ext4, XFS and btrfs.
 */

import { posix } from 'node:path';
import { entryOf } from '../../../base/entries.js';
import type { PowerLoss } from '../../../schedule/machine-faults.js';
import { type Change, FOLDER, changesContents, isWithin } from './file-history.js';

const pathsOf = ({ path, to }: Change): string[] => [path ?? [], to ?? []].flat();

function covers({ offset: from = 0, size }: Change, change: Change): boolean {
  if (size === undefined || change.do !== 'write') return true;
  const { offset = 0, data = '' } = change;
  return offset < from + size && from < offset + Buffer.byteLength(data, 'base64');
}

/** Returns the changes that survive, in their order. */
export function keptAtPowerFailure(changes: readonly Change[], loss: PowerLoss): Change[] {
  let isAllSynced = false;
  const syncsByFile = new Map<Change['target'], Change[]>();
  const syncedFolders = new Set<string>();
  const keptPaths = new Set<string>();

  function noteSync(sync: Change): void {
    const { path, target, size } = sync;
    if (path === undefined) isAllSynced = true;
    else if (target === undefined || target === FOLDER) syncedFolders.add(posix.normalize(path));
    else if (size === undefined) syncsByFile.set(target, [sync]);
    else entryOf(syncsByFile, target, () => []).push(sync);
  }

  /** A name cannot be taken again unless its earlier rename is kept, nor a file lie in a lost folder. */
  const precedesKept = (path: string): boolean =>
    [...keptPaths].some((kept) => isWithin(kept, path) || isWithin(path, kept));

  const keepsName = (change: Change): boolean =>
    loss === 'contents' ||
    (change.do === 'create' && syncsByFile.has(change.target)) ||
    pathsOf(change).some((path) => syncedFolders.has(posix.dirname(path)) || precedesKept(path));

  /** Is asked about the latest change first. */
  function isKept(change: Change): boolean {
    if (change.do === 'sync') noteSync(change);
    if (change.do === 'sync' || isAllSynced) return true;
    if (changesContents(change))
      return syncsByFile.get(change.target)?.some((sync) => covers(sync, change)) === true;
    if (!keepsName(change)) return false;
    for (const path of pathsOf(change)) keptPaths.add(path);
    return true;
  }

  return [...changes].reverse().filter(isKept).reverse();
}
