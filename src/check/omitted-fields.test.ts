import { describe, expect, test } from 'vitest';
import { randomNumbers } from '../base/random.js';
import { describeCheck } from '../report/check/check-report.js';
import { LOG_BUGS, logHeader, logRun } from '../testing/multi-paxos-simulator.js';
import { sampleSize } from '../testing/sample.js';
import { buildHeader, colocated } from '../testing/traces.js';
import type { TraceEvent, TraceHeader } from '../trace/wire/wire.js';
import type { CheckResult } from './pipeline.js';
import { projectOntoSlot } from './profiles/multi/slots/projection.js';
import { mergeIntoTotalOrder } from './run-in-order.js';
import { check, checkMultiPaxosNodeLogs } from './testing/harness.js';

const RUNS = sampleSize(60, 3_000);
const SEED = Number(process.env.PAXCHECK_SEED ?? 1) || 1;

type Profile = 'synod' | 'multi';
type Order = 'total' | 'per-node';

/** Checks the events with the entry point for the header's profile and order. */
async function checkEvents(
  header: TraceHeader,
  events: readonly TraceEvent[],
): Promise<CheckResult> {
  const nextIndexByNode = new Map<string, number>();
  const indexedEvents = events.map((event): TraceEvent => {
    const i = nextIndexByNode.get(event.at) ?? 0;
    nextIndexByNode.set(event.at, i + 1);
    return header.order === 'total' ? event : { ...event, i };
  });
  const trace = {
    file: 'log',
    header,
    headerLine: 1,
    warnings: [],
    events: indexedEvents.map((event, at) => ({ event, line: at + 2 })),
  };
  return header.order === 'per-node' && header.profile === 'multi'
    ? await checkMultiPaxosNodeLogs([{ trace, open: null }])
    : check(trace);
}

const MULTI_ONLY_KINDS = ['applied', 'trim', 'snapshot'];

/** Projects the events onto slot 0, as a single-decree trace. */
const projectOntoFirstSlot = (events: readonly TraceEvent[]): TraceEvent[] =>
  events
    .flatMap((event) =>
      MULTI_ONLY_KINDS.includes(event.kind) ? [] : (projectOntoSlot(event, 0) ?? []),
    )
    .filter((event) => !('floor' in event));

/** Randomly omits an event's values and a promise's reported votes. */
function omitFields(event: TraceEvent, shouldOmit: () => boolean): TraceEvent {
  const { value, votes, ...otherFields } = event as TraceEvent & {
    value?: unknown;
    votes?: readonly { value?: unknown }[];
  };
  const hasValue =
    value !== undefined && !(['accept', 'accepted'].includes(event.kind) && shouldOmit());
  const reportedVotes = votes?.map(({ value: votedValue, ...vote }) =>
    shouldOmit() ? vote : { ...vote, value: votedValue },
  );
  return {
    ...otherFields,
    ...(hasValue && { value }),
    ...(reportedVotes !== undefined &&
      !(event.kind === 'promise' && shouldOmit()) && { votes: reportedVotes }),
  } as TraceEvent;
}

const omittedFields = (hasUnknownValues: boolean): unknown =>
  expect.arrayContaining([expect.objectContaining({ kind: 'omitted-fields', hasUnknownValues })]);

describe.each<readonly [Profile, Order]>([
  ['synod', 'total'],
  ['synod', 'per-node'],
  ['multi', 'total'],
  ['multi', 'per-node'],
])('a trace with omitted fields: %s, %s', (profile, order) => {
  test(
    'never gets a worse verdict than the full trace, and passes ' +
      'an unsafe one only with the rule untested',
    { tags: 'long' },
    async () => {
      for (let run = 0; run < RUNS / 4; run++) {
        const nextRandom = randomNumbers(SEED, run);
        const random = (): number => nextRandom() / 2 ** 32;
        const bug = random() < 0.3 ? undefined : LOG_BUGS[Math.floor(random() * LOG_BUGS.length)]!;
        const complete = logHeader('').complete.filter(
          (kind) => random() < 0.9 && !(profile === 'synod' && MULTI_ONLY_KINDS.includes(kind)),
        );
        const events = logRun({
          steps: 60,
          slots: profile === 'synod' ? 1 : 3,
          random,
          ...(bug !== undefined && { bug }),
        }).filter(({ kind }) => complete.includes(kind) || kind === 'trim');
        const header: TraceHeader = { ...logHeader('a run', complete), profile, order };
        const fullEvents = profile === 'synod' ? projectOntoFirstSlot(events) : events;
        const omissionRate = random();
        const [fullResult, partialResult] = [
          await checkEvents(header, fullEvents),
          await checkEvents(
            header,
            fullEvents.map((event) => omitFields(event, () => random() < omissionRate)),
          ),
        ];
        const description =
          `run ${run} of seed ${SEED}: ${fullResult.verdict}, ${fullResult.first?.rule}; in ` +
          `part ${partialResult.verdict}, ${partialResult.first?.rule}`;
        if (fullResult.verdict !== 'unsafe')
          expect(partialResult.verdict, description).not.toBe('unsafe');
        if (fullResult.verdict === 'conforms')
          expect(partialResult.verdict, description).not.toBe('deviates');
        if (fullResult.verdict === 'unsafe' && partialResult.verdict === 'conforms')
          expect(partialResult.notTested, description).toContain(fullResult.first!.rule);
      }
    },
  );

  const header = buildHeader({
    version: '1.1',
    profile,
    order,
    nodes: colocated(['a', 'b', 'c']),
    complete: ['prepare', 'promise', 'accept', 'accepted'],
  });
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
  const reportedVotes = { votes: [{ ballot: 1, ...slot }] };

  test('is inconclusive without values if a chosen slot is proposed again', async () => {
    const result = await checkEvents(header, run(reportedVotes, [{}, {}]));
    expect(result).toMatchObject({
      verdict: 'inconclusive',
      evidence: { gaps: [{ kind: 'values-not-comparable' }], assumptions: omittedFields(true) },
    });
    expect(result.notTested).toEqual(
      expect.arrayContaining(['agreement', 'accept-takes-highest-vote', 'vote-has-proposal']),
    );
    expect(describeCheck(result).join('\n')).toContain('do not show whether the values are equal');
    expect((await checkEvents(header, run(reportedVotes, [{}, {}]).slice(0, 9))).verdict).toBe(
      'conforms',
    );
  });

  test('is unsafe if a promise omits a vote, even without values', async () => {
    expect(await checkEvents(header, run({ votes: [] }, [{}, {}]))).toMatchObject({
      verdict: 'unsafe',
      first: { at: 'b' },
    });
  });

  test(
    "infers a vote's value from its ballot's proposal, and a promise's report from earlier votes",
    { tags: 'long' },
    async () => {
      for (const votes of [reportedVotes, {}]) {
        expect(
          await checkEvents(header, run(votes, [{ value: 'x' }, { value: 'x' }])),
        ).toMatchObject({
          verdict: 'conforms',
          evidence: { assumptions: omittedFields(false) },
        });
        expect(
          await checkEvents(header, run(votes, [{ value: 'x' }, { value: 'y' }])),
        ).toMatchObject({
          verdict: 'unsafe',
          first: { rule: 'accept-takes-highest-vote' },
        });
        expect((await checkEvents(header, run(votes, [{}, { value: 'y' }]))).verdict).toBe(
          'inconclusive',
        );
      }
    },
  );

  test('prefers a guessed value that keeps agreement', async () => {
    // Ballot 2's value is not logged. Its leader had to adopt "x", but guessing "x" would
    // contradict the decision for "y".
    const events = [
      { at: 'a', kind: 'prepare', ballot: 1 },
      { at: 'a', kind: 'promise', ballot: 1, votes: [] },
      { at: 'b', kind: 'promise', ballot: 1, votes: [] },
      { at: 'a', kind: 'accept', ballot: 1, ...slot, value: 'x' },
      { at: 'b', kind: 'accepted', ballot: 1, ...slot },
      { at: 'c', kind: 'prepare', ballot: 2 },
      { at: 'b', kind: 'promise', ballot: 2, ...reportedVotes },
      { at: 'c', kind: 'promise', ballot: 2, votes: [] },
      { at: 'a', kind: 'promise', ballot: 2, votes: [] },
      { at: 'c', kind: 'accept', ballot: 2, ...slot, quorum: ['b', 'c'] },
      { at: 'c', kind: 'accepted', ballot: 2, ...slot },
      { at: 'b', kind: 'accepted', ballot: 2, ...slot },
      { at: 'c', kind: 'decided', ...slot, value: 'y' },
    ] as TraceEvent[];
    const result = await checkEvents(header, events);
    expect(result.first?.rule).toBe('accept-takes-highest-vote');
    expect(result.verdict).not.toBe('unsafe');
  });

  test('is merged into a total order with its events unchanged', async () => {
    const counts = new Map<string, number>();
    const events = run({}, [{ value: 'x' }, {}]).map((event, at) => {
      const i = counts.get(event.at) ?? 0;
      counts.set(event.at, i + 1);
      return { event: { ...event, i }, line: at + 2 };
    });
    const { trace, isExplained } = await mergeIntoTotalOrder([
      { file: 'log', header, headerLine: 1, warnings: [], events },
    ]);
    expect(isExplained).toBe(true);
    expect(new Set(trace.events.map(({ event }) => event))).toEqual(
      new Set(events.map(({ event }) => event)),
    );
  });

  test('allows promises to have reported unlogged votes', async () => {
    const eventsWithoutVotes = run({}, [{ value: 'x' }, { value: 'x' }]).filter(
      ({ kind }) => kind !== 'accepted',
    );
    const result = await checkEvents(
      { ...header, complete: ['prepare', 'promise', 'accept'] },
      eventsWithoutVotes,
    );
    expect(result.verdict).not.toBe('unsafe');
    expect(result.notTested).toContain('promise-reports-highest-vote');
  });
});

describe('a restart that reports one slot', () => {
  const header = buildHeader({
    version: '1.1',
    profile: 'multi',
    nodes: ['a', 'b', 'c'].map((id) => ({ id, roles: ['acceptor'] })),
    complete: ['accepted', 'restart'],
  });
  const votes: TraceEvent[] = [7, 8].flatMap((slot) =>
    ['a', 'b'].map((at): TraceEvent => ({ at, kind: 'accepted', slot, ballot: 1, value: 'x' })),
  );
  const checkWithRestart = (restart: object): Promise<CheckResult> =>
    checkEvents(header, [...votes, { at: 'a', kind: 'restart', ...restart }]);

  test('claims nothing about other slots', async () => {
    expect((await checkWithRestart({ slot: 9, votes: [] })).findings).toEqual([]);
    expect(
      (await checkWithRestart({ slot: 7, votes: [{ ballot: 1, value: 'x' }] })).findings,
    ).toEqual([]);
  });

  test('must report the vote that the node cast in that slot', async () => {
    expect(await checkWithRestart({ slot: 7, votes: [] })).toMatchObject({
      verdict: 'unsafe',
      first: { rule: 'restart-remembers', slot: 7 },
    });
  });
});
