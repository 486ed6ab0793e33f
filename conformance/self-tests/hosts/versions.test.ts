/** Users copy a host, and only its version tells them that their copy is out of date. */

import { createHash } from 'node:crypto';
import { expect, test } from 'vitest';
import { readHost } from './host-files.js';

/** Each host's version and digest in the last release. */
const RELEASED: [language: string, version: number, digest: string][] = [
  ['go', 11, 'c9cc52433093'],
  ['java', 9, 'c146b4b23395'],
  ['javascript', 10, 'd0d7fbefe293'],
  ['python', 9, '502977bbb7ee'],
  ['rust', 9, 'dad145bf052b'],
];

test.each(RELEASED)(
  'the %s host is as released, or has a version above %i',
  (language, released, digest) => {
    const { text, version } = readHost(language);
    const isChanged = !createHash('sha256').update(text).digest('hex').startsWith(digest);
    expect(version).toBe(isChanged ? released + 1 : released);
  },
);
