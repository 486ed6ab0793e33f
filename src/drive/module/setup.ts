/** What every drive needs besides its subject: disks, and somebody who writes down what is said. */
import type { Recorder } from '../adapter/connection.js';
import { DriverError } from '../adapter/error.js';
import type { NodeModule } from './module.js';
import type { Disks } from '../adapter/temp-folder.js';
import { namedDisks, temporaryDisks } from '../adapter/temp-folder.js';

export const disksFor = ({
  capabilities,
  disks,
}: Pick<NodeModule, 'capabilities' | 'disks'>): Disks =>
  capabilities?.crash === true && disks !== 'names' ? temporaryDisks() : namedDisks();

/** Given every command and answer as a line of NDJSON. */
export interface Transcribed {
  readonly transcript?: (line: string) => void;
}

/**
 * Writes the transcript. It names no folder of this machine, so that the same case gives the same text: `DISK` is the one in which
 * acceptors have their disks. `of`: the node whose process it is.
 */
export function recorderFor({ transcript }: Transcribed, { root }: Disks, of?: string): Recorder {
  if (transcript === undefined) return () => undefined;
  const folder = JSON.stringify(root).slice(1, -1);
  return (line) =>
    transcript(
      JSON.stringify(of === undefined ? line : { ...line, of }).replaceAll(folder, 'DISK'),
    );
}

/** The result of `work`; the disks are gone then. An adapter that failed because they are full is not to blame: TempFolderError. */
export async function onDisks<T>(disks: Disks, work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    if (error instanceof DriverError) disks.checkRoom();
    throw error;
  } finally {
    disks.remove();
  }
}
