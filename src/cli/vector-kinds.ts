/**
 * Tells the files of `paxcheck vectors` from a user's files of the same names, by how each begins.
 * These beginnings must also match the files of earlier releases.
 */

import type { OutputKind } from '../base/output.js';

const BEGINNING_CHARS = 1000;

/** A project's formatter may have changed the white space, and a release the format's version. */
const normalize = (text: string): string =>
  text.replace(/\s/g, '').replace(/"version":\d+/, '"version":1');

const kindBeginning = (what: string, ...beginnings: string[]): OutputKind => ({
  description: `${what} of "paxcheck vectors"`,
  matchesStart(text) {
    const start = normalize(text.slice(0, BEGINNING_CHARS));
    return beginnings.some((beginning) => start.startsWith(normalize(beginning)));
  },
});

const beginningOfVectors = (id: string, format = 'paxos-vectors'): string =>
  `{"format":"${format}","version":1,"id":${JSON.stringify(id)}`;

const KINDS_BY_PATH = new Map(
  Object.entries({
    'README.md': kindBeginning(
      'the README',
      '# Paxos test vectors\nThese JSON files test a Paxos acceptor',
      '# Test vectors from a model\nEach file tests one node against the model',
    ),
    'vectors.md': kindBeginning('the specification', '# Test vectors: `paxos-vectors`, version'),
    'schema/vectors.schema.json': kindBeginning(
      'the schema',
      '{"$schema":"https://json-schema.org/draft/2020-12/schema","$id":"vectors.schema.json","title":"Paxos test vectors"',
    ),
    'fixtures/expected.json': kindBeginning(
      'a fixture',
      '{"runs":[{"name":"a correct leader completes every case"',
    ),
  }),
);

const FIXTURE = kindBeginning(
  'a fixture',
  ...['small', 'optional', 'progress', 'model', 'model-fifo'].map((id) => beginningOfVectors(id)),
  beginningOfVectors('small', 'raft-vectors'),
);

/** Returns the kind of the file at this path in the folder. */
export function vectorKindOf(path: string): OutputKind {
  const kind = KINDS_BY_PATH.get(path);
  if (kind !== undefined) return kind;
  if (path.startsWith('fixtures/')) return FIXTURE;
  return kindBeginning('a vector file', beginningOfVectors(path.replace(/\.json$/, '')));
}
