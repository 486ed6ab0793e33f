/**
 * Exports a state graph in Graphviz DOT format. Each node shows the sent messages and each
 * acceptor's latest promise and vote.
 */
import { highestPromise, highestVote } from '../../../model/history.js';
import { safetyPropertyNames } from '../../../model/properties/invariants.js';
import { chosenValues } from '../../../model/learner.js';
import { namesOf } from '../../../model/names.js';
import type { Acceptor, Action, Cluster, Synod } from '../../../model/synod.js';
import { messageHistoryOf } from '../../../model/synod.js';
import type { Names, Vote } from '../../../model/types.js';
import { NO_BALLOT, PLAIN_NAMES } from '../../../model/types.js';
import type { StateGraph, GraphState } from '../../engine/state-graph.js';
import { formatBounds } from './explore-report.js';
import { wordingOf } from '../text/profiles.js';
import type { GraphMetadata } from './graph-ndjson.js';
import { graphNote } from './graph-ndjson.js';
import { toPrintable } from '../../trace/parse/show.js';

const { acceptor: acceptorName } = PLAIN_NAMES;

const formatVote = ({ ballot, value }: Vote, names: Names): string =>
  `${ballot} ${names.value(value)}`;

/**
 * Returns a short edge label for an action, such as `prepare 2` or `vote 2 x at a1`. The label
 * `promise 2 at a1` means that a1 received the prepare for ballot 2, even if a1 refused it.
 */
export function formatActionLabel(action: Action, names: Names = PLAIN_NAMES): string {
  switch (action.kind) {
    case 'prepare':
      return `prepare ${action.ballot}`;
    case 'accept':
      return `accept ${formatVote(action, names)}`;
    case 'promise':
      return `promise ${action.ballot} at ${acceptorName(action.acceptor)}`;
    case 'vote':
      return `vote ${formatVote(action, names)} at ${acceptorName(action.acceptor)}`;
    case 'crash':
    case 'act':
    case 'learn':
      return `${action.kind} at ${acceptorName(action.acceptor)}`;
  }
}

function formatAcceptor({ history }: Acceptor, index: number, names: Names): string {
  const [promisedBallot, vote] = [highestPromise(history), highestVote(history)];
  const parts = [
    ...(promisedBallot === NO_BALLOT ? [] : [`promised ${promisedBallot}`]),
    ...(vote === null ? [] : [`vote ${formatVote(vote, names)}`]),
  ];
  return `${acceptorName(index)}: ${parts.join(', ') || '-'}`;
}

function formatState({ prepares, accepts, acceptors }: Cluster, names: Names): string {
  const sentMessages = [
    ...(prepares.length > 0 ? [`prepare ${prepares.join(' ')}`] : []),
    ...accepts.map((vote) => `accept ${formatVote(vote, names)}`),
  ];
  return [
    sentMessages.join(', ') || 'nothing sent',
    ...acceptors.map((acceptor, index) => formatAcceptor(acceptor, index, names)),
  ].join('\n');
}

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

const isUnsafe = (protocol: Synod, { broken }: GraphState): boolean =>
  broken.some((name) => safetyPropertyNames(protocol).includes(name));

export const RED = '#f4a6a6';
const YELLOW = '#fbe8a6';
const GREEN = '#cdeccd';

function colourAttributes(protocol: Synod, state: GraphState): string {
  if (isUnsafe(protocol, state)) return `, fillcolor="${RED}", penwidth=3`;
  if (state.broken.length > 0) return `, fillcolor="${YELLOW}"`;
  return chosenValues(messageHistoryOf(protocol, state.cluster)).length > 0
    ? `, fillcolor="${GREEN}"`
    : '';
}

function stateLine(protocol: Synod, state: GraphState): string {
  const violationSuffix = state.broken.length > 0 ? `; violated: ${state.broken.join(', ')}` : '';
  // The tooltip holds the full cluster state, including the acceptor variables that the graph
  // node's label omits.
  const tooltip = `state ${state.id}, level ${state.level}${violationSuffix}; ${JSON.stringify(state.cluster)}`;
  return (
    `  s${state.id} [label=${quoteDotString(formatState(state.cluster, namesOf(protocol)))}` +
    `${colourAttributes(protocol, state)}, tooltip=${quoteDotString(tooltip)}];\n`
  );
}

/** Yields DOT statements that put states of the same depth in the same rank. */
export function* rankStatements(
  states: readonly Pick<GraphState, 'id' | 'level'>[],
): Generator<string> {
  const levels = new Map<number, string[]>();
  for (const { id, level } of states) {
    const names = levels.get(level);
    if (names === undefined) levels.set(level, [`s${id}`]);
    else names.push(`s${id}`);
  }
  for (const names of levels.values()) yield `  { rank=same; ${names.join('; ')}; }\n`;
}

/** Opens the graph and sets its title and styles. */
export const openingStatements = (title: string): string =>
  `digraph paxcheck {\n  label=${quoteDotString(title)};\n  rankdir=TB;\n  node ` +
  '[shape=box, style="rounded,filled", fillcolor=white, fontname="monospace", ' +
  'fontsize=10];\n  edge [fontname="sans-serif", fontsize=9];\n';

/**
 * Yields the graph as DOT text. States are red if they violate safety, yellow if they violate
 * another invariant, and green if a value is chosen.
 */
export function* graphDot(graph: StateGraph, { mutant }: GraphMetadata = {}): Generator<string> {
  const { protocol, states, edges } = graph;
  const title =
    `${mutant ?? 'reference model'}: ${formatBounds(protocol)}; quorums: ` +
    `${protocol.quorums.name}; ${states.length} states, ${edges.length} steps`;
  yield (
    `// ${title}\n// Labels name the acceptors a1, a2, ... and the values x, y, ...\n` +
    `// The tooltips contain JSON. ${graphNote(graph)}\n`
  );
  const { valueLegend, unsafeStateLegend } = wordingOf(protocol);
  if (valueLegend !== undefined) yield `// ${valueLegend}\n`;
  yield `// red: ${unsafeStateLegend}; yellow: another invariant is violated; green: a value is chosen\n`;
  yield openingStatements(title);
  for (const state of states) yield stateLine(protocol, state);
  yield* rankStatements(states);
  for (const { from, to, action } of edges)
    yield `  s${from} -> s${to} [label=${quoteDotString(formatActionLabel(action, namesOf(protocol)))}];\n`;
  yield '}\n';
}
