/**
 * The disk of one node of a program. It follows the operations that the layer lists, and after a
 * crash leaves in the node's folder what that crash keeps.
 *
 * A file is *hidden* if the listed operations do not explain it, as when C code writes it. Its syncs
 * are then unknown too, so it survives. Whatever a start finds counts as synced, since even careful
 * databases assume that.
 */

import { posix } from 'node:path';
import type { PowerLoss } from '../../../schedule/machine-faults.js';
import type { FileOperation } from '../../../trace/wire/wire.js';
import { describeKill, describeLosses } from './crash-text.js';
import { listTornFiles } from './damage.js';
import { FOLDER, FileHistory, changesContents } from './file-history.js';
import { listDifferences, readFolder, rewriteFolder } from './node-folder.js';
import { keptAtPowerFailure } from './power-failure.js';

/** What a crash has done to the files. */
export interface CrashEffects {
  readonly kill?: string;
  /** Names a file that the kill has left unusable, as in `state.json empty`. */
  readonly tornFile?: string;
  readonly powerFailure?: string;
  /** False if a kill earlier in the step could have left the same files and sent the same messages. */
  readonly hasLostWrite?: boolean;
  /** True if a power failure has tested the node's syncs, which needs listed writes and no hidden file. */
  readonly hasTestedSyncs?: boolean;
}

export class Disk {
  private history = new FileHistory(new Map());
  /** The index of the latest step's first change. */
  private stepStart = 0;

  constructor(private readonly folder: string) {}

  /** From now on, all that the folder holds counts as synced. */
  settle(): void {
    const { tree, unread, special } = readFolder(this.folder);
    this.history = new FileHistory(tree, [...unread, ...special]);
    this.stepStart = 0;
  }

  /** Returns false if the operations cannot be undone. */
  takeStep(operations: readonly FileOperation[]): boolean {
    this.stepStart = this.history.changes.length;
    const isFollowed = operations.every((operation) => this.history.add(operation));
    if (!isFollowed) this.settle();
    return isFollowed;
  }

  hasUnsyncedChanges(): boolean {
    const { changes } = this.history;
    return keptAtPowerFailure(changes, 'unsynced').length < changes.length;
  }

  /** A layer makes folders for itself, so only files count. */
  listHiddenFiles(): string[] {
    const { history } = this;
    const { tree, unread } = readFolder(this.folder);
    const explained = history.treeAfter(history.changes);
    const isFile = (path: string): boolean => (explained.get(path) ?? tree.get(path)) !== FOLDER;
    return [...unread, ...listDifferences(tree, explained).filter(isFile)];
  }

  /** The crash falls before this operation of the latest step, counted from 1, or else after the step. */
  crash(before: number | undefined, loss: PowerLoss | undefined): CrashEffects {
    const effects = before === undefined && loss === undefined ? {} : this.undo(before, loss);
    this.settle();
    return effects;
  }

  private undo(before: number | undefined, loss: PowerLoss | undefined): CrashEffects {
    const { history, stepStart } = this;
    const { changes } = history;
    const hidden = this.listHiddenFiles();
    const done = changes.slice(0, before === undefined ? undefined : stepStart + before - 1);
    // The code that writes a hidden file may also have synced a folder.
    const kept = loss ? keptAtPowerFailure(done, hidden.length > 0 ? 'contents' : loss) : done;
    const left = history.treeAfter(kept);
    const listChangedFrom = (later: typeof done): string[] =>
      listDifferences(history.treeAfter(later), left).filter((path) => !hidden.includes(path));
    rewriteFolder(this.folder, listChangedFrom(changes), left, history.latestPathsOf(kept));
    const lostPaths = listChangedFrom(done);
    const cut = changes[done.length];
    const torn = (cut ? listTornFiles(history, stepStart, done.length) : []).find(
      ([path]) => !hidden.includes(path) && !lostPaths.includes(path),
    );
    // The node may yet have synced the changes that it made after its latest output.
    const exposed = done.filter(
      ({ out, events }, index) => !cut || index < stepStart || out < cut.out || events < cut.events,
    );
    const isEmptied = (path: string): boolean =>
      left.get(path)?.length === 0 && history.namesAfter(changes).has(path);
    return {
      ...(torn && { tornFile: `${posix.basename(torn[0])} ${torn[1]}` }),
      hasLostWrite: !new Set(exposed).isSubsetOf(new Set(kept)) || lostPaths.some(isEmptied),
      hasTestedSyncs: loss !== undefined && hidden.length === 0 && done.some(changesContents),
      ...(before !== undefined && { kill: describeKill(changes.slice(stepStart), before) }),
      ...(lostPaths.length > 0 && { powerFailure: describeLosses(history, done, kept, lostPaths) }),
    };
  }
}
