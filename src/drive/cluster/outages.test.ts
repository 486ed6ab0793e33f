import { expect, test } from 'vitest';
import { driveProfileOf } from '../adapter/profiles.js';
import type { DrivenCluster } from './cluster.js';
import { Membership } from './membership.js';
import { mustProgress } from './outages.js';
import { OwnValues } from './own-values.js';
import type { TraceRecorder } from './trace-recorder.js';

const NODES = ['n1', 'n2', 'n3'];

function isBinding(down: string[], events: object[], fields: object = {}): boolean {
  const profile = driveProfileOf({ profiles: ['multi'] });
  const recorder = { events, profile, header: {}, ownValues: new OwnValues() };
  const cluster = {
    nodes: NODES,
    profile,
    recorder,
    membership: new Membership(
      recorder as unknown as Pick<TraceRecorder, 'events' | 'header' | 'profile'>,
      NODES,
    ),
    completeKinds: ['accepted', 'decided'],
    commandNames: ['add'],
    knowsMembers: true,
    ...fields,
  };
  return mustProgress(cluster as unknown as DrivenCluster, down);
}

const served = (slot: number, nodes = NODES): object[] => [
  { at: 'n1', kind: 'propose', value: slot },
  ...nodes.map((at) => ({ at, kind: 'decided', slot, value: slot })),
];
const RESTART = { at: 'n2', kind: 'restart' };

test('a majority must make progress, unless the members are unknown', () => {
  expect(isBinding(['n3'], [])).toBe(true);
  expect(isBinding(['n2', 'n3'], [])).toBe(false);
  expect(isBinding(['n3'], [], { knowsMembers: false })).toBe(false);
});

test('a restarted node counts once it has voted', () => {
  expect(isBinding(['n3'], [RESTART, ...served(1)])).toBe(false);
  expect(isBinding(['n2'], [RESTART])).toBe(true);
  expect(isBinding(['n3'], [RESTART, { at: 'n2', kind: 'accepted' }])).toBe(true);
});

test('without votes, a restarted node counts once it has learned a later request', () => {
  const fields = { completeKinds: ['decided'] };
  expect(isBinding(['n3'], [RESTART, ...served(1)], fields)).toBe(true);
  expect(isBinding(['n3'], [RESTART, ...served(1, ['n1', 'n3'])], fields)).toBe(false);
});

test('after a command, a node counts once it has learned two later requests', () => {
  const fields = { lastCommandEventCount: 0 };
  const events = [...served(1), ...served(2, ['n1', 'n2'])];
  expect(isBinding(['n3'], served(1), fields)).toBe(false);
  expect(isBinding(['n3'], events, fields)).toBe(true);
  expect(isBinding(['n1'], events, fields)).toBe(false);
});

test('a change is unfinished until its first slot is decided', () => {
  const change = { at: 'n1', kind: 'configure', epoch: 1, from: 3, members: ['n1', 'n2'] };
  const events = [change, ...served(1), ...served(2)];
  expect(isBinding(['n3'], events)).toBe(false);
  expect(isBinding(['n3'], [...events, ...served(3)])).toBe(true);
  expect(isBinding(['n3'], [...events, ...served(3)], { commandNames: [] })).toBe(false);
});
