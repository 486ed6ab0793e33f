import { expect, test } from 'vitest';
import { nodeModule } from '../../../../conformance/subjects/node.js';
import {
  reportingOnlyDecisions,
  withDistortedMessages,
} from '../../../../conformance/subjects/nodes/test-cluster.js';
import { createMemoryStore } from '../../adapter/module/model-acceptor.js';
import type { NodeModule } from '../../adapter/module/node.js';
import { driveClusterModule } from '../drive.js';

const driveNodes = (module: NodeModule) =>
  driveClusterModule(module, 'a node', { schedules: 1, runs: 0 });

test('nodes that treat an empty value as none are unsafe, unless they declare word values', async () => {
  expect(await driveNodes(nodeModule('drops-empty'))).toMatchObject({ verdict: 'unsafe' });
  expect(
    await driveNodes({ ...nodeModule('drops-empty'), values: { kind: 'word' } }),
  ).toMatchObject({
    verdict: 'conforms',
    notChecked: expect.arrayContaining(['values other than letters']),
  });
});

test('nodes that truncate a stored value at a space are unsafe', async () => {
  const disks = createMemoryStore();
  const save = (dir: string, state: object): void =>
    disks.save(
      dir,
      JSON.parse(JSON.stringify(state), (key, value: string) =>
        key === 'value' ? value.split(' ')[0] : value,
      ) as object,
    );
  expect(await driveNodes(nodeModule('right', { ...disks, save }))).toMatchObject({
    verdict: 'unsafe',
  });
});

test('correct nodes adopt any JSON value', async () => {
  expect(await driveNodes({ ...nodeModule('right'), values: { kind: 'json' } })).toMatchObject({
    verdict: 'conforms',
    notChecked: expect.arrayContaining([expect.stringContaining('false, null')]),
  });
});

test("nodes fail if they take an edge-case value, and then throw on each other's messages", async () => {
  const throwingNodes = withDistortedMessages((message) => {
    if ((message as { value?: unknown }).value === '') throw new Error('an empty value');
    return message;
  });
  await expect(driveNodes(throwingNodes)).rejects.toMatchObject({
    report: { findings: [{ rule: 'assertion' }] },
  });
});

test.each([
  ['right', 'conforms'],
  ['drops-empty', 'unsafe'],
  ['forgets-promise', 'unsafe'],
] as const)(
  'with only decisions reported, the %s node gets the verdict %s',
  async (bug, verdict) => {
    expect(
      await driveClusterModule(reportingOnlyDecisions(nodeModule(bug)), bug, {
        schedules: 12,
        runs: 0,
      }),
    ).toMatchObject({ verdict });
  },
);

test('sends the edge-case value even to nodes that set a timer at start-up', async () => {
  const module = nodeModule('drops-empty');
  const createNode: NodeModule['createNode'] = async (init) =>
    Object.assign(await module.createNode(init), {
      start: () => ({ timers: [{ id: 'tick' }] }),
      fire: () => ({ timers: [{ id: 'tick' }] }),
    });
  expect(
    await driveClusterModule({ ...module, createNode }, 'a node', {
      schedules: 1,
      runs: 0,
      quietSteps: 0,
    }),
  ).toMatchObject({ verdict: 'unsafe' });
});
