/**
 * Checks the `full` runs of TiKV's Raft and of OmniPaxos, which add membership changes, snapshots
 * and, for Raft, reads and replies to the runs in whole-logs.integration.test.ts.
 */

import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { checkAll, readTraces } from '../../src/index.js';
import { conformsWhenRotated } from './erasure/rotated-runs.js';
import { expectNoFalseVerdict } from './erasure/windows/expectations.js';
import { RUST_SOURCES } from './erasure/windows/sources.js';
import { type LogEvent, FAULTS } from './testing/whole-log-faults.js';

const SEEDS = [1, 2, 3, 4, 5];
const MAX_PLANTINGS_PER_FAULT = 3;

interface Library {
  readonly name: string;
  /** Every run must contain each of these. */
  readonly events: Readonly<Record<string, (event: LogEvent) => boolean>>;
  /** The rules that the runs must exercise, besides those of the planted faults. */
  readonly otherRules: readonly string[];
  readonly faults: readonly (keyof typeof FAULTS)[];
}

const COMMON_EVENTS: Library['events'] = {
  'an announced change': ({ pending }) => pending === true,
  'a vote of a new node': ({ at, kind }) => kind === 'accepted' && ['n4', 'n5'].includes(at),
  'a taken snapshot': ({ kind, installed }) => kind === 'snapshot' && installed !== true,
  'an installed snapshot': ({ installed }) => installed === true,
  'a trim': ({ kind }) => kind === 'trim',
  'a restart': ({ kind }) => kind === 'restart',
};

const COMMON_FAULTS: Library['faults'] = [
  'a leader counts the votes of learners',
  'a leader activates a change before it is chosen',
  'a snapshot covers an entry that is not chosen',
  'a node trims an entry that is not chosen',
  'an installed snapshot has another state than its source',
  'a late snapshot drops acknowledged entries',
];

const LIBRARIES: readonly Library[] = [
  {
    name: 'tikv-raft',
    events: {
      ...COMMON_EVENTS,
      'a joint configuration': ({ outgoing }) => outgoing !== undefined,
      'an answered read': ({ kind, upto }) => kind === 'read' && upto !== undefined,
      'a reply': ({ kind }) => kind === 'returned',
      'a refused write': ({ kind }) => kind === 'failed',
    },
    otherRules: ['configuration-is-current', 'applied-is-decided', 'failed-has-no-effect'],
    faults: [
      ...COMMON_FAULTS,
      'a leader appends a change while another is in progress',
      'a change replaces all voters without a joint configuration',
      'a read misses a write that was acknowledged before it began',
      'a leader replies before the write is chosen',
    ],
  },
  {
    name: 'omnipaxos',
    events: COMMON_EVENTS,
    otherRules: [],
    faults: [...COMMON_FAULTS, 'a leader appends an entry after a stop-sign'],
  },
];

const programPath = (name: string): string =>
  fileURLToPath(new URL(`../adapters/${name}/build/debug/${name}-trace`, import.meta.url));

function run(name: string, seed: number, mode = 'full'): { header: object; events: LogEvent[] } {
  const [header, ...events] = execFileSync(programPath(name), [String(seed), mode], {
    encoding: 'utf8',
    maxBuffer: 2 ** 28,
    stdio: ['ignore', 'pipe', 'ignore'],
  })
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line) as LogEvent);
  return { header: header!, events };
}

type Result = Awaited<ReturnType<typeof checkAll>>[number];

async function check(lines: readonly object[]): Promise<Result> {
  const text = lines.map((line) => JSON.stringify(line)).join('\n');
  const traces = [];
  for await (const trace of readTraces(text, 'log')) traces.push(trace);
  return (await checkAll(traces))[0]!;
}

describe.skipIf(process.env.PAXCHECK_SUBJECTS === undefined)(
  'membership changes, snapshots and reads in Rust libraries (npm run test:subjects)',
  () => {
    describe.each(LIBRARIES)('$name', ({ name, events: requiredEvents, otherRules, faults }) => {
      const it = test.skipIf(!existsSync(programPath(name)));

      it.each(SEEDS)('conforms and exercises each event and rule (seed %i)', async (seed) => {
        const { header, events } = run(name, seed);
        for (const [description, matches] of Object.entries(requiredEvents))
          expect(events.some(matches), description).toBe(true);

        const { verdict, first, exercised } = await check([header, ...events]);
        expect([verdict, first]).toEqual(['conforms', undefined]);
        for (const rule of [...otherRules, ...faults.map((fault) => FAULTS[fault].rule)])
          expect(exercised[rule], rule).toBeGreaterThan(0);
      });

      it.each(SEEDS)('conforms as per-node traces (seed %i)', async (seed) => {
        const { header, events } = run(name, seed);
        const { verdict, first } = await check(
          ['n3', 'n5', 'n1', 'n4', 'n2'].flatMap((id) => [
            { ...header, order: 'per-node' },
            ...events.filter(({ at }) => at === id).map((event, i) => ({ ...event, i })),
          ]),
        );
        expect([verdict, first]).toEqual(['conforms', undefined]);
      });

      it('conforms in 85% of rotated and cut runs, once the advice is followed', async () => {
        const outcomes: boolean[] = [];
        for (const source of RUST_SOURCES.filter(({ program }) => program === name))
          for (let seed = 701; seed <= 730; seed++)
            outcomes.push(await conformsWhenRotated(await source.healthyRun(seed), seed));
        expect(outcomes.filter(Boolean).length / outcomes.length).toBeGreaterThanOrEqual(0.85);
      });

      it.each(RUST_SOURCES.filter(({ program }) => program === name))(
        'blames no healthy window of $name, and passes no proven fault',
        async (source) => {
          await expectNoFalseVerdict(source);
        },
      );

      it('is deterministic for a given seed', () => {
        expect(run(name, 1)).toEqual(run(name, 1));
      });

      it.each(faults)('%s: detected at the expected line', async (fault) => {
        const { header, events } = run(name, 1);
        const { rule } = FAULTS[fault];
        const plantings = [...FAULTS[fault].plant(events)];
        expect(plantings.length).toBeGreaterThan(0);
        const stride = Math.ceil(plantings.length / MAX_PLANTINGS_PER_FAULT);
        for (const { kept, ending } of plantings.filter((_, index) => index % stride === 0)) {
          const lines = [header, ...events.slice(0, kept), ...ending];
          const { verdict, first } = await check(lines);
          expect(first).toMatchObject({ rule, line: lines.length });
          expect(verdict).not.toBe('conforms');
        }
      });
    });

    describe.skipIf(!existsSync(programPath('tikv-raft')))('bugs of tikv-raft', () => {
      test('a demoted leader answers a read for the only voter [read-is-fresh]', async () => {
        const { header, events } = run('tikv-raft', 527);
        expect(await check([header, ...events])).toMatchObject({
          verdict: 'unsafe',
          first: { rule: 'read-is-fresh' },
        });
      });
    });

    describe.skipIf(!existsSync(programPath('omnipaxos')))('bugs of omnipaxos', () => {
      test('a delta snapshot corrupts the state [snapshots-agree]', async () => {
        const { header, events } = run('omnipaxos', 15, 'delta-snapshot');
        expect(await check([header, ...events])).toMatchObject({
          verdict: 'unsafe',
          first: { rule: 'snapshots-agree' },
        });
      });

      test('a follower counts a stop-sign twice [vote-has-accept]', async () => {
        const { header, events } = run('omnipaxos', 3, 'repeated-stop-sign');
        const { verdict, first } = await check([header, ...events]);
        expect(verdict).not.toBe('conforms');
        expect(first?.rule).toBe('vote-has-accept');
      });
    });
  },
);
