import { chmodSync, readFileSync, readdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import { synod } from '../../../model/synod.js';
import { LimitError } from '../../base/base.js';
import { UsageError } from '../../base/usage-error.js';
import type { GraphLimits } from '../../engine/general/explicit-graph.js';
import { buildStateSpace } from '../../engine/paxos/space/space.js';
import type { Symmetry } from '../../engine/paxos/space/symmetry.js';
import { buildStateGraph } from '../../engine/paxos/state-graph.js';
import { describeSynodGraph } from '../../report/explore/synod-graph.js';
import { temporaryFolder } from '../../testing/temporary-folder.js';
import { graphFormatOf, writeGraph } from './graph-file.js';

let folder = '';
beforeEach(() => {
  folder = temporaryFolder();
});

const protocol = synod(2, 2, 2);

function saveGraph(
  model: typeof protocol,
  symmetry: Symmetry,
  file: string,
  mutant?: string,
  limits?: GraphLimits,
) {
  const graph = buildStateGraph(buildStateSpace(model, symmetry, []), limits);
  return writeGraph(file, describeSynodGraph(graph, mutant), limits);
}

describe('explore --graph', () => {
  it('chooses Graphviz for .dot and .gv, and NDJSON for any other extension', () => {
    expect(['a.dot', 'a.GV', 'a.ndjson', 'a', 'dot'].map(graphFormatOf)).toEqual([
      'dot',
      'dot',
      'ndjson',
      'ndjson',
      'ndjson',
    ]);
  });

  it('writes the whole graph and returns its size (A=2 B=2 V=2: 145 states)', () => {
    const file = join(folder, 'graph.ndjson');
    const savedGraph = saveGraph(protocol, 'none', file);
    expect(savedGraph).toMatchObject({ format: 'ndjson', states: 145 });
    expect(readFileSync(file, 'utf8').trimEnd().split('\n')).toHaveLength(
      1 + savedGraph.states + savedGraph.edges,
    );
    expect(saveGraph(protocol, 'full', join(folder, 'graph.dot'), 'A1').format).toBe('dot');
    expect(readFileSync(join(folder, 'graph.dot'), 'utf8')).toContain('// A1: 2 acceptors');
    expect(readdirSync(folder).sort()).toEqual(['graph.dot', 'graph.ndjson']);
  });

  it('leaves the old file unchanged and no temporary file if the graph is too large', () => {
    const file = join(folder, 'graph.dot');
    const oldGraph = 'digraph paxcheck { old }';
    writeFileSync(file, oldGraph);
    expect(() => saveGraph(protocol, 'none', file, undefined, { maxStates: 10 })).toThrow(
      LimitError,
    );
    const heap = { usedBytes: () => 0, isNearlyFull: () => true };
    expect(() => saveGraph(protocol, 'none', file, undefined, { heap })).toThrow('memory limit');
    // The time runs out once the temporary file exists.
    const interrupted = () => (readdirSync(folder).length > 1 ? 'time' : null);
    expect(() => saveGraph(protocol, 'none', file, undefined, { interrupted })).toThrow(
      'time limit',
    );
    expect(readFileSync(file, 'utf8')).toBe(oldGraph);
    expect(readdirSync(folder)).toEqual(['graph.dot']);
  });

  it('follows a symbolic link', { tags: 'needs-symlinks' }, () => {
    writeFileSync(join(folder, 'real'), '');
    symlinkSync(join(folder, 'real'), join(folder, 'link'));
    saveGraph(protocol, 'full', join(folder, 'link'));
    expect(readFileSync(join(folder, 'real'), 'utf8')).toContain('paxcheck-graph');
    expect(readdirSync(folder).sort()).toEqual(['link', 'real']);
  });

  it('does not replace a device', { tags: ['needs-symlinks', 'needs-dev-null'] }, () => {
    symlinkSync('/dev/null', join(folder, 'null'));
    saveGraph(protocol, 'full', join(folder, 'null'));
    expect(readdirSync(folder)).toEqual(['null']);
  });

  it('throws UsageError for a folder, a missing folder and a read-only file', () => {
    const readOnlyFile = join(folder, 'locked');
    writeFileSync(readOnlyFile, 'old');
    chmodSync(readOnlyFile, 0o444);
    for (const file of [folder, join(folder, 'none', 'graph.dot')])
      expect(() => saveGraph(protocol, 'full', file)).toThrow(UsageError);
    // The superuser can write to read-only files.
    if (process.getuid?.() !== 0)
      expect(() => saveGraph(protocol, 'full', readOnlyFile)).toThrow(UsageError);
  });
});
