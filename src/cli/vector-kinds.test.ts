import { expect, it } from 'vitest';
import { vectorKindOf } from './vector-kinds.js';
import { companionTexts } from './vectors.js';

const isOurs = (path: string, text: string) => vectorKindOf(path).matchesStart(text, path);

it.each([...companionTexts()])('knows its own %s, even if it is reformatted', (path, text) => {
  expect(isOurs(path, text)).toBe(true);
  expect(isOurs(path, text.replace(/[\n{,]/g, '$&\r\n  '))).toBe(true);
});

it.each([
  [
    'README.md',
    '# Paxos test vectors\n\nThese JSON files test a Paxos acceptor, leader (proposer), lear',
  ],
  ['vectors.md', '# Test vectors: `paxos-vectors`, version 1\n\n'],
  [
    'schema/vectors.schema.json',
    '{\n  "$schema": "https://json-schema.org/draft/2020-12/schema",\n  "$id": "vectors.schema.json",\n  "title": "Paxos test vectors",',
  ],
  [
    'fixtures/expected.json',
    '{"runs":[\n{"name":"a correct leader completes every case","file":"small.json","a',
  ],
  ['fixtures/model-fifo.json', '{"format":"paxos-vectors","version":1,"id":"model-fifo",'],
  ['fixtures/invalid/other-format.json', '{"format":"raft-vectors","version":1,"id":"small",'],
  ['colocated/node-3.json', '{"format":"paxos-vectors","version":1,"id":"colocated/node-3",'],
])('knows the beginning of %s as 0.10.0 wrote it', (path, text) => {
  expect(isOurs(path, text)).toBe(true);
});

it.each([
  ['README.md', '# Paxos test vectors\n\nWe update them with `paxcheck vectors --out .`\n'],
  ['vectors.md', '# Test vectors\n'],
  ['schema/vectors.schema.json', '{"$schema":"https://json-schema.org/draft/2020-12/schema"}'],
  ['fixtures/expected.json', '{"runs":[{"name":"our first run"}]}'],
  ['fixtures/small.json', '{"format":"paxos-vectors","version":1,"id":"ours"}'],
  ['acceptor.json', '{"format":"paxos-vectors","version":1,"id":"acceptor-with-leases"}'],
])("knows a user's %s that resembles ours", (path, text) => {
  expect(isOurs(path, text)).toBe(false);
});
