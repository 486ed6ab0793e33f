import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { parseBenchOptions } from './options.js';
import { TempDirs } from './peers/files.js';
import { readResults } from './results.js';

const tempDirs = new TempDirs();
beforeAll(() => void vi.spyOn(process.stderr, 'write').mockReturnValue(true));
afterAll(() => {
  vi.restoreAllMocks();
  tempDirs.removeAll();
});

describe('benchmark options', () => {
  it('default to three runs, or one with --quick', () => {
    expect(
      [[], ['--quick'], ['--quick', '--runs', '5']].map((args) => parseBenchOptions(args).runs),
    ).toEqual([3, 1, 5]);
  });

  it.each([
    ['--runs', '0'],
    ['--runs', 'x'],
    ['--only', 'some'],
    ['--against', 'no-such-file'],
    ['--json', 'no-such-folder/x.json'],
    ['--no-such-option'],
    ['what'],
  ])('%s %s is rejected', (...args) => {
    expect(() => parseBenchOptions(args)).toThrow(expect.objectContaining({ exitCode: 1 }));
  });

  it.each([
    ['not JSON', '{'],
    ['another format', '{"format":"itf"}'],
    ['another version', '{"format":"paxcheck-bench","version":2}'],
    ['null', 'null'],
  ])('--against rejects a file that is %s', (_description, text) => {
    const file = join(tempDirs.newFolder(), 'old.json');
    writeFileSync(file, text);
    expect(() => readResults(file)).toThrow(expect.objectContaining({ name: 'ResultsError' }));
  });
});
