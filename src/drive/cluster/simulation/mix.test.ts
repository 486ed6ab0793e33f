import { expect, test } from 'vitest';
import { batches } from '../../../../conformance/subjects/designs/batches.js';
import { instances } from '../../../../conformance/subjects/designs/instances.js';
import { logModule } from '../../../../conformance/subjects/log-node.js';
import { nodeModule } from '../../../../conformance/subjects/node.js';
import { oneByOne } from '../../../../conformance/subjects/nodes/one-by-one.js';
import { raftModule } from '../../../../conformance/subjects/nodes/raft.js';
import {
  createThreeNodeHarness,
  reportingOnlyDecisions,
} from '../../../../conformance/subjects/nodes/test-cluster.js';
import { registerModule } from '../../../../conformance/subjects/registers/node.js';
import { sampleOf } from '../../../testing/sample.js';
import { learnTraits } from '../probes/probes.js';
import { runNumberAt } from '../threads/task.js';
import { chooseMix, runNumberOf } from './mix.js';
import { numberRun, parseRunNumber } from './run-id.js';

const INDEXES = Array.from({ length: 68 }, (_, index) => index);

test.each(
  sampleOf(2, [
    ['single-decree Paxos', 'ballots', () => nodeModule('right')],
    ['a register', 'ballots', () => registerModule()],
    ['a log with a prepare for each slot', 'ballots', () => instances()],
    ['Multi-Paxos', 'deposed', () => logModule()],
    ['a leader with a lease', 'deposed', () => batches({ hasLease: true })],
    ['Raft', 'deposed', () => raftModule('right', { profile: 'whole-log' })],
  ]),
)('a search of %s has %s runs', async (_, expected, create) => {
  const harness = await createThreeNodeHarness(create());
  harness.traits = await learnTraits(harness);
  const kinds = INDEXES.map(
    (index) => parseRunNumber(runNumberAt(harness, { number: 1, shardCount: 1 }, index)).kind,
  );
  expect(kinds.filter((kind) => kind === 'ballots' || kind === 'deposed')).toEqual(
    Array(8).fill(expected),
  );
});

test.each([
  ['single-decree Paxos', 50, () => nodeModule('right')],
  ['a log with a prepare for each slot, by blocking calls', 50, () => oneByOne(instances())],
  ['Multi-Paxos', 0, () => logModule()],
])('if %s reports only decisions, %i of 80 runs are contests', async (_, expected, create) => {
  const harness = await createThreeNodeHarness(reportingOnlyDecisions(create()));
  harness.traits = await learnTraits(harness);
  const numbers = Array.from({ length: 80 }, (_, index) =>
    runNumberAt(harness, { number: 1, shardCount: 1 }, index),
  );
  expect(new Set(numbers).size).toBe(80);
  expect(numbers.filter((run) => parseRunNumber(run).kind === 'ballots')).toHaveLength(expected);
});

test('a log that answers reads gets no extra contests, though it reports only decisions', async () => {
  const module = instances({ reportsOnlyOutcomes: true });
  const harness = await createThreeNodeHarness({
    ...module,
    capabilities: { ...module.capabilities, reads: true },
  });
  harness.traits = await learnTraits(harness);
  expect(harness.traits.reportsOnlyOutcomes).toBe(true);
  expect(chooseMix(harness)).toBe('singleBallots');
});

test.each([
  ['has a stable leader', {}, 'stableLeader'],
  ['asks its peers twice for each request', { broadcastsTwice: true }, 'singleBallotsUnseen'],
] as const)('a store that %s gets the runs for such nodes', async (_, observed, expected) => {
  const harness = await createThreeNodeHarness({
    profiles: ['register'],
    complete: ['returned'],
    capabilities: { sockets: true },
    createNode: () => ({ propose: () => undefined, deliver: () => undefined }),
  });
  const pace = { slowness: 1, callsOneByOne: false, ...observed };
  harness.traits = { ...harness.traits, reportsOnlyOutcomes: true, pace };
  expect(chooseMix(harness)).toBe(expected);
});

test('all other runs are the same with and without a stable leader', () => {
  for (const index of INDEXES) {
    const id = parseRunNumber(runNumberOf(index));
    const kind = id.kind === 'deposed' ? 'ballots' : id.kind;
    expect(runNumberOf(index, 'singleBallots')).toBe(numberRun({ ...id, kind }));
  }
});
