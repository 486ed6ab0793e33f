/** Users copy a host, and only its version tells them that their copy is out of date. */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';

/** Each host's version and digest in the last release. */
const RELEASED: [file: string, version: number, digest: string][] = [
  ['go/paxoscluster/host.go', 7, '43ba6437ae90'],
  ['java/paxos-cluster/src/main/java/paxoscluster/Host.java', 7, '5b19b2a8674a'],
  ['javascript/paxos-cluster/host.mjs', 7, 'f7f7299223fb'],
  ['python/paxos-cluster/paxos_host.py', 7, '7ec393a63cb4'],
  ['rust/examples/paxos_node/host.rs', 7, 'b4577c6a671b'],
];

test.each(RELEASED)('%s is as released, or has a version above %i', (file, released, digest) => {
  const url = new URL(`../../starters/cluster/${file}`, import.meta.url);
  const text = readFileSync(url, 'utf8').replaceAll('\r\n', '\n');
  const isChanged = !createHash('sha256').update(text).digest('hex').startsWith(digest);
  const version = Number(/host_?version(?:: u32)? = (\d+)/i.exec(text)?.[1]);
  expect(version).toBe(isChanged ? released + 1 : released);
});
