import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { sampleSize } from '../testing/sample.js';
import { parseWithReferenceParser, storedLines } from '../testing/stored-lines.js';
import { FastPathReader } from './fast-path-reader.js';
import type { TraceContext } from './wire/validate.js';
import type { TraceEvent } from './wire/wire.js';

const utf8 = (text: string): Uint8Array => new TextEncoder().encode(text);

const corpus = storedLines();

/** Valid and invalid JSON members to insert into lines. */
const member = fc.constantFrom(
  '"at":"a1"',
  '"at":"p1"',
  '"at":"a9"',
  '"loc":"n1.log:7"',
  '"loc":"é\\\\n1.log:7"',
  '"loc":""',
  '"loc":7',
  '"kind":"accepted"',
  '"kind":"promise"',
  '"kind":"nack"',
  '"kind":"prepare"',
  '"kind":"decided"',
  '"kind":"applied"',
  '"kind":"returned"',
  '"kind":"failed"',
  '"applied":false',
  '"ballot":1',
  '"ballot":"7"',
  '"ballot":01',
  '"ballot":2147483648',
  `"ballot":"${'9'.repeat(129)}"`,
  '"ballot":-1',
  '"ballot":[1,"p1"]',
  '"slot":0',
  '"slot":"3"',
  '"slot":1.5',
  '"value":"x"',
  '"value":7',
  '"value":7.0',
  '"value":null',
  '"value":"\\u0041"',
  '"value":"é"',
  '"value":{"b":1}',
  '"value":{"b":[1,"x",{}],"a":{"c":[]}}',
  '"value":{"b":1,"b":1}',
  '"value":{"toString":1}',
  '"value":{"2":1,"1":2}',
  '"value":[1.5]',
  '"value":{"__proto__":{}}',
  '"value":[[[[[[[[[[1]]]]]]]]]]',
  '"votes":[]',
  '"votes":[{"ballot":1,"value":"x"}]',
  '"votes":[{"slot":0,"ballot":1,"value":"x"}]',
  '"votes":[{"ballot":1}]',
  '"votes":[{"ballot":1,"value":1,"value":2}]',
  '"of":"prepare"',
  '"of":"chosen"',
  '"from":1',
  '"floor":2',
  '"upto":3',
  '"quorum":["a1","a2"]',
  '"quorum":["a1","a1"]',
  '"quorum":[]',
  '"i":0',
  '"i":1e0',
  '"loc":"a.go:1"',
  '"op":""',
  '"op":"o1"',
  '"kind":"executed"',
  '"kind":"skipped"',
  '"ops":[]',
  '"ops":["o1","o1"]',
  '"ops":[""]',
  '"ops":[1]',
  '"ops":"o1"',
  '"result":{"a":[1]}',
  '"votes":[{"slot":0,"value":"x","chosen":true}]',
  '"x-a":1',
  '"__proto__":1',
  '"promised":[]',
  '"x-time":1767225600000000001',
  '"slot":null',
  '"votes":null',
);

/** Valid and invalid replacements for a member's value. */
const RAW_VALUES = [
  ...'null true false 0 0.0 -1 01 1 7 1.5 1e400 2147483648 1152921504606846977'.split(' '),
  ...String.raw`"" "7" "a1" "p1" "a9" "nack" "é" "\u00e9" "\"東京\"" "\x" "a`.split(' '),
  ...'[] [""] ["a1"] ["a1","a1"] [0,0] [1,"p1"] [1,"a9"] [1,] [1} {} {"b":0}'.split(' '),
  '{"b":1,"b":1}',
  '{"__proto__":1}',
  '{"id":1152921504606846977}',
  '[{"slot":9,"ballot":1,"value":"x"}]',
  `"${'9'.repeat(129)}"`,
];

/** Reads a line as TraceReader does, and returns the result of the fast path. */
function read(reader: FastPathReader, line: string, context: TraceContext): TraceEvent | null {
  const fastEvent = reader.read(utf8(`${line}\n`), 0, 2);
  const event = parseWithReferenceParser(line, context);
  if (fastEvent !== null) expect(fastEvent, line).toStrictEqual(event);
  else if (event !== null) reader.learn(line, 2, event);
  return fastEvent;
}

/** Returns true if the fast path reads the line once it has recurred. */
function train(reader: FastPathReader, line: string, context: TraceContext): boolean {
  for (let count = 0; count < 60; count++) if (read(reader, line, context) !== null) return true;
  return false;
}

const lineOf = (members: readonly string[]): string => `{${members.join(', ')}}`;

describe('fast-path reader', () => {
  const traces = corpus.filter(({ lines }) => lines.length > 0);

  it(
    'learns over 80% of the corpus lines and returns the same events as the full parser',
    { tags: 'long' },
    () => {
      const step = process.env.PAXCHECK_SLOW === undefined ? 10 : 1;
      const results = traces
        .filter((_, index) => index % step === 0)
        .flatMap(({ context, lines }) => {
          const reader = new FastPathReader();
          return lines.map((line) => train(reader, line, context));
        });
      expect(results.filter(Boolean).length).toBeGreaterThan(results.length * 0.8);
    },
  );

  it(
    'agrees with the full parser when any value of a learned line is replaced',
    { tags: 'long' },
    async () => {
      const numRuns = sampleSize(100, 2_000);
      let fastLineCount = 0;
      await fc.assert(
        fc.property(
          fc.nat(),
          fc.nat(),
          fc.array(member, { maxLength: 2 }),
          fc.boolean(),
          (traceIndex, lineIndex, addedMembers, hasCapitals) => {
            const { context, lines } = traces[traceIndex % traces.length]!;
            const members = Object.entries(JSON.parse(lines[lineIndex % lines.length]!) as object)
              .map(([key, value]) => `${JSON.stringify(key)}: ${JSON.stringify(value)}`)
              .concat(addedMembers)
              .map((text) =>
                hasCapitals ? text.replace(/^"[a-w]/, (start) => start.toUpperCase()) : text,
              );
            if (parseWithReferenceParser(lineOf(members), context) === null) return;
            const reader = new FastPathReader();
            for (const line of [...lines.slice(0, 4), lineOf(members)])
              train(reader, line, context);
            for (const changed of members)
              for (const rawValue of RAW_VALUES) {
                const line = lineOf(
                  members.map((text) =>
                    text === changed ? text.replace(/:.*/, `:${rawValue}`) : text,
                  ),
                );
                // The first reading may teach the reader the new value.
                read(reader, line, context);
                if (read(reader, line, context) !== null) fastLineCount++;
              }
          },
        ),
        { numRuns },
      );
      expect(fastLineCount).toBeGreaterThan(numRuns);
    },
  );

  it('leaves an unfinished line and invalid UTF-8 to the full parser', () => {
    const line = '{"at":"a1","kind":"accepted","ballot":1,"value":"é"}';
    const { context } = traces.find(
      (trace) => parseWithReferenceParser(line, trace.context) !== null,
    )!;
    const reader = new FastPathReader();
    expect(train(reader, line, context)).toBe(true);
    expect(reader.nextLineStart).toBe(utf8(line).length + 1);
    for (let end = 0; end <= line.length; end++)
      expect(reader.read(utf8(line.slice(0, end)), 0, 2)).toBeNull();
    expect(reader.read(Buffer.from(`${line}\n`, 'latin1'), 0, 2)).toBeNull();
  });
});
