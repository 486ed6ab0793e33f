import { describe, expect, it } from 'vitest';
import {
  formatCommand,
  protectSeparators,
  pythonName,
  quoteArgument,
  tempVariableName,
} from './shell.js';

describe('quoting a shell argument', () => {
  it('quotes arguments with spaces or shell syntax', () => {
    expect(formatCommand(['node', 'my adapter.mjs', "$(it's)", ''])).toBe(
      process.platform === 'win32'
        ? `node "my adapter.mjs" "$(it's)" ""`
        : `node "my adapter.mjs" '$(it'\\''s)' ""`,
    );
  });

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
    ['my logs\\', String.raw`"my logs\\"`],
    [String.raw`a\"b`, String.raw`"a\\""b"`],
    ['50%', '"50%"'],
    ['a%20b%20c', '"a%20b%20c"'],
    ['a%OS%b', '"a"%"OS"%"b"'],
    ['@args', '"@args"'],
    ['-Da.b', '"-Da.b"'],
    ['a "b"', '"a ""b"""'],
  ])('writes %j as %s on Windows', (text, quoted) => {
    expect(quoteArgument(text, 'win32')).toBe(quoted);
  });
});

it.each([
  ['darwin', 'python3', 'TMPDIR'],
  ['win32', 'python', 'TEMP'],
])('advice on %s names %s and %s', (platform, python, variable) => {
  expect([pythonName(platform), tempVariableName(platform)]).toEqual([python, variable]);
});

it.each([
  ['drive -- java -cp .', 'win32', 'drive "--" java -cp .'],
  ['drive -- java -cp .', 'linux', 'drive -- java -cp .'],
  ['--seed 1 -- python my-node.py', 'win32', '--seed 1 -- python my-node.py'],
  ['"a -- b" -v', 'win32', '"a -- b" -v'],
])('writes the separator of %s on %s as in %s', (line, platform, expected) => {
  expect(protectSeparators(line, platform)).toBe(expected);
});
