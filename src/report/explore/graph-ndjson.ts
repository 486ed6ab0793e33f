/**
 * Exports a state graph as NDJSON: a header with the format version, one line per state, and one
 * line per edge.
 */
import type { StateGraph } from '../../engine/state-graph.js';
import { boundsJson, protocolJson } from './explore-report.js';

/** Describes the protocol whose graph is exported. */
export interface GraphMetadata {
  /** The mutant's ID, or undefined for the reference protocol. */
  readonly mutant?: string | undefined;
}

const NUMBERING_NOTE =
  'Acceptors and values are numbered from 0, and ballots from 1. State 0 is the initial state. ' +
  "A state's level is the length of the shortest run that reaches it.";
const SYMMETRY_NOTE =
  'Symmetry reduction merges states that differ only in names. An action uses the names of ' +
  'its "from" state, and reaches its "to" state up to renaming.';

/**
 * Returns a note for the exported graph file. It explains how acceptors, values and ballots are
 * numbered, and whether symmetry reduction merged states.
 */
export const graphNote = ({ merged }: Pick<StateGraph, 'merged'>): string =>
  merged.acceptors || merged.values ? `${NUMBERING_NOTE} ${SYMMETRY_NOTE}` : NUMBERING_NOTE;

/**
 * Yields the newline-terminated lines of the export. A state has a `broken` field only if it
 * violates an invariant.
 */
export function* graphNdjson(graph: StateGraph, { mutant }: GraphMetadata = {}): Generator<string> {
  const { protocol, merged, states, edges } = graph;
  yield jsonLine({
    format: 'paxcheck-graph',
    version: 1,
    ...protocolJson(protocol),
    bounds: boundsJson(protocol),
    ...(mutant !== undefined && { mutant }),
    merged,
    states: states.length,
    edges: edges.length,
    note: graphNote(graph),
  });
  for (const { id, level, cluster, broken } of states)
    yield jsonLine({ state: id, level, cluster, ...(broken.length > 0 && { broken }) });
  for (const { from, to, action } of edges) yield jsonLine({ from, to, action });
}

const jsonLine = (value: object): string => `${JSON.stringify(value)}\n`;
