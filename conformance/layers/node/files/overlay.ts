/**
 * A node's view of the files. It reads the machine's *old* files where they are, and every change goes
 * to the same path below its own folder.
 */

import { dirname, join, matchesGlob, relative, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { limit } from '../failures.js';
import { real } from '../real.js';
import { perMachine } from '../start.js';

const { fs } = real;

export type PathLike = string | Buffer | URL;

const statusAt = (path: string): ReturnType<typeof fs.statSync> => {
  try {
    return fs.statSync(path, { throwIfNoEntry: false });
  } catch {
    return undefined;
  }
};

class Overlay {
  /** The old files at and below these paths are gone. */
  private readonly masked = new Set<string>();
  private readonly hiddenPatterns: string[] = [];
  private readonly readOldFiles = new Set<string>();

  constructor(readonly root: string) {}

  /** Returns the absolute path that the program means. */
  pathOf(name: PathLike): string {
    if (name instanceof URL) return fileURLToPath(name);
    return name === '' ? name : resolve(Buffer.isBuffer(name) ? name.toString() : name);
  }

  ownPath(path: string): string {
    return join(this.root, path);
  }

  /** The folder's name differs from run to run. */
  withoutRoot(text: string): string {
    return text.replaceAll(this.root, '');
  }

  isOwn(path: string): boolean {
    return fs.existsSync(this.ownPath(path));
  }

  private isMasked(path: string): boolean {
    if (path === dirname(path) || `${real.process.cwd()}/`.startsWith(`${path}/`)) return false;
    const isHidden = this.hiddenPatterns.some((pattern) => matchesGlob(path, pattern));
    return isHidden || this.masked.has(path) || this.isMasked(dirname(path));
  }

  /** True if an old file or folder shows at this path. A folder may also be the node's own. */
  hasOld(path: string): boolean {
    return this.oldStatusAt(path) !== undefined;
  }

  private oldStatusAt(path: string): ReturnType<typeof statusAt> {
    return this.isMasked(path) ? undefined : statusAt(path);
  }

  /** Returns the real path at which the program finds this one. */
  locate(path: string): string {
    if (path === '') return path;
    const isOld = !this.isOwn(path) && !this.isMasked(path);
    return isOld && (fs.existsSync(path) || !this.isBelowOwnFile(path)) ? path : this.ownPath(path);
  }

  private isBelowOwnFile(path: string): boolean {
    const parent = dirname(path);
    if (parent === path) return false;
    const status = statusAt(this.ownPath(parent));
    return status === undefined ? this.isBelowOwnFile(parent) : !status.isDirectory();
  }

  noteReading(path: string): void {
    if (this.locate(path) === path && statusAt(path)?.isFile() === true)
      this.readOldFiles.add(path);
  }

  forgetReading(path: string): void {
    this.readOldFiles.delete(path);
  }

  /** Returns the real path at which the program may change this one. An old file there is gone. */
  claim(path: string): string {
    if (this.readOldFiles.has(path) && !this.masked.has(path))
      throw refuse([path], 'reads and changes');
    const old = this.oldStatusAt(path);
    const folder = old?.isDirectory() === true ? path : dirname(path);
    if (!this.isOwn(folder)) this.mirror(folder);
    if (old?.isDirectory() === false) {
      this.masked.add(path);
      fs.writeFileSync(this.ownPath(path), '');
    }
    return this.ownPath(path);
  }

  /** Makes an old folder the node's own. Throws ENOTDIR if an old file is in its way. */
  private mirror(folder: string): void {
    if (this.isMasked(folder)) return;
    try {
      fs.statSync(`${folder}/`);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'ENOTDIR') throw error;
      return;
    }
    fs.mkdirSync(this.ownPath(folder), { recursive: true });
  }

  /** Like `claim`, for a call that may fail. The old file then stays. */
  change(path: string, call: (ownPath: string) => void): void {
    const hasOldFile = this.oldStatusAt(path)?.isDirectory() === false;
    const ownPath = this.claim(path);
    try {
      call(ownPath);
    } catch (error) {
      if (hasOldFile && this.masked.delete(path)) fs.unlinkSync(ownPath);
      throw error;
    }
  }

  mask(path: string): void {
    this.masked.add(path);
  }

  hide(pattern: string): void {
    const folder = real.process.cwd().replaceAll(/[*?[{]/g, '[$&]');
    this.hiddenPatterns.push(resolve(folder, pattern));
  }

  /** Gives the node its own copy of the old files at or below a path. Returns false if there are none. */
  copy(path: string): boolean {
    if (!this.hasOld(path)) return false;
    if (statusAt(path)!.isDirectory()) {
      this.claim(path);
      for (const name of fs.readdirSync(path)) this.copy(join(path, name));
      this.masked.add(path);
    } else {
      this.readOldFiles.delete(path);
      fs.writeFileSync(this.claim(path), fs.readFileSync(path));
    }
    return true;
  }

  /** Lists the names in a folder. Throws as Node does. */
  list(path: string): string[] {
    const names = fs.readdirSync(this.locate(path));
    const old = this.hasOld(path) ? fs.readdirSync(path) : [];
    const isShown = (name: string): boolean =>
      this.isOwn(join(path, name)) || !this.isMasked(join(path, name));
    return [...new Set([...names, ...old])].filter(isShown).sort();
  }

  /** Call it when a node shows a decision that nobody has requested. */
  refuseOldState(): void {
    if (this.readOldFiles.size > 0)
      throw refuse(
        [...this.readOldFiles],
        'reads before it shows a decision that nobody has requested',
      );
  }
}

/** A number in a name is usually the node's, so the advice covers every number. */
function refuse(paths: readonly string[], deed: string): Error {
  const names = paths.map((path) =>
    path.startsWith(`${real.process.cwd()}/`) ? relative('', path) : path,
  );
  const patterns = names.join("', '").replaceAll(/\d+/g, '[0-9]*');
  return limit(
    `the file ${names.join(' or ')}, which existed before the test, and which the program ${deed}. ` +
      `If it holds the state of an earlier run, call \`node.hide('${patterns}')\` at the top of ` +
      '`start`, with all such files and no others. To give each node its own copy, call `node.copy`',
  );
}

export const overlay = perMachine(({ dir }) => new Overlay(dir));
