import { expect, test } from 'vitest';
import { printable, shorten } from './show.js';

test.each([
  ['a blank that is no space', 'set x', 'set\u00a0x', 'set\u3000x', 'set\u2009x'],
  ['something invisible', 'x', 'x\u200b', 'x\ufe0f', 'x\u{e0001}', '\u2060x', 'x\u3164'],
  ['accents in one character and in two', 'Jos\u00e9', 'Jose\u0301'],
  ['letters of another script', 'xop', '\u0445\u043e\u0440', 'x\u043ep', 'x\u03bfp'],
  ['hyphens', 'a-b', 'a\u2011b', 'a\u2013b', 'a\u2212b'],
  ['a ligature', 'file', '\ufb01le'],
])('told apart: %s', (_, ...texts) => {
  const [plain, ...others] = texts.map((text) => printable(`got ${JSON.stringify(text)}`));
  expect(plain).toBe(`got "${texts[0]}"`);
  for (const other of others) expect(other).toMatch(/^got "[\w\u00e9 ]*(\\u[0-9a-f]{4})+[\w\\]*"$/);
  expect(new Set([plain, ...others]).size).toBe(texts.length);
});

test('long values that begin alike are told apart', () => {
  const [one, other] = ['a', 'b'].map((end) => shorten('k'.repeat(100) + end));
  expect(one).toMatch(/^k{32}…#[0-9a-f]{6}$/);
  expect(one).not.toBe(other);
  expect(shorten('k'.repeat(40))).toBe('k'.repeat(40));
});

test.each([
  'Müller',
  'Привет, мир',
  'а он и она с ним',
  'Ελλάδα',
  '東京',
  'हिन्दी',
  'ภาษาไทย',
  'Tiếng Việt',
  'עברית',
  '\u{1f600}',
  '… ⇒',
])('as it is: %s', (text) => {
  expect(printable(text.normalize('NFC'))).toBe(text);
});
