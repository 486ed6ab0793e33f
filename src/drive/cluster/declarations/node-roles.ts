/** Checks the declaration `nodeRoles`, and what must agree with it. layout.ts says what it means. */

import { plural } from '../../../base/base.js';
import { joinWithAnd } from '../../../base/join-with-and.js';
import {
  type RunSetup,
  MAX_NAMED_NODES,
  MAX_NODES,
  idsOf,
  isNodeName,
} from '../../../schedule/schedule.js';
import { rolesThatMayLog } from '../../../trace/wire/validate.js';
import type { HelloAnswer, NodeEvent, Role } from '../../../trace/wire/wire.js';
import { DriverError } from '../../adapter/error.js';
import { driveProfileOf } from '../../adapter/profiles.js';
import { type SubjectHello, Terms } from '../../terms.js';

type Problem = [declared: string, advice: string];

const EXAMPLE = '{"p1": ["leader"], "a1": ["acceptor"], "l1": ["learner"], ...}';
const NEEDED_ROLES: readonly Role[] = ['leader', 'acceptor'];

export const declaredNamesOf = ({ nodeRoles }: HelloAnswer): string[] | undefined =>
  nodeRoles && Object.keys(nodeRoles);

export const adviseNodeRoles = (hello: SubjectHello): string =>
  `If the nodes have names or roles of their own, ${new Terms(hello).declare('nodeRoles', EXAMPLE)}.`;

function findNameProblem(names: readonly string[]): Problem | undefined {
  const invalid = names.find((name) => !isNodeName(name));
  if (invalid !== undefined)
    return [
      `the invalid node name ${JSON.stringify(invalid.slice(0, 80))} in "nodeRoles"`,
      'Use a letter, and then up to 31 letters, digits, "-" and "_".',
    ];
  const folded = names.map((name) => name.toLowerCase());
  const twin = names.find((name, index) => folded.indexOf(name.toLowerCase()) !== index);
  if (twin === undefined) return undefined;
  return [
    `two names in "nodeRoles" that differ from ${JSON.stringify(twin)} only in case`,
    'Rename one of them, because each name is also that of a folder.',
  ];
}

function findSizeProblem(roles: readonly (readonly Role[])[]): Problem | undefined {
  const countOf = (role: Role): number => roles.filter((own) => own.includes(role)).length;
  const missing = NEEDED_ROLES.find((role) => countOf(role) === 0);
  if (missing !== undefined)
    return [
      `no ${missing} in "nodeRoles"`,
      'List each proposer as a "leader", and each node that votes as an "acceptor". A node may have several roles.',
    ];
  if (roles.length <= MAX_NAMED_NODES && countOf('acceptor') <= MAX_NODES) return undefined;
  return [
    `${roles.length} nodes with ${plural(countOf('acceptor'), 'acceptor')} in "nodeRoles"`,
    `List at most ${MAX_NAMED_NODES} nodes, of which at most ${MAX_NODES} are acceptors.`,
  ];
}

function findCombinationProblem(hello: HelloAnswer): Problem | undefined {
  const { id, adoptsWholeLog } = driveProfileOf(hello);
  const [other] = [
    ...(adoptsWholeLog ? [`the profile "${id}"`] : []),
    ...((hello.commands ?? []).length > 0 ? ['operator "commands"'] : []),
    ...((hello.spares ?? 0) > 0 ? ['"spares"'] : []),
  ];
  if (other === undefined) return undefined;
  return [
    `both "nodeRoles" and ${other}, which do not work together`,
    'Leave out "nodeRoles", and let each node of the test run all roles.',
  ];
}

export function findRolesProblem(hello: HelloAnswer): Problem | undefined {
  const { nodeRoles } = hello;
  if (nodeRoles === undefined) return undefined;
  return (
    findNameProblem(Object.keys(nodeRoles)) ??
    findSizeProblem(Object.values(nodeRoles)) ??
    findCombinationProblem(hello)
  );
}

/** Throws DriverError if the user has asked for another size than the nodes declare. */
export function requireDeclaredSize(declared: number, requested: number | undefined): void {
  if (requested === undefined || requested === declared) return;
  throw new DriverError(
    'ADAPTER_INVALID_ANSWER',
    `"nodeRoles" lists ${declared} nodes, but --nodes is ${requested}`,
    {},
    'Leave out --nodes. To test another size, change "nodeRoles".',
  );
}

/** Throws DriverError if the schedule was saved with other nodes. */
export function requireSavedNames(hello: HelloAnswer, schedule: RunSetup): void {
  const names = declaredNamesOf(hello);
  if (schedule.names?.join() === names?.join()) return;
  const declared = names === undefined ? 'no "nodeRoles"' : `${names.join(', ')} in "nodeRoles"`;
  throw new DriverError(
    'ADAPTER_INVALID_ANSWER',
    `The schedule is for the nodes ${idsOf(schedule).join(', ')}, but the ${new Terms(hello).noun} declares ${declared}`,
    {},
    schedule.names === undefined
      ? 'The schedule was saved without "nodeRoles". Search again, and save a new one.'
      : 'Declare the same nodes in the same order, or search again and save a new schedule.',
  );
}

const quote = (roles: readonly Role[]): string[] => roles.map((role) => `"${role}"`);

/** Returns what is wrong if the node may not report this event, and what to do. */
export function findEventProblem(
  { id, roles }: { readonly id: string; readonly roles: readonly Role[] },
  event: NodeEvent,
): [problem: string, advice: string] | undefined {
  const needed = rolesThatMayLog(event);
  if (needed === undefined || needed.some((role) => roles.includes(role))) return undefined;
  const owned = roles.length === 0 ? 'none' : `only ${joinWithAnd(quote(roles))}`;
  return [
    `it needs the role ${quote(needed).join(' or ')}, but ${id} has ${owned}`,
    `Add that role to ${id} in "nodeRoles", or leave out the event.` +
      (needed.includes('client') ? ' If any node is a "client", only those get requests.' : ''),
  ];
}
