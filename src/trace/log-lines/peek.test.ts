import { Readable } from 'node:stream';
import { expect, test } from 'vitest';
import { peekInput } from './peek.js';

test('closes the input if its reader stops within the peeked bytes', async () => {
  const input = Readable.from([Buffer.from('ab'), Buffer.from('cd')]);
  const { fullInput } = await peekInput(input, 1);
  await fullInput.next();
  await fullInput.return(undefined);
  expect(input.destroyed).toBe(true);
});
