import fc from 'fast-check';
import { expect, it } from 'vitest';
import { parseWithReferenceParser, storedLines } from '../testing/stored-lines.js';
import { LineCache } from './line-cache.js';
import { IndexedLineCache } from './indexed-line-cache.js';
import { validateHeader } from './wire/validate.js';
import type { TraceEvent } from './wire/wire.js';

const utf8 = (text: string): Uint8Array => new TextEncoder().encode(text);

const totalOrderTraces = storedLines().flatMap(({ context, lines }) => {
  const slotLines = lines.filter((line) => /"slot":\d+,"value"/.test(line));
  return context.header.profile === 'multi' &&
    context.header.order === 'total' &&
    slotLines.length > 1
    ? [{ context, lines: slotLines }]
    : [];
});
const perNodeTraces = totalOrderTraces.map(({ context: { header }, lines }) => ({
  context: validateHeader({ ...header, order: 'per-node' }, { file: 'log', line: 1 }),
  lines: lines.map((line) => line.replace(/(,"i":\d+)?\}$/, ',"i":0}')),
}));

/** Random edits of a line. Most of them leave the line valid. */
const lineEdit = fc.oneof(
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

const moveIndexToFront = (line: string): string =>
  line.replace(/,("i":\d+)\}$/, '}').replace(',', `,${/"i":\d+/.exec(line)?.[0] ?? '"i":3'},`);
/** Random edits of the position and the value of a line's event index. */
const indexEdit = fc.oneof(
  {
    weight: 12,
    arbitrary: fc.nat(30).map((i) => (line: string) => line.replace(/"i":\d+/, `"i":${i}`)),
  },
  {
    weight: 12,
    arbitrary: fc
      .nat(30)
      .map((i) => (line: string) => moveIndexToFront(line).replace(/"i":\d+/, `"i":${i}`)),
  },
  fc
    .constantFrom('05', '-1', '1.5', '1e1', '"7"', '"07"', '99999999999', '3 ', ' 3')
    .map((i) => (line: string) => line.replace(/"i":\d+/, `"i":${i}`)),
  fc.constantFrom(
    (line: string) => `${moveIndexToFront(line).slice(0, -1)},"i":3}`,
    (line: string) => line.replace(/,"i":\d+/, ''),
    (line: string) => line.replace(/"value":.*\}$/, '"value":{"a":1,"i":5}}'),
  ),
);

it.each([
  {
    of: 'in real order',
    all: totalOrderTraces,
    make: () => new LineCache<TraceEvent>(),
    indexed: fc.constant((line: string) => line),
  },
  {
    of: 'of single nodes',
    all: perNodeTraces,
    make: () => new IndexedLineCache<TraceEvent>(),
    indexed: indexEdit,
  },
])(
  'agrees with the full parser on mutated corpus lines $of, and accepts no invalid line',
  ({ all: traces, make: createCache, indexed: indexEdits }) => {
    let [acceptedLines, cacheHits] = [0, 0];
    fc.assert(
      fc.property(
        fc.nat(),
        fc.array(fc.tuple(fc.nat(), lineEdit, indexEdits), { minLength: 5, maxLength: 60 }),
        (traceIndex, edits) => {
          const { context, lines } = traces[traceIndex % traces.length]!;
          const cache = createCache();
          const texts = edits.map(([lineIndex, editLine, editIndex]) =>
            editIndex(editLine(lines[lineIndex % Math.min(3, lines.length)]!)),
          );
          const bytes = utf8(texts.map((text) => `${text}\n`).join(''));
          let start = 0;
          for (const text of texts) {
            const expected = parseWithReferenceParser(text, context);
            const nextLineStart = start + utf8(text).length + 1;
            const prefixEvent = cache.read(bytes, start);
            if (prefixEvent !== undefined) {
              acceptedLines++;
              cacheHits += Number(cache.isCacheHit);
              expect({
                ...prefixEvent,
                slot: cache.slot,
                value: cache.value,
                ...(cache instanceof IndexedLineCache && { i: cache.index }),
              }).toEqual(expected);
              expect(cache.nextLineStart).toBe(nextLineStart);
              cache.cacheSuffix();
            } else if (expected !== null) cache.cachePrefix(bytes, start, expected, () => expected);
            start = nextLineStart;
          }
        },
      ),
      { numRuns: { '1': 10_000, all: 50_000 }[process.env.PAXCHECK_SLOW ?? ''] ?? 2_000 },
    );
    expect(Math.min(acceptedLines, cacheHits)).toBeGreaterThan(1_000);
  },
);
