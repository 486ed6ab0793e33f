/** The calls on memory. The kernel itself answers `munmap`, `mprotect` and `madvise`. */

import { statusOf } from '../../network/handle.js';
import { MAP, RIGHTS, STACK } from '../address-space.js';
import { DiskFile } from '../descriptors/disk-file.js';
import { syncMap, watchMap } from '../descriptors/mapped-files.js';
import { type Calls, alike } from './common.js';
import { beforeChange } from './files.js';

const SYNCS = 4;

export const MEMORY_CALLS: Calls = {
  mmap({ space, files }, address, bytes, rights, flags, descriptor, offset) {
    const mapping = { address, bytes, rights: rights | 0, flags: flags | 0, offset };
    if (flags & MAP.anonymous) return space.map(mapping);
    const file = files.get(descriptor, DiskFile, 'ENODEV');
    const call = space.map(mapping, file.asMapped);
    // A map that cannot even be read is reserved, to be made writable later.
    const mayWrite = file.asMapped.isWritable && mapping.rights !== RIGHTS.read;
    if (flags & MAP.shared && mayWrite) watchMap(file, call.args[0]!, bytes);
    return call;
  },
  msync(process, address, _bytes, flags) {
    beforeChange(process);
    if (flags & SYNCS) syncMap(address);
    return 0;
  },
  // The heap cannot grow or move, so allocators map their memory.
  brk: () => STACK.base - STACK.bytes,
  mremap: () => statusOf('ENOMEM'),
  // Nothing is ever swapped out.
  ...alike(['mlock', 'mlock2', 'munlock', 'mlockall', 'munlockall'], () => 0),
};
