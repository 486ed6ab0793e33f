/**
 * Checks traces of real implementations of protocols such as Raft, in which a new leader adopts an
 * entire log. Each seed gives a run with message loss, crashes and elections.
 */

import { existsSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { checkAll, readTraces } from '../../src/index.js';
import { describeCase } from './erasure/cases.js';
import { librarySourceOf } from './erasure/library-runs.js';
import { ORDERS } from './erasure/run.js';
import { survey } from './erasure/survey.js';
import { programNames, programPath, runProgram, traceOf } from './testing/whole-log-programs.js';

interface WholeLogEvent {
  readonly at: string;
  readonly kind: string;
  readonly ballot?: unknown;
  readonly to?: string;
  readonly upto?: number | string;
  readonly last?: unknown;
  readonly log?: readonly (readonly [unknown, number])[];
}

const SEEDS = [1, 2, 3, 4, 5];
/** With the seed 4, one etcd node wins every election. */
const ETCD_SEEDS = [1, 2, 3, 5, 6];
/**
 * The maximum number of positions in a trace at which one kind of fault is injected. The positions
 * are spread evenly over the trace.
 */
const MAX_INJECTIONS_PER_FAULT = 20;
const ERASURE_CASE_COUNT = 40;

async function checkLines(
  lines: readonly string[],
): Promise<readonly [verdict: string, first: string | undefined]> {
  const traces = [];
  for await (const trace of readTraces(lines.join('\n'), 'log')) traces.push(trace);
  const [{ verdict, first }] = (await checkAll(traces)) as [
    Awaited<ReturnType<typeof checkAll>>[number],
  ];
  return [verdict, first && `${first.rule} ${first.line}`];
}

/**
 * One fault injected into a trace. The event at `eventIndex` is replaced by `replacementEvent`, or
 * deleted if there is no replacement. The checker must then report a violation of `rule` at
 * `violationIndex`.
 */
interface Injection {
  readonly eventIndex: number;
  readonly replacementEvent?: WholeLogEvent;
  readonly violationIndex: number;
  readonly rule: string;
}

/** Yields every way to inject one kind of fault into the given trace events. */
type FaultInjector = (events: readonly WholeLogEvent[]) => Iterable<Injection>;

const lengthOf = ({ upto }: WholeLogEvent): number => Number(upto);
const isSame = (a: unknown, b: unknown): boolean => JSON.stringify(a) === JSON.stringify(b);

const FAULT_INJECTORS: Readonly<Record<string, FaultInjector>> = {
  *'a node votes for two leaders in a term'(events) {
    const previousByNode = new Map<string, WholeLogEvent>();
    for (const [eventIndex, line] of events.entries()) {
      if (line.kind === 'accepted') previousByNode.delete(line.at);
      if (line.kind !== 'promise') continue;
      const previousRecord = previousByNode.get(line.at);
      if (previousRecord !== undefined && previousRecord.to !== line.to)
        yield {
          eventIndex,
          replacementEvent: { ...line, ballot: previousRecord.ballot },
          violationIndex: eventIndex,
          rule: 'one-promise-per-ballot',
        };
      previousByNode.set(line.at, line);
    }
  },
  *'a node drops an entry that it had voted for'(events) {
    const previousByNode = new Map<string, WholeLogEvent>();
    for (const [eventIndex, line] of events.entries()) {
      if (line.kind !== 'accepted') continue;
      const previousRecord = previousByNode.get(line.at);
      if (
        previousRecord !== undefined &&
        line.last !== undefined &&
        isSame(previousRecord.ballot, line.ballot) &&
        lengthOf(previousRecord) > 1
      )
        yield {
          eventIndex,
          replacementEvent: {
            ...line,
            upto: lengthOf(previousRecord) - 1,
            last: lengthOf(previousRecord) - 1,
          },
          violationIndex: eventIndex,
          rule: 'vote-keeps-log',
        };
      previousByNode.set(line.at, line);
    }
  },
  *'a leader goes on from an empty log'(events) {
    const ledBallots = new Set<string>();
    for (const [eventIndex, line] of events.entries()) {
      if (line.kind !== 'accept' || ledBallots.has(JSON.stringify(line.ballot))) continue;
      if (ledBallots.size > 0)
        yield {
          eventIndex,
          replacementEvent: { ...line, last: [0, 0] },
          violationIndex: eventIndex,
          rule: 'adopts-most-up-to-date',
        };
      ledBallots.add(JSON.stringify(line.ballot));
    }
  },
  *'an acknowledgement that a leader counted was never given'(events) {
    for (const [violationIndex, line] of events.entries()) {
      if (line.kind !== 'chosen') continue;
      const votes = [...events.slice(0, violationIndex).entries()].filter(
        ([, { kind, ballot, upto }]) =>
          kind === 'accepted' && isSame(ballot, line.ballot) && Number(upto) >= lengthOf(line),
      );
      // Two of the three nodes form a quorum, so deleting the second vote leaves the `chosen` event
      // without a quorum. The `chosen` event is the trace's first violation only if no earlier
      // event relied on the deleted vote.
      const [eventIndex] = votes[1] ?? [violationIndex];
      if (
        votes.length === 2 &&
        events.slice(eventIndex, violationIndex).every(({ kind }) => kind.startsWith('accept'))
      )
        yield { eventIndex, violationIndex: violationIndex - 1, rule: 'chosen-has-votes' };
    }
  },
  *'a node comes back without its last entry'(events) {
    for (const [eventIndex, line] of events.entries()) {
      const [previousRecord, ...earlierEntries] = [
        ...(line.kind === 'restart' ? (line.log ?? []) : []),
      ].reverse();
      const lastVote = events
        .slice(0, eventIndex)
        .filter((event) => event.at === line.at && event.kind === 'accepted')
        .at(-1);
      if (
        previousRecord !== undefined &&
        lastVote !== undefined &&
        lengthOf(lastVote) === previousRecord[1]
      )
        yield {
          eventIndex,
          replacementEvent: {
            ...line,
            log: [...earlierEntries.reverse(), [previousRecord[0], previousRecord[1] - 1]],
          },
          violationIndex: eventIndex,
          rule: 'restart-remembers',
        };
    }
  },
};

/**
 * Faults that cannot be injected into an implementation's trace, because it does not log the
 * affected events. For example, etcd does not log a leader's commits, and only tikv-raft logs the
 * replicated log that it recovers in every restart.
 */
const UNINJECTABLE_FAULTS: readonly string[] = [
  'etcd-raft: an acknowledgement that a leader counted was never given',
  'etcd-raft: a node comes back without its last entry',
  'omnipaxos: a node comes back without its last entry',
];

describe.skipIf(process.env.PAXCHECK_SUBJECTS === undefined)(
  'traces of real whole-log implementations (npm run test:subjects)',
  () => {
    describe.each(programNames)('%s', (name) => {
      const it = test.skipIf(!existsSync(programPath(name)));
      // Running and mapping etcd takes seconds, so the tests share one trace.
      let sharedTrace: Promise<readonly string[]> | undefined;
      const firstTrace = (): Promise<readonly string[]> => (sharedTrace ??= traceOf(name, 1));

      it('conforms in five runs with leader changes and crashes, and is deterministic for a given seed', async () => {
        for (const seed of name === 'etcd-raft' ? ETCD_SEEDS : SEEDS) {
          const lines = await traceOf(name, seed);
          const events = lines.slice(1).map((line) => JSON.parse(line) as WholeLogEvent);
          expect(
            new Set(events.filter(({ kind }) => kind === 'accept').map(({ at }) => at)).size,
          ).toBeGreaterThan(1);
          expect(
            Math.max(...events.filter(({ kind }) => kind === 'decided').map(lengthOf)),
          ).toBeGreaterThan(20);
          expect(await checkLines(lines)).toEqual(['conforms', undefined]);
        }
        expect(runProgram(name, 1)).toBe(runProgram(name, 1));
      });

      it.each(ORDERS)(
        'gets no false verdict on cut or partial traces in %s order',
        async (order) => {
          const options = { order, seed: 1, caseCount: ERASURE_CASE_COUNT };
          const { failures } = await survey(
            { readTraces, checkAll },
            librarySourceOf(name),
            options,
          );
          expect(
            failures.map(({ problem, testCase }) => `${problem} (${describeCase(testCase)})`),
          ).toEqual([]);
        },
        60_000,
      );

      // etcd is skipped: its decision events do not name the leader that counted the votes, so they
      // can be checked only in a totally ordered trace.
      test.skipIf(name === 'etcd-raft' || !existsSync(programPath(name)))(
        'also conforms as per-node logs',
        async () => {
          const [header, ...lines] = await firstTrace();
          const events = lines.map((line) => JSON.parse(line) as WholeLogEvent);
          const parts = ['n3', 'n1', 'n2'].flatMap((id) => [
            { ...JSON.parse(header!), order: 'per-node' },
            ...events.filter(({ at }) => at === id).map((event, i) => ({ ...event, i })),
          ]);
          expect(await checkLines(parts.map((part) => JSON.stringify(part)))).toEqual([
            'conforms',
            undefined,
          ]);
        },
      );

      it.each(
        Object.keys(FAULT_INJECTORS).filter(
          (fault) => !UNINJECTABLE_FAULTS.includes(`${name}: ${fault}`),
        ),
      )('%s: detected at the expected line', async (fault) => {
        const [header, ...lines] = await firstTrace();
        const injections = [
          ...FAULT_INJECTORS[fault]!(lines.map((line) => JSON.parse(line) as WholeLogEvent)),
        ];
        expect(injections.length).toBeGreaterThan(0);
        const sampledInjections = injections.filter(
          (_, index) => index % Math.ceil(injections.length / MAX_INJECTIONS_PER_FAULT) === 0,
        );
        for (const { eventIndex, replacementEvent, violationIndex, rule } of sampledInjections) {
          const line = replacementEvent === undefined ? [] : [JSON.stringify(replacementEvent)];
          expect(
            await checkLines([
              header!,
              ...lines.slice(0, eventIndex),
              ...line,
              ...lines.slice(eventIndex + 1),
            ]),
          ).toEqual([expect.not.stringMatching('conforms'), `${rule} ${violationIndex + 2}`]);
        }
      });
    });

    test.skipIf(!existsSync(programPath('omnipaxos')))(
      'omnipaxos fails its own assertion if messages outlive their link, and the trace is inconclusive',
      async () => {
        expect(
          await checkLines(runProgram('omnipaxos', 102, 'late').trimEnd().split('\n')),
        ).toEqual(['inconclusive', undefined]);
      },
    );
  },
);
