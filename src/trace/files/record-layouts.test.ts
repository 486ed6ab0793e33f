import * as fc from 'fast-check';
import { describe, expect, it, vi } from 'vitest';
import { sampleSize } from '../../testing/sample.js';
import { LineLayouts } from '../line-layouts.js';
import { EmbeddedTraceFilter } from './embedded-trace-filter.js';
import { TraceLineFinder } from './trace-line-finder.js';

const HEADER = '{"format":"paxos-trace","version":"1.0","nodes":[{"id":"a1"}]}';
const MEMBERS = String.raw`"at":"a1","kind":"accepted","ballot":1,"value":{"set":"é \"東京\" \u00e9"}`;
const EVENT = `{${MEMBERS}}`;

const LINES = {
  'shared fields': `{"level":"info","ts":1767225600.25,${MEMBERS},"ops":["a"],"user":{"id":7}}`,
  'a time under any name': `{"When":1767225600000000001,${MEMBERS},"votes":null}`,
  'a nested event': `{"level": "info", "span": {"id": 1}, "tags": ["a"], "event": ${EVENT}}`,
  'a message': JSON.stringify({ level: 30, host: 'h', msg: `sent ${EVENT}` }),
  'a coloured prefix': `\x1b[2m12:00:00\x1b[0m INFO [worker-1] ${EVENT}`,
  logfmt: `time="12:00:00" msg=${JSON.stringify(EVENT)} user=7`,
  Docker: JSON.stringify({ log: `${EVENT}\n`, stream: 'stdout', time: '12:00:00' }),
  Kubernetes: `2026-01-01T12:00:00Z stdout F ${EVENT}`,
  'an unrelated record': '{"level":"info","msg":"listening","kind":"http","port":80}',
  'unrelated text': '12:00:00 INFO listening',
};

/** Text that can change what a line means. */
const INSERTIONS = [
  ...String.raw`{ } [ ] " ' \ \" \n \u00e9 \u007b \u001b[0m #033[0m P 7 null a1 x é , :`.split(' '),
  '',
  ' ',
  '\r',
  '\n',
  '\0\0\0\0',
  '\x1b[0m',
  EVENT,
  JSON.stringify(EVENT).slice(1, -1),
  ' at=a1 kind=crash ',
  'Event(at: a1, kind: crash)',
  '"ballot":',
  'Suppressed 3 messages from ',
];

function filter(text: string): unknown {
  const traceFilter = new EmbeddedTraceFilter('app.log', 2, HEADER);
  try {
    const output = Buffer.concat([traceFilter.push(Buffer.from(text)), traceFilter.end()]);
    return { output: output.toString(), skippedLines: traceFilter.skippedLines };
  } catch (error) {
    return error;
  }
}

function filterWithoutLayouts(text: string): unknown {
  const read = vi.spyOn(LineLayouts.prototype, 'read').mockReturnValue(null);
  const result = filter(text);
  read.mockRestore();
  return result;
}

describe.each(Object.entries(LINES))('the layout of %s', (_, line) => {
  it('spares the extractor most lines', () => {
    const find = vi.spyOn(TraceLineFinder.prototype, 'find');
    filter(`${line}\n`.repeat(200));
    const callCount = find.mock.calls.length;
    find.mockRestore();
    expect(callCount).toBeLessThan(34);
  });

  it('agrees with the extractor on changed lines', { tags: 'long' }, async () => {
    const tokens = line.match(/\\.|\w+|./g)!;
    const changedLine = fc
      .tuple(fc.nat(tokens.length), fc.nat(1), fc.constantFrom(...INSERTIONS))
      .map(([index, removed, text]) =>
        [...tokens.slice(0, index), text, ...tokens.slice(index + removed)].join(''),
      );
    await fc.assert(
      fc.property(fc.array(changedLine, { minLength: 10, maxLength: 10 }), (changedLines) => {
        const text =
          `${line}\n`.repeat(34) + changedLines.map((changed) => `${changed}\n${line}\n`).join('');
        expect(filter(text)).toEqual(filterWithoutLayouts(text));
      }),
      { numRuns: sampleSize(30, 300), plugins: [fc.unbiased()] },
    );
  });
});
