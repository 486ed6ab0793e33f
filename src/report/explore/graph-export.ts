/** Exports the state graph of any model, in Graphviz DOT format or as NDJSON. */

import type { Graph, GraphState } from '../../engine/general/explicit-graph.js';
import { toPrintable } from '../../trace/parse/show.js';
import { toPrintableJson } from '../text/terminal.js';

/** A graph, with the functions that describe its states and actions. */
export interface DescribedGraph<S, A> extends Graph<S, A> {
  /** The model and its bounds. The numbers of states and steps are appended. */
  readonly title: string;
  /** Explains how states are numbered, and the effect of symmetry reduction. */
  readonly note: string;
  /** The comment lines that explain the labels and colours of a DOT file. */
  readonly legend: readonly string[];
  /** The fields of the NDJSON header that identify the model. */
  readonly headerJson: object;
  readonly drawState: (state: GraphState<S>) => DrawnState;
  readonly labelAction: (action: A) => string;
  /** Returns the field that holds a state in NDJSON. */
  readonly stateJson: (state: S) => object;
  readonly actionJson: (action: A) => unknown;
}

export interface DrawnState {
  readonly labelLines: readonly string[];
  readonly colour?: keyof typeof COLOUR_ATTRIBUTES | undefined;
  readonly tooltip?: string;
}

const COLOUR_ATTRIBUTES = {
  red: 'fillcolor="#f4a6a6", penwidth=3',
  yellow: 'fillcolor="#fbe8a6"',
  green: 'fillcolor="#cdeccd"',
};

/**
 * Quotes text as a DOT string. Labels interpret backslashes and HTML entities, so both are escaped.
 * Control characters are escaped because they are invalid in the resulting SVG.
 */
export const quoteDotString = (text: string): string =>
  `"${text
    .split('\n')
    .map((line) =>
      toPrintable(line).replaceAll('\\', '\\\\').replaceAll('"', '\\"').replaceAll('&', '&amp;'),
    )
    .join('\\n')}"`;

function stateStatement(id: number, { labelLines, colour, tooltip }: DrawnState): string {
  const attributes = [
    `label=${quoteDotString(labelLines.join('\n'))}`,
    ...(colour === undefined ? [] : [COLOUR_ATTRIBUTES[colour]]),
    ...(tooltip === undefined ? [] : [`tooltip=${quoteDotString(tooltip)}`]),
  ];
  return `  s${id} [${attributes.join(', ')}];\n`;
}

/** Yields DOT statements that put states of the same depth in the same rank. */
function* rankStatements(states: readonly GraphState<unknown>[]): Generator<string> {
  const levels = new Map<number, string[]>();
  for (const { id, level } of states) {
    const names = levels.get(level);
    if (names === undefined) levels.set(level, [`s${id}`]);
    else names.push(`s${id}`);
  }
  for (const names of levels.values()) yield `  { rank=same; ${names.join('; ')}; }\n`;
}

export function* graphDot<S, A>(graph: DescribedGraph<S, A>): Generator<string> {
  const { states, edges } = graph;
  const title = `${graph.title}; ${states.length} states, ${edges.length} steps`;
  for (const comment of [title, graph.note, ...graph.legend]) yield `// ${toPrintable(comment)}\n`;
  yield `digraph paxcheck {\n  label=${quoteDotString(title)};\n  rankdir=TB;\n`;
  yield '  node [shape=box, style="rounded,filled", fillcolor=white, fontname="monospace", fontsize=10];\n';
  yield '  edge [fontname="sans-serif", fontsize=9];\n';
  for (const state of states) yield stateStatement(state.id, graph.drawState(state));
  yield* rankStatements(states);
  for (const { from, to, action } of edges)
    yield `  s${from} -> s${to} [label=${quoteDotString(graph.labelAction(action))}];\n`;
  yield '}\n';
}

const jsonLine = (value: object): string => `${toPrintableJson(value)}\n`;

/**
 * Yields a header, one line per state and one line per edge. A state has a `broken` field only if
 * it violates an invariant.
 */
export function* graphNdjson<S, A>(graph: DescribedGraph<S, A>): Generator<string> {
  const { states, edges, note } = graph;
  yield jsonLine({
    format: 'paxcheck-graph',
    version: 1,
    ...graph.headerJson,
    states: states.length,
    edges: edges.length,
    note,
  });
  for (const { id, level, state, broken } of states)
    yield jsonLine({
      state: id,
      level,
      ...graph.stateJson(state),
      ...(broken.length > 0 && { broken }),
    });
  for (const { from, to, action } of edges)
    yield jsonLine({ from, to, action: graph.actionJson(action) });
}
