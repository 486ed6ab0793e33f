import { describe, expect, test } from 'vitest';
import type { NodeAction } from '../../../schedule/schedule.js';
import type { FileOperation } from '../../../trace/wire/wire.js';
import { findContestedFile, sharesBallot } from './damage.js';

/** Reads operations such as `rename tmp state`. Each is made at a line that is named like its kind. */
const operations = (script: string): FileOperation[] =>
  (script === '' ? [] : script.split('; ')).map((text) => {
    const [kind, path, to] = text.split(' ') as [FileOperation['do'], string, string?];
    const offset = kind === 'truncate' ? 0 : kind === 'write' ? 10 : undefined;
    return { do: kind, path, to, offset, at: kind, out: 0, events: 0 } as FileOperation;
  });

const store = (temporary: string, path = 'state'): string =>
  `create ${temporary}; write ${temporary}; sync ${temporary}; rename ${temporary} ${path}`;

describe('a pause', () => {
  test.each([
    ['before a temporary file', '', 'create', store('b'), store('a')],
    ['before a rename', 'create a; write a', 'close', store('b'), 'rename a state'],
    ['before a truncation', '', 'truncate', 'write state', 'truncate state; write state'],
    ['with a shared temporary file', 'create a; write a', 'sync', 'truncate a; rename a state', ''],
  ])('%s is a race if another thread writes', (_, before, at, meanwhile, resumed) => {
    const pause = { step: 0, at, before: operations(before), meanwhile: operations(meanwhile) };
    expect(findContestedFile(pause, operations(resumed))).toBe('state');
  });

  test.each([
    ['before a lock', '', 'lock', store('b'), store('a')],
    ['under a lock', '', 'create', '', `${store('a')}; ${store('b')}`],
    ['after a store', store('a'), 'send', store('a'), ''],
    ['at another file', '', 'create', store('b'), `${store('a', 'other')}; ${store('b')}`],
    ['before an append', '', 'write', 'write log', 'write log'],
    ['before the sync of a log', 'write log', 'sync', 'write log', 'sync log'],
  ])('%s is no race', (_, before, at, meanwhile, resumed) => {
    const pause = { step: 0, at, before: operations(before), meanwhile: operations(meanwhile) };
    expect(findContestedFile(pause, operations(resumed))).toBeUndefined();
  });
});

test.each([
  [['n3'], 'ballot 1 value v6', true],
  [['n3'], 'ballot 2 value v6', false],
  [['n3'], 'ballot 1 value v', false],
  // Both requests may have been forwarded to a leader.
  [['n2'], 'ballot 1 value v6', false],
  // This may be a reply to n3, whose value it is.
  [['n3'], 'ballot 1 value z', false],
  [['n2', 'n3'], 'ballot 1 value z', true],
])('a second request that sends %j "%s" shares a ballot: %s', (peers, text, isShared) => {
  const send = (recipients: string[], data: string) => ({
    node: 'n1',
    out: recipients.map((to) => ({ to, message: { wire: { udp: btoa(data) } } })),
  });
  const actions: NodeAction[] = [
    { do: 'propose', node: 'n3', value: 'z' },
    { do: 'propose', node: 'n1', value: 'v' },
    { do: 'propose', node: 'n1', value: 'v6' },
  ];
  const steps = [{}, send(['n2'], 'ballot 1 value v'), send(peers, text)];
  expect(sharesBallot(actions, steps, 2)).toBe(isShared);
});

test('two proposals for one peer share a ballot if each follows a promise', () => {
  const datagram = (data: string) => ({ wire: { udp: btoa(data) } });
  const values = ['x', 'y'];
  const actions: NodeAction[] = [
    ...values.map((value) => ({ do: 'propose', node: 'n1', value }) as const),
    ...values.map(
      () => ({ do: 'deliver', from: 'n2', to: 'n1', message: datagram('promise') }) as const,
    ),
  ];
  const proposals = values.map((value) => ({
    node: 'n1',
    out: [{ to: 'n2', message: datagram(`ballot 1 ${value}`) }],
  }));
  expect(sharesBallot(actions, [{}, {}, ...proposals], 1)).toBe(true);
});
