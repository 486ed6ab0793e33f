import { describe, expect, it } from 'vitest';
import { formatCommand, formatHeadline } from './drive-layout.js';

describe('the layout of drive reports', () => {
  it('quotes arguments with spaces or shell syntax', () => {
    expect(formatCommand(['node', 'my adapter.mjs', "$(it's)", ''])).toBe(
      `node "my adapter.mjs" '$(it'\\''s)' ""`,
    );
  });

  it("keeps the verdict's colour, and escapes the implementation's name", () => {
    expect(
      formatHeadline(
        { verdict: 'unsafe', implementation: { name: 'a\u001b[2J' }, summary: 'summary' },
        { paint: (verdict) => `\u001b[31m${verdict}\u001b[39m` },
      ),
    ).toBe('\u001b[31mUNSAFE\u001b[39m  a\\u001b[2J: summary');
  });
});
