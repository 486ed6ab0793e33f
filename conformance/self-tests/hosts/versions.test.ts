/** Users copy a host, and only its version tells them that their copy is out of date. */

import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';

/** Each host's version and digest in the last release. */
const RELEASED: [file: string, version: number, digest: string][] = [
  ['go/paxoscluster/host.go', 8, 'd38ae6f4ec65'],
  ['java/paxos-cluster/src/main/java/paxoscluster/Host.java', 8, '766dac7ed802'],
  ['javascript/paxos-cluster/host.mjs', 8, '1e4bb905bce4'],
  ['python/paxos-cluster/paxos_host.py', 8, '7c39fbfd8a0a'],
  ['rust/examples/paxos_node/host.rs', 8, 'd9c4660e8d90'],
];

test.each(RELEASED)('%s is as released, or has a version above %i', (file, released, digest) => {
  const url = new URL(`../../starters/cluster/${file}`, import.meta.url);
  const text = readFileSync(url, 'utf8').replaceAll('\r\n', '\n');
  const isChanged = !createHash('sha256').update(text).digest('hex').startsWith(digest);
  const version = Number(/host_?version(?:: u32)? = (\d+)/i.exec(text)?.[1]);
  expect(version).toBe(isChanged ? released + 1 : released);
});
