import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { beforeEach, expect, it } from 'vitest';
import { readMap } from '../map/map-file.js';
import { temporaryFolder } from '../testing/temporary-folder.js';
import { gapCauseOf } from '../trace/provenance.js';
import { readTraces } from '../trace/trace.js';
import { mappedSources } from './mapped.js';

const MAP = readMap(
  `format: paxcheck-map
version: 1
header: { profile: multi }
file: '^%{word:at}'
lines:
  - match: 'ballot %{int:ballot}'
  - { match: 'vote %{int:slot}', events: [{ kind: accepted, ballot: '{ballot}', slot: '{slot}' }] }`,
  'mine.yaml',
);

let folder = '';
beforeEach(() => void (folder = temporaryFolder()));

function write(files: Readonly<Record<string, string>>): string[] {
  return Object.entries(files).map(([name, text]) => {
    const path = join(folder, name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, name.endsWith('.gz') ? gzipSync(text) : text);
    return path;
  });
}

/**
 * Reads the log files and returns, for each node, its votes in the form "ballot/slot". Wherever log
 * lines may be missing, the node's list also has an entry that gives the reason.
 */
async function readVotesByNode(paths: readonly string[]): Promise<Record<string, string[]>> {
  const nodes: Record<string, string[]> = {};
  for await (const source of mappedSources(paths, MAP)) {
    if (!('input' in source)) continue;
    for await (const { events } of readTraces(source.input, source.file))
      for (const { event } of events)
        (nodes[event.at] ??= []).push(
          event.kind === 'accepted' ? `${String(event.ballot)}/${event.slot}` : gapCauseOf(event),
        );
  }
  return nodes;
}

it('reads rotated files oldest first, in any argument order, and keeps captures', async () => {
  const files = write({
    'a.log': 'vote 3\n',
    'a.log.1': 'vote 2\n',
    'a.log.2.gz': 'ballot 7\nvote 1\n',
    'b.log': 'ballot 8\nvote 1\n',
  });
  for (const paths of [files, [...files].reverse(), [folder]])
    expect(await readVotesByNode(paths)).toEqual({
      a: ['7/1', 'join', '7/2', 'join', '7/3'],
      b: ['8/1'],
    });
});

it('prefers timestamps to suffixes', async () => {
  const files = write({
    'a.log.1': '2026-01-01 10:00:00 ballot 7\nvote 1\n',
    'a.log.2': '2026-01-02 10:00:00 vote 2\n',
  });
  expect(await readVotesByNode(files)).toEqual({ a: ['7/1', 'join', '7/2'] });
});

it('marks a missing file as lost and forgets the captures before it', async () => {
  const files = write({ 'a.log.2': 'ballot 7\nvote 1\n', 'a.log': 'vote 3\n' });
  expect(await readVotesByNode(files)).toEqual({ a: ['7/1', 'lost', 'unreadable'] });
});

it('names a node after its folder even if only that node has a rotated file', async () => {
  write({
    'a/paxos.log.1': 'ballot 7\nvote 1\n',
    'a/paxos.log': 'vote 2\n',
    'b/paxos.log': 'ballot 7\nvote 1\n',
  });
  expect(await readVotesByNode([folder])).toEqual({ a: ['7/1', 'join', '7/2'], b: ['7/1'] });
});
