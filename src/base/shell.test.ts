import { describe, expect, it } from 'vitest';
import { quoteArgument } from './shell.js';

describe('quoting a shell argument', () => {
  it.each([
    ['logs/n1.ndjson', 'logs/n1.ndjson'],
    ['', '""'],
    ["Bob's logs", `"Bob's logs"`],
    ["$(it's)", String.raw`'$(it'\''s)'`],
    [String.raw`a\b`, String.raw`'a\b'`],
  ])('writes %j as %s for a POSIX shell', (text, quoted) => {
    expect(quoteArgument(text, 'linux')).toBe(quoted);
  });

  it.each([
    [String.raw`C:\logs\n1.ndjson`, String.raw`C:\logs\n1.ndjson`],
    [String.raw`C:\my logs`, String.raw`"C:\my logs"`],
    ['a "b"', '"a ""b"""'],
  ])('writes %j as %s on Windows', (text, quoted) => {
    expect(quoteArgument(text, 'win32')).toBe(quoted);
  });
});
