/** Users copy a host, and only its version tells them that their copy is out of date. */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';

/** Each host's version and digest in the last release. */
const RELEASED: [file: string, version: number, digest: string][] = [
  ['go/paxoscluster/host.go', 6, 'c36c6c4236af'],
  ['java/paxos-cluster/src/main/java/paxoscluster/Host.java', 6, 'ba1b6ff666dd'],
  ['javascript/paxos-cluster/host.mjs', 6, '92c71d361229'],
  ['python/paxos-cluster/paxos_host.py', 6, '01982b56d071'],
  ['rust/examples/paxos_node/host.rs', 6, 'ceb82197c174'],
];

test.each(RELEASED)('%s is as released, or has a version above %i', (file, released, digest) => {
  const url = new URL(`../../starters/cluster/${file}`, import.meta.url);
  const text = readFileSync(url, 'utf8').replaceAll('\r\n', '\n');
  const isChanged = !createHash('sha256').update(text).digest('hex').startsWith(digest);
  const version = Number(/host_?version(?:: u32)? = (\d+)/i.exec(text)?.[1]);
  expect(version).toBe(isChanged ? released + 1 : released);
});
