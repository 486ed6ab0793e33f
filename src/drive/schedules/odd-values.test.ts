import { expect, test } from 'vitest';
import { mishearing } from '../../../conformance/subjects/nodes/lab.js';
import { nodeModule } from '../../../conformance/subjects/node.js';
import { memoryStore } from '../module/model-acceptor.js';
import type { NodeModule } from '../module/node.js';
import { driveClusterModule } from './drive.js';

const drive = (module: NodeModule) =>
  driveClusterModule(module, 'a node', { schedules: 1, runs: 0 });

test('nodes that take an empty value for none are unsafe, unless their values are words', async () => {
  expect(await drive(nodeModule('drops-empty'))).toMatchObject({ verdict: 'unsafe' });
  expect(await drive({ ...nodeModule('drops-empty'), values: { kind: 'word' } })).toMatchObject({
    verdict: 'conforms',
    notChecked: expect.arrayContaining(['values other than letters']),
  });
});

test('nodes whose disk ends a value at a blank are unsafe', async () => {
  const disks = memoryStore();
  const save = (dir: string, state: object): void =>
    disks.save(
      dir,
      JSON.parse(JSON.stringify(state), (key, value: string) =>
        key === 'value' ? value.split(' ')[0] : value,
      ) as object,
    );
  expect(await drive(nodeModule('right', { ...disks, save }))).toMatchObject({ verdict: 'unsafe' });
});

test('correct nodes take over any JSON', async () => {
  expect(await drive({ ...nodeModule('right'), values: { kind: 'json' } })).toMatchObject({
    verdict: 'conforms',
    notChecked: expect.arrayContaining([expect.stringContaining('false, null')]),
  });
});

test('nodes that fail at such a value keep their verdict, and the report says what was left out', async () => {
  const picky = mishearing((message) => {
    if ((message as { value?: unknown }).value === '') throw new Error('an empty value');
    return message;
  });
  expect(await drive(picky)).toMatchObject({
    verdict: 'conforms',
    notChecked: expect.arrayContaining([expect.stringMatching(/^the value "": .*an empty value/)]),
  });
});

test.each([
  ['right', 'conforms'],
  ['drops-empty', 'unsafe'],
  ['forgets-promise', 'unsafe'],
] as const)('nodes that report nothing but decisions, %s: %s', async (bug, verdict) => {
  const module = nodeModule(bug);
  const only = async (effects: unknown) => {
    const { events = [], ...rest } = (await effects) as { events?: { kind: string }[] };
    return { ...rest, events: events.filter(({ kind }) => kind === 'decided') };
  };
  const createNode: NodeModule['createNode'] = async (init) => {
    const node = await module.createNode(init);
    return {
      propose: (value) => only(node.propose(value)),
      fire: (timer) => only(node.fire!(timer)),
      deliver: (message, from) => only(node.deliver(message, from)),
    };
  };
  expect(
    await driveClusterModule(
      { ...module, capabilities: { crash: true }, complete: ['decided'], createNode },
      bug,
      { schedules: 12, runs: 0 },
    ),
  ).toMatchObject({ verdict });
});

test('nodes that set a timer when they start are asked for the value, too', async () => {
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
