import { describe, expect, test } from 'vitest';
import { randomNumbers } from '../base/random.js';
import { LOG_BUGS, logHeader, logRun } from '../corpus/log-run.js';
import { describeCheck } from '../report/check/check.js';
import type { TraceEvent, TraceHeader } from '../trace/wire/wire.js';
import type { CheckResult } from './pipeline.js';
import { check } from './testing/harness.js';
import { checkLogParts } from './testing/harness.js';
import { inOneOrder } from './run-in-order.js';
import { eventIn } from './profiles/multi/slots/slots.js';

const RUNS = process.env.PAXCHECK_SLOW === undefined ? 60 : 3_000;
const SEED = Number(process.env.PAXCHECK_SEED ?? 1) || 1;

type Profile = 'synod' | 'multi';
type Order = 'total' | 'per-node';

/** The verdict of these events in either profile and order. */
async function judged(header: TraceHeader, events: readonly TraceEvent[]): Promise<CheckResult> {
  const next = new Map<string, number>();
  const indexed = events.map((event): TraceEvent => {
    const i = next.get(event.at) ?? 0;
    next.set(event.at, i + 1);
    return header.order === 'total' ? event : { ...event, i };
  });
  const trace = {
    file: 'log',
    header,
    headerLine: 1,
    warnings: [],
    events: indexed.map((event, at) => ({ event, line: at + 2 })),
  };
  return header.order === 'per-node' && header.profile === 'multi'
    ? await checkLogParts([{ trace, open: null }])
    : check(trace);
}

const OF_LOGS = ['applied', 'trim', 'snapshot'];

/** The same about its first slot alone. */
const alone = (events: readonly TraceEvent[]): TraceEvent[] =>
  events
    .flatMap((event) => (OF_LOGS.includes(event.kind) ? [] : (eventIn(event, 0) ?? [])))
    .filter((event) => !('floor' in event));

/** Leaves out some values, and what some promises reported. */
function blanked(event: TraceEvent, isLeftOut: () => boolean): TraceEvent {
  const { value, votes, ...rest } = event as TraceEvent & {
    value?: unknown;
    votes?: readonly { value?: unknown }[];
  };
  const hasValue =
    value !== undefined && !(['accept', 'accepted'].includes(event.kind) && isLeftOut());
  const reported = votes?.map(({ value: voted, ...vote }) =>
    isLeftOut() ? vote : { ...vote, value: voted },
  );
  return {
    ...rest,
    ...(hasValue && { value }),
    ...(reported !== undefined &&
      !(event.kind === 'promise' && isLeftOut()) && { votes: reported }),
  } as TraceEvent;
}

describe.each<readonly [Profile, Order]>([
  ['synod', 'total'],
  ['synod', 'per-node'],
  ['multi', 'total'],
  ['multi', 'per-node'],
])('a log that tells some things only in part: %s, %s', (profile, order) => {
  test('is never worse than the whole one, and conforms only if it does not claim what is wrong in that', async () => {
    for (let run = 0; run < RUNS / 4; run++) {
      const numbers = randomNumbers(SEED, run);
      const random = (): number => numbers() / 2 ** 32;
      const bug = random() < 0.3 ? undefined : LOG_BUGS[Math.floor(random() * LOG_BUGS.length)]!;
      const complete = logHeader('').complete.filter(
        (kind) => random() < 0.9 && !(profile === 'synod' && OF_LOGS.includes(kind)),
      );
      const events = logRun({
        steps: 60,
        slots: profile === 'synod' ? 1 : 3,
        random,
        ...(bug !== undefined && { bug }),
      }).filter(({ kind }) => complete.includes(kind) || kind === 'trim');
      const header: TraceHeader = { ...logHeader('a run', complete), profile, order };
      const whole = profile === 'synod' ? alone(events) : events;
      const share = random();
      const [full, partly] = [
        await judged(header, whole),
        await judged(
          header,
          whole.map((event) => blanked(event, () => random() < share)),
        ),
      ];
      const where = `run ${run} of seed ${SEED}: ${full.verdict}, ${full.first?.rule}; in part ${partly.verdict}, ${partly.first?.rule}`;
      if (full.verdict !== 'unsafe') expect(partly.verdict, where).not.toBe('unsafe');
      if (full.verdict === 'conforms') expect(partly.verdict, where).not.toBe('deviates');
      if (full.verdict === 'unsafe' && partly.verdict === 'conforms')
        expect(partly.notTested, where).toContain(full.first!.rule);
    }
  });

  const header: TraceHeader = {
    format: 'paxos-trace',
    version: '1.1',
    profile,
    order,
    nodes: ['a', 'b', 'c'].map((id) => ({ id, roles: ['acceptor', 'leader', 'learner'] })),
    quorums: { kind: 'majority' },
    ballots: { kind: 'integer' },
    complete: ['prepare', 'promise', 'accept', 'accepted'],
    durable: 'before-send',
    source: { implementation: 'by hand' },
  };
  const slot = profile === 'multi' ? { slot: 7 } : {};
  const run = (votes: object, values: readonly [object, object]): TraceEvent[] =>
    [
      { at: 'a', kind: 'prepare', ballot: 1 },
      { at: 'a', kind: 'promise', ballot: 1, votes: [] },
      { at: 'b', kind: 'promise', ballot: 1, votes: [] },
      { at: 'a', kind: 'accept', ballot: 1, ...slot, ...values[0] },
      { at: 'a', kind: 'accepted', ballot: 1, ...slot },
      { at: 'b', kind: 'accepted', ballot: 1, ...slot },
      { at: 'c', kind: 'prepare', ballot: 2 },
      { at: 'b', kind: 'promise', ballot: 2, ...votes },
      { at: 'c', kind: 'promise', ballot: 2, votes: [] },
      { at: 'c', kind: 'accept', ballot: 2, ...slot, ...values[1] },
      { at: 'c', kind: 'accepted', ballot: 2, ...slot },
      { at: 'b', kind: 'accepted', ballot: 2, ...slot },
    ] as TraceEvent[];
  const reported = { votes: [{ ballot: 1, ...slot }] };

  test('is inconclusive without values if a chosen slot is proposed again', async () => {
    const result = await judged(header, run(reported, [{}, {}]));
    expect(result).toMatchObject({
      verdict: 'inconclusive',
      untold: { supposes: true },
      evidence: { gaps: [{ kind: 'values-not-comparable' }] },
    });
    expect(result.notTested).toEqual(
      expect.arrayContaining(['agreement', 'accept-takes-highest-vote', 'vote-has-proposal']),
    );
    expect(describeCheck(result).join('\n')).toContain('do not show whether the values are equal');
    expect((await judged(header, run(reported, [{}, {}]).slice(0, 9))).verdict).toBe('conforms');
  });

  test('is unsafe if a promise leaves a vote out, whatever that was for', async () => {
    expect(await judged(header, run({ votes: [] }, [{}, {}]))).toMatchObject({
      verdict: 'unsafe',
      first: { at: 'b' },
    });
  });

  test('has votes for what their ballots proposed, and promises that reported them', async () => {
    for (const votes of [reported, {}]) {
      expect(await judged(header, run(votes, [{ value: 'x' }, { value: 'x' }]))).toMatchObject({
        verdict: 'conforms',
        untold: { supposes: false },
      });
      expect(await judged(header, run(votes, [{ value: 'x' }, { value: 'y' }]))).toMatchObject({
        verdict: 'unsafe',
        first: { rule: 'accept-takes-highest-vote' },
      });
      expect((await judged(header, run(votes, [{}, { value: 'y' }]))).verdict).toBe('inconclusive');
    }
  });

  test('is put in an order with its lines as they are', async () => {
    const counts = new Map<string, number>();
    const events = run({}, [{ value: 'x' }, {}]).map((event, at) => {
      const i = counts.get(event.at) ?? 0;
      counts.set(event.at, i + 1);
      return { event: { ...event, i }, line: at + 2 };
    });
    const { trace, isExplained } = await inOneOrder([
      { file: 'log', header, headerLine: 1, warnings: [], events },
    ]);
    expect(isExplained).toBe(true);
    expect(new Set(trace.events.map(({ event }) => event))).toEqual(
      new Set(events.map(({ event }) => event)),
    );
  });

  test('has promises that may have reported votes which are not in the log', async () => {
    const hidden = run({}, [{ value: 'x' }, { value: 'x' }]).filter(
      ({ kind }) => kind !== 'accepted',
    );
    const result = await judged({ ...header, complete: ['prepare', 'promise', 'accept'] }, hidden);
    expect(result.verdict).not.toBe('unsafe');
    expect(result.notTested).toContain('promise-reports-highest-vote');
  });
});

describe('what came back in one slot', () => {
  const header: TraceHeader = {
    format: 'paxos-trace',
    version: '1.1',
    profile: 'multi',
    order: 'total',
    nodes: ['a', 'b', 'c'].map((id) => ({ id, roles: ['acceptor'] })),
    quorums: { kind: 'majority' },
    ballots: { kind: 'integer' },
    complete: ['accepted', 'restart'],
    durable: 'before-send',
    source: { implementation: 'by hand' },
  };
  const votes: TraceEvent[] = [7, 8].flatMap((slot) =>
    ['a', 'b'].map((at): TraceEvent => ({ at, kind: 'accepted', slot, ballot: 1, value: 'x' })),
  );
  const after = (restart: object): Promise<CheckResult> =>
    judged(header, [...votes, { at: 'a', kind: 'restart', ...restart }]);

  test('says nothing of others', async () => {
    expect((await after({ slot: 9, votes: [] })).findings).toEqual([]);
    expect((await after({ slot: 7, votes: [{ ballot: 1, value: 'x' }] })).findings).toEqual([]);
  });

  test('must be what was there', async () => {
    expect(await after({ slot: 7, votes: [] })).toMatchObject({
      verdict: 'unsafe',
      first: { rule: 'restart-remembers', slot: 7 },
    });
  });
});
