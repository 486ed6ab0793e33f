import { expect, test } from 'vitest';
import type { HelloAnswer } from '../../trace/wire/wire.js';
import { adviseHostUpdate, listUntestedByHost } from './host-version.js';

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
  ['the shipped host', { hostVersion: 3 }],
  ['a newer host', { hostVersion: 99 }],
  ['an adapter without a host', { caps: { crash: true } }],
])('%s gets no advice', (_, fields) => {
  const hello = { ...FIRST_JAVA_HOST, ...fields };
  expect([...listUntestedByHost(hello), ...adviseHostUpdate(hello)]).toEqual([]);
});
