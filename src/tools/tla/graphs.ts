/** Compares the state graphs of TLC and the engine, state by state and edge by edge. */

import { EMPTY_HISTORY, addReply } from '../../../model/history.js';
import { type Cluster, synod } from '../../../model/synod.js';
import type { Vote } from '../../../model/types.js';
import { TlaValueParser } from '../../convert/from-tlc-console.js';
import { tlaEntriesOf, tlaMembersOf, tlaNameOf, toTraceValue } from '../../convert/tla-value.js';
import { buildStateSpace } from '../../engine/paxos/space/space.js';
import { buildStateGraph } from '../../engine/paxos/state-graph.js';
import type { TlcBounds } from './query.js';
import { type TlcSetup, dumpStateGraph } from './tlc.js';

/** A graph whose states and edges are strings. Self-loops are omitted. */
export interface TextGraph {
  readonly states: ReadonlySet<string>;
  readonly edges: ReadonlySet<string>;
}

/** Returns the states and edges that only one of the two graphs has. */
export async function diffGraphsWithTlc(tlc: TlcSetup, bounds: TlcBounds): Promise<string[]> {
  const tlcGraph = parseDotDump(
    await dumpStateGraph(tlc, { module: 'Synod', ...bounds, invariants: ['Agreement'] }),
  );
  return diffGraphs(buildEngineGraph(bounds), tlcGraph);
}

export function diffGraphs(engineGraph: TextGraph, tlcGraph: TextGraph): string[] {
  const listMissingFromOther = (
    owner: string,
    texts: ReadonlySet<string>,
    otherTexts: ReadonlySet<string>,
  ): string[] =>
    [...texts].filter((text) => !otherTexts.has(text)).map((text) => `only ${owner}: ${text}`);
  return [
    ...listMissingFromOther('ours', engineGraph.states, tlcGraph.states),
    ...listMissingFromOther('TLC', tlcGraph.states, engineGraph.states),
    ...listMissingFromOther('ours', engineGraph.edges, tlcGraph.edges),
    ...listMissingFromOther('TLC', tlcGraph.edges, engineGraph.edges),
  ];
}

export function buildEngineGraph({ acceptors, ballots, values }: TlcBounds): TextGraph {
  const graph = buildStateGraph(buildStateSpace(synod(acceptors, ballots, values), 'none', []));
  const stateKeys = graph.states.map(({ state }) => JSON.stringify(state));
  return {
    states: new Set(stateKeys),
    edges: new Set(
      graph.edges
        .filter(({ from, to }) => from !== to)
        .map(({ from, to }) => formatEdge(stateKeys[from]!, stateKeys[to]!)),
    ),
  };
}

const formatEdge = (sourceKey: string, targetKey: string): string => `${sourceKey} -> ${targetKey}`;

/**
 * Parses TLC's DOT dump, in which each node is labelled with its variables and edges refer to node
 * numbers.
 */
export function parseDotDump(dot: string): TextGraph {
  const stateKeys = new Map<string, string>();
  for (const [, id, label] of dot.matchAll(/^(-?\d+) \[label="((?:[^"\\]|\\.)*)"/gm))
    stateKeys.set(id!, JSON.stringify(clusterOf(parseVariables(label!))));
  const edges = new Set<string>();
  for (const [, from, to] of dot.matchAll(/^(-?\d+) -> (-?\d+)/gm))
    if (from !== to) edges.add(formatEdge(stateKeys.get(from!)!, stateKeys.get(to!)!));
  return { states: new Set(stateKeys.values()), edges };
}

/** Parses a node label, which has "/\ name = value" for each variable. */
export function parseVariables(label: string): unknown {
  const text = label.replaceAll('\\n', '\n').replaceAll('\\"', '"').replaceAll('\\\\', '\\');
  const parser = new TlaValueParser(
    text,
    (token) => new SyntaxError(`Unexpected "${token}" in ${text}`),
  );
  return toPlainValue(parser.parseVariables());
}

/** Converts sets and tuples to arrays, and records and functions to objects. */
function toPlainValue(value: unknown): unknown {
  const members = tlaMembersOf(value);
  if (members !== undefined) return members.map(toPlainValue);
  const entries = tlaEntriesOf(value);
  if (entries === undefined) return toTraceValue(value);
  return Object.fromEntries(
    entries.map(([key, member]) => [tlaNameOf(key)!, toPlainValue(member)]),
  );
}

interface TlaVote {
  readonly ballot: number;
  readonly value: string;
}

/** Converts a TLA+ vote. Ballot 0 means no vote, and values are named v1, v2 and so on. */
const voteOf = ({ ballot, value }: TlaVote): Vote | null =>
  ballot === 0 ? null : { ballot, value: Number(value.slice(1)) - 1 };

/**
 * Converts TLA+ variables to a cluster state. An acceptor's `memory` variable becomes its local
 * state, and the messages that it sent become its history.
 */
function clusterOf(variables: unknown): Cluster {
  const { memory, prepares, promises, accepts, votes } = variables as {
    memory: readonly { promised: number; vote: TlaVote }[];
    prepares: number[];
    promises: { from: number; ballot: number; vote: TlaVote }[];
    accepts: TlaVote[];
    votes: { from: number; vote: TlaVote }[];
  };
  const acceptors = memory.map(({ promised, vote }, index) => {
    const sentPromises = promises
      .filter(({ from }) => from === index + 1)
      .map((promise) => ({
        kind: 'promise' as const,
        ballot: promise.ballot,
        vote: voteOf(promise.vote),
      }));
    const castVotes = votes
      .filter(({ from }) => from === index + 1)
      .map((message) => ({ kind: 'accepted' as const, ...voteOf(message.vote)! }));
    return {
      state: { promised, vote: voteOf(vote) },
      history: [...sentPromises, ...castVotes].reduce(addReply, EMPTY_HISTORY),
    };
  });
  return {
    prepares: [...prepares].sort((left, right) => left - right),
    accepts: accepts
      .map((vote) => voteOf(vote)!)
      .sort((left, right) => left.ballot - right.ballot || left.value - right.value),
    acceptors,
  };
}
