import { expect, test } from 'vitest';
import { DriverError } from '../../adapter/error.js';
import { assertionMessageOf, findFailingLine, signatureOf } from './node-failure.js';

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

test.each([
  [
    'Traceback (most recent call last):\n  File "/app/main.py", line 3, in run\n' +
      '  File "/app/node.py", line 52, in count\n  File "/usr/lib/python3.15/queue.py", line 9, in get\nKeyError: 0',
    'node.py:52',
  ],
  [
    'java.lang.NullPointerException\n\tat java.base/java.util.Objects.requireNonNull(Objects.java:220)\n' +
      '\tat paxos.Node.vote(Node.java:41)\n\tat paxos.Main.main(Main.java:7)',
    'Node.java:41',
  ],
  [
    'panic: dial a.example:80\n\ngoroutine 7 [running]:\npanic({0x1, 0x2})\n\t/usr/local/go/src/runtime/panic.go:783 +0x132\n' +
      'main.vote()\n\t/app/paxos.go:125 +0x1d\nmain.main()\n\t/app/main.go:9 +0x2',
    'paxos.go:125',
  ],
  [
    'TypeError: x\n    at emit (node:events:509:28)\n    at vote (file:///app/node.mjs:12:5)',
    'node.mjs:12',
  ],
  ['out of memory', undefined],
])('the failing line in %j is %s', (trace, line) => {
  expect(findFailingLine(trace.split('\n'))).toBe(line);
});
