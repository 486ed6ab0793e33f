/** What an adapter declares about an operator's commands, and what they have left untested. */

import type { HelloAnswer, QuorumRule } from '../../../trace/wire/wire.js';
import { driveProfileOf } from '../../adapter/profiles.js';
import { Terms } from '../../terms.js';

/** No spare takes the place of one of these, so a small cluster has none. */
const MIN_FIRST_MEMBERS = 3;
const NAME = /^[a-z][\w-]{0,63}$/i;

export interface CommandCoverage {
  readonly sent: number;
  /** The commands that were not refused, by name. */
  readonly taken: Readonly<Record<string, number>>;
  /** The changes of configuration that were decided. */
  readonly changes: number;
}

export const firstMembersOf = ({ spares = 0 }: HelloAnswer, nodes: readonly string[]): string[] =>
  nodes.slice(0, Math.max(MIN_FIRST_MEMBERS, nodes.length - spares));

/** Returns the quorums of the first configuration, in which spares have no weight. */
export function firstQuorumsOf(hello: HelloAnswer, nodes: readonly string[]): QuorumRule {
  const members = firstMembersOf(hello, nodes);
  if (members.length === nodes.length) return hello.quorums ?? { kind: 'majority' };
  const majority = Math.floor(members.length / 2) + 1;
  const weights = Object.fromEntries(nodes.map((node) => [node, Number(members.includes(node))]));
  return { kind: 'weighted', weights, phase1: majority, phase2: majority };
}

export function findCommandProblem(
  hello: HelloAnswer,
): [declared: string, advice: string] | undefined {
  const { commands = [], spares = 0, complete = [], quorums } = hello;
  const { hasSlots } = driveProfileOf(hello);
  const badName = commands.find(
    (name, index) => !NAME.test(name) || commands.indexOf(name) < index,
  );
  if (badName !== undefined)
    return [
      `the invalid or repeated command ${JSON.stringify(badName.slice(0, 80))}`,
      'List each name once. It begins with a letter, and has up to 64 letters, digits, "-" and "_".',
    ];
  if (spares > 0 && commands.length === 0)
    return ['spares, but no command that could add one', 'List its name under "commands".'];
  if (spares > 0 && (!hasSlots || (quorums?.kind ?? 'majority') !== 'majority'))
    return [
      'spares, which need a replicated log with majority quorums',
      'Declare the profile "multi" or "whole-log" and no "quorums", or leave out "spares".',
    ];
  if (commands.length === 0) return undefined;
  const countsQuorums = complete.includes('promise') || complete.includes('accepted');
  if (hasSlots && countsQuorums && !complete.includes('configure'))
    return [
      'commands and reports votes, but not the membership in which they count',
      'List "configure" under "complete", and report that event if a command changes the members. ' +
        'If you cannot, report no promises and votes, so that only decisions are compared.',
    ];
  return undefined;
}

export function listUntestedCommands(
  hello: HelloAnswer,
  reached: { readonly commands?: CommandCoverage; readonly runsByClusterSize: object },
): string[] {
  const { commands = [], spares = 0, complete = [] } = hello;
  if (commands.length === 0) {
    const { isProgram, place } = new Terms(hello);
    const reason = isProgram ? '' : ` (there are no "commands" in ${place})`;
    return driveProfileOf(hello).hasSlots ? [`changes of members by an operator${reason}`] : [];
  }
  const { sent = 0, taken = {}, changes = 0 } = reached.commands ?? {};
  if (sent === 0) return ['commands (none was sent; only simulated runs have them)'];
  const refused = commands.filter((name) => !Object.hasOwn(taken, name));
  const hadSpares = Object.keys(reached.runsByClusterSize).some(
    (size) => Number(size) > MIN_FIRST_MEMBERS,
  );
  const reportsMembers = complete.includes('configure');
  return [
    refused.length > 0 && `commands that were always refused, or never sent: ${refused.join(', ')}`,
    spares > 0 && !hadSpares && `spares (they need more than ${MIN_FIRST_MEMBERS} nodes)`,
    reportsMembers && changes === 0 && 'membership changes (none was completed)',
    !reportsMembers &&
      'catching up and a minority down, after a command (the membership is unknown, because ' +
        '"configure" is not listed under "complete")',
  ].filter((text) => text !== false);
}
