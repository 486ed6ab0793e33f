import { expect, test } from 'vitest';
import { processTreeIn } from './windows-processes.js';

const LISTING = 'ParentProcessId  ProcessId\r\n40  56\r\n8   40\r\n40  12\r\n8   60\r\n12  64\r\n';

test.each(['latin1', 'utf16le'] as const)(
  'finds descendants, but neither siblings nor the orphan of a reused id (%s)',
  (encoding) => {
    expect(processTreeIn(Buffer.from(LISTING, encoding).toString('latin1'), 40)).toEqual([
      40, 12, 64,
    ]);
  },
);

test('finds nothing below a process that has ended', () => {
  expect(processTreeIn(LISTING, 8)).toEqual([]);
});
