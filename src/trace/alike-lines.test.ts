import fc from 'fast-check';
import { expect, it } from 'vitest';
import { readSlowly, storedLines } from '../corpus/stored-lines.js';
import { AlikeLines } from './alike-lines.js';
import { CountedLines } from './counted-lines.js';
import { validateHeader } from './wire/validate.js';
import type { TraceEvent } from './wire/wire.js';

const utf8 = (text: string): Uint8Array => new TextEncoder().encode(text);

const logs = storedLines().flatMap(({ context, lines }) => {
  const aboutSlots = lines.filter((line) => /"slot":\d+,"value"/.test(line));
  return context.header.profile === 'multi' &&
    context.header.order === 'total' &&
    aboutSlots.length > 1
    ? [{ context, lines: aboutSlots }]
    : [];
});
const ofNodes = logs.map(({ context: { header }, lines }) => ({
  context: validateHeader({ ...header, order: 'per-node' }, { file: 'log', line: 1 }),
  lines: lines.map((line) => line.replace(/(,"i":\d+)?\}$/, ',"i":0}')),
}));

/** Changes of a line, most of which leave it one. */
const change = fc.oneof(
  { weight: 12, arbitrary: fc.constant((line: string) => line) },
  {
    weight: 20,
    arbitrary: fc
      .nat(3)
      .map((slot) => (line: string) => line.replace(/"slot":\d+/, `"slot":${slot}`)),
  },
  {
    weight: 4,
    arbitrary: fc
      .constantFrom(
        '"x"',
        '"y"',
        '"é"',
        '"\\u0041"',
        '"a\\"b"',
        '7',
        '7.5',
        '{"b":[1,{}],"a":"x"}',
        '{"a":1,"a":1}',
        '{"slot":1,"value":"x"}',
        '{"__proto__":1}',
        'null',
        '[]',
      )
      .map((value) => (line: string) => line.replace(/"value":.*\}/, `"value":${value}}`)),
  },
  fc
    .constantFrom(
      '"i":0',
      '"loc":"a.go:1"',
      '"x-a":1',
      '"at":"a1"',
      '"slot":1',
      '"quorum":["a1","a2"]',
      '"value":1',
    )
    .map((member) => (line: string) => line.replace(/\}$/, `,${member}}`)),
  fc
    .constantFrom('"i":0', '"loc":"a.go:1"', '"x-a":1', '"slot":1')
    .map((member) => (line: string) => line.replace('{', `{${member},`)),
  fc
    .constantFrom(
      '"slot":01',
      '"slot":1.0',
      '"slot":1e0',
      '"slot":"1"',
      '"slot":-1',
      '"slot":2147483648',
      '"slot":9007199254740993',
      '"slot":{"slot":1}',
    )
    .map((slot) => (line: string) => line.replace(/"slot":\d+/, slot)),
  fc
    .constantFrom(' ', '\t')
    .map((space) => (line: string) => line.replaceAll(/([:,])(?=["\d[{])/g, `$1${space}`)),
  fc.constantFrom('\r', ' ', ',', '}').map((end) => (line: string) => line + end),
);

const early = (line: string): string =>
  line.replace(/,("i":\d+)\}$/, '}').replace(',', `,${/"i":\d+/.exec(line)?.[0] ?? '"i":3'},`);
/** Where its index stands, and what it is. */
const indexed = fc.oneof(
  {
    weight: 12,
    arbitrary: fc.nat(30).map((i) => (line: string) => line.replace(/"i":\d+/, `"i":${i}`)),
  },
  {
    weight: 12,
    arbitrary: fc.nat(30).map((i) => (line: string) => early(line).replace(/"i":\d+/, `"i":${i}`)),
  },
  fc
    .constantFrom('05', '-1', '1.5', '1e1', '"7"', '"07"', '99999999999', '3 ', ' 3')
    .map((i) => (line: string) => line.replace(/"i":\d+/, `"i":${i}`)),
  fc.constantFrom(
    (line: string) => `${early(line).slice(0, -1)},"i":3}`,
    (line: string) => line.replace(/,"i":\d+/, ''),
    (line: string) => line.replace(/"value":.*\}$/, '"value":{"a":1,"i":5}}'),
  ),
);

it.each([
  {
    of: 'in real order',
    all: logs,
    make: () => new AlikeLines<TraceEvent>(),
    indexed: fc.constant((line: string) => line),
  },
  { of: 'of single nodes', all: ofNodes, make: () => new CountedLines<TraceEvent>(), indexed },
])(
  'makes of lines $of what reading them makes, and takes none that is refused (lines of the corpus with other slots and values, members added, changed and left out)',
  ({ all, make, indexed: changedIndex }) => {
    let [taken, repeated] = [0, 0];
    fc.assert(
      fc.property(
        fc.nat(),
        fc.array(fc.tuple(fc.nat(), change, changedIndex), { minLength: 5, maxLength: 60 }),
        (which, changes) => {
          const { context, lines } = all[which % all.length]!;
          const alike = make();
          const texts = changes.map(([at, changed, counted]) =>
            counted(changed(lines[at % Math.min(3, lines.length)]!)),
          );
          const bytes = utf8(texts.map((text) => `${text}\n`).join(''));
          let start = 0;
          for (const text of texts) {
            const expected = readSlowly(text, context);
            const next = start + utf8(text).length + 1;
            const said = alike.read(bytes, start);
            if (said !== undefined) {
              taken++;
              repeated += Number(alike.isKnown);
              expect({
                ...said,
                slot: alike.slot,
                value: alike.said,
                ...(alike instanceof CountedLines && { i: alike.index }),
              }).toEqual(expected);
              expect(alike.next).toBe(next);
              alike.keep();
            } else if (expected !== null) alike.learn(bytes, start, expected, () => expected);
            start = next;
          }
        },
      ),
      { numRuns: process.env.PAXCHECK_SLOW === undefined ? 2_000 : 50_000 },
    );
    expect(Math.min(taken, repeated)).toBeGreaterThan(1_000);
  },
);
