/** Converts a run of the model of membership changes to a `whole-log` trace. */

import type { ProtocolStep } from '../../model/protocol.js';
import { type AcceptorSet, membersOf } from '../../model/quorum.js';
import { PLAIN_NAMES } from '../../model/types.js';
import {
  type LoggedConfiguration,
  type MembershipAction,
  type MembershipEvent,
  type MembershipState,
  committedAt,
  configurationAt,
  leaderIn,
  stampFor,
} from '../../model/whole-log/membership-cluster.js';
import type { Activation } from '../../model/whole-log/membership.js';

interface Run {
  readonly start: MembershipState;
  readonly transitions: readonly ProtocolStep<MembershipState, MembershipAction>[];
}

type Line = Readonly<Record<string, unknown>>;

export const namesOf = (set: AcceptorSet): string[] => membersOf(set).map(PLAIN_NAMES.acceptor);

export const leaderNameIn = ({ nodes }: MembershipState): string =>
  PLAIN_NAMES.acceptor(nodes.findIndex(({ isLeader }) => isLeader));

const configure = (at: string, { from, members, outgoing }: LoggedConfiguration): Line => ({
  at,
  kind: 'configure',
  members: namesOf(members),
  ...(outgoing !== 0 && { outgoing: namesOf(outgoing) }),
  from,
});

/** Returns the lines with which the leader of `state` applies its configuration. */
function activationLines(state: MembershipState, activation: Activation): Line[] {
  if (activation === 'append') return [];
  const at = leaderNameIn(state);
  const leader = leaderIn(state)!;
  const upto = Math.min(state.activated, committedAt(leader, state));
  return [
    ...(upto > 0 ? [{ at, kind: 'decided', upto }] : []),
    configure(at, configurationAt(leader, activation, state.activated)),
  ];
}

function linesOf(
  event: MembershipEvent,
  before: MembershipState,
  after: MembershipState,
  activation: Activation,
): Line[] {
  const { ballot } = after;
  const at = leaderNameIn(after);
  const upto = leaderIn(after)!.entries.length;
  const ownVote = { at, kind: 'accepted', ballot, upto };
  switch (event.kind) {
    case 'elect':
      return [
        ...activationLines(after, activation),
        ...membersOf(event.quorum | (1 << event.node)).map((node) => ({
          at: PLAIN_NAMES.acceptor(node),
          kind: 'promise',
          ballot,
          to: at,
          last: [before.nodes[node]!.lastBallot, before.nodes[node]!.entries.length],
        })),
        { at, kind: 'accept', ballot, upto },
        ...(stampFor(activation) === 'history' ? [ownVote] : []),
      ];
    case 'append': {
      const change = event.change && configure(at, event.change);
      const announcement =
        activation === 'append' ? change : change && { ...change, pending: true };
      return [
        { at, kind: 'accept', ballot, upto },
        ...(announcement ? [announcement] : []),
        ownVote,
      ];
    }
    case 'vote':
      return namesOf(event.voters).map((voter) => ({ ...ownVote, at: voter, upto: event.upto }));
    case 'commit':
      return [{ at, kind: 'chosen', ballot, upto: event.upto }];
    case 'activate':
      return activationLines(after, activation);
  }
}

export function traceOfMembershipRun(
  { start, transitions }: Run,
  { activation, id }: { readonly activation: Activation; readonly id: string },
): Line[] {
  const ids = start.nodes.map((_, node) => PLAIN_NAMES.acceptor(node));
  const initialConfiguration = start.nodes[0]!.configurations[0]!;
  const hasLearners = namesOf(initialConfiguration.members).length < ids.length;
  const events = [
    ...(hasLearners ? ids.map((at) => configure(at, initialConfiguration)) : []),
    ...transitions.flatMap(({ action, next }, index) =>
      action.flatMap((event) =>
        linesOf(event, transitions[index - 1]?.next ?? start, next, activation),
      ),
    ),
  ];
  const header = {
    format: 'paxos-trace',
    version: '1.6',
    id,
    profile: 'whole-log',
    stamp: stampFor(activation),
    activation,
    nodes: ids.map((node) => ({ id: node, roles: ['acceptor', 'leader', 'learner'] })),
    quorums: { kind: 'majority' },
    ballots: { kind: 'integer' },
    order: 'total',
    complete: ['promise', 'accept', 'accepted', 'restart', 'configure'],
    durable: 'before-send',
    since: 0,
    source: { implementation: 'paxcheck explore' },
    events: events.length,
  };
  return [header, ...events];
}
