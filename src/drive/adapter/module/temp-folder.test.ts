import { execFileSync } from 'node:child_process';
import {
  chmodSync,
  existsSync,
  mkdirSync,
  readdirSync,
  rmdirSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test, vi } from 'vitest';
import { tempVariableName } from '../../../base/shell.js';
import { TempFolderError } from '../../../base/temp-error.js';
import { temporaryFolder } from '../../../testing/temporary-folder.js';
import { DriverError } from '../error.js';
import { createNameOnlyDisks, createTemporaryDisks } from '../temp-folder.js';
import { withDisks } from './setup.js';

type FillDisk = (disk: string, outsideFolder: string) => void;

function expectRemoval(fillDisk: FillDisk): void {
  const outsideFolder = temporaryFolder();
  writeFileSync(join(outsideFolder, 'mine'), '');
  const disks = createTemporaryDisks();
  try {
    const firstDisk = disks.next();
    fillDisk(firstDisk, outsideFolder);
    const secondDisk = disks.next();
    expect(readdirSync(disks.root)).toEqual([secondDisk.slice(disks.root.length + 1)]);
    expect(readdirSync(secondDisk)).toEqual([]);
    expect(readdirSync(outsideFolder)).toEqual(['mine']);
  } finally {
    disks.remove();
  }
  expect(existsSync(disks.root)).toBe(false);
}

describe('temporary disks', () => {
  test(
    'copies the files of a disk that also holds a named pipe',
    { tags: 'needs-unix-tools' },
    () => {
      const disks = createTemporaryDisks();
      try {
        const disk = disks.next();
        writeFileSync(join(disk, 'state'), '1');
        execFileSync('mkfifo', [join(disk, 'control')]);
        expect(readdirSync(disks.nextFromCopy(disks.saveCopy(false)))).toEqual(['state']);
      } finally {
        disks.remove();
      }
    },
  );

  test.each<[string, FillDisk]>([
    ['nothing', () => undefined],
    ['a file', (disk) => writeFileSync(join(disk, 'state'), '1')],
    ['folders', (disk) => mkdirSync(join(disk, 'a', 'b'), { recursive: true })],
    [
      'a read-only folder',
      (disk) => {
        mkdirSync(join(disk, 'a', 'b'), { recursive: true });
        chmodSync(join(disk, 'a'), 0o500);
      },
    ],
    ['nothing, and is gone', (disk) => rmdirSync(disk)],
    [
      'nothing, and is a file',
      (disk) => {
        rmdirSync(disk);
        writeFileSync(disk, '');
      },
    ],
  ])(
    'removes a disk that holds %s when the next one is created, and nothing outside it',
    (_, fillDisk) => expectRemoval(fillDisk),
  );

  test.each<[string, FillDisk]>([
    ['a link to a folder', (disk, outsideFolder) => symlinkSync(outsideFolder, join(disk, 'link'))],
    [
      'nothing, and is a link to a folder',
      (disk, outsideFolder) => {
        rmdirSync(disk);
        symlinkSync(outsideFolder, disk);
      },
    ],
  ])(
    'removes a disk that holds %s, but not that folder',
    { tags: 'needs-symlinks' },
    (_, fillDisk) => expectRemoval(fillDisk),
  );

  test('removes the folders of nodes, whether or not they were used', () => {
    const disks = createTemporaryDisks();
    try {
      for (const isUsed of [false, true, false, true]) {
        const disk = disks.next(['n1', 'n2']);
        expect(readdirSync(disks.root, { recursive: true })).toHaveLength(3);
        if (isUsed) writeFileSync(join(disk, 'n2', 'state'), '1');
      }
    } finally {
      disks.remove();
    }
  });

  test.each([
    ['missing/below', /missing[\\/]below: the folder does not exist/],
    // Windows has one error code for both cases.
    [
      'file',
      process.platform === 'win32'
        ? /file: the folder does not exist/
        : /file: the path is not a folder/,
    ],
  ])('reports the problem and a hint if the temporary folder is %s', (name, message) => {
    const parentFolder = temporaryFolder();
    writeFileSync(join(parentFolder, 'file'), '');
    vi.stubEnv(tempVariableName(), join(parentFolder, name));
    try {
      expect(() => createTemporaryDisks()).toThrow(
        expect.objectContaining({
          name: 'TempFolderError',
          message: expect.stringMatching(message),
          hint: expect.stringContaining(tempVariableName()),
          isFull: false,
        }),
      );
    } finally {
      vi.unstubAllEnvs();
    }
  });

  test('reports a full file system instead of the adapter failure that it caused', async () => {
    const removeSpy = vi.fn();
    const disks = (checkFreeSpace: () => void) => ({
      ...createNameOnlyDisks(),
      checkFreeSpace,
      remove: removeSpy,
    });
    const failingWork = (): Promise<never> =>
      Promise.reject(new DriverError('ADAPTER_EXITED', 'it ended'));
    const diskFullError = new TempFolderError('/tmp', 'ENOSPC');
    await expect(
      withDisks(
        disks(() => {
          throw diskFullError;
        }),
        failingWork,
      ),
    ).rejects.toBe(diskFullError);
    await expect(
      withDisks(
        disks(() => undefined),
        failingWork,
      ),
    ).rejects.toMatchObject({ code: 'ADAPTER_EXITED' });
    expect(removeSpy).toHaveBeenCalledTimes(2);
    expect(diskFullError).toMatchObject({
      isFull: true,
      message: 'Temporary files cannot be written in /tmp: the disk is full',
    });
  });
});

test('two tests of one module get different disk names', () => {
  expect(createNameOnlyDisks().next()).not.toBe(createNameOnlyDisks().next());
});
