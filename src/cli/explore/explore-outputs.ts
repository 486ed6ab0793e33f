/** Lists the files that `explore` would replace or delete. */

import { markedKind } from '../../base/output.js';
import { checkpointOutputs } from '../../engine/threads/checkpoint.nodejs.js';
import type { OptionalOutput } from '../terminal/outputs.js';
import { traceKind } from '../terminal/trace-output.js';
import type { ExploreOptions } from './explore-options.js';

export const COUNTEREXAMPLE = { option: '--save-trace', kind: traceKind('explore') };
export const STATE_GRAPH = {
  option: '--graph',
  kind: markedKind(
    'a state graph',
    'explore',
    /^(\{"format":"paxcheck-graph"|(\/\/.*\r?\n)*digraph paxcheck \{)/,
  ),
};

export const exploreOutputs = ({
  saveTrace,
  graph,
  checkpoint,
}: ExploreOptions): OptionalOutput[] => [
  { ...COUNTEREXAMPLE, file: saveTrace },
  { ...STATE_GRAPH, file: graph },
  ...(checkpoint === undefined ? [] : checkpointOutputs(checkpoint)),
];
