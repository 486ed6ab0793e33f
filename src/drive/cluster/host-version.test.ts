import { expect, onTestFinished, test, vi } from 'vitest';
import type { HelloAnswer } from '../../trace/wire/wire.js';
import { NodeResponder } from '../adapter/module/node.js';
import { adviseHostUpdate, adviseOnCopiedLayer, listUntestedByHost } from './host-version.js';
import { driveClusterModule } from './search/drive.js';

const FIRST_JAVA_HOST: HelloAnswer = {
  id: 1,
  version: 1,
  roles: ['node'],
  implementation: { name: 'node', language: 'Java' },
  caps: { cluster: true, crash: true, display: true },
};

test('a host without a version is told what it leaves untested, and how to update', () => {
  expect(listUntestedByHost(FIRST_JAVA_HOST).join()).toContain('assert statements');
  expect(adviseHostUpdate(FIRST_JAVA_HOST).join()).toContain('paxcheck init --template cluster');
});

test.each([
  [{ sockets: true }, 1],
  [{ sockets: true, confined: false }, 0],
  [{}, 0],
])('a host with %j is called an outdated layer %i times', (caps, count) => {
  expect(adviseOnCopiedLayer({ ...FIRST_JAVA_HOST, hostVersion: 9, caps })).toHaveLength(count);
});

test('an old host is told what each later version tests', () => {
  expect(listUntestedByHost({ ...FIRST_JAVA_HOST, hostVersion: 3 })).toEqual([
    expect.stringMatching(/stalls.*clock.*version 4/),
    expect.stringMatching(/unsynced writes.*version 5/),
    expect.stringMatching(/background tasks.*version 7/),
  ]);
});

test('an old JavaScript host is told that it misses some calls of console.assert', () => {
  const hello = { ...FIRST_JAVA_HOST, hostVersion: 7, implementation: { name: 'node' } };
  expect(listUntestedByHost(hello)).toEqual([expect.stringMatching(/console.assert.*version 8/)]);
});

test.each([
  [
    'a Go host that only lacks clock drift',
    { hostVersion: 5, implementation: { name: 'node', language: 'Go' } },
  ],
  ['a Java host that lacks only a change to another', { hostVersion: 7 }],
  ['the shipped host', { hostVersion: 9, implementation: { name: 'node' } }],
  ['a newer host', { hostVersion: 99 }],
  ['an adapter without a host', { caps: { crash: true } }],
])('%s gets no advice', (_, fields) => {
  const hello = { ...FIRST_JAVA_HOST, ...fields };
  expect([...listUntestedByHost(hello), ...adviseHostUpdate(hello)]).toEqual([]);
});

test.each([
  [2, 'needs version 3 of the host'],
  [3, 'syncs: true'],
])('a host of version %i gets one reason for untested crashes', async (hostVersion, reason) => {
  // A module has no host, and so cannot declare its version.
  const { id: _, ...fields } = FIRST_JAVA_HOST;
  const hello = vi.spyOn(NodeResponder.prototype as unknown as { hello(): object }, 'hello');
  hello.mockReturnValue({ ...fields, hostVersion });
  onTestFinished(() => hello.mockRestore());
  const { notChecked } = await driveClusterModule(
    { createNode: () => ({ propose: () => undefined, deliver: () => undefined }) },
    'idle',
    { replay: { format: 'paxcheck-schedule', version: 1, nodes: 3, seed: 1, actions: [] } },
  );
  expect(notChecked.filter((text) => /^crashes .* step/.test(text))).toEqual([
    expect.stringContaining(reason),
  ]);
});
