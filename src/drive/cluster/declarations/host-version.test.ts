import { expect, test } from 'vitest';
import type { HelloAnswer } from '../../../trace/wire/wire.js';
import { findHostProblem } from './host-version.js';

type Fields = Pick<HelloAnswer, 'hostVersion' | 'caps'>;

const problemOf = (fields: Fields): string | undefined =>
  findHostProblem({
    id: 1,
    version: 1,
    roles: ['node'],
    implementation: { name: 'node' },
    ...fields,
  })?.join('\n');

test.each([1, 8])('refuses a host of version %i', (hostVersion) => {
  expect(problemOf({ hostVersion })).toMatch(/older than version 9.*init --template cluster/s);
});

test.each([8, 9])('refuses a copied layer on a host of version %i', (hostVersion) => {
  expect(problemOf({ hostVersion, caps: { sockets: true } })).toMatch(
    /Delete .*paxos_program\/.*layer\/.*must move.*drive --program ADAPTER.*init --template program/,
  );
});

test.each<[string, Fields]>([
  ['a host of version 9', { hostVersion: 9 }],
  ['a newer host', { hostVersion: 99 }],
  ['a confined layer', { hostVersion: 9, caps: { sockets: true, confined: true } }],
  ['a layer on an old kernel', { hostVersion: 9, caps: { sockets: true, confined: false } }],
  ['an adapter without a host', { caps: { cluster: true, crash: true, display: true } }],
  ['an adapter with sockets of its own', { caps: { sockets: true } }],
])('accepts %s', (_, fields) => {
  expect(problemOf(fields)).toBeUndefined();
});
