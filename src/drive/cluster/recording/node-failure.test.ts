import { expect, test } from 'vitest';
import { DriverError } from '../../adapter/error.js';
import { assertionMessageOf, signatureOf } from './node-failure.js';

const exitWith = (...stderr: string[]) =>
  new DriverError('ADAPTER_EXITED', 'The adapter exited', {
    command: '{"command":"deliver"}',
    stderr,
  });

test.each([
  [
    'AssertionError: gap',
    ['Traceback (most recent call last):', '    assert ok', 'AssertionError: gap'],
  ],
  [
    'panic: gap',
    ['panic: gap', 'goroutine 1 [running]:', 'log.(*Logger).Panicf(0xc0, {0x1})', '\tlog.go:1'],
  ],
  [
    "thread 'main' panicked at a.rs:1:2: gap",
    ["thread 'main' panicked at a.rs:1:2:", 'gap', 'note: run'],
  ],
  [
    'java.lang.AssertionError: gap',
    ['java.lang.AssertionError: gap', '\tat Node.onError(Node.java:1)'],
  ],
  ['The adapter exited', ['starting']],
])('finds the message %j', (message, stderr) => {
  expect(assertionMessageOf(exitWith(...stderr))).toBe(message);
});

test('an assertion is identified by its words and place, and not by its data', () => {
  const signatures = [
    'a.rs:1 n1 has [1, 2] for x',
    'a.rs:1 n2 has [] for v7',
    'a.rs:2 n1 has [] for x',
  ].map((text) => signatureOf(exitWith(`panic: ${text}`)));
  expect(signatures.map((signature) => signatures.indexOf(signature))).toEqual([0, 0, 2]);
});

test("the signature of a failure does not depend on paxcheck's own wording", () => {
  const [first, reworded] = ['The adapter exited', 'The process ended'].map((message) =>
    signatureOf(new DriverError('ADAPTER_EXITED', message, { command: '{"command":"deliver"}' })),
  );
  expect(reworded).toBe(first);
  expect(signatureOf(exitWith('panic: no leader'))).not.toBe(first);
});
