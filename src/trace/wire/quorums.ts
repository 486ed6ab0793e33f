/** Checks that a header's quorums are sets of its acceptors. Whether they intersect is a question about the protocol, and not asked here. */
import type { Place, TraceError } from '../parse/errors.js';
import { traceError } from '../parse/errors.js';
import type { Nodes } from './nodes.js';
import { checkAcceptor, checkMembers } from './nodes.js';
import type { Path } from '../parse/show.js';
import { show, showChoice, showPath } from '../parse/show.js';
import type {
  ConfigureEvent,
  ExplicitQuorums,
  FlexibleQuorums,
  QuorumRule,
  WeightedQuorums,
} from './wire.js';

const PHASES = ['phase1', 'phase2'] as const;

/** Members are acceptors, and quorums are sets of members. Throws what checkQuorums throws. */
export function checkConfiguration(
  { members, quorums }: Pick<ConfigureEvent, 'members' | 'quorums'>,
  nodes: Nodes,
  place: Place,
): void {
  if (members.length === 0) throw empty(['members'], 'at least one acceptor', place);
  checkMembers(members, checkAcceptor, nodes, ['members'], place);
  checkQuorums(quorums, { ...nodes, acceptors: members }, place, (id, _nodes, location) => {
    checkAcceptor(id, nodes, location);
    if (members.includes(id)) return;
    throw traceError('WRONG_ROLE', location, {
      expected: `a member: ${showChoice(members)}`,
      got: show(id),
      hint: 'add it to "members", or leave it out: only members count in a configuration',
    });
  });
}

/** `field`: where they stand. Throws TraceSchemaError QUORUM_SIZE, UNKNOWN_NODE, WRONG_ROLE, DUPLICATE_MEMBER, MISSING_FIELD. */
export function checkQuorums(
  quorums: QuorumRule,
  nodes: Nodes,
  place: Place,
  check = checkAcceptor,
  field = 'quorums',
): void {
  switch (quorums.kind) {
    case 'majority':
      return;
    case 'flexible':
      checkSizes(quorums, nodes.acceptors.length, 'the number of acceptors', place, field);
      return;
    case 'weighted':
      checkWeights(quorums, nodes, place, check, field);
      return;
    case 'sets':
      checkSets(quorums, nodes, place, check, field);
  }
}

function checkSizes(
  quorums: FlexibleQuorums | WeightedQuorums,
  most: number,
  what: string,
  place: Place,
  field: string,
): void {
  for (const phase of PHASES) {
    if (quorums[phase] >= 1 && quorums[phase] <= most) continue;
    const finding = {
      expected: `1 to ${most} (${what})`,
      got: String(quorums[phase]),
      hint: 'a quorum has at least one member, and all acceptors together are a quorum',
    };
    throw traceError('QUORUM_SIZE', { ...place, field: `${field}.${phase}` }, finding);
  }
}

function checkWeights(
  quorums: WeightedQuorums,
  nodes: Nodes,
  place: Place,
  check: typeof checkAcceptor,
  field: string,
): void {
  const { weights } = quorums;
  for (const id of Object.keys(weights))
    check(id, nodes, { ...place, field: showPath([field, 'weights', id]) });
  const without = nodes.acceptors.find((acceptor) => !Object.hasOwn(weights, acceptor));
  if (without !== undefined) {
    const finding = {
      expected: 'the weight of this acceptor',
      got: 'no such field',
      hint: 'write 0 for an acceptor that does not count',
    };
    throw traceError(
      'MISSING_FIELD',
      { ...place, field: showPath([field, 'weights', without]) },
      finding,
    );
  }
  checkSizes(
    quorums,
    Object.values(weights).reduce((sum, weight) => sum + weight, 0),
    'the sum of the weights',
    place,
    field,
  );
}

function checkSets(
  quorums: ExplicitQuorums,
  nodes: Nodes,
  place: Place,
  check: typeof checkAcceptor,
  field: string,
): void {
  for (const phase of PHASES) {
    const sets = quorums[phase];
    if (sets.length === 0) throw empty([field, phase], 'at least one quorum', place);
    for (const [index, set] of sets.entries()) {
      if (set.length === 0) throw empty([field, phase, index], 'at least one acceptor', place);
      checkMembers(set, check, nodes, [field, phase, index], place);
    }
  }
}

const empty = (path: Path, expected: string, place: Place): TraceError =>
  traceError(
    'QUORUM_SIZE',
    { ...place, field: showPath(path) },
    { expected, got: '[]', hint: 'name the smallest sets that suffice' },
  );
