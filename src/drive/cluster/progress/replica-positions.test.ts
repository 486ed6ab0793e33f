import { expect, test } from 'vitest';
import type { HelloAnswer } from '../../../trace/wire/wire.js';
import { driveProfileOf } from '../../adapter/profiles.js';
import { Layout } from '../declarations/layout.js';
import type { DrivenCluster } from '../run/cluster.js';
import { ReplicaPositions } from './replica-positions.js';

const NODES = ['n1', 'n2', 'n3'];

function after(completeKinds: readonly string[], ...events: object[]): ReplicaPositions {
  const cluster = {
    completeKinds,
    profile: driveProfileOf({ profiles: ['multi'] }),
    layout: new Layout({} as HelloAnswer, NODES),
    membership: { isMember: () => true },
    recorder: { events },
  };
  return new ReplicaPositions(cluster as unknown as DrivenCluster, NODES);
}

const reports = (kind: string, slot: number, nodes: readonly string[] = NODES): object[] =>
  nodes.map((at) => ({ at, kind, slot }));

const N3_HAS_NOTHING = { node: 'n3', position: null, goal: 1 };

test.each(['applied', 'executed'])(
  'a replica that has only decided is behind if "%s" is complete',
  (kind) => {
    const events = [...reports('decided', 1), ...reports(kind, 1, ['n1', 'n2'])];
    expect(after(['decided', kind], ...events).findLaggard(1)).toEqual(N3_HAS_NOTHING);
    expect(after(['decided'], ...events).findLaggard(1)).toBeUndefined();
  },
);

test('a restarted replica must reach the goal again', () => {
  const restarted = [...reports('applied', 1), { at: 'n3', kind: 'restart' }];
  const recovered = [...restarted, ...reports('applied', 1, ['n3'])];
  expect(after(['applied'], ...restarted).findLaggard(1)).toEqual(N3_HAS_NOTHING);
  expect(after(['applied'], ...recovered).findLaggard(1)).toBeUndefined();
});

test.each([
  [[3], -1],
  [[1, 3], 1],
  [[1, 3, 2], 3],
])('the goal ends before the first slot that nobody has decided: %j gives %i', (slots, goal) => {
  const events = slots.map((slot, index) => ({ at: NODES[index], kind: 'decided', slot }));
  expect(after(['decided'], ...events).goal).toBe(goal);
});

test.each([
  [['n1', 'n2'], undefined],
  [['n1', 'n3'], undefined],
  [['n1'], 'n2'],
])('with the witness n3, if %j have applied a slot, the laggard is %s', (nodes, laggard) => {
  const positions = after(['applied'], ...reports('applied', 1, nodes));
  expect(positions.findLaggard(1, ['n3'])?.node).toBe(laggard);
});
