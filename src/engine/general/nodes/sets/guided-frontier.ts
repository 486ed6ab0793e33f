/** A frontier that omits the states outside a guide. A search of it can find a run, but proves nothing. */

import type { Cluster } from '../../../../../model/nodes/cluster.js';
import type { Protocol } from '../../../../../model/protocol.js';
import type { IdentityOptions } from '../../state-identity.js';
import { NodeFrontier } from '../node-frontier.js';
import type { DeadMessages } from '../reduction/dead-messages.js';
import type { ValueIds } from '../values.js';
import { INBOX, LOCAL } from '../views.js';
import type { Guide } from './guide.js';

type IdTest = (id: number) => boolean;

function isAmong<T>(ids: ValueIds<T>, values: readonly T[]): IdTest {
  const firstIds = new Set(values.map((value) => ids.firstEqualIdOf(ids.idOf(value))));
  return (id) => firstIds.has(ids.firstEqualIdOf(id));
}

export class GuidedFrontier<S, A> extends NodeFrontier<S, A> {
  /** By node. */
  private readonly tests: { readonly local: IdTest; readonly envelope: IdTest }[];
  private readonly isAllowedByView = new Map<number, boolean>();

  constructor(
    protocol: Protocol<S, A>,
    cluster: Cluster,
    options: IdentityOptions,
    private readonly guide: Guide,
  ) {
    super(protocol, cluster, options);
    const { views } = this;
    this.tests = guide.nodes.map(({ locals, envelopes }, node) => ({
      local: isAmong(
        views.locals[node]!,
        locals.map(({ local }) => local),
      ),
      envelope: envelopes ? isAmong(views.inboxes.envelopes, envelopes) : () => true,
    }));
  }

  /** Starts from what the sets have learned, which saves passes. */
  override dropDeadMessages(keepsInbox: boolean[]): DeadMessages {
    const deadMessages = super.dropDeadMessages(keepsInbox);
    for (const [node, guide] of this.guide.nodes.entries()) {
      const ids = this.views.locals[node]!;
      if (guide.keepsInbox) deadMessages.keepInboxOf(node);
      for (const { local, successors } of guide.locals)
        for (const next of successors) deadMessages.noteMove(node, ids.idOf(local), ids.idOf(next));
    }
    return deadMessages;
  }

  /** If the guide allows two commuting moves in one order, it does in both, as `dequeue` assumes. */
  override select(stepIndex: number): boolean {
    return super.select(stepIndex) && (this.isCandidateVisited || this.allowsCandidate());
  }

  private allowsCandidate(): boolean {
    const { source, candidate, nodeCount } = this;
    for (let node = 0; node < nodeCount; node++) {
      const view = candidate[node]!;
      if (view === source[node]) continue;
      if (!(this.isAllowedByView.get(view) ?? this.learnIfAllowed(node, view))) return false;
    }
    return candidate[nodeCount]! <= this.guide.crashes;
  }

  private learnIfAllowed(node: number, view: number): boolean {
    const { table, inboxes } = this.views;
    const { local, envelope } = this.tests[node]!;
    const isAllowed =
      local(table.items[view + LOCAL]!) &&
      inboxes.everyEnvelope(table.items[view + INBOX]!, envelope);
    this.isAllowedByView.set(view, isAllowed);
    return isAllowed;
  }
}
