/** Validates the nodes of a header and references to them. */

import { type SourcePosition, type TraceLocation, traceError } from '../parse/errors.js';
import { type FieldPath, showJson, showChoice, showPath } from '../parse/show.js';
import { didYouMean } from '../parse/spelling.js';
import type { Role, TraceHeader } from './wire.js';

/**
 * The maximum number of acceptors in a trace. The checker enumerates all quorums, and 15 acceptors
 * already have 6,435 majorities.
 */
export const MAX_ACCEPTORS = 15;

export interface DeclaredNodes {
  /** The roles of each node by ID, in header order. */
  readonly roles: ReadonlyMap<string, ReadonlySet<Role>>;
  /** The IDs of the acceptors, in header order. */
  readonly acceptors: readonly string[];
}

/**
 * Validates and indexes the header's nodes. Throws TraceSchemaError DUPLICATE_NODE, NO_ACCEPTOR or
 * LIMIT.
 */
export function nodesOf(
  { nodes }: Pick<TraceHeader, 'nodes'>,
  position: SourcePosition,
): DeclaredNodes {
  const roles = new Map<string, ReadonlySet<Role>>();
  for (const [index, node] of nodes.entries()) {
    if (roles.has(node.id)) {
      const details = {
        expected: 'a unique node id',
        got: showJson(node.id),
        hint: 'list each node once, with all of its roles',
      };
      throw traceError('DUPLICATE_NODE', { ...position, field: `nodes[${index}].id` }, details);
    }
    roles.set(node.id, new Set(node.roles));
  }
  const acceptors = [...roles.keys()].filter((id) => roles.get(id)!.has('acceptor'));
  checkAcceptorCount(acceptors.length, { ...position, field: 'nodes' });
  return { roles, acceptors };
}

function checkAcceptorCount(acceptorCount: number, location: TraceLocation): void {
  const details = {
    expected: `1 to ${MAX_ACCEPTORS} nodes with the role "acceptor"`,
    got: String(acceptorCount),
  };
  if (acceptorCount === 0)
    throw traceError('NO_ACCEPTOR', location, {
      ...details,
      hint: 'add "acceptor" to the "roles" of each node that votes',
    });
  if (acceptorCount > MAX_ACCEPTORS)
    throw traceError('LIMIT', location, {
      ...details,
      hint:
        'every node that is ever a voter counts, even after it was replaced: check a shorter ' +
        'period with fewer members, or in a trace give the role "acceptor" only to nodes that vote',
    });
}

/** Throws TraceSchemaError UNKNOWN_NODE unless the header names the node. */
export function checkNode(id: string, { roles }: DeclaredNodes, location: TraceLocation): void {
  if (roles.has(id)) return;
  const details = {
    expected: `a node that the header declares: ${showChoice([...roles.keys()])}`,
    got: showJson(id),
  };
  const hint = didYouMean(id, roles.keys(), 'add the node to "nodes" in the header');
  throw traceError('UNKNOWN_NODE', location, {
    ...details,
    hint,
    adapterHint: 'name only the nodes that init lists, which include the spares',
  });
}

/** Throws TraceSchemaError UNKNOWN_NODE, or WRONG_ROLE if the node is not an acceptor. */
export function checkAcceptor(id: string, nodes: DeclaredNodes, location: TraceLocation): void {
  checkNode(id, nodes, location);
  if (nodes.acceptors.includes(id)) return;
  const details = {
    expected: `an acceptor: ${showChoice(nodes.acceptors)}`,
    got: showJson(id),
    hint: 'give the node the role "acceptor" in the header, or remove it from this field',
  };
  throw traceError('WRONG_ROLE', location, details);
}

/** Runs `checkMember` on each ID, and throws TraceSchemaError DUPLICATE_MEMBER if an ID repeats. */
export function checkMembers(
  ids: readonly string[],
  checkMember: typeof checkNode,
  nodes: DeclaredNodes,
  path: FieldPath,
  position: SourcePosition,
): void {
  const seenIds = new Set<string>();
  for (const [index, id] of ids.entries()) {
    const location = { ...position, field: showPath([...path, index]) };
    checkMember(id, nodes, location);
    if (seenIds.has(id))
      throw traceError('DUPLICATE_MEMBER', location, {
        expected: 'each node once',
        got: showJson(id),
        hint: 'remove the duplicate node',
      });
    seenIds.add(id);
  }
}
