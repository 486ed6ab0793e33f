import { expect, test } from 'vitest';
import { StderrTail } from './process-failure.js';

test('takes CRLF on stderr for a line end, also across chunks', () => {
  const tail = new StderrTail();
  for (const chunk of ['first\r', '\nsecond\r\n']) tail.push(Buffer.from(chunk));
  expect(tail.lines()).toEqual(['first', 'second']);
});
