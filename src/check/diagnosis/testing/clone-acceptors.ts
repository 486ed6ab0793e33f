/** Enlarges the cluster of a trace without changing which quorums its events form. */

import type { Trace } from '../../../trace/trace.js';

/** The copies of each of three acceptors. Any two groups are a majority, and no single group is. */
const GROUP_SIZES = { 7: [3, 2, 2], 9: [3, 3, 3], 15: [5, 5, 5] } as const;

const ACCEPTOR_KINDS = ['promise', 'accepted', 'nack', 'crash', 'restart', 'state', 'trim'];

/**
 * Replaces each acceptor by a group of acceptors that all do what it did. Returns undefined unless
 * the trace is totally ordered, and has three acceptors with fixed majority quorums.
 */
export function cloneAcceptors(trace: Trace, size: keyof typeof GROUP_SIZES): Trace | undefined {
  const { header } = trace;
  const acceptors = header.nodes.filter(({ roles }) => roles.includes('acceptor'));
  if (
    acceptors.length !== 3 ||
    header.quorums.kind !== 'majority' ||
    header.order !== 'total' ||
    trace.events.some(({ event }) => event.kind === 'configure')
  )
    return undefined;
  const groups = new Map(
    acceptors.map(({ id }, index) => [
      id,
      Array.from({ length: GROUP_SIZES[size][index]! }, (_, copy) => id + "'".repeat(copy)),
    ]),
  );
  const groupOf = (id: string): string[] => groups.get(id) ?? [id];
  const events = trace.events.flatMap(({ event }) => {
    const isInstallation = event.kind === 'snapshot' && event.installed === true;
    if (ACCEPTOR_KINDS.includes(event.kind) || isInstallation)
      return groupOf(event.at).map((at) => ({ ...event, at }));
    const { quorum } = event as { readonly quorum?: readonly string[] };
    return [quorum === undefined ? event : { ...event, quorum: quorum.flatMap(groupOf) }];
  });
  const nodes = header.nodes.flatMap((node) =>
    groupOf(node.id).map((id) => (id === node.id ? node : { id, roles: ['acceptor'] })),
  );
  return {
    ...trace,
    header: { ...header, nodes, events: events.length },
    events: events.map((event, index) => ({ event, line: trace.headerLine + 1 + index })),
  } as Trace;
}
