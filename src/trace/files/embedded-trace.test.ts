import { describe, expect, it } from 'vitest';
import { check } from '../../check/testing/harness.js';
import { sampleOf } from '../../testing/sample.js';
import { ruleEntries } from '../../trace-generator/rule-entries.js';
import { type Trace, readTraces } from '../trace.js';
import { extractEmbeddedTrace } from './embedded-trace.js';

type LineWrapper = (line: string) => string;
const mergeFields = (leadingFields: object, line: string, trailingFields: object = {}): string =>
  `{${[leadingFields, JSON.parse(line), trailingFields]
    .map((part) => JSON.stringify(part).slice(1, -1))
    .filter((part) => part !== '')
    .join(',')}}`;
const sortKeys = (line: string): string =>
  JSON.stringify(
    Object.fromEntries(
      Object.entries(JSON.parse(line) as object).sort(([a], [b]) => (a < b ? -1 : 1)),
    ),
  );
const jsonLogger =
  (record: (line: string) => object): LineWrapper =>
  (line) =>
    JSON.stringify(record(line));

/** For each logging system, a function that wraps a trace line as that system would. */
const LOGGERS: Readonly<Record<string, LineWrapper>> = {
  pino: (line) => mergeFields({ level: 30, time: 1734500000000, pid: 42, hostname: 'n1' }, line),
  'pino, of a child, with times in nanoseconds': (line) =>
    mergeFields({ level: 30, time: 1, pid: 42, hostname: 'n1', module: 'acceptor' }, line, {
      module: 'votes',
      msg: 'paxos',
    }).replace('"time":1,', '"time":1734500000000000001,'),
  bunyan: (line) =>
    mergeFields({ name: 'node', hostname: 'n1', pid: 42, level: 30 }, line, {
      msg: '',
      time: '2026-12-18T01:00:00.000Z',
      v: 0,
    }),
  winston: (line) =>
    sortKeys(
      mergeFields({ level: 'info', message: 'paxos', timestamp: '2026-12-18T01:00:00.000Z' }, line),
    ),
  'winston, the event as the message': jsonLogger((line) => ({
    level: 'info',
    message: JSON.parse(line) as unknown,
  })),
  slog: (line) => mergeFields({ time: '2026-12-18T01:00:00Z', level: 'INFO', msg: 'paxos' }, line),
  'slog with the place in the source': (line) =>
    '{"time":"2026-12-18T01:00:00Z","level":"INFO","source":{"function":"main.vote","file":"a.go","line":7},"msg":"paxos",' +
    line.slice(1),
  'slog as text': (line) =>
    `time=2026-12-18T01:00:00Z level=INFO msg=paxos event=${JSON.stringify(line)}`,
  'a logger with its own names and a source': (line) =>
    `{"When":"2026-12-18T01:00:00Z","Template":"paxos","source":"a.cs:7",${line.slice(1)}`,
  'a logger that repeats a field': (line) =>
    `{"level":30,${line.slice(1, line.indexOf(','))},${line.slice(1)}`,
  'a prefix and a context': (line) => `INFO\tpaxos\t${mergeFields({ region: 'eu' }, line)}`,
  'a list of arguments': (line) => `{"level":30,"args":[${line}]}`,
  'a Python dictionary': (line) =>
    `INFO:root:${line.replaceAll('"', "'").replaceAll('true', 'True')}`,
  zap: jsonLogger((line) => ({
    level: 'info',
    ts: 1734500000.1,
    caller: 'paxos/acceptor.go:41',
    msg: 'paxos',
    event: JSON.parse(line) as unknown,
  })),
  'zap for people': (line) =>
    `2026-12-18T01:00:00.000Z\tINFO\tpaxos/acceptor.go:41\tpaxos\t{"event": ${line}}`,
  logback: (line) => `01:00:00.000 [main] INFO  o.e.Acceptor -- ${line}`,
  'logback for Logstash': jsonLogger((line) => ({
    '@timestamp': '2026-12-18T01:00:00Z',
    '@version': '1',
    message: line,
    logger_name: 'o.e.Acceptor',
    thread_name: 'main',
    level: 'INFO',
    level_value: 20000,
  })),
  'systemd, as JSON': jsonLogger((line) => ({
    __REALTIME_TIMESTAMP: '1734500000000000',
    _PID: '42',
    PRIORITY: '6',
    MESSAGE: line,
  })),
  systemd: (line) => `Dec 18 01:00:00 n1 paxosd[42]: ${line}`,
  syslog: (line) => `<14>1 2026-12-18T01:00:00Z n1 paxosd 42 - - ${line}`,
  Docker: jsonLogger((line) => ({
    log: `${line}\n`,
    stream: 'stdout',
    time: '2026-12-18T01:00:00Z',
  })),
  'Docker, of pino': jsonLogger((line) => ({
    log: `${mergeFields({ level: 30, time: 1, pid: 42, hostname: 'n1' }, line)}\n`,
    stream: 'stdout',
    time: '2026-12-18T01:00:00Z',
  })),
  'Docker Compose': (line) => `n1-1  | ${line}`,
  Kubernetes: (line) => `2026-12-18T01:00:00.0Z stdout F ${line}`,
};

async function* inChunks(
  text: string,
  size: number,
  encoding?: BufferEncoding,
): AsyncGenerator<Uint8Array> {
  const bytes = Buffer.from(text, encoding);
  for (let position = 0; position < bytes.length; position += size)
    yield await Promise.resolve(bytes.subarray(position, position + size));
}

async function readEmbedded(
  text: string,
  {
    size = 1000,
    isLive = false,
    encoding,
  }: { size?: number; isLive?: boolean; encoding?: BufferEncoding } = {},
): Promise<{ traces: Trace[]; skippedLines: number }> {
  const traces: Trace[] = [];
  let skippedLines = 0;
  for await (const trace of readTraces(
    extractEmbeddedTrace(
      inChunks(text, size, encoding),
      'log',
      (lines) => void (skippedLines = lines),
      isLive,
    ),
    'log',
  ))
    traces.push(trace);
  return { traces, skippedLines };
}

const linesOf = (id: string): string[] =>
  ruleEntries()
    .find((entry) => entry.id === id)!
    .lines.map((line) => JSON.stringify(line));
const [violatingLines, conformingLines] = [
  'promise-reports-highest-vote-broken',
  'promise-reports-highest-vote-kept',
].map((rule) => linesOf(`rule-${rule}`)) as [string[], string[]];
const HEADER = violatingLines[0]!;
const UNRELATED_LINES = [
  'listening on :8080',
  '{"level":30,"msg":"listening"}',
  '',
  'GET /pods {"kind":"Pod","status":{"at":"x"}}',
  '2026-12-18T01:00:00.0Z stderr F warning: {odd}',
];

describe.each(sampleOf(6, Object.entries(LOGGERS)))('%s', (_, wrap) => {
  it('yields the same trace, line numbers and violation as the plain trace', async () => {
    for (const lines of [violatingLines, conformingLines]) {
      const {
        traces: [plainTrace],
      } = await readEmbedded(lines.join('\n'));
      const {
        traces: [extractedTrace],
        skippedLines,
      } = await readEmbedded(`${lines.map(wrap).join('\n')}\n`);
      expect(extractedTrace).toEqual(plainTrace);
      expect(skippedLines).toBe(0);
    }
    const { traces } = await readEmbedded(violatingLines.map(wrap).join('\n'));
    expect(check(traces[0]!).first?.rule).toBe('promise-reports-highest-vote');
  });

  it('skips and counts unrelated lines, in chunks of any size and in live mode', async () => {
    const text = violatingLines
      .flatMap((line, position) => [
        UNRELATED_LINES[position % UNRELATED_LINES.length]!,
        wrap(line),
      ])
      .join('\n');
    const blankLines = violatingLines.filter(
      (__, position) => UNRELATED_LINES[position % UNRELATED_LINES.length] === '',
    ).length;
    for (const readOptions of [{ size: 7 }, { size: 1e6 }, { size: 50, isLive: true }]) {
      const { traces, skippedLines } = await readEmbedded(text, readOptions);
      expect(
        traces.map(({ headerLine, events }) => [headerLine, events.map(({ line }) => line)]),
      ).toEqual([[2, violatingLines.slice(1).map((__, position) => 2 * position + 4)]]);
      expect(skippedLines).toBe(violatingLines.length - blankLines);
    }
  });

  it.each([
    [
      'a kind that is misspelled',
      '{"at":"a1","kind":"acepted","ballot":1,"value":"x"}',
      'BAD_VALUE',
    ],
    [
      'no kind, but something like it',
      '{"at":"a1","knd":"accepted","ballot":1,"value":"x"}',
      'MISSING_FIELD',
    ],
    [
      'an optional field that is misspelled',
      '{"at":"p1","kind":"accept","ballot":1,"value":"x","qourum":["a1","a2"]}',
      'UNKNOWN_FIELD',
    ],
    [
      'a field of another kind',
      '{"at":"a1","kind":"accepted","ballot":1,"value":"x","votes":[]}',
      'UNKNOWN_FIELD',
    ],
    ['a missing field', '{"at":"a1","kind":"accepted","value":"x"}', 'MISSING_FIELD'],
    ['a node that is none', '{"at":"a9","kind":"accepted","ballot":1,"value":"x"}', 'UNKNOWN_NODE'],
  ])('reports %s with its line instead of skipping it', async (__, event, code) => {
    await expect(
      readEmbedded([HEADER, event, ...violatingLines.slice(1)].map(wrap).join('\n')),
    ).rejects.toMatchObject({ code, location: { line: 2 } });
  });
});

it.each([
  [
    'a field given twice',
    '{"level":30,"at":"a1","kind":"accepted","ballot":1,"ballot":2,"value":"x"}',
    'DUPLICATE_KEY',
  ],
  [
    'a number that is rounded',
    '{"level":30,"at":"a1","kind":"accepted","ballot":1,"value":9007199254740993.5}',
    'NUMBER_TOO_LARGE',
  ],
  [
    'a line into which another was written',
    '{"level":30,"at":"a1","kind":"accep{"level":30,"msg":"listening"}',
    'INVALID_JSON',
  ],
  [
    'a cut event before a whole one',
    'INFO {"at":"a1","kiINFO {"at":"a2","kind":"crash"}',
    'INVALID_JSON',
  ],
  ['a Rust struct as text', 'INFO Event { at: "a1", kind: Crash }', 'INVALID_JSON'],
  ['a Java record as text', 'INFO Event[at=a1, kind=crash]', 'INVALID_JSON'],
  ...['set x=5', '1.10', '[1]5'].map((value) => [
    `the ambiguous value ${value}`,
    `INFO at=a1 kind=accepted ballot=1 value=${value}`,
    'INVALID_JSON',
  ]),
  ['a Go struct as text', 'INFO event="{At:a1 Kind:crash}"', 'INVALID_JSON'],
  ['the end of a line', ':"accepted","ballot":1,"value":"x"}', 'INVALID_JSON'],
  ['two events in a line', '{"at":"a1","kind":"crash"}{"at":"a2","kind":"crash"}', 'INVALID_JSON'],
  [
    'a message that was cut',
    JSON.stringify({ log: '{"at":"a1","kind":"acc\n', stream: 'stdout' }),
    'INVALID_JSON',
  ],
])('reports %s with its line', async (_, line, code) => {
  await expect(
    readEmbedded(['starting', HEADER, 'started', line, ...violatingLines.slice(1)].join('\n')),
  ).rejects.toMatchObject({ code, location: { line: 4 } });
});

it('reads name=value pairs, and a value alike in a pair and in a reported vote', async () => {
  const lines = conformingLines.map((line) => line.replaceAll('"x"', '"7"'));
  expect(lines.join()).toMatch(/"votes":\[[^\]]*"value":"7"/);
  const toPairs = (line: string): string =>
    Object.entries(JSON.parse(line) as object)
      .map(
        ([name, value]) => `${name}=${typeof value === 'string' ? value : JSON.stringify(value)}`,
      )
      .join(' ');
  const { traces } = await readEmbedded(lines.map((line) => `INFO ${toPairs(line)}\n`).join(''));
  expect(traces).toEqual((await readEmbedded(lines.join('\n').replaceAll('"7"', '7'))).traces);
});

it('explains that lines end with a lone carriage return', async () => {
  for (const wrap of [LOGGERS.slog!, LOGGERS.Docker!])
    await expect(readEmbedded(violatingLines.map(wrap).join('\r'))).rejects.toMatchObject({
      code: 'INVALID_JSON',
      hint: expect.stringContaining('carriage return') as unknown,
    });
});

it('reassembles split lines per stream and numbers each by its last fragment', async () => {
  const docker = (log: string, stream = 'stdout'): string =>
    JSON.stringify({ log, stream, time: '2026-12-18T01:00:00Z' });
  const kubernetes = (log: string, stream = 'stdout'): string =>
    `2026-12-18T01:00:00.0Z ${stream} ${log.endsWith('\n') ? 'F' : 'P'} ${log.trimEnd()}`;
  for (const wrap of [docker, kubernetes]) {
    const text = violatingLines
      .flatMap((line) => [
        wrap(line.slice(0, 30)),
        wrap('a warning\n', 'stderr'),
        wrap(`${line.slice(30)}\n`),
      ])
      .join('\n');
    const { traces } = await readEmbedded(text);
    expect(traces[0]!.events.map(({ line }) => line)).toEqual(
      violatingLines.slice(1).map((_, position) => 3 * position + 6),
    );
  }
  // A program may exit without writing a final newline.
  for (const unterminatedIndex of [violatingLines.length - 1, 4]) {
    const { traces } = await readEmbedded(
      violatingLines
        .map((line, position) => docker(position === unterminatedIndex ? line : `${line}\n`))
        .join('\n'),
    );
    expect(traces[0]!.events.map(({ line }) => line)).toEqual(
      violatingLines.slice(1).map((_, position) => position + 2),
    );
  }
});

it(
  'switches from plain trace to log file at the first stray line, at any position and chunk size',
  { tags: 'long' },
  async () => {
    const events = violatingLines.slice(1);
    for (const unrelatedLine of [
      'panic: oops',
      '{"level":30,"msg":"listening"}',
      '{"component":"db","free":7}',
      'x',
    ]) {
      for (let position = 0; position <= events.length; position++) {
        const text = [
          HEADER,
          ...events.slice(0, position),
          unrelatedLine,
          '',
          ...events.slice(position),
          'end',
        ].join('\n');
        for (const readOptions of [
          { size: 1 },
          { size: 64 },
          { size: 1e6 },
          { size: 41, isLive: true },
        ]) {
          const { traces, skippedLines } = await readEmbedded(text, readOptions);
          expect(traces[0]!.events.map(({ line }) => line)).toEqual(
            events.map((_, index) => index + (index < position ? 2 : 4)),
          );
          expect(skippedLines).toBe(2);
        }
      }
    }
  },
);

it('requires UTF-8 in trace lines but not in other lines', async () => {
  const bytes = [
    ...violatingLines.slice(0, 4),
    'Datei nicht gefunden: M\xfcller',
    ...violatingLines.slice(4),
  ].join('\n');
  for (const leadingText of ['', 'M\xfcller\n'])
    expect((await readEmbedded(leadingText + bytes, { encoding: 'latin1' })).skippedLines).toBe(
      leadingText === '' ? 1 : 2,
    );
  await expect(
    readEmbedded(`M\xfcller\n${bytes.replace('"accepted"', '"accepted","loc":"\xfc"')}`, {
      encoding: 'latin1',
    }),
  ).rejects.toMatchObject({ code: 'INVALID_UTF8' });
});

it('reports a nonstandard event of a known node in a plain trace instead of skipping it', async () => {
  for (const leadingText of ['', 'starting\n']) {
    await expect(
      readEmbedded(
        leadingText +
          [
            ...violatingLines.slice(0, 4),
            '{"node":"a1","type":"vote","round":1}',
            ...violatingLines.slice(4),
          ].join('\n'),
      ),
    ).rejects.toMatchObject({ code: 'MISSING_FIELD' });
    expect(
      (
        await readEmbedded(
          leadingText +
            [
              ...violatingLines,
              '{"level":30,"peer":"a1","msg":"connected"}',
              'connected {"peer":"a1"}',
            ].join('\n'),
        )
      ).skippedLines,
    ).toBe(leadingText === '' ? 2 : 3);
  }
});

it.each([
  ['zeros, where a disk lost something', '\0'.repeat(40)],
  ['the end of an event', 'lue":"x"}'],
  ['half an event', '{"at":"a1","kind":"accepted","bal'],
])('reports %s in a trace with its line', async (_, damagedLine) => {
  await expect(
    readEmbedded(
      [...violatingLines.slice(0, 4), damagedLine, ...violatingLines.slice(4)].join('\n'),
    ),
  ).rejects.toMatchObject({ code: 'INVALID_JSON', location: { line: 5 } });
});

it('passes through plain traces and input that contains no trace', async () => {
  for (const text of [
    violatingLines.join('\n'),
    `\ufeff\n${violatingLines.join('\r\n')}`,
    `${HEADER}\n{"at":"a1","kind":"accepted","foo":1}`,
    violatingLines.slice(1).join('\n'),
    'a log of others\n{"level":30}\n',
    JSON.stringify(JSON.parse(HEADER), null, 2),
    '{"format":"paxcheck-verdict","note":{"format":"paxos-trace"}}',
    '',
  ]) {
    let output = '';
    for await (const chunk of extractEmbeddedTrace(inChunks(text, 10), 'log', () =>
      expect.fail('it was taken for a log with a trace'),
    ))
      output += Buffer.from(chunk).toString('latin1');
    expect(Buffer.from(output, 'latin1').toString()).toBe(text);
  }
});
