import { describe, expect, it } from 'vitest';
import { synodWith } from '../../../model/mutants/mutant.js';
import { mutantNamed } from '../../../model/mutants/mutants.js';
import { synod } from '../../../model/synod.js';
import { buildStateSpace } from '../../engine/paxos/space/space.js';
import { buildStateGraph } from '../../engine/paxos/state-graph.js';
import { graphNdjson } from './graph-export.js';
import { describeSynodGraph } from './synod-graph.js';

const parseLines = (lines: Iterable<string>): Record<string, unknown>[] =>
  [...lines].map((line) => JSON.parse(line));

describe('NDJSON graph export', () => {
  it('emits a header and one JSON line per state and edge, matching the header counts (A=2 B=2 V=2)', () => {
    const graph = buildStateGraph(buildStateSpace(synod(2, 2, 2), 'none', []));
    const lines = [...graphNdjson(describeSynodGraph(graph))];
    expect(lines.every((line) => line.indexOf('\n') === line.length - 1)).toBe(true);
    const [header, ...records] = parseLines(lines);
    expect(header).toMatchObject({
      format: 'paxcheck-graph',
      version: 1,
      bounds: { acceptors: 2, ballots: 2, values: 2, quorums: 'majorities' },
      merged: { acceptors: false, values: false },
      states: 145,
    });
    expect(header).not.toHaveProperty('mutant');
    expect(records.filter((line) => 'state' in line)).toEqual(
      graph.states.map(({ id, level, state }) => ({ state: id, level, cluster: state })),
    );
    expect(records.filter((line) => 'from' in line)).toEqual(graph.edges);
    expect(records).toHaveLength(graph.states.length + graph.edges.length);
    expect(header!.edges).toBe(graph.edges.length);
  });

  it('names the mutant, the symmetry reduction and the violated invariants (A7 A=1 B=2 V=2)', () => {
    const [header, ...records] = parseLines(
      graphNdjson(
        describeSynodGraph(
          buildStateGraph(buildStateSpace(synodWith(mutantNamed('A7')!, 1, 2, 2), 'full', [])),
          'A7',
        ),
      ),
    );
    expect(header).toMatchObject({ mutant: 'A7', merged: { acceptors: false, values: true } });
    expect(header!.note).toContain('up to renaming');
    expect(
      records.some(({ broken }) => Array.isArray(broken) && broken.includes('Agreement')),
    ).toBe(true);
  });
});
