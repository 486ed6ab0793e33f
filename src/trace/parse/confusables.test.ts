import { expect, test } from 'vitest';
import { toPrintable, shortenWithDigest } from './show.js';

test.each([
  ['a blank that is no space', 'set x', 'set\u00a0x', 'set\u3000x', 'set\u2009x'],
  ['something invisible', 'x', 'x\u200b', 'x\ufe0f', 'x\u{e0001}', '\u2060x', 'x\u3164'],
  ['accents in one character and in two', 'Jos\u00e9', 'Jose\u0301'],
  ['letters of another script', 'xop', '\u0445\u043e\u0440', 'x\u043ep', 'x\u03bfp'],
  ['hyphens', 'a-b', 'a\u2011b', 'a\u2013b', 'a\u2212b'],
  ['a ligature', 'file', '\ufb01le'],
])('prints confusable texts differently: %s', (_, ...texts) => {
  const [baseline, ...lookalikes] = texts.map((text) => toPrintable(`got ${JSON.stringify(text)}`));
  expect(baseline).toBe(`got "${texts[0]}"`);
  for (const otherText of lookalikes)
    expect(otherText).toMatch(/^got "[\w\u00e9 ]*(\\u[0-9a-f]{4})+[\w\\]*"$/);
  expect(new Set([baseline, ...lookalikes]).size).toBe(texts.length);
});

test('shortens long values with the same start to different strings', () => {
  const [firstText, otherText] = ['a', 'b'].map((end) => shortenWithDigest('k'.repeat(100) + end));
  expect(firstText).toMatch(/^k{32}…#[0-9a-f]{6}$/);
  expect(firstText).not.toBe(otherText);
  expect(shortenWithDigest('k'.repeat(40))).toBe('k'.repeat(40));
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
])('leaves ordinary non-ASCII text unchanged: %s', (text) => {
  expect(toPrintable(text.normalize('NFC'))).toBe(text);
});
