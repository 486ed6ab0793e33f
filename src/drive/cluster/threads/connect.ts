/** Connects a worker thread to nodes of its own. */

import type { Connection } from '../../adapter/connection.js';
import { AdapterProcess } from '../../adapter/driver.js';
import { loadNodeModule } from '../../adapter/module/load.js';
import { LocalClusterConnection } from '../../adapter/module/node.js';
import { createDisksFor } from '../../adapter/module/setup.js';
import { type Disks, createTemporaryDisks } from '../../adapter/temp-folder.js';
import type { WorkerSubject } from './task.js';

/** The caller must remove the disks. Throws DriverError. */
export async function prepareSubject(
  subject: WorkerSubject,
): Promise<{ readonly connect: () => Connection; readonly disks: Disks }> {
  if ('command' in subject)
    return {
      connect: () =>
        new AdapterProcess(subject.command, { ...subject.limits, answering: 'node' }, true),
      disks: createTemporaryDisks(),
    };
  const { file, name } = subject;
  if (file.loader !== undefined) await import(file.loader);
  const module = await loadNodeModule(file.path);
  return { connect: () => new LocalClusterConnection(module, name), disks: createDisksFor(module) };
}
