import { describe, expect, it } from 'vitest';
import { ruleEntries } from '../../corpus/rule-entries.js';
import { check } from '../../check/testing/harness.js';
import type { Trace } from '../trace.js';
import { readTraces } from '../trace.js';
import { unwrapped } from './wrapped.js';

type Wrap = (line: string) => string;
const within = (before: object, line: string, after: object = {}): string =>
  `{${[before, JSON.parse(line), after]
    .map((part) => JSON.stringify(part).slice(1, -1))
    .filter((part) => part !== '')
    .join(',')}}`;
const sorted = (line: string): string =>
  JSON.stringify(
    Object.fromEntries(
      Object.entries(JSON.parse(line) as object).sort(([one], [other]) => (one < other ? -1 : 1)),
    ),
  );
const json =
  (record: (line: string) => object): Wrap =>
  (line) =>
    JSON.stringify(record(line));

/** A line as each of them writes it. */
const LOGGERS: Readonly<Record<string, Wrap>> = {
  pino: (line) => within({ level: 30, time: 1734500000000, pid: 42, hostname: 'n1' }, line),
  'pino, of a child, with times in nanoseconds': (line) =>
    within({ level: 30, time: 1, pid: 42, hostname: 'n1', module: 'acceptor' }, line, {
      module: 'votes',
      msg: 'paxos',
    }).replace('"time":1,', '"time":1734500000000000001,'),
  bunyan: (line) =>
    within({ name: 'node', hostname: 'n1', pid: 42, level: 30 }, line, {
      msg: '',
      time: '2026-12-18T01:00:00.000Z',
      v: 0,
    }),
  winston: (line) =>
    sorted(
      within({ level: 'info', message: 'paxos', timestamp: '2026-12-18T01:00:00.000Z' }, line),
    ),
  'winston, the event as the message': json((line) => ({
    level: 'info',
    message: JSON.parse(line) as unknown,
  })),
  slog: (line) => within({ time: '2026-12-18T01:00:00Z', level: 'INFO', msg: 'paxos' }, line),
  'slog with the place in the source': (line) =>
    `{"time":"2026-12-18T01:00:00Z","level":"INFO","source":{"function":"main.vote","file":"a.go","line":7},"msg":"paxos",${line.slice(1)}`,
  'slog as text': (line) =>
    `time=2026-12-18T01:00:00Z level=INFO msg=paxos event=${JSON.stringify(line)}`,
  zap: json((line) => ({
    level: 'info',
    ts: 1734500000.1,
    caller: 'paxos/acceptor.go:41',
    msg: 'paxos',
    event: JSON.parse(line) as unknown,
  })),
  'zap for people': (line) =>
    `2026-12-18T01:00:00.000Z\tINFO\tpaxos/acceptor.go:41\tpaxos\t{"event": ${line}}`,
  logback: (line) => `01:00:00.000 [main] INFO  o.e.Acceptor -- ${line}`,
  'logback for Logstash': json((line) => ({
    '@timestamp': '2026-12-18T01:00:00Z',
    '@version': '1',
    message: line,
    logger_name: 'o.e.Acceptor',
    thread_name: 'main',
    level: 'INFO',
    level_value: 20000,
  })),
  'systemd, as JSON': json((line) => ({
    __REALTIME_TIMESTAMP: '1734500000000000',
    _PID: '42',
    PRIORITY: '6',
    MESSAGE: line,
  })),
  systemd: (line) => `Dec 18 01:00:00 n1 paxosd[42]: ${line}`,
  syslog: (line) => `<14>1 2026-12-18T01:00:00Z n1 paxosd 42 - - ${line}`,
  Docker: json((line) => ({ log: `${line}\n`, stream: 'stdout', time: '2026-12-18T01:00:00Z' })),
  'Docker, of pino': json((line) => ({
    log: `${within({ level: 30, time: 1, pid: 42, hostname: 'n1' }, line)}\n`,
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
  for (let at = 0; at < bytes.length; at += size)
    yield await Promise.resolve(bytes.subarray(at, at + size));
}

async function read(
  text: string,
  {
    size = 1000,
    isLive = false,
    encoding,
  }: { size?: number; isLive?: boolean; encoding?: BufferEncoding } = {},
): Promise<{ traces: Trace[]; passed: number }> {
  const traces: Trace[] = [];
  let passed = 0;
  for await (const trace of readTraces(
    unwrapped(inChunks(text, size, encoding), 'log', (lines) => void (passed = lines), isLive),
    'log',
  ))
    traces.push(trace);
  return { traces, passed };
}

const linesOf = (id: string): string[] =>
  ruleEntries()
    .find((entry) => entry.id === id)!
    .lines.map((line) => JSON.stringify(line));
const [wrong, right] = [
  'promise-reports-highest-vote-broken',
  'promise-reports-highest-vote-kept',
].map((rule) => linesOf(`rule-${rule}`)) as [string[], string[]];
const HEADER = wrong[0]!;
const NOISE = [
  'listening on :8080',
  '{"level":30,"msg":"listening"}',
  '',
  'GET /pods {"kind":"Pod","status":{"at":"x"}}',
  '2026-12-18T01:00:00.0Z stderr F warning: {odd}',
];

describe.each(Object.entries(LOGGERS))('%s', (_, wrap) => {
  it('a trace in such a log is the same trace, in the same lines, and so is what is wrong with it', async () => {
    for (const lines of [wrong, right]) {
      const {
        traces: [plain],
      } = await read(lines.join('\n'));
      const {
        traces: [found],
        passed,
      } = await read(`${lines.map(wrap).join('\n')}\n`);
      expect(found).toEqual(plain);
      expect(passed).toBe(0);
    }
    const { traces } = await read(wrong.map(wrap).join('\n'));
    expect(check(traces[0]!).first?.rule).toBe('promise-reports-highest-vote');
  });

  it('between lines that have none, which are counted; in chunks of any size, and while it is written', async () => {
    const text = wrong.flatMap((line, at) => [NOISE[at % NOISE.length]!, wrap(line)]).join('\n');
    const blank = wrong.filter((__, at) => NOISE[at % NOISE.length] === '').length;
    for (const how of [{ size: 7 }, { size: 1e6 }, { size: 50, isLive: true }]) {
      const { traces, passed } = await read(text, how);
      expect(
        traces.map(({ headerLine, events }) => [headerLine, events.map(({ line }) => line)]),
      ).toEqual([[2, wrong.slice(1).map((__, at) => 2 * at + 4)]]);
      expect(passed).toBe(wrong.length - blank);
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
  ])('%s is told with its line, not passed over', async (__, event, code) => {
    await expect(
      read([HEADER, event, ...wrong.slice(1)].map(wrap).join('\n')),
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
    '{"level":30,"at":"a1","kind":"accepted","ballot":1,"value":9007199254740993}',
    'NUMBER_TOO_LARGE',
  ],
  [
    'a line into which another was written',
    '{"level":30,"at":"a1","kind":"accep{"level":30,"msg":"listening"}',
    'INVALID_JSON',
  ],
  ['the end of a line', ':"accepted","ballot":1,"value":"x"}', 'INVALID_JSON'],
  ['two events in a line', '{"at":"a1","kind":"crash"}{"at":"a2","kind":"crash"}', 'INVALID_JSON'],
  [
    'a message that was cut',
    JSON.stringify({ log: '{"at":"a1","kind":"acc\n', stream: 'stdout' }),
    'INVALID_JSON',
  ],
])('%s is told with its line', async (_, line, code) => {
  await expect(
    read(['starting', HEADER, 'started', line, ...wrong.slice(1)].join('\n')),
  ).rejects.toMatchObject({ code, location: { line: 4 } });
});

it('lines that end with a carriage return alone are told as that', async () => {
  for (const wrap of [LOGGERS.slog!, LOGGERS.Docker!])
    await expect(read(wrong.map(wrap).join('\r'))).rejects.toMatchObject({
      code: 'INVALID_JSON',
      hint: expect.stringContaining('carriage return') as unknown,
    });
});

it('lines that were cut into pieces are put together, each stream by itself, and stand where they end', async () => {
  const docker = (log: string, stream = 'stdout'): string =>
    JSON.stringify({ log, stream, time: '2026-12-18T01:00:00Z' });
  const kubernetes = (log: string, stream = 'stdout'): string =>
    `2026-12-18T01:00:00.0Z ${stream} ${log.endsWith('\n') ? 'F' : 'P'} ${log.trimEnd()}`;
  for (const wrap of [docker, kubernetes]) {
    const text = wrong
      .flatMap((line) => [
        wrap(line.slice(0, 30)),
        wrap('a warning\n', 'stderr'),
        wrap(`${line.slice(30)}\n`),
      ])
      .join('\n');
    const { traces } = await read(text);
    expect(traces[0]!.events.map(({ line }) => line)).toEqual(
      wrong.slice(1).map((_, at) => 3 * at + 6),
    );
  }
  // Programs that ended without a newline.
  for (const last of [wrong.length - 1, 4]) {
    const { traces } = await read(
      wrong.map((line, at) => docker(at === last ? line : `${line}\n`)).join('\n'),
    );
    expect(traces[0]!.events.map(({ line }) => line)).toEqual(
      wrong.slice(1).map((_, at) => at + 2),
    );
  }
});

it('a trace becomes a log with its first line that is none, wherever that is and however it is read', async () => {
  const events = wrong.slice(1);
  for (const noise of [
    'panic: oops',
    '{"level":30,"msg":"listening"}',
    '{"component":"db","free":7}',
    'x',
  ]) {
    for (let at = 0; at <= events.length; at++) {
      const text = [HEADER, ...events.slice(0, at), noise, '', ...events.slice(at), 'end'].join(
        '\n',
      );
      for (const how of [{ size: 1 }, { size: 64 }, { size: 1e6 }, { size: 41, isLive: true }]) {
        const { traces, passed } = await read(text, how);
        expect(traces[0]!.events.map(({ line }) => line)).toEqual(
          events.map((_, index) => index + (index < at ? 2 : 4)),
        );
        expect(passed).toBe(2);
      }
    }
  }
});

it('what others wrote need not be UTF-8; what is ours must be', async () => {
  const bytes = [...wrong.slice(0, 4), 'Datei nicht gefunden: M\xfcller', ...wrong.slice(4)].join(
    '\n',
  );
  for (const before of ['', 'M\xfcller\n'])
    expect((await read(before + bytes, { encoding: 'latin1' })).passed).toBe(before === '' ? 1 : 2);
  await expect(
    read(`M\xfcller\n${bytes.replace('"accepted"', '"accepted","loc":"\xfc"')}`, {
      encoding: 'latin1',
    }),
  ).rejects.toMatchObject({ code: 'INVALID_UTF8' });
});

it('a plain trace: what a node did in other words than ours is told, not passed over', async () => {
  for (const before of ['', 'starting\n']) {
    await expect(
      read(
        before +
          [...wrong.slice(0, 4), '{"node":"a1","type":"vote","round":1}', ...wrong.slice(4)].join(
            '\n',
          ),
      ),
    ).rejects.toMatchObject({ code: 'MISSING_FIELD' });
    expect(
      (
        await read(
          before +
            [
              ...wrong,
              '{"level":30,"peer":"a1","msg":"connected"}',
              'connected {"peer":"a1"}',
            ].join('\n'),
        )
      ).passed,
    ).toBe(before === '' ? 2 : 3);
  }
});

it.each([
  ['zeros, where a disk lost something', '\0'.repeat(40)],
  ['the end of an event', 'lue":"x"}'],
  ['half an event', '{"at":"a1","kind":"accepted","bal'],
])('%s in a trace is told with its line', async (_, damage) => {
  await expect(
    read([...wrong.slice(0, 4), damage, ...wrong.slice(4)].join('\n')),
  ).rejects.toMatchObject({ code: 'INVALID_JSON', location: { line: 5 } });
});

it('a trace is given as it is, and so is what has none in it', async () => {
  for (const text of [
    wrong.join('\n'),
    `\ufeff\n${wrong.join('\r\n')}`,
    `${HEADER}\n{"at":"a1","kind":"accepted","foo":1}`,
    wrong.slice(1).join('\n'),
    'a log of others\n{"level":30}\n',
    JSON.stringify(JSON.parse(HEADER), null, 2),
    '{"format":"paxcheck-verdict","note":{"format":"paxos-trace"}}',
    '',
  ]) {
    let given = '';
    for await (const chunk of unwrapped(inChunks(text, 10), 'log', () =>
      expect.fail('it was taken for a log with a trace'),
    ))
      given += Buffer.from(chunk).toString('latin1');
    expect(Buffer.from(given, 'latin1').toString()).toBe(text);
  }
});
