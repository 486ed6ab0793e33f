import { describe, expect, it } from 'vitest';
import { type Trace, positionInTrace, readTraces } from '../../../../trace/trace.js';
import { type CheckResult, checkNodeLogsWith, checkNodeTraces } from '../../../pipeline.js';
import type { CheckProfile, NodeLog } from '../../../types/profile.js';
import { wholeLogProfile } from '../whole-log.js';
import { analyzeWholeLogStreams } from './streaming.js';

const NODES = ['n1', 'n2', 'n3'];
const HEADER = {
  format: 'paxos-trace',
  version: '1.5',
  profile: 'whole-log',
  stamp: 'entry',
  order: 'per-node',
  nodes: [
    ...NODES.map((id) => ({ id, roles: ['acceptor', 'leader', 'learner'] })),
    { id: 'c1', roles: ['client'] },
  ],
  quorums: { kind: 'majority' },
  ballots: { kind: 'integer' },
  complete: ['promise', 'accept', 'accepted'],
};

interface Line {
  readonly at: string;
  readonly kind: string;
  readonly [field: string]: unknown;
}

/** Returns a healthy run in which the leader changes every ten entries and one follower is cut off. */
function healthyRun(entries: number): Line[] {
  const lines: Line[] = [];
  for (let upto = 1; upto <= entries; upto++) {
    const ballot = Math.ceil(upto / 10);
    const [leader, follower] = [NODES[ballot % 3]!, NODES[(ballot + 1) % 3]!];
    if (upto % 10 === 1)
      lines.push(
        { at: leader, kind: 'promise', ballot, to: leader },
        { at: follower, kind: 'promise', ballot, to: leader },
        { at: leader, kind: 'accept', ballot, upto: upto - 1 },
      );
    lines.push(
      { at: leader, kind: 'accept', ballot, upto },
      { at: leader, kind: 'accepted', ballot, upto },
      { at: follower, kind: 'accepted', ballot, upto },
      { at: follower, kind: 'x-heartbeat' },
      { at: leader, kind: 'chosen', ballot, upto },
      { at: follower, kind: 'decided', upto },
    );
    // This vote shows that the third node's trace does not start in mid-run.
    if (upto === 1) lines.push({ at: 'n1', kind: 'accepted', ballot, upto });
  }
  return lines;
}

function numbered(lines: readonly Line[]): Line[] {
  const counts = new Map<string, number>();
  return lines.map((line) => {
    const i = counts.get(line.at) ?? 0;
    counts.set(line.at, i + 1);
    return { ...line, i };
  });
}

const linesOfNode = (lines: readonly Line[], node: string): Line[] =>
  lines.filter(({ at }) => at === node);

/** Each layout distributes the lines over files. A file may repeat the header. */
const LAYOUTS: Readonly<Record<string, (lines: readonly Line[]) => (readonly object[])[]>> = {
  'one file': (lines) => [lines],
  'a file for each node': (lines) => NODES.map((node) => linesOfNode(lines, node)),
  'one node after another': (lines) => [NODES.flatMap((node) => linesOfNode(lines, node))],
  'one trace after another': (lines) => [
    NODES.flatMap((node) => [HEADER, ...linesOfNode(lines, node)]).slice(1),
  ],
  'the later half first': (lines) => [lines.slice(100), lines.slice(0, 100)],
  'alternating files': (lines) => [0, 1].map((rest) => lines.filter((_, n) => n % 2 === rest)),
  'reversed lines': (lines) => [[...lines].reverse()],
};

async function* chunksOf(text: string): AsyncGenerator<Uint8Array> {
  const chunkLength = 700;
  for (let start = 0; start < text.length; start += chunkLength)
    yield await Promise.resolve(Buffer.from(text.slice(start, start + chunkLength)));
}

async function readFiles(
  files: readonly (readonly object[])[],
  header = HEADER,
): Promise<[Trace[], NodeLog[]]> {
  const [traces, logs]: [Trace[], NodeLog[]] = [[], []];
  for (const [index, lines] of files.entries()) {
    const text = [header, ...lines].map((line) => JSON.stringify(line)).join('\n');
    for await (const trace of readTraces(chunksOf(text), `file${index}`)) {
      traces.push(trace);
      logs.push({ trace: { ...trace, events: [], ignored: [] }, open: () => chunksOf(text) });
    }
  }
  return [traces, logs];
}

/** Has limits so low that a short run overflows every buffer. */
const STREAMING_PROFILE: CheckProfile = {
  ...wholeLogProfile,
  analyzeNodeLogs: (logs, context, orderConsumer) =>
    analyzeWholeLogStreams(logs, context, orderConsumer, {
      keptEvents: 20,
      bufferedLinesPerNode: 4,
    }),
};

const checkStreams = (logs: readonly NodeLog[]): Promise<CheckResult> =>
  checkNodeLogsWith(STREAMING_PROFILE, logs, 'log');

const outcomeOf = ({ verdict, events, exercised, findings, trace }: CheckResult): object => ({
  verdict,
  events,
  exercised,
  findings: findings.map(({ rule, line }) => ({
    rule,
    place: positionInTrace(trace, line),
    event: trace.events.find((entry) => entry.line === line)?.event,
  })),
});

const withExcessiveDecision = (upto: number): Line[] =>
  healthyRun(60).map((line) =>
    line.kind === 'decided' && line.upto === 35 ? { ...line, upto } : line,
  );

const RUNS: Readonly<Record<string, readonly Line[]>> = {
  healthy: healthyRun(60),
  'cut at both ends': healthyRun(60).slice(90, -40),
  'with an early decision': withExcessiveDecision(50),
};

describe.each(Object.entries(LAYOUTS))('per-node traces in %s', (_name, layOut) => {
  it.each(Object.entries(RUNS))(
    'stream like a run in memory: %s',
    { tags: 'long' },
    async (_run, lines) => {
      const [traces, logs] = await readFiles(layOut(numbered(lines)));
      const expected = outcomeOf(checkNodeTraces(traces, 'log'));
      expect(outcomeOf(await checkStreams(logs))).toEqual(expected);
      const mixedLogs = [
        ...logs.slice(0, 1),
        ...traces.slice(1).map((trace) => ({ trace, open: null })),
      ];
      expect(outcomeOf(await checkStreams(mixedLogs))).toEqual(expected);
    },
  );
});

describe('the merge', () => {
  const check = async (lines: readonly Line[]): Promise<CheckResult> =>
    checkStreams((await readFiles([numbered(lines)]))[1]);
  const blamedEventOf = ({ first, trace }: CheckResult): unknown =>
    trace.events.find(({ line }) => line === first?.line)?.event;

  it('finds no violation in a healthy run', async () => {
    expect((await check(healthyRun(60))).verdict).toBe('conforms');
  });

  it.each([37, 50, 5000])(
    'blames the node that decides %i entries too early',
    { tags: 'long' },
    async (upto) => {
      const result = await check(withExcessiveDecision(upto));
      expect(result.first?.rule).toBe('decided-is-chosen');
      expect(blamedEventOf(result)).toMatchObject({ at: 'n3', kind: 'decided', upto });
    },
  );

  it('does not blame a client that waits for the culprit', async () => {
    const result = await check([
      { at: 'c1', kind: 'returned', slot: 55 },
      ...withExcessiveDecision(37),
    ]);
    expect(blamedEventOf(result)).toMatchObject({ at: 'n3', kind: 'decided', upto: 37 });
  });

  it('places an installed snapshot and a reply after the votes that they rely on', async () => {
    const result = await check([
      { at: 'n1', kind: 'snapshot', installed: true, upto: 8, ballot: 1 },
      { at: 'c1', kind: 'returned', slot: 9 },
      ...healthyRun(10),
    ]);
    expect(result.findings).toEqual([]);
  });

  it.each([
    ['history', {}],
    ['history', { last: [1, 2] }],
    ['entry', { last: [1, 2] }],
  ])(
    'places a promise that the leader did not use after its election (%s, %j)',
    async (stamp, adopted) => {
      const promiseOf = (at: string, ballot: number): Line => ({
        at,
        kind: 'promise',
        ballot,
        to: `n${ballot}`,
      });
      const lines = numbered([
        promiseOf('n1', 1),
        promiseOf('n2', 1),
        { at: 'n1', kind: 'accept', ballot: 1, upto: 0 },
        { at: 'n1', kind: 'accept', ballot: 1, upto: 4 },
        { at: 'n1', kind: 'accepted', ballot: 1, upto: 4 },
        { at: 'n2', kind: 'accepted', ballot: 1, upto: 2 },
        promiseOf('n2', 2),
        promiseOf('n3', 2),
        { at: 'n2', kind: 'accept', ballot: 2, upto: 2, ...adopted },
        promiseOf('n1', 2),
      ]);
      const [traces] = await readFiles([lines], { ...HEADER, stamp });
      expect(checkNodeTraces(traces, 'harness').verdict).toBe('conforms');
    },
  );

  it.each([
    ['INDEX_GAP', (lines: Line[]) => [lines.filter((_, index) => index !== 30)]],
    ['INDEX_TWICE', (lines: Line[]) => [lines, lines]],
    ['INDEX_TWICE', (lines: Line[]) => [[...lines.slice(0, 31), ...lines.slice(30)]]],
  ])('reports %s like the merge in memory', async (code, layOut) => {
    const [traces, logs] = await readFiles(layOut(numbered(healthyRun(10))));
    const error = (await checkStreams(logs).catch((thrown: unknown) => thrown)) as Error;
    expect(error).toMatchObject({ code });
    expect(() => checkNodeTraces(traces, 'log')).toThrow(error.message);
  });
});
