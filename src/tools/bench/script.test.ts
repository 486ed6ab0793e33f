import { afterEach, expect, test, vi } from 'vitest';
import { missingPrograms } from './peers/tools.js';
import { exitOnWindows } from './script.js';

afterEach(() => vi.restoreAllMocks());

test('a script that needs Unix says so on Windows only', () => {
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  const exit = vi.spyOn(process, 'exit').mockReturnValue(undefined as never);
  for (const platform of ['linux', 'darwin', 'win32']) exitOnWindows(`On ${platform}`, platform);
  expect(write.mock.calls).toEqual([['On win32, so run this script on Linux or in WSL.\n']]);
  expect(exit.mock.calls).toEqual([[64]]);
});

test('a script finds an installed program by its name without a suffix', () => {
  expect(missingPrograms({ node: 'nodejs' })).toBeUndefined();
});
