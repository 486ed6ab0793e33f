/** Users copy a host, and only its version tells them that their copy is out of date. */

import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';

/** Each host's version and digest in the last release. */
const RELEASED: [file: string, version: number, digest: string][] = [
  ['go/paxoscluster/host.go', 9, '45c526857763'],
  ['java/paxos-cluster/src/main/java/paxoscluster/Host.java', 9, 'c146b4b23395'],
  ['javascript/paxos-cluster/host.mjs', 9, '5b97e239bb28'],
  ['python/paxos-cluster/paxos_host.py', 9, '502977bbb7ee'],
  ['rust/examples/paxos_node/host.rs', 9, 'dad145bf052b'],
];

test.each(RELEASED)('%s is as released, or has a version above %i', (file, released, digest) => {
  const url = new URL(`../../starters/cluster/${file}`, import.meta.url);
  const text = readFileSync(url, 'utf8').replaceAll('\r\n', '\n');
  const isChanged = !createHash('sha256').update(text).digest('hex').startsWith(digest);
  const version = Number(/host_?version(?:: u32)? = (\d+)/i.exec(text)?.[1]);
  expect(version).toBe(isChanged ? released + 1 : released);
});
