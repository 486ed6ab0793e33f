/** Describes what a run can pass through on its way to one state of the sets. */

import type { NodeEnvelope } from '../../../../../model/nodes/types.js';
import { CRASH_LEVEL } from './layout.js';
import type { Pass } from './pass.js';

interface NodeGuide {
  /** The local states that can still become the target's, each with its known successors. */
  readonly locals: readonly { readonly local: unknown; readonly successors: readonly unknown[] }[];
  /** The messages that the node may be sent. Undefined if the network can remove any message. */
  readonly envelopes: readonly NodeEnvelope<unknown>[] | undefined;
  readonly keepsInbox: boolean;
}

/** Holds values instead of ids, because the guided search has a memo of its own. */
export interface Guide {
  readonly nodes: readonly NodeGuide[];
  readonly crashes: number;
}

/** `target` has the id of a cell for each level. */
export function guideTo({ cluster, memo, layout, deadMessages }: Pass, target: Int32Array): Guide {
  const nodes = memo.locals.map(({ values }, node): NodeGuide => {
    const graph = deadMessages.graphLeadingTo(node, layout.cellIn(target, node).local);
    const held = memo.inboxes.envelopeIdsOf(layout.inboxIn(target, node));
    const sent = [...held, ...deadMessages.dropped[node]!];
    return {
      locals: [...graph].map(([local, successors]) => ({
        local: values[local],
        successors: successors.map((successor) => values[successor]),
      })),
      envelopes:
        cluster.network === 'persistent'
          ? sent.map((id) => memo.inboxes.envelopes.values[id]!)
          : undefined,
      keepsInbox: deadMessages.keepsInbox[node]!,
    };
  });
  return { nodes, crashes: layout.levels[CRASH_LEVEL]!.cells[target[CRASH_LEVEL]!]!.local };
}
