/** The state graphs of TLC and of our engine, state by state and edge by edge, under the obvious mapping. */
import type { Cluster } from '../../../model/synod.js';
import { synod } from '../../../model/synod.js';
import type { Vote } from '../../../model/words.js';
import { graphOf } from '../../engine/state-graph.js';
import { spaceOf } from '../../engine/space/space.js';
import { EMPTY_HISTORY, say } from '../../../model/history.js';
import type { Bounds } from './model.js';
import type { Tlc } from './tlc.js';
import { dumpedGraph } from './tlc.js';
import type { TlaValue } from './values.js';
import { parseTla } from './values.js';

/** States as text, and edges between them; those that lead nowhere else are left out. */
export interface TextGraph {
  readonly states: ReadonlySet<string>;
  readonly edges: ReadonlySet<string>;
}

/** What one graph has and the other has not; nothing if they are the same. */
export async function graphsDiffer(tlc: Tlc, bounds: Bounds): Promise<string[]> {
  const theirs = readDump(
    await dumpedGraph(tlc, { module: 'Synod', ...bounds, invariants: ['Agreement'] }),
  );
  return differences(ourGraph(bounds), theirs);
}

export function differences(ours: TextGraph, theirs: TextGraph): string[] {
  const missing = (who: string, one: ReadonlySet<string>, other: ReadonlySet<string>): string[] =>
    [...one].filter((text) => !other.has(text)).map((text) => `only ${who}: ${text}`);
  return [
    ...missing('ours', ours.states, theirs.states),
    ...missing('TLC', theirs.states, ours.states),
    ...missing('ours', ours.edges, theirs.edges),
    ...missing('TLC', theirs.edges, ours.edges),
  ];
}

export function ourGraph({ acceptors, ballots, values }: Bounds): TextGraph {
  const graph = graphOf(spaceOf(synod(acceptors, ballots, values), 'none', []));
  const texts = graph.states.map(({ cluster }) => JSON.stringify(cluster));
  return {
    states: new Set(texts),
    edges: new Set(
      graph.edges
        .filter(({ from, to }) => from !== to)
        .map(({ from, to }) => edge(texts[from]!, texts[to]!)),
    ),
  };
}

const edge = (from: string, to: string): string => `${from} -> ${to}`;

/** A dump of TLC: a node for each state with its variables, and edges by the numbers of nodes. */
export function readDump(dot: string): TextGraph {
  const texts = new Map<string, string>();
  for (const [, id, label] of dot.matchAll(/^(-?\d+) \[label="((?:[^"\\]|\\.)*)"/gm))
    texts.set(id!, JSON.stringify(clusterOf(variablesIn(label!))));
  const edges = new Set<string>();
  for (const [, from, to] of dot.matchAll(/^(-?\d+) -> (-?\d+)/gm))
    if (from !== to) edges.add(edge(texts.get(from!)!, texts.get(to!)!));
  return { states: new Set(texts.values()), edges };
}

/** The label of a node: "/\ name = value" for each variable. */
function variablesIn(label: string): Record<string, TlaValue> {
  const text = label.replaceAll('\\n', '\n').replaceAll('\\"', '"').replaceAll('\\\\', '\\');
  return Object.fromEntries(
    text
      .split(/^\/\\ /m)
      .filter((part) => part.trim() !== '')
      .map((part) => [
        part.slice(0, part.indexOf(' ')),
        parseTla(part.slice(part.indexOf('=') + 1)),
      ]),
  );
}

interface TlaVote {
  readonly ballot: number;
  readonly value: string;
}

/** Acceptors are 1, 2, ... and values v1, v2, ... */
const voteOf = ({ ballot, value }: TlaVote): Vote | null =>
  ballot === 0 ? null : { ballot, value: Number(value.slice(1)) - 1 };

/** The obvious mapping: what an acceptor remembers is its state, what it has sent its history. */
export function clusterOf(variables: Record<string, TlaValue>): Cluster {
  const { memory, prepares, promises, accepts, votes } = variables as unknown as {
    memory: readonly { promised: number; vote: TlaVote }[];
    prepares: number[];
    promises: { from: number; ballot: number; vote: TlaVote }[];
    accepts: TlaVote[];
    votes: { from: number; vote: TlaVote }[];
  };
  const acceptors = memory.map(({ promised, vote }, index) => {
    const given = promises
      .filter(({ from }) => from === index + 1)
      .map((promise) => ({
        kind: 'promise' as const,
        ballot: promise.ballot,
        vote: voteOf(promise.vote),
      }));
    const cast = votes
      .filter(({ from }) => from === index + 1)
      .map((each) => ({ kind: 'accepted' as const, ...voteOf(each.vote)! }));
    return {
      state: { promised, vote: voteOf(vote) },
      history: [...given, ...cast].reduce(say, EMPTY_HISTORY),
    };
  });
  return {
    prepares: [...prepares].sort((one, other) => one - other),
    accepts: accepts
      .map((vote) => voteOf(vote)!)
      .sort((one, other) => one.ballot - other.ballot || one.value - other.value),
    acceptors,
  };
}
