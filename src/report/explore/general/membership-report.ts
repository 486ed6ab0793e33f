/** Describes the model of membership changes for the reports. */

import {
  type LoggedConfiguration,
  type MembershipAction,
  type MembershipBounds,
  type MembershipEvent,
  type MembershipState,
  committedAt,
  configurationAt,
  leaderIn,
  membershipCluster,
} from '../../../../model/whole-log/membership-cluster.js';
import type { MembershipMutant } from '../../../../model/whole-log/membership-mutants.js';
import type { Activation } from '../../../../model/whole-log/membership.js';
import { plural } from '../../../base/base.js';
import type { ProtocolRun } from '../../../engine/general/protocol.js';
import { leaderNameIn, namesOf, traceOfMembershipRun } from '../../../trace/from-membership-run.js';
import { formatNumberedSteps } from '../../text/run.js';
import { formatEntryCount } from '../../text/whole-log-run.js';
import { fieldLines, modelName, mutantLines } from '../layout.js';
import type { GeneralModel } from './general-model.js';

const ACTIVATION_DESCRIPTIONS: Readonly<Record<Activation, string>> = {
  append: "A change takes effect once it is in a node's log, as in Raft.",
  commit: 'A change takes effect when a node applies it, as in etcd.',
  'stop-sign': 'A change is a stop-sign that ends its configuration, as in Sequence Paxos.',
};

const CHANGE_DESCRIPTIONS: Readonly<Record<MembershipBounds['changes'], string>> = {
  single: 'A leader adds or removes one voter at a time.',
  joint: 'A leader changes the voters through joint configurations.',
  any: 'A leader changes the voters in any way that the rules allow.',
};

const formatSet = (set: number): string => `{${namesOf(set).join(', ')}}`;

const formatConfiguration = ({ members, outgoing }: LoggedConfiguration): string =>
  outgoing === 0 ? formatSet(members) : `${formatSet(members)} jointly with ${formatSet(outgoing)}`;

/** Describes an event, given the state after its step. */
function describeEvent(
  event: MembershipEvent,
  state: MembershipState,
  activation: Activation,
): string {
  const name = leaderNameIn(state);
  const leader = leaderIn(state)!;
  const voters = formatConfiguration(configurationAt(leader, activation, state.activated));
  switch (event.kind) {
    case 'elect':
      return `${name} wins ballot ${state.ballot} with ${formatSet(event.quorum)}, a quorum of ${voters}`;
    case 'append': {
      const content =
        event.change === undefined
          ? 'a command'
          : `a ${activation === 'stop-sign' ? 'stop-sign that changes' : 'change of'} the voters to ${formatConfiguration(event.change)}`;
      return `${name} appends entry ${leader.entries.length}: ${content}`;
    }
    case 'vote': {
      const followers = namesOf(event.voters);
      return `${followers.join(', ')} ${followers.length === 1 ? 'takes' : 'take'} the log of ${name} (${formatEntryCount(event.upto)})`;
    }
    case 'commit':
      return `${name} commits ${formatEntryCount(event.upto)} with ${formatSet(event.quorum)}, a quorum of ${voters}`;
    case 'activate':
      return `${name} applies entry ${state.activated}, and now uses the voters ${voters}`;
  }
}

function describeConflict(state: MembershipState): string {
  const leader = leaderIn(state)!;
  const agreed = committedAt(leader, state);
  return (
    `entry ${agreed + 1} is chosen twice: from ballot ${state.chosen[agreed]!} ` +
    `and from ballot ${leader.entries[agreed]!}`
  );
}

export function membershipModel(
  bounds: MembershipBounds,
  mutant: MembershipMutant | undefined,
): GeneralModel<MembershipState, MembershipAction> {
  const { acceptors, members = acceptors, ballots, length, activation, changes } = bounds;
  const boundsText = `${plural(acceptors, 'acceptor')}, ${plural(ballots, 'ballot')}, replicated logs of up to ${formatEntryCount(length)}`;
  const traceOf = (run: ProtocolRun<MembershipState, MembershipAction>): readonly object[] =>
    traceOfMembershipRun(run, { activation, id: `membership-${mutant?.id ?? 'reference'}` });
  return {
    protocol: membershipCluster(bounds),
    name: modelName(mutant),
    boundsText,
    setupLines: [
      ...fieldLines('Bounds', `${boundsText}; ${plural(members, 'voter')} at the start`),
      ...fieldLines(
        'Model',
        `${CHANGE_DESCRIPTIONS[changes]} ${ACTIVATION_DESCRIPTIONS[activation]}`,
      ),
      ...mutantLines(mutant),
    ],
    identityJson: {
      protocol: 'membership',
      bounds: { acceptors, members, ballots, entries: length, activation, changes },
      mutant: mutant?.id,
    },
    safeText: 'chosen logs agree within these bounds',
    describeViolation: () => ({
      headline: 'two conflicting logs are chosen',
      sentence: 'Of any two chosen logs, one is a prefix of the other.',
    }),
    counterexampleLines: ({ transitions }) =>
      formatNumberedSteps(
        transitions.map(({ action, next }) => ({
          text: describeEvent(action[0]!, next, activation),
          outcomes: [
            ...action.slice(1).map((event) => describeEvent(event, next, activation)),
            ...(next.hasConflict ? [describeConflict(next)] : []),
          ],
        })),
      ),
    counterexampleJson: (run) => ({ trace: traceOf(run) }),
    traceOf,
  };
}
