import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { mayHaveUnusualNumber, parseExactJson, stringifyExactJson } from './exact-json.js';
import { isSameJson } from './objects.js';

const roundTrip = (json: string): string =>
  stringifyExactJson(structuredClone(parseExactJson(json)));

const numberTexts = fc.stringMatching(/^-?(0|[1-9]\d{0,24})(\.\d{1,20})?([eE][-+]?\d{1,3})?$/);

describe('exact JSON', () => {
  test.each([
    '9007199254740993',
    '[18446744073709551615,-9223372036854775808,1000000000000000000000]',
    '[1.0,-0,-0.0,1e400,1E-400,0.1000000000000000000001]',
    '{"__proto__":{"id":9007199254740993},"1.0":"9007199254740993"}',
    String.raw`["\\",1.0,"\"1.0","\\udfffnumber:1","\"\udfffnumber:1",{"\udfffnumber:1":2}]`,
  ])('writes %s as it was read', (json) => {
    expect(roundTrip(json)).toBe(json);
  });

  test('keeps any number next to any other data', async () => {
    await fc.assert(
      fc.property(numberTexts, fc.json(), (number, other) => {
        const json = `[${other},${number},"${number}"]`;
        expect(roundTrip(json)).toBe(json);
      }),
    );
  });

  test('the quick test passes over only numbers that JSON.parse keeps', async () => {
    await fc.assert(
      fc.property(numberTexts, (text) => {
        const isPlain = /^-?\d{1,9}$/.test(text) && JSON.stringify(JSON.parse(text)) === text;
        for (const json of [text, `[${text}]`, `[1,\t${text}]`, `{"a": ${text}}`])
          expect(mayHaveUnusualNumber(json), json).toBe(!isPlain);
      }),
      { examples: [['-0'], ['9007199254740993'], ['1e2'], ['999999999'], ['-1000000000']] },
    );
  });

  test("the quick test passes over a socket's addresses and data", () => {
    expect(mayHaveUnusualNumber('{"to":["127.0.0.1",80],"name":"0.1","data":"M2E1e="}')).toBe(
      false,
    );
  });

  test('the quick test tells a field within a string from one whose key has escapes', () => {
    expect(mayHaveUnusualNumber(JSON.stringify({ text: '{"sent":700.016}' }))).toBe(false);
    for (const key of ['a"', 'a\\', 'a\\"', '\\\\'])
      expect(mayHaveUnusualNumber(JSON.stringify({ [key]: 700.016 })), key).toBe(true);
  });

  test.each(['[9007199254740992]', '["9007199254740993"]'])(
    'a wide integer differs from %s',
    (json) => {
      expect(isSameJson(parseExactJson('[9007199254740993]'), parseExactJson(json))).toBe(false);
    },
  );

  test.each(['{1.0:2}', '[01.0]', '[1.]', '"1.0'])('refuses %s', (json) => {
    expect(() => parseExactJson(json)).toThrow(SyntaxError);
  });
});
