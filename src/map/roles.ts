/** Tells from the events of all traces which nodes are known to be acceptors. */

import type { MappedEvent } from './interpreter.js';

const ACCEPTOR_KINDS: ReadonlySet<string> = new Set(['promise', 'accepted', 'nack', 'trim']);
/** An idle acceptor may log these too. */
const KINDS_WITHOUT_ROLE: ReadonlySet<string> = new Set(['lost', 'crash', 'restart', 'configure']);

const isAcceptorEvent = (event: MappedEvent): boolean =>
  ACCEPTOR_KINDS.has(event.kind) ||
  ((event.kind === 'state' || event.kind === 'restart') &&
    ('promised' in event || 'votes' in event));

export class RoleTracker {
  private readonly acceptors = new Set<string>();
  private readonly nodesWithOtherRoles = new Set<string>();

  add(event: MappedEvent): void {
    if (this.acceptors.has(event.at)) return;
    if (isAcceptorEvent(event)) this.acceptors.add(event.at);
    else if (!KINDS_WITHOUT_ROLE.has(event.kind)) this.nodesWithOtherRoles.add(event.at);
  }

  /**
   * Returns the nodes that need not be acceptors. Once one of them proposes or learns, the roles may
   * be separate, and so the silent nodes are in doubt too. If no node promises or votes, the log
   * files have nothing to count.
   */
  unknownAcceptorsAmong(nodes: readonly string[], statedVoters: ReadonlySet<string>): string[] {
    const unknown = nodes.filter((id) => !this.acceptors.has(id) && !statedVoters.has(id));
    const mayHaveSeparateRoles = unknown.some((id) => this.nodesWithOtherRoles.has(id));
    return mayHaveSeparateRoles && unknown.length < nodes.length ? unknown : [];
  }
}
