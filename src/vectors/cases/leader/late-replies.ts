/**
 * Delivers every kind of reply from an earlier term at every point of a later one. The first majority
 * of the acceptors serves all terms, so a late reply from the last acceptor would enlarge any count.
 */

import { range } from '../../../../model/util/lists.js';
import { distinctBy } from '../../table/role.js';
import {
  type AcceptorReply,
  type Step,
  type TestCase,
  LEADER_COUNT,
  TIMEOUT,
} from '../../table/steps.js';
import { rivalProposals } from './explore.js';
import { awaitedBallot } from './renamings.js';
import {
  type Run,
  accepted,
  currentProposals,
  possibleProposals,
  withNewRequest,
  withNextBallot,
  withPromise,
  withProposal,
  withRestart,
  withSteps,
  withVote,
} from './run.js';
import { refusal } from './waits.js';

export const LATE_REPLIES_GROUP = 'earlier-term';

const quorumOf = ({ cluster }: Run): number[] => cluster.acceptors.slice(0, cluster.majority);

/** Waits for the next proposal, if there is one. The votes of `voters` stay in the network. */
function proposing(run: Run, voters: readonly number[] = []): Run {
  const [proposal] = possibleProposals(run);
  if (proposal === undefined) return run;
  return { ...withProposal(run, proposal), cluster: run.cluster.withVotes(proposal, voters) };
}

const withTerm = (run: Run, voters: readonly number[] = []): Run =>
  proposing(quorumOf(run).reduce(withPromise, withNextBallot(run)), voters);

/** The voter's next promise completes no quorum, so its earlier promise can still displace it. */
function withRivalVote(run: Run): Run {
  const { cluster, ballot } = run;
  const [proposal] = rivalProposals(cluster, cluster.slots[0], ballot + LEADER_COUNT - 1);
  return { ...run, cluster: cluster.withVotes(proposal!, [cluster.majority - 2]) };
}

/** Decides a slot, and then offers the ballot's promises again to a leader that reuses it. */
function completed(start: Run): Run {
  const proposal = currentProposals(start)[0]!;
  const run = quorumOf(start).reduce((last, voter) => withVote(last, voter, proposal), start);
  return withSteps(withNewRequest(run), TIMEOUT, ...run.promises);
}

/** Returns an acceptor's replies of one kind to the requests of all earlier terms. */
type ReplyKind = (run: Run, acceptor: number) => AcceptorReply[];

const earlierBallots = ({ ballot }: Run): number[] =>
  range(1, ballot / LEADER_COUNT - 1).map((own) => own * LEADER_COUNT);

const earlierProposals = (run: Run): Run['proposals'] =>
  run.proposals.filter(({ ballot }) => ballot < run.ballot);

const promises: ReplyKind = (run, acceptor) =>
  earlierBallots(run).map((ballot) => run.cluster.promise(acceptor, ballot));

const votes: ReplyKind = (run, acceptor) =>
  earlierProposals(run)
    .filter((proposal) => run.cluster.hasVoted(acceptor, proposal))
    .map((proposal) => accepted(acceptor, proposal));

const prepareRefusals: ReplyKind = (run, acceptor) =>
  earlierBallots(run).map((ballot) => refusal(acceptor, ballot, 'prepare'));

const acceptRefusals: ReplyKind = (run, acceptor) =>
  earlierProposals(run).map((proposal) => refusal(acceptor, proposal.ballot, proposal));

/** If the request itself is late, its refusal can name a ballot above the current one. */
const outbidding =
  (refusals: ReplyKind): ReplyKind =>
  (run, acceptor) =>
    refusals(run, acceptor).map((nack) => ({ ...nack, gapFrom: run.ballot }));

const REFUSALS = [prepareRefusals, acceptRefusals].flatMap((kind) => [kind, outbidding(kind)]);

/** Returns a case for each point of the last term, from its prepare until after its decision. */
function atEveryPoint({ steps, ballot }: Run, replies: readonly AcceptorReply[]): TestCase[] {
  const first = steps.map(awaitedBallot).indexOf(ballot) + 1;
  const last = steps.map(({ kind }) => kind).lastIndexOf('accepted') + 1;
  const outbidAcceptors = replies.flatMap((reply) => ('gapFrom' in reply ? reply.acceptor : []));
  const isStillPossible = (step: Step): boolean =>
    step.kind !== 'accepted' || !outbidAcceptors.includes(step.acceptor);
  return range(first, last).map((index) => [
    ...steps.slice(0, index),
    ...replies,
    ...steps.slice(index).filter(isStillPossible),
  ]);
}

/** The late replies come from the last acceptor alone, or from all. */
function casesOf(runs: readonly Run[], kinds: readonly ReplyKind[]): TestCase[] {
  const cases = runs.map(completed).flatMap((run) => {
    const senders = [...run.cluster.acceptors].reverse();
    return kinds
      .flatMap((kind) => [kind(run, senders[0]!), senders.flatMap((sender) => kind(run, sender))])
      .filter((replies) => replies.length > 0)
      .flatMap((replies) => atEveryPoint(run, replies));
  });
  return distinctBy(cases, (steps) => JSON.stringify(steps));
}

export function lateReplyCases(start: Run): TestCase[] {
  const { acceptors, majority } = start.cluster;
  const last = acceptors.length - 1;
  const oneVote = withTerm(start, [last]);
  const plain = withTerm(oneVote);
  const heard = withTerm(withVote(oneVote, last, oneVote.proposals[0]!));
  const contested = withTerm(withRivalVote(withNextBallot(start)));
  // A larger cluster changes only the size of a quorum, and a no-op only the proposals.
  if (majority > 2)
    return [...casesOf([plain, heard], [votes]), ...casesOf([contested], [promises])];
  const thirdTerm = withTerm(withTerm(oneVote, [1]));
  if (start.expectsElectionNoop)
    return [
      ...casesOf([heard, thirdTerm], [votes]),
      ...casesOf([plain], [outbidding(acceptRefusals)]),
    ];
  const restarted = withTerm(withNewRequest(withRestart(withTerm(start, [0, last]))));
  const twoOpenSlots = proposing(withNewRequest(withTerm(withTerm(start, acceptors))));
  const overwritten = withTerm(withRivalVote(oneVote));
  return [
    ...casesOf([plain], [promises, votes, ...REFUSALS]),
    ...casesOf([contested, restarted], [promises, votes]),
    ...casesOf([heard, twoOpenSlots, thirdTerm, overwritten], [votes]),
  ];
}
