import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  rmSync,
  rmdirSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, test, vi } from 'vitest';
import { TempFolderError } from '../../base/temp-error.js';
import { DriverError } from '../adapter/error.js';
import { onDisks } from './setup.js';
import { namedDisks, temporaryDisks } from '../adapter/temp-folder.js';

describe('disks', () => {
  test.each<[string, (disk: string, kept: string) => void]>([
    ['nothing', () => undefined],
    ['a file', (disk) => writeFileSync(join(disk, 'state'), '1')],
    ['folders', (disk) => mkdirSync(join(disk, 'a', 'b'), { recursive: true })],
    ['a link to a folder', (disk, kept) => symlinkSync(kept, join(disk, 'link'))],
    ['nothing, and is gone', (disk) => rmdirSync(disk)],
    [
      'nothing, and is a file',
      (disk) => {
        rmdirSync(disk);
        writeFileSync(disk, '');
      },
    ],
    [
      'nothing, and is a link to a folder',
      (disk, kept) => {
        rmdirSync(disk);
        symlinkSync(kept, disk);
      },
    ],
  ])('a disk that holds %s is removed for the next one, and nothing outside of it', (_, fill) => {
    const kept = mkdtempSync(join(tmpdir(), 'disks-test-'));
    writeFileSync(join(kept, 'mine'), '');
    const disks = temporaryDisks();
    try {
      const first = disks.next();
      fill(first, kept);
      const second = disks.next();
      expect(readdirSync(disks.root)).toEqual([second.slice(disks.root.length + 1)]);
      expect(readdirSync(second)).toEqual([]);
      expect(readdirSync(kept)).toEqual(['mine']);
    } finally {
      disks.remove();
      rmSync(kept, { recursive: true });
    }
    expect(existsSync(disks.root)).toBe(false);
  });

  test.each([
    ['missing/below', /missing\/below: it does not exist/],
    ['file', /file: it is no folder/],
  ])('TMPDIR %s: what is wrong is told, and what to do', (name, message) => {
    const place = mkdtempSync(join(tmpdir(), 'disks-test-'));
    writeFileSync(join(place, 'file'), '');
    vi.stubEnv('TMPDIR', join(place, name));
    try {
      expect(() => temporaryDisks()).toThrow(
        expect.objectContaining({
          name: 'TempFolderError',
          message: expect.stringMatching(message),
          hint: expect.stringContaining('TMPDIR'),
          isFull: false,
        }),
      );
    } finally {
      vi.unstubAllEnvs();
      rmSync(place, { recursive: true });
    }
  });

  test('an adapter that fails on a full disk is not to blame', async () => {
    const removed = vi.fn();
    const disks = (checkRoom: () => void) => ({ ...namedDisks(), checkRoom, remove: removed });
    const failing = (): Promise<never> =>
      Promise.reject(new DriverError('ADAPTER_EXITED', 'it ended'));
    const full = new TempFolderError('/tmp', 'ENOSPC');
    await expect(
      onDisks(
        disks(() => {
          throw full;
        }),
        failing,
      ),
    ).rejects.toBe(full);
    await expect(
      onDisks(
        disks(() => undefined),
        failing,
      ),
    ).rejects.toMatchObject({ code: 'ADAPTER_EXITED' });
    expect(removed).toHaveBeenCalledTimes(2);
    expect(full).toMatchObject({
      isFull: true,
      message: 'temporary files cannot be written in /tmp: it is full',
    });
  });
});
