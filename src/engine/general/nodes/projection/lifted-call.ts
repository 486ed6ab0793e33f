/** Finds out what a handler would do without the search bounds, as an implementation does. */

import type { Cluster, ClusterNode } from '../../../../../model/nodes/cluster.js';
import {
  type Effect,
  receiveEffects,
  restartEffects,
  stepEffects,
} from '../../../../../model/nodes/local-steps.js';
import type { Inbox } from '../../../../../model/nodes/network.js';
import { SearchBounds } from '../../../../../model/nodes/search-bounds.js';

export type NodeInput =
  | { readonly command: 'deliver'; readonly from: string; readonly message: unknown }
  | { readonly command: 'step'; readonly name: string; readonly inbox?: Inbox }
  | { readonly command: 'restart' };

/** A handler that lists every ballot up to the limit meets the bound however high it is. */
const MAX_RAISES = 4;

function effectsOf(
  cluster: Cluster,
  node: ClusterNode,
  local: unknown,
  input: NodeInput,
): Effect[] {
  if (input.command === 'restart') return restartEffects(node, local);
  if (input.command === 'deliver') return receiveEffects(cluster, node, local, input);
  return stepEffects(cluster, node, input.name, local, {
    self: node.name,
    within: node.bounds.within,
    choose: node.bounds.choose,
    get inbox() {
      if (input.inbox === undefined) throw new Error('The step reads its inbox beyond a bound.');
      return input.inbox;
    },
  });
}

/** Raises the limits until the call meets no bound. Returns undefined if the effects stay unknown. */
export function liftedEffects(
  cluster: Cluster,
  node: ClusterNode,
  local: unknown,
  input: NodeInput,
): Effect[] | undefined {
  let { spare } = node.bounds;
  try {
    for (let raises = 0; ; raises++) {
      const bounds = new SearchBounds(spare);
      const effects = effectsOf(cluster, { ...node, bounds }, local, input);
      if (bounds.timesMet === 0) return effects;
      if (raises === MAX_RAISES) return effects.length > 0 ? effects : undefined;
      spare = bounds.neededSpare;
    }
  } catch {
    return undefined;
  }
}
