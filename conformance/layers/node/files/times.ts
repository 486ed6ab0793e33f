/** The times of a node's own files, on its clock. By the real one, no lock file would ever grow stale. */

import type { BigIntStats, Stats } from 'node:fs';
import { dirname } from 'node:path';
import type { FileOperation } from '../../../../src/trace/wire/wire.js';
import { EPOCH_MS, instantAt, peekTime } from '../runtime/clock.js';
import { perMachine } from '../start.js';

const NANOS_PER_MS = 1_000_000n;

type Times = Record<'atime' | 'mtime' | 'ctime' | 'birthtime', number>;

const allAt = (ms: number): Times => ({ atime: ms, mtime: ms, ctime: ms, birthtime: ms });

const known = perMachine(() => new Map<string, Times>());

const timesOf = (path: string): Times => known().get(path) ?? allAt(EPOCH_MS);

export function setTimes(path: string, times: Partial<Times>): void {
  known().set(path, { ...timesOf(path), ctime: peekTime(), ...times });
}

export function noteChange(kind: FileOperation['do'], path: string): void {
  const mtime = peekTime();
  if (kind === 'create' || kind === 'mkdir') known().set(path, allAt(mtime));
  if (kind === 'write' || kind === 'truncate') setTimes(path, { mtime });
  else if (kind !== 'sync') setTimes(dirname(path), { mtime });
}

/** Follows the files at or below a path through a rename. */
export function moveTimes(from: string, to: string): void {
  const moved = [...known()].filter(([path]) => `${path}/`.startsWith(`${from}/`));
  for (const [path, times] of moved) {
    known().delete(path);
    known().set(to + path.slice(from.length), times);
  }
  noteChange('rename', to);
}

export function withOwnTimes(path: string, status: Stats | BigIntStats): Stats | BigIntStats {
  for (const [name, ms] of Object.entries(timesOf(path))) {
    const wholeMs = BigInt(Math.floor(ms));
    const fields =
      typeof status.size === 'bigint'
        ? { [`${name}Ms`]: wholeMs, [`${name}Ns`]: wholeMs * NANOS_PER_MS }
        : { [`${name}Ms`]: ms };
    Object.assign(status, fields);
    // Node's own getter would add the real nanoseconds.
    Object.defineProperty(status, `${name}Instant`, { get: () => instantAt(Number(wholeMs)) });
  }
  return status;
}
