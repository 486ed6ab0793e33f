import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { parseWithReferenceParser, storedLines } from '../testing/stored-lines.js';
import { FastPathReader } from './fast-path-reader.js';
import type { TraceEvent } from './wire/wire.js';

const utf8 = (text: string): Uint8Array => new TextEncoder().encode(text);

const corpus = storedLines();

/** Valid and invalid JSON members to insert into lines. */
const member = fc.constantFrom(
  '"at":"a1"',
  '"at":"p1"',
  '"at":"a9"',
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
);
const space = fc.constantFrom('', '', '', '', ' ', ' ', '\t');

describe('fast-path reader', () => {
  it('accepts over 90% of the corpus lines and returns the same events as the full parser', () => {
    let acceptedLines = 0;
    let supportedLines = 0;
    for (const { context, lines } of corpus) {
      const reader = new FastPathReader(context);
      for (const line of lines) {
        const event = reader.read(utf8(`${line}\n`), 0);
        // Count only lines of these three profiles, because the fast path supports no others.
        if (['synod', 'multi', 'register'].includes(context.header.profile)) supportedLines++;
        if (event === null) continue;
        acceptedLines++;
        expect(event).toEqual(parseWithReferenceParser(line, context));
        expect(reader.nextLineStart).toBe(utf8(line).length + 1);
      }
    }
    expect(acceptedLines).toBeGreaterThan(supportedLines * 0.9);
  });

  it('agrees with the full parser on lines with members removed, changed, added or reordered', () => {
    let [acceptedLines, rejectedLines] = [0, 0];
    const change = fc.record({
      at: fc.nat(),
      out: fc.boolean(),
      member: fc.option(member, { nil: undefined }),
    });
    fc.assert(
      fc.property(
        fc.nat(),
        fc.nat(),
        fc.array(change, { maxLength: 2 }),
        fc.nat(),
        space,
        space,
        fc.constantFrom('', '', '', '', '\r', ' ', ','),
        (traceIndex, lineIndex, changes, rotation, leadingSpace, trailingSpace, end) => {
          const { context, lines } = corpus[traceIndex % corpus.length]!;
          const members = Object.entries(
            JSON.parse(lines[lineIndex % Math.max(1, lines.length)] ?? '{}') as object,
          ).map(([key, value]) => `${JSON.stringify(key)}:${JSON.stringify(value)}`);
          for (const { at, out, member: addedMember } of changes)
            members.splice(
              at % (members.length + 1),
              out ? 1 : 0,
              ...(addedMember === undefined ? [] : [addedMember]),
            );
          const rotatedMembers = [
            ...members.slice(rotation % (members.length + 1)),
            ...members.slice(0, rotation % (members.length + 1)),
          ];
          const line = `{${rotatedMembers.map((text) => `${leadingSpace}${text}${trailingSpace}`).join(',')}}${end}`;
          const reader = new FastPathReader(context);
          const expected = parseWithReferenceParser(line, context);
          const otherLine = utf8(`${lines[(lineIndex + 1) % Math.max(1, lines.length)]}\n`);
          // Read the line again once its prefix is cached, with another line in between.
          const readEvent = (): TraceEvent | null => (
            reader.read(otherLine, 0),
            reader.read(utf8(`${line}\n`), 0)
          );
          for (const event of [
            reader.read(utf8(`${line}\n`), 0),
            readEvent(),
            readEvent(),
            readEvent(),
          ]) {
            if (event === null) rejectedLines++;
            else {
              acceptedLines++;
              expect(event).toEqual(expected);
            }
          }
        },
      ),
      { numRuns: process.env.PAXCHECK_SLOW === undefined ? 2_000 : 50_000 },
    );
    expect(Math.min(acceptedLines, rejectedLines)).toBeGreaterThan(250);
  });

  it('returns null for a line that does not end within the buffer', () => {
    const { context, lines } = corpus.find((trace) => trace.lines.length > 0)!;
    const bytes = utf8(lines[0]!);
    for (let end = 0; end <= bytes.length; end++)
      expect(new FastPathReader(context).read(bytes.subarray(0, end), 0)).toBeNull();
  });
});
