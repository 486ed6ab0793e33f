import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { temporaryFolder } from '../../../testing/temporary-folder.js';
import { asConvertEvent } from './convert-event.js';
import { findRuns } from './find-runs.js';

const folder = temporaryFolder();

type Convert = (event: Record<string, unknown>) => unknown;

async function eventsOf(text: string, convert: Convert): Promise<unknown[]> {
  const file = join(folder, '1.log');
  writeFileSync(file, `${text}\n`);
  const { runs } = await findRuns([file], {
    nodeNames: ['a1', 'a2'],
    stepNames: [],
    mayHaveTextState: false,
    convertEvent: asConvertEvent(convert),
  });
  const events = [];
  for await (const batch of runs[0]![0]!.files[0].events())
    events.push(...batch.map(({ data }) => data));
  return events;
}

const rename: Convert = ({ node, to, message }) => ({
  node: `a${String(node)}`,
  to: `a${String(to)}`,
  from: undefined,
  message,
});

it.each([
  ['the event', '{"node":2,"to":2,"message":"hi"}', 'a2'],
  [
    'the header',
    '{"format":"paxos-model-trace","version":"1.0","node":"2"}\n{"to":2,"message":"hi"}',
    'a2',
  ],
  ['the file', '{"level":"info","to":2,"message":"hi"}', 'a1'],
])('renames the node of %s', async (_, text, node) => {
  expect(await eventsOf(text, rename)).toEqual([{ node, to: 'a2', message: 'hi' }]);
});

it('unpacks a wide integer exactly', async () => {
  const unpack: Convert = (event) => rename({ ...event, message: (event.message as bigint) % 8n });
  expect(await eventsOf(`{"to":2,"message":${2n ** 62n + 3n}}`, unpack)).toMatchObject([
    { message: 3 },
  ]);
});

it.each<[string, Convert]>([
  ['neither an event nor null', () => undefined],
  ['JSON', () => JSON.parse('{') as unknown],
  ['Promise', () => Promise.reject(new Error('later'))],
  ['Set', () => ({ node: 'a1', state: new Set() })],
  ['NaN', () => ({ node: 'a1', state: NaN })],
  ['message', () => ({ node: 'a1', to: 'a2' })],
  ['a9', () => ({ node: 'a9', restart: true })],
  ['header', () => ({ format: 'paxos-model-trace', version: '1.0' })],
])('names the line and the fault: %s', async (reason, convert) => {
  await expect(eventsOf('\n{"to":2,"message":{}}', convert)).rejects.toThrow(
    new RegExp(`convertEvent failed at .*1.log:2: .*${reason}`),
  );
});

it('refuses an export that is not a function', () => {
  expect(() => asConvertEvent({})).toThrow('not a function');
});
