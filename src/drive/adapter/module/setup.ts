/** Sets up the data folders and transcript recording that every kind of `drive` run needs. */

import { stringifyExactJson } from '../../../base/exact-json.js';
import type { Connection, TranscriptRecorder } from '../connection.js';
import { type DriverOptions, AdapterProcess } from '../driver.js';
import { DriverError } from '../error.js';
import { type Disks, createNameOnlyDisks, createTemporaryDisks } from '../temp-folder.js';
import { type NodeModule, LocalConnection } from './module.js';

export const createDisksFor = ({
  capabilities,
  disks,
}: Pick<NodeModule, 'capabilities' | 'disks'>): Disks =>
  capabilities?.crash === true && disks !== 'names'
    ? createTemporaryDisks()
    : createNameOnlyDisks();

/** Options with a callback that receives every command and answer as a line of NDJSON. */
export interface TranscriptOptions {
  readonly transcript?: (line: string) => void;
}

/**
 * Creates a recorder that writes the transcript, if one is wanted. It replaces the path of the temporary root folder
 * with `DISK`, so that the text does not depend on the machine. `nodeId` names the node that the
 * adapter process hosts.
 */
export function createRecorder(
  { transcript }: TranscriptOptions,
  { root }: Disks,
  nodeId?: string,
): TranscriptRecorder | undefined {
  if (transcript === undefined) return undefined;
  const folder = JSON.stringify(root).slice(1, -1);
  return (line) =>
    transcript(
      stringifyExactJson(nodeId === undefined ? line : { ...line, of: nodeId }).replaceAll(
        folder,
        'DISK',
      ),
    );
}

/**
 * Runs `work`, then removes the temporary data folders. If the adapter failed while the file system
 * is full, throws TempFolderError instead of the DriverError.
 */
export async function withDisks<T>(disks: Disks, work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    if (error instanceof DriverError) disks.checkFreeSpace();
    throw error;
  } finally {
    disks.remove();
  }
}

/** A connection to an implementation under test, not yet started, and the disks for its nodes. */
export interface DriveTarget {
  readonly connection: Connection;
  readonly disks: Disks;
}

/** Runs `work`, then closes the target's connection and removes its folders. */
export const withTarget = <T>(
  { connection, disks }: DriveTarget,
  work: () => Promise<T>,
): Promise<T> => withDisks(disks, () => work().finally(() => connection.close()));

/** Creates the target for an adapter command, for use with `withTarget`. */
export function createCommandTarget(
  command: readonly string[],
  options: TranscriptOptions & Omit<DriverOptions, 'record'>,
): DriveTarget {
  const disks = createTemporaryDisks();
  return {
    connection: new AdapterProcess(command, { ...options, record: createRecorder(options, disks) }),
    disks,
  };
}

/** Creates the target for a module in this process, for use with `withTarget`. */
export function createModuleTarget(
  module: NodeModule,
  name: string,
  options: TranscriptOptions,
): DriveTarget {
  const disks = createDisksFor(module);
  return { connection: new LocalConnection(module, name, createRecorder(options, disks)), disks };
}
