/** Exports the state graph of any model, for Graphviz or as NDJSON. */
import type { ProtocolGraph } from '../../../engine/general/graph.js';
import { toPrintableJson } from '../../text/terminal.js';
import type { GeneralModel } from './general-model.js';
import { RED, openingStatements, quoteDotString, rankStatements } from '../graph-dot.js';
import { formatAction, stateLines, toJsonValue } from './state-text.js';

const GRAPH_NOTE =
  "State 0 is the initial state. A state's level is the length of the shortest run that reaches " +
  'it. Under symmetry reduction, an action reaches its "to" state up to renaming.';

/** Yields the graph as DOT text. States that violate an invariant are red. */
export function* generalGraphDot<S, A>(
  { name, boundsText, protocol }: GeneralModel<S, A>,
  { states, edges }: ProtocolGraph<S, A>,
): Generator<string> {
  yield `// ${GRAPH_NOTE}\n// red: an invariant is violated\n`;
  yield openingStatements(
    `${name}: ${boundsText === '' ? '' : `${boundsText}; `}${states.length} states, ${edges.length} steps`,
  );
  for (const { id, state, broken } of states) {
    const label = [...stateLines(state), ...broken.map((invariant) => `violates ${invariant}`)];
    const colour = broken.length > 0 ? `, fillcolor="${RED}", penwidth=3` : '';
    yield `  s${id} [label=${quoteDotString(label.join('\n'))}${colour}];\n`;
  }
  yield* rankStatements(states);
  for (const { from, to, action } of edges)
    yield `  s${from} -> s${to} [label=${quoteDotString(formatAction(protocol, action))}];\n`;
  yield '}\n';
}

/** Yields a header, one line per state and one line per edge, like graph-ndjson.ts. */
export function* generalGraphNdjson<S, A>(
  { identityJson, merged }: GeneralModel<S, A>,
  { states, edges }: ProtocolGraph<S, A>,
): Generator<string> {
  const jsonLine = (value: object): string => `${toPrintableJson(value)}\n`;
  yield jsonLine({
    format: 'paxcheck-graph',
    version: 1,
    ...identityJson,
    merged,
    states: states.length,
    edges: edges.length,
    note: GRAPH_NOTE,
  });
  for (const { id, level, state, broken } of states)
    yield jsonLine({
      state: id,
      level,
      value: toJsonValue(state),
      ...(broken.length > 0 && { broken }),
    });
  for (const { from, to, action } of edges)
    yield jsonLine({ from, to, action: toJsonValue(action) });
}
