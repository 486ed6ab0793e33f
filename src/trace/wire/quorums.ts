/**
 * Checks that a header's quorums consist of its acceptors. Quorum intersection is a protocol rule
 * and is not checked here.
 */

import { type SourcePosition, type TraceError, traceError } from '../parse/errors.js';
import { type FieldPath, showJson, showChoice, showPath } from '../parse/show.js';
import { type DeclaredNodes, checkAcceptor, checkMembers } from './nodes.js';
import type {
  ConfigureEvent,
  ExplicitQuorums,
  FlexibleQuorums,
  QuorumRule,
  WeightedQuorums,
} from './wire.js';

const PHASES = ['phase1', 'phase2'] as const;

/**
 * Checks that a configuration's members are acceptors and that its quorums consist of members.
 * Throws the same errors as `checkQuorums`.
 */
export function checkConfiguration(
  { members, outgoing = [], quorums }: Pick<ConfigureEvent, 'members' | 'outgoing' | 'quorums'>,
  nodes: DeclaredNodes,
  position: SourcePosition,
): void {
  if (members === undefined) return;
  if (members.length === 0) throw emptyListError(['members'], 'at least one acceptor', position);
  checkMembers(members, checkAcceptor, nodes, ['members'], position);
  checkMembers(outgoing, checkAcceptor, nodes, ['outgoing'], position);
  if (quorums === undefined) return;
  checkQuorums(quorums, { ...nodes, acceptors: members }, position, (id, _nodes, location) => {
    checkAcceptor(id, nodes, location);
    if (members.includes(id)) return;
    throw traceError('WRONG_ROLE', location, {
      expected: `a member: ${showChoice(members)}`,
      got: showJson(id),
      hint: 'add the node to "members", or remove it from the quorums of this configuration',
    });
  });
}

/**
 * Validates the quorum rule in the field named `field`. Throws TraceSchemaError QUORUM_SIZE,
 * UNKNOWN_NODE, WRONG_ROLE, DUPLICATE_MEMBER or MISSING_FIELD.
 */
export function checkQuorums(
  quorums: QuorumRule,
  nodes: DeclaredNodes,
  position: SourcePosition,
  checkMember = checkAcceptor,
  field = 'quorums',
): void {
  switch (quorums.kind) {
    case 'majority':
      return;
    case 'flexible':
      checkSizes(quorums, nodes.acceptors.length, 'the number of acceptors', position, field);
      return;
    case 'weighted':
      checkWeights(quorums, nodes, position, checkMember, field);
      return;
    case 'sets':
      checkSets(quorums, nodes, position, checkMember, field);
  }
}

function checkSizes(
  quorums: FlexibleQuorums | WeightedQuorums,
  maxSize: number,
  maxSizeDescription: string,
  position: SourcePosition,
  field: string,
): void {
  for (const phase of PHASES) {
    if (quorums[phase] >= 1 && quorums[phase] <= maxSize) continue;
    const details = {
      expected: `1 to ${maxSize} (${maxSizeDescription})`,
      got: String(quorums[phase]),
      hint: 'choose a quorum size within this range',
    };
    throw traceError('QUORUM_SIZE', { ...position, field: `${field}.${phase}` }, details);
  }
}

function checkWeights(
  quorums: WeightedQuorums,
  nodes: DeclaredNodes,
  position: SourcePosition,
  checkMember: typeof checkAcceptor,
  field: string,
): void {
  const { weights } = quorums;
  for (const id of Object.keys(weights))
    checkMember(id, nodes, { ...position, field: showPath([field, 'weights', id]) });
  const unweightedAcceptor = nodes.acceptors.find((acceptor) => !Object.hasOwn(weights, acceptor));
  if (unweightedAcceptor !== undefined) {
    const details = {
      expected: 'the weight of this acceptor',
      got: 'no such field',
      hint: 'write 0 for an acceptor that does not count',
    };
    throw traceError(
      'MISSING_FIELD',
      { ...position, field: showPath([field, 'weights', unweightedAcceptor]) },
      details,
    );
  }
  checkSizes(
    quorums,
    Object.values(weights).reduce((sum, weight) => sum + weight, 0),
    'the sum of the weights',
    position,
    field,
  );
}

function checkSets(
  quorums: ExplicitQuorums,
  nodes: DeclaredNodes,
  position: SourcePosition,
  checkMember: typeof checkAcceptor,
  field: string,
): void {
  for (const phase of PHASES) {
    const sets = quorums[phase];
    if (sets.length === 0) throw emptyListError([field, phase], 'at least one quorum', position);
    for (const [index, set] of sets.entries()) {
      if (set.length === 0)
        throw emptyListError([field, phase, index], 'at least one acceptor', position);
      checkMembers(set, checkMember, nodes, [field, phase, index], position);
    }
  }
}

const emptyListError = (path: FieldPath, expected: string, position: SourcePosition): TraceError =>
  traceError(
    'QUORUM_SIZE',
    { ...position, field: showPath(path) },
    {
      expected,
      got: '[]',
      hint:
        path.at(-1) === 'members'
          ? 'a configuration needs at least one member'
          : 'list the minimal quorums, each as a non-empty set of acceptors',
    },
  );
