import { readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { recognisedSources } from '../../inputs/discovery.js';
import type { InputSummary } from '../../report/formats/inputs.js';
import { temporaryFolder } from '../../testing/temporary-folder.js';
import { buildHeader } from '../../testing/traces.js';
import { nodesWith } from '../../trace-generator/headers.js';
import { CheckRun } from './run.js';
import { exitCodeForTally } from './tally.js';

const header = (fields: object = {}): object =>
  buildHeader({
    version: '1.0',
    nodes: [...nodesWith(['acceptor'], ['a1', 'a2', 'a3']), { id: 'p1', roles: ['leader'] }],
    complete: ['prepare', 'promise', 'accept', 'accepted'],
    source: { implementation: 'x' },
    ...fields,
  });

/**
 * Returns the six events of one ballot, in which two acceptors promise without reporting votes and
 * then vote for `value`.
 */
const choosingEvents = (ballot: number, value: string, acceptors: string[], slot?: number) => [
  { at: 'p1', kind: 'prepare', ballot },
  ...acceptors.map((at) => ({ at, kind: 'promise', ballot, votes: [] })),
  { at: 'p1', kind: 'accept', ballot, value, slot },
  ...acceptors.map((at) => ({ at, kind: 'accepted', ballot, value, slot })),
];

const FIRST_ROUND = choosingEvents(1, 'x', ['a1', 'a2']);
/**
 * The events of ballot 2. The second event is the violation: the promise of a2 omits its earlier
 * vote for "x".
 */
const SECOND_ROUND = choosingEvents(2, 'y', ['a2', 'a3']);

function withEventIndexes(events: readonly { at: string }[]): object[] {
  const counts = new Map<string, number>();
  return events.map((event) => {
    const i = counts.get(event.at) ?? 0;
    counts.set(event.at, i + 1);
    return { ...event, i };
  });
}

const toNdjson = (...lines: object[]): string =>
  lines.map((line) => `${JSON.stringify(line)}\n`).join('');
const syslog = (time: string, ...lines: (object | string)[]): string =>
  lines
    .map((line) => (typeof line === 'string' ? line : JSON.stringify(line)))
    .map((line) => `Mar  1 ${time} host db[12]: ${line}\n`)
    .join('');

let folder = '';
beforeEach(() => void (folder = temporaryFolder()));
afterEach(() => {
  vi.restoreAllMocks();
});

interface CheckOutput {
  readonly code: number;
  readonly lines: readonly Record<string, unknown>[];
  readonly inputs: InputSummary;
}

/**
 * Writes the files into the test folder, then checks the folder, or only the files in `names`.
 * Paths in the result are relative to the folder.
 */
async function check(files: Record<string, string | Buffer>, names = ['']): Promise<CheckOutput> {
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  const parseWithRelativePaths = (json: string): unknown =>
    JSON.parse(json.replaceAll(join(folder, '/'), ''));
  const lines: Record<string, unknown>[] = [];
  vi.spyOn(console, 'error').mockReturnValue(undefined);
  vi.spyOn(console, 'log').mockImplementation(
    (line: string) => void lines.push(parseWithRelativePaths(line) as Record<string, unknown>),
  );
  const run = new CheckRun(
    {
      format: 'json',
      strict: false,
      quiet: false,
      verbose: false,
      colour: false,
      width: 80,
      shard: null,
    },
    { update: () => undefined, clear: () => undefined },
  );
  await run.check(recognisedSources(names.map((name) => join(folder, name))), 1);
  const inputs = parseWithRelativePaths(JSON.stringify(run.summaryJson.inputs)) as InputSummary;
  return { code: exitCodeForTally(run.tally, false), lines, inputs };
}

describe('a rotated trace', () => {
  it.each([[['']], [['n.log', 'n.log.2.gz', 'n.log.1']], [['n.log.1', 'n.log', 'n.log.2.gz']]])(
    'is one run, and findings cite the original lines (arguments %j)',
    async (names) => {
      const { code, lines, inputs } = await check(
        {
          'n.log.2.gz': gzipSync(toNdjson(header({ id: 'run' }), ...FIRST_ROUND.slice(0, 3))),
          'n.log.1': `\ufeff${toNdjson(...FIRST_ROUND.slice(3)).trimEnd()}`,
          'n.log': `starting\n${toNdjson(header({ id: 'run', note: 'reopened' }), ...SECOND_ROUND)}`,
        },
        names,
      );
      expect(code).toBe(1);
      expect(lines).toMatchObject([
        { file: 'n.log.2.gz', line: 1, verdict: 'unsafe', first: { file: 'n.log', line: 4 } },
      ]);
      expect(lines[0]!.findings).toContainEqual(
        expect.objectContaining({
          file: 'n.log',
          line: 4,
          because: [{ file: 'n.log.1', line: 3 }],
        }),
      );
      expect(inputs.read).toEqual([
        { file: 'n.log.2.gz', as: 'trace' },
        { file: 'n.log.1', as: 'trace', continues: 'n.log.2.gz' },
        { file: 'n.log', as: 'wrapped-trace', passedOver: 1, continues: 'n.log.1' },
      ]);
    },
  );

  it('is ordered by timestamps, and may have files without events', async () => {
    const { code, lines } = await check({
      'app.log.1': syslog('10:00:00', 'up', header(), ...FIRST_ROUND),
      'app.log.2': syslog('11:00:00', 'idle'),
      'app.log.3': syslog('12:00:00', 'busy', ...SECOND_ROUND),
      'app.log': '',
    });
    expect(code).toBe(1);
    expect(lines).toMatchObject([{ first: { file: 'app.log.3', line: 3 } }]);
  });

  it.each([
    ['multi', 'total'],
    ['multi', 'per-node'],
    ['synod', 'per-node'],
  ])('cites the original lines in profile %s and order %s', async (profile, order) => {
    const slot = profile === 'multi' ? 0 : undefined;
    const events = withEventIndexes([
      ...choosingEvents(1, 'x', ['a1', 'a2'], slot),
      ...choosingEvents(2, 'y', ['a2', 'a3'], slot),
    ]);
    const { code, lines } = await check({
      'n.ndjson.1': toNdjson(header({ profile, order }), ...events.slice(0, 6)),
      'n.ndjson': toNdjson(...events.slice(6)),
    });
    expect(code).toBe(1);
    expect(lines).toMatchObject([{ first: { file: 'n.ndjson', line: 2 } }]);
  });

  it.each([
    ['without indexes', header(), FIRST_ROUND],
    ['with indexes', header(), withEventIndexes(FIRST_ROUND)],
    ['with an event count', header({ events: 6 }), FIRST_ROUND],
    ['in per-node order', header({ order: 'per-node' }), withEventIndexes(FIRST_ROUND)],
  ])('conforms wherever a correct run is split: %s', async (_, traceHeader, events) => {
    for (let splitIndex = 0; splitIndex <= events.length; splitIndex++) {
      const { code } = await check({
        'n.log.1': toNdjson(traceHeader, ...events.slice(0, splitIndex)),
        'n.log': toNdjson(...events.slice(splitIndex)),
      });
      expect([splitIndex, code]).toEqual([splitIndex, 0]);
    }
  });

  it.each([
    ['total', FIRST_ROUND],
    ['per-node', withEventIndexes(FIRST_ROUND)],
  ])('is inconclusive if a file is missing, in %s order', async (order, events) => {
    const { code } = await check({
      'n.log.2': toNdjson(header({ order }), ...events.slice(0, 1)),
      'n.log': toNdjson(...events.slice(4)),
    });
    expect(code).toBe(2);
  });

  it('cites the original line in errors', async () => {
    const events = withEventIndexes(FIRST_ROUND);
    const olderFileText = toNdjson(header({ order: 'per-node' }), ...events.slice(0, 4));
    expect(
      (await check({ 'n.log.1': olderFileText, 'n.log': '\n{"at":"a1","kind":"acepted"}\n' }))
        .lines,
    ).toMatchObject([{ file: 'n.log', line: 2, error: { code: 'BAD_VALUE' } }]);
    expect((await check({ 'n.log': toNdjson(events[4]!, events[4]!) })).lines).toMatchObject([
      {
        file: 'n.log',
        line: 2,
        error: {
          code: 'INDEX_TWICE',
          message: expect.stringContaining('the one at n.log:1') as string,
        },
      },
    ]);
  });

  it('is refused if the same id has two different headers', async () => {
    const { code, lines } = await check({
      'n.log.1': toNdjson(header({ id: 'run' }), ...FIRST_ROUND),
      'n.log': toNdjson(header({ id: 'run', durable: 'none' }), ...SECOND_ROUND),
    });
    expect(code).toBe(3);
    expect(lines.at(-1)).toMatchObject({ file: 'n.log', line: 1, error: { code: 'HEADER_AGAIN' } });
  });

  it.each([
    ['different ids', 'n.log.1', toNdjson(header({ id: 'one' }), ...SECOND_ROUND)],
    ['different nodes', 'n2.log', toNdjson(header(), ...SECOND_ROUND)],
    ['copies', 'n.log.1', toNdjson(header(), ...FIRST_ROUND)],
    ['a complete older trace', 'n.log.1', toNdjson(header({ events: 6 }), ...SECOND_ROUND)],
  ])('is not inferred from %s', async (_, name, text) => {
    const { code, lines } = await check({
      [name]: text,
      'n.log': toNdjson(header(), ...FIRST_ROUND),
    });
    expect(code).toBe(0);
    expect(lines).toMatchObject([{ verdict: 'conforms' }, { verdict: 'conforms' }]);
  });
});

describe('a folder with a correct trace', () => {
  const CORRECT_FILES = { 'run.ndjson': toNdjson(header(), ...FIRST_ROUND) };
  const STALE_READ = [
    [0, 'invoke', 'write', 1],
    [0, 'ok', 'write', 1],
    [0, 'invoke', 'write', 2],
    [0, 'ok', 'write', 2],
    [1, 'invoke', 'read', 'nil'],
    [1, 'ok', 'read', 1],
  ]
    .map(([id, type, f, value]) => `{:process ${id}, :type :${type}, :f :${f}, :value ${value}}\n`)
    .join('');

  it.each([
    ['history.edn', STALE_READ],
    ['history.edn.gz', gzipSync(STALE_READ)],
    ['node.stdout', syslog('10:00:00', header(), ...FIRST_ROUND, ...SECOND_ROUND)],
  ])('is unsafe if %s is unsafe', async (name, text) => {
    const { code, inputs } = await check({ ...CORRECT_FILES, [name]: text });
    expect(code).toBe(1);
    expect(inputs.read.map(({ file }) => file).sort()).toEqual([name, 'run.ndjson']);
  });

  it.each([
    ['other.log', syslog('10:00:00', ...SECOND_ROUND)],
    [
      'other.log.gz',
      gzipSync(`${'chatter '.repeat(100)}\n`.repeat(2000) + syslog('10:00:00', ...SECOND_ROUND)),
    ],
    ['other.json', toNdjson(...SECOND_ROUND.map((event) => ({ msg: JSON.stringify(event) })))],
    ['events.json', JSON.stringify(SECOND_ROUND, null, 2)],
    ['run.ndjson.1', syslog('10:00:00', ...SECOND_ROUND)],
  ])('is inconclusive if %s has events and no header', async (name, text) => {
    const { code, inputs } = await check({ ...CORRECT_FILES, [name]: text });
    expect(code).toBe(2);
    expect(inputs.skipped).toMatchObject([{ file: name, hasEvents: true }]);
  });

  it('checks per-node traces and the logs of a built-in map as separate runs', async () => {
    const cephLogFiles = ['a', 'b', 'c', 'd', 'e']
      .map((id) => `mon.${id}.log`)
      .map((name): [string, Buffer] => [
        name,
        readFileSync(new URL(`../../../docs/examples/${name}`, import.meta.url)),
      ]);
    const { lines } = await check({
      'run.ndjson': toNdjson(header({ order: 'per-node' }), ...withEventIndexes(FIRST_ROUND)),
      ...Object.fromEntries(cephLogFiles),
    });
    expect(lines).toMatchObject([
      { file: 'run.ndjson', verdict: 'conforms' },
      { verdict: 'unsafe' },
    ]);
  });

  it(
    'is inconclusive if a symbolic link points to a trace outside the folder',
    { tags: 'needs-symlinks' },
    async () => {
      const outsidePath = `${folder}.ndjson`;
      writeFileSync(outsidePath, toNdjson(header(), ...FIRST_ROUND));
      symlinkSync(outsidePath, join(folder, 'link.log'));
      try {
        expect((await check(CORRECT_FILES)).code).toBe(2);
      } finally {
        rmSync(outsidePath);
      }
    },
  );

  it.each([
    ['other.log.gz', gzipSync(toNdjson(header(), ...SECOND_ROUND)).subarray(0, 30)],
    ['other.log.1.xz', Buffer.from('\xfd7zXZ\0', 'latin1')],
  ])('is refused if the log %s cannot be read', async (name, bytes) => {
    expect((await check({ ...CORRECT_FILES, [name]: bytes })).code).toBe(3);
  });

  it('conforms beside files without events, and lists them', async () => {
    const { code, inputs } = await check({
      ...CORRECT_FILES,
      'README.md': toNdjson(header(), ...SECOND_ROUND),
      'server.log': 'listening {"kind":"tcp","at":"port 80"}\n',
      'verdicts.json': toNdjson({ format: 'paxcheck-verdict', event: FIRST_ROUND[0] }),
    });
    expect(code).toBe(0);
    expect(inputs.skipped.map(({ file }) => file)).toEqual([
      'README.md',
      'server.log',
      'verdicts.json',
    ]);
  });
});

describe('records that a logging system changed', () => {
  const journal = (...messages: unknown[]): string =>
    toNdjson(...messages.map((MESSAGE) => ({ _PID: '41', MESSAGE })));
  const INITIAL_MESSAGES = [header(), ...FIRST_ROUND].map((line) => JSON.stringify(line));

  it.each([
    [journal(...INITIAL_MESSAGES, null), '--all'],
    [syslog('10:00:00', ...INITIAL_MESSAGES, '[4.2K blob data]'), '--all'],
    [journal(...INITIAL_MESSAGES, 'Suppressed 12 messages from db.service'), 'LogRateLimit'],
    [
      syslog(
        '10:00:00',
        ...INITIAL_MESSAGES,
        'imuxsock lost 7 messages from pid 12 due to rate-limiting',
      ),
      'rsyslog',
    ],
    [
      syslog('10:00:00', ...INITIAL_MESSAGES, 'imjournal: 7 messages lost due to rate-limiting'),
      'rsyslog',
    ],
  ])('a dropped record is an error that names the fix (%#)', async (text, fix) => {
    const { code, lines } = await check({ 'db.log': text });
    expect(code).toBe(3);
    expect(lines).toMatchObject([
      { line: 8, error: { code: 'RECORD_DROPPED', hint: expect.stringContaining(fix) as string } },
    ]);
  });

  it('a record dropped before the header is ignored', async () => {
    expect((await check({ 'db.log': journal(null, ...INITIAL_MESSAGES) })).code).toBe(0);
  });

  it('a message that journald wrote as bytes is read', async () => {
    const colouredMessages = SECOND_ROUND.map((event) => [
      ...Buffer.from(`\x1b[32m${JSON.stringify(event)}`),
    ]);
    expect(
      (await check({ 'db.log': journal(...INITIAL_MESSAGES, ...colouredMessages) })).code,
    ).toBe(1);
  });
});
