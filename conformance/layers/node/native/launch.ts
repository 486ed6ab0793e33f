/** Starts a Linux executable as a process of the running node. ../../README.md says how that works. */

import { relative } from 'node:path';
import { limit } from '../failures.js';
import { FILE_CALLS } from './calls/files.js';
import { IO_CALLS } from './calls/io.js';
import { MEMORY_CALLS } from './calls/memory.js';
import { PATH_CALLS } from './calls/paths.js';
import { POLLING_CALLS } from './calls/polling.js';
import { SIGNAL_CALLS } from './calls/signals.js';
import { SOCKET_OPTION_CALLS } from './calls/socket-options.js';
import { SOCKET_CALLS } from './calls/sockets.js';
import { SYSTEM_CALLS } from './calls/system.js';
import { THREAD_CALLS } from './calls/threads.js';
import { TIME_CALLS } from './calls/time.js';
import { isElf, readMagic } from './elf.js';
import { type Ending, type Launch, Process } from './process.js';

/** A call that is missing here ends the test without blame. */
const CALLS = new Map(
  [
    FILE_CALLS,
    IO_CALLS,
    MEMORY_CALLS,
    PATH_CALLS,
    POLLING_CALLS,
    SIGNAL_CALLS,
    SOCKET_CALLS,
    SOCKET_OPTION_CALLS,
    SYSTEM_CALLS,
    THREAD_CALLS,
    TIME_CALLS,
  ].flatMap((calls) => Object.entries(calls)),
);

/** A script without a known extension is JavaScript only if its first line says so. */
const isForeignScript = (path: string): boolean =>
  !/\.[cm]?[jt]sx?$/.test(path) && /^#!(?!.*\b(node|tsx|bun|deno)\b)/.test(readMagic(path));

export const isForKernel = (path: string): boolean => isElf(path) || isForeignScript(path);

/** Resolves once the process has ended, unless its node crashes first. */
export function launchNative(launch: Launch): Promise<Ending> {
  const name = relative('', launch.path);
  if (isForeignScript(launch.path))
    throw limit(`the script ${name}. Give the path of the executable that it starts`);
  if (!isElf(launch.path))
    throw limit(`${name}, which is missing or no Linux executable. Build it, and give its path`);
  return new Process(launch, CALLS).ending.promise;
}
