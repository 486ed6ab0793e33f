import { describe, expect, it } from 'vitest';
import { synodWith } from '../../../model/mutants/mutant.js';
import { mutantNamed } from '../../../model/mutants/mutants.js';
import { synod, type Synod } from '../../../model/synod.js';
import { buildStateSpace } from '../../engine/paxos/space/space.js';
import { type StateGraph, buildStateGraph } from '../../engine/paxos/state-graph.js';
import { graphDot, quoteDotString } from './graph-export.js';
import { describeSynodGraph } from './synod-graph.js';
import { formatActionLabel } from './synod-model.js';

const graphFor = (protocol: Synod): StateGraph =>
  buildStateGraph(buildStateSpace(protocol, 'none', []));
const dotOf = (graph: StateGraph): string => [...graphDot(describeSynodGraph(graph))].join('');
const countMatches = (text: string, pattern: RegExp): number => [...text.matchAll(pattern)].length;

/** Removes the comments and empties the strings of a DOT text. */
const stripStringsAndComments = (dot: string): string =>
  dot.replaceAll(/^\/\/.*$/gm, '').replaceAll(/"(?:[^"\\]|\\.)*"/g, '""');

describe('Graphviz export', () => {
  it('escapes control characters, entities and backslashes in labels', () => {
    expect(quoteDotString('a\\N "b" &amp; \u0001\nend\\')).toBe(
      String.raw`"a\\N \"b\" &amp;amp; \\u0001\nend\\"`,
    );
  });

  it('emits every node and edge, balanced braces and quotes, and one rank per depth (A=2 B=2 V=2)', () => {
    const graph = graphFor(synod(2, 2, 2));
    const dot = dotOf(graph);
    expect(countMatches(dot, /^ {2}s\d+ \[label=/gm)).toBe(graph.states.length);
    expect(countMatches(dot, /^ {2}s\d+ -> s\d+ \[label="[^"]+"\];$/gm)).toBe(graph.edges.length);
    expect(countMatches(stripStringsAndComments(dot), /\{/g)).toBe(
      countMatches(stripStringsAndComments(dot), /\}/g),
    );
    expect(stripStringsAndComments(dot).replaceAll('""', '')).not.toContain('"');
    expect(countMatches(dot, /rank=same/g)).toBe(
      Math.max(...graph.states.map(({ level }) => level)) + 1,
    );
    expect(dot.endsWith('}\n')).toBe(true);
  });

  it('labels states with the sent messages, promises and votes (A=1 B=2 V=2)', () => {
    const dot = dotOf(graphFor(synod(1, 2, 2)));
    expect(dot).toContain('s0 [label="nothing sent\\na1: -"');
    expect(dot).toContain('"prepare 1, accept 1 x\\na1: promised 1, vote 1 x"');
    expect(dot).toContain('[label="promise 2 at a1"]');
  });

  it('escapes quotes and backslashes in a quorum name', () => {
    const graph = graphFor(synod(1, 1, 1));
    const dot = dotOf({
      ...graph,
      protocol: { ...graph.protocol, quorums: { ...graph.protocol.quorums, name: 'a "b" \\' } },
    });
    expect(dot).toContain('quorums: a \\"b\\" \\\\; ');
    expect(stripStringsAndComments(dot).replaceAll('""', '')).not.toContain('"');
  });

  it('colours exactly the states that violate agreement red, for the reference and mutant A7 (A=1 B=2 V=2)', () => {
    const countRedStates = (protocol: Synod): number =>
      countMatches(dotOf(graphFor(protocol)), /penwidth=3/g);
    const mutantA7 = synodWith(mutantNamed('A7')!, 1, 2, 2);
    expect(countRedStates(synod(1, 2, 2))).toBe(0);
    expect(countRedStates(mutantA7)).toBe(
      graphFor(mutantA7).states.filter(({ broken }) => broken.includes('Agreement')).length,
    );
    expect(countRedStates(mutantA7)).toBeGreaterThan(0);
  });

  it('labels every kind of action', () => {
    expect([
      formatActionLabel({ kind: 'prepare', ballot: 2 }),
      formatActionLabel({ kind: 'accept', ballot: 2, value: 1 }),
      formatActionLabel({ kind: 'promise', acceptor: 0, ballot: 2 }),
      formatActionLabel({ kind: 'vote', acceptor: 2, ballot: 1, value: 0 }),
      formatActionLabel({ kind: 'crash', acceptor: 1 }),
      formatActionLabel({ kind: 'act', acceptor: 1 }),
    ]).toEqual([
      'prepare 2',
      'accept 2 y',
      'promise 2 at a1',
      'vote 1 x at a3',
      'crash at a2',
      'act at a2',
    ]);
  });
});
