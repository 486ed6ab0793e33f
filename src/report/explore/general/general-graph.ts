/** Describes the state graph of any `Protocol` for export. */

import type { Graph } from '../../../engine/general/explicit-graph.js';
import type { DescribedGraph } from '../graph-export.js';
import type { GeneralModel } from './general-model.js';
import { formatAction, stateLines, toJsonValue } from './state-text.js';

export const describeGeneralGraph = <S, A>(
  graph: Graph<S, A>,
  { name, boundsText, protocol, identityJson, merged }: GeneralModel<S, A>,
): DescribedGraph<S, A> => ({
  ...graph,
  title: boundsText === '' ? name : `${name}: ${boundsText}`,
  note:
    "State 0 is the initial state. A state's level is the length of the shortest run that reaches " +
    'it. Under symmetry reduction, an action reaches its "to" state up to renaming.',
  legend: ['red: an invariant is violated'],
  headerJson: { ...identityJson, merged },
  drawState: ({ state, broken }) => ({
    labelLines: [...stateLines(state), ...broken.map((invariant) => `violates ${invariant}`)],
    colour: broken.length > 0 ? 'red' : undefined,
  }),
  labelAction: (action) => formatAction(protocol, action),
  stateJson: (state) => ({ value: toJsonValue(state) }),
  actionJson: toJsonValue,
});
