/** The calls that name a file or folder. */

import type { Stats } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { CALLS as FS } from '../../files/calls.js';
import * as descriptors from '../../files/descriptors.js';
import { overlay } from '../../files/overlay.js';
import { statusOf, systemError } from '../../network/handle.js';
import { real } from '../../real.js';
import { perMachine } from '../../start.js';
import { OWNER, STACK } from '../address-space.js';
import { DiskFile, TextFile } from '../descriptors/disk-file.js';
import type { Process } from '../process.js';
import { type Calls, alike, give } from './common.js';
import { beforeChange, describeDisk, describeFile, describeStatus } from './files.js';

const { O_WRONLY, O_RDWR, O_CREAT, O_EXCL, O_TRUNC, O_APPEND, O_SYNC, O_DIRECTORY } =
  real.fs.constants;
const O_TMPFILE = 0o20000000;
const AT = { currentFolder: -100, noFollow: 0x100, removesFolder: 0x200, emptyPath: 0x1000 };
const NO_REPLACE = 1;

/** paxcheck must be able to undo a node's writes. */
const OWNER_RIGHTS = 0o600;

const OWN_EXECUTABLE = '/proc/self/exe';

/** Names and users resolve in the same way on every machine, and the C library finds its stack. */
const TEXTS = new Map([
  ['/etc/hosts', '127.0.0.1 localhost\n'],
  ['/etc/resolv.conf', 'nameserver 127.0.0.1\noptions ndots:0\n'],
  ['/etc/passwd', `paxos:x:${OWNER}:${OWNER}::/home/paxos:/bin/sh\n`],
  ['/etc/group', `paxos:x:${OWNER}:\n`],
  [
    '/etc/nsswitch.conf',
    'passwd: files\ngroup: files\nhosts: files dns\nservices: files\nprotocols: files\n',
  ],
  [
    '/proc/self/maps',
    `${STACK.base.toString(16)}-${(STACK.base + STACK.bytes).toString(16)} rw-p 00000000 00:00 0 [stack]\n`,
  ],
]);

/** What these say of the machine would not repeat, and they lead to its other processes. */
const HIDDEN = /^\/(sys|proc)(\/|$)(?!self\/(maps|fd\/[012])$)/;

/** Reading these does not make them the state of an earlier run. */
const SYSTEM_FILE = /^\/(etc|usr|lib\w*|opt)\/|\.so(\.[\d.]+)?$/;

const LINK =
  'a link, through which the program could change your files. Write a plain file instead';

/**
 * Loggers such as glog keep a symbolic link to their latest file, for people. No such link is made,
 * so only a program that uses one ends the test.
 */
const unmadeLinks = perMachine(() => new Set<string>());

function pathAt(process: Process, folder: number, address: number): string {
  const path = nameAt(process, folder, address);
  for (const link of unmadeLinks())
    if (`${path}/`.startsWith(`${link}/`)) throw process.limit(LINK);
  return path;
}

function linkAt(process: Process, folder: number, name: number): number {
  const path = nameAt(process, folder, name);
  if (unmadeLinks().has(path) || FS.exists(path)) return statusOf('EEXIST');
  FS.access(dirname(path));
  unmadeLinks().add(path);
  return 0;
}

function nameAt(process: Process, folder: number, address: number): string {
  const name = process.child.readText(address);
  if (name === '') throw systemError('ENOENT', '');
  const isRelative = (folder | 0) !== AT.currentFolder && !name.startsWith('/');
  const path = resolve(
    isRelative ? process.files.get(folder, DiskFile, 'ENOTDIR').path : process.folder,
    name,
  );
  if (path === OWN_EXECUTABLE) return process.path;
  if (!HIDDEN.test(path)) return path;
  process.refuse(`the file ${path}`, 'ENOENT');
  throw systemError('ENOENT', '');
}

function openAt(
  process: Process,
  folder: number,
  name: number,
  flags: number,
  mode: number,
): number {
  const [{ files }, path] = [process, pathAt(process, folder, name)];
  const text = TEXTS.get(path);
  if (text !== undefined) return files.add(new TextFile(files.wake, Buffer.from(text)));
  if (flags & O_TMPFILE) return statusOf('EOPNOTSUPP');
  // Node would make a file that it opens for writing.
  const status = flags & O_CREAT ? undefined : (FS.stat(path) as Stats);
  if (flags & O_DIRECTORY && status?.isDirectory() === false) return statusOf('ENOTDIR');
  if (flags & (O_CREAT | O_TRUNC)) beforeChange(process);
  const known = flags & (O_WRONLY | O_RDWR | O_CREAT | O_EXCL | O_TRUNC | O_APPEND | O_SYNC);
  const descriptor = descriptors.open(path, known, (mode & 0o777) | OWNER_RIGHTS);
  if (SYSTEM_FILE.test(path)) overlay().forgetReading(path);
  const isStandard = descriptor <= 2;
  return files.add(
    isStandard ? files.get(descriptor) : new DiskFile(files.wake, flags | 0, path, descriptor),
  );
}

function statAt(
  process: Process,
  folder: number,
  name: number,
  address: number,
  flags: number,
): number {
  if (flags & AT.emptyPath && process.child.readText(name) === '')
    return give(process, address, describeFile(process.files.get(folder)));
  const path = pathAt(process, folder, name);
  const text = TEXTS.get(path);
  if (text !== undefined)
    return give(
      process,
      address,
      describeFile(new TextFile(process.files.wake, Buffer.from(text))),
    );
  return give(
    process,
    address,
    describeStatus((flags & AT.noFollow ? FS.lstat : FS.stat)(path) as Stats),
  );
}

function readLinkAt(
  process: Process,
  folder: number,
  name: number,
  address: number,
  size: number,
): number {
  const isExecutable = process.child.readText(name) === OWN_EXECUTABLE;
  const target = isExecutable ? process.path : FS.readlink(pathAt(process, folder, name));
  return process.child.write(address, Buffer.from(target).subarray(0, size | 0));
}

function makeFolderAt(process: Process, folder: number, name: number, mode: number): number {
  beforeChange(process);
  FS.mkdir(pathAt(process, folder, name), mode & 0o777);
  return 0;
}

function removeAt(process: Process, folder: number, name: number, flags: number): number {
  if (!(flags & AT.removesFolder) && unmadeLinks().delete(nameAt(process, folder, name))) return 0;
  beforeChange(process);
  (flags & AT.removesFolder ? FS.rmdir : FS.unlink)(pathAt(process, folder, name));
  return 0;
}

function renameAt(
  process: Process,
  folder: number,
  name: number,
  toFolder: number,
  toName: number,
  flags = 0,
): number {
  const [from, to] = [pathAt(process, folder, name), pathAt(process, toFolder, toName)];
  if ((flags & ~NO_REPLACE) !== 0) return statusOf('EINVAL');
  if (flags & NO_REPLACE && FS.exists(to)) return statusOf('EEXIST');
  beforeChange(process);
  FS.rename(from, to);
  return 0;
}

/** Rights, owners and times that a program sets do not outlast the call, so it only needs its file. */
function requireAt(process: Process, folder: number, name: number): number {
  const path = pathAt(process, folder, name);
  if (!TEXTS.has(path) && !process.socketNames.has(process.child.readText(name))) FS.access(path);
  return 0;
}

const HERE = AT.currentFolder;

export const PATH_CALLS: Calls = {
  openat: openAt,
  open: (process, name, flags, mode) => openAt(process, HERE, name, flags, mode),
  creat: (process, name, mode) => openAt(process, HERE, name, O_WRONLY | O_CREAT | O_TRUNC, mode),
  newfstatat: statAt,
  stat: (process, name, address) => statAt(process, HERE, name, address, 0),
  lstat: (process, name, address) => statAt(process, HERE, name, address, AT.noFollow),
  readlinkat: readLinkAt,
  readlink: (process, name, address, size) => readLinkAt(process, HERE, name, address, size),
  mkdirat: makeFolderAt,
  mkdir: (process, name, mode) => makeFolderAt(process, HERE, name, mode),
  unlinkat: removeAt,
  unlink: (process, name) => removeAt(process, HERE, name, 0),
  rmdir: (process, name) => removeAt(process, HERE, name, AT.removesFolder),
  renameat2: renameAt,
  renameat: (process, folder, name, toFolder, toName) =>
    renameAt(process, folder, name, toFolder, toName),
  rename: (process, name, toName) => renameAt(process, HERE, name, HERE, toName),
  ...alike(['faccessat', 'faccessat2', 'fchmodat', 'fchownat'], requireAt),
  ...alike(['access', 'chmod', 'chown', 'utime', 'utimes'], (process, name) =>
    requireAt(process, HERE, name),
  ),
  utimensat: (process, folder, name) => (name === 0 ? 0 : requireAt(process, folder, name)),
  symlinkat: (process, _target, folder, name) => linkAt(process, folder, name),
  symlink: (process, _target, name) => linkAt(process, HERE, name),
  ...alike(['link', 'linkat'], (process) => {
    throw process.limit(LINK);
  }),
  truncate(process, name, size) {
    beforeChange(process);
    FS.truncate(pathAt(process, HERE, name), size);
    return 0;
  },
  statfs: (process, name, address) =>
    requireAt(process, HERE, name) + give(process, address, describeDisk()),
  getcwd({ child, folder }, address, size) {
    const text = Buffer.from(`${folder}\0`);
    return text.length > size ? statusOf('ERANGE') : child.write(address, text);
  },
  chdir(process, name) {
    const path = pathAt(process, HERE, name);
    if (!(FS.stat(path) as Stats).isDirectory()) return statusOf('ENOTDIR');
    process.folder = path;
    return 0;
  },
  fchdir(process, descriptor) {
    process.folder = process.files.get(descriptor, DiskFile, 'ENOTDIR').path;
    return 0;
  },
};
