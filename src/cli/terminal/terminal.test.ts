import { expect, test } from 'vitest';
import { escapeUnpainted } from './terminal.js';

test("only a terminal gets escapes, and only those of the report's own colours", () => {
  const painted = '\x1b[1m\x1b[31mUNSAFE\x1b[39m\x1b[22m \x1b[1mNext steps\x1b[22m';
  expect(escapeUnpainted(`${painted}\x1b[31m\u202e`, true)).toBe(`${painted}\\u001b[31m\\u202e`);
  expect(escapeUnpainted(painted, false)).not.toContain('\x1b');
});
