/**
 * Scripted schedules of consecutive partial ballots. A partial ballot gets a majority in phase 1,
 * but only some nodes vote or few nodes learn of the votes. This leaves votes for different values,
 * which is the case that most Paxos rules exist for. Random schedules rarely delay enough messages
 * at the right points to reach that case.
 */
import type { DrivenCluster, InFlightMessage } from '../cluster/cluster.js';
import { quorumsFor } from '../cluster/trace-recorder.js';
import type { ClusterHarness, ClusterRun } from '../cluster/harness.js';
import type { ClientRequest } from '../adapter/client-request.js';

/**
 * The script of one ballot: the leader and the other node that take part in phase 1, and the nodes
 * that vote. A voter that took no part in phase 1 votes without having promised.
 */
export interface BallotScript {
  readonly phase1Nodes: readonly [leader: string, partner: string];
  readonly voters: readonly string[];
  /**
   * A node that crashes and restarts after this ballot's votes are cast and before delayed messages
   * arrive.
   */
  readonly restartedNode?: string;
  /** A client request that starts the ballot, even if the leader has a timer pending. */
  readonly request?: ClientRequest;
}

/** The scripts assume three nodes, because larger clusters have too many majorities. */
const SCRIPTED_CLUSTER_SIZE = 3;

/**
 * Returns true if this file's scripted schedules apply to the cluster. They need three nodes with
 * majority quorums, at least two client proposals and no register operations.
 */
export const supportsPairScripts = ({
  nodes,
  options,
  hosts: { operationTypes, hello },
}: ClusterHarness): boolean =>
  nodes.length === SCRIPTED_CLUSTER_SIZE &&
  quorumsFor(hello).kind === 'majority' &&
  options.proposals >= 2 &&
  operationTypes.size === 0;

/**
 * The number of ballots that a leader may open for one scripted ballot. It may need a second
 * attempt, because acceptors with a higher promise reject the first.
 */
const MAX_BALLOT_ATTEMPTS = 2;

/**
 * The number of message rounds in phase 1: prepares, then promises. If the nodes do not report when
 * phase 1 ends, the script assumes that it ends after this many rounds.
 */
const PHASE_1_WAVES = 2;

export async function* partialBallotRuns(harness: ClusterHarness): AsyncGenerator<ClusterRun> {
  const { nodes, options, hosts } = harness;
  if (!supportsPairScripts(harness)) return;
  const completeBallots = pairsOf(nodes).map((phase1Nodes): BallotScript => ({
    phase1Nodes,
    voters: phase1Nodes,
  }));
  const mayRestart = hosts.canCrash && options.crashes >= RESTARTS_PER_PLAN;
  let remainingRuns = options.schedules;
  for (const scripts of [...(mayRestart ? restartPlans(nodes) : []), ...threeBallotPlans(nodes)]) {
    const run = await runBallotScripts(harness, scripts);
    yield run;
    const { firstViolation, consensusViolation } = run.cluster.recorder;
    // After a rule violation, rerun the script with a complete ballot appended, once for each pair
    // of nodes, to try to turn the violation into a disagreement.
    for (const finalBallot of firstViolation !== undefined && consensusViolation === undefined
      ? completeBallots
      : [])
      if (--remainingRuns > 0 && !options.isLate())
        yield runBallotScripts(harness, [...scripts, finalBallot]);
    if (--remainingRuns <= 0 || options.isLate()) return;
  }
}

/**
 * Returns true if the nodes may omit accept or accepted events, so that a violation may show only
 * in their decisions.
 */
export const hasIncompletePhase2Log = ({
  hosts: {
    hello: { complete = [] },
  },
}: ClusterHarness): boolean => !complete.includes('accept') || !complete.includes('accepted');

export async function runBallotScripts(
  harness: ClusterHarness,
  scripts: readonly BallotScript[],
): Promise<ClusterRun> {
  const cluster = await harness.createCluster();
  for (const script of scripts)
    if (cluster.recorder.consensusViolation === undefined)
      await runBallotScript(harness, cluster, script);
  if (hasIncompletePhase2Log(harness) && cluster.recorder.consensusViolation === undefined) {
    await cluster.apply({ do: 'heal' });
    await cluster.deliverOldest(harness.options.actions);
  }
  return harness.finishRun(cluster, null);
}

const pairsOf = (nodes: readonly string[]): BallotScript['phase1Nodes'][] =>
  nodes.flatMap((leader) =>
    nodes.filter((node) => node !== leader).map((partner) => [leader, partner] as const),
  );

/** The number of node restarts in each script that `restartPlans` returns. */
const RESTARTS_PER_PLAN = 2;

/**
 * Returns scripts of two ballots. The node that takes part in both ballots restarts after each, so
 * it must recover its promise or vote.
 */
function restartPlans([
  firstNode = '',
  commonNode = '',
  thirdNode = '',
]: readonly string[]): BallotScript[][] {
  const firstBallots = [[], [commonNode], [firstNode, commonNode]].map((voters): BallotScript => ({
    phase1Nodes: [firstNode, commonNode],
    voters,
    restartedNode: commonNode,
  }));
  const secondBallots = [
    [thirdNode, commonNode],
    [commonNode, thirdNode],
  ].flatMap(([leader = '', voter = '']) =>
    [[leader], [thirdNode, commonNode]].map((voters): BallotScript => ({
      phase1Nodes: [leader, voter],
      voters,
      restartedNode: commonNode,
    })),
  );
  return firstBallots.flatMap((firstBallot) =>
    secondBallots.map((secondBallot) => [firstBallot, secondBallot]),
  );
}

/**
 * Returns scripts of three ballots, because shorter scripts reveal few bugs. Scripts with more
 * distinct voters come first.
 */
function threeBallotPlans(nodes: readonly string[]): BallotScript[][] {
  const pairs = pairsOf(nodes);
  const phase1Nodes = pairs[0]!;
  const allBallots = pairs.flatMap(([leader, partner]) =>
    [[leader], [partner], [leader, partner]].map((voters): BallotScript => ({
      phase1Nodes: [leader, partner],
      voters,
    })),
  );
  // Nodes are symmetric, so the first ballot always uses the same pair of nodes. That ballot gets
  // only one vote, because a chosen value would rule out later conflicts.
  const firstBallots = phase1Nodes.map((voter): BallotScript => ({ phase1Nodes, voters: [voter] }));
  const finalBallots = allBallots.filter(({ phase1Nodes: [, partner], voters }) =>
    voters.includes(partner),
  );
  // In another group of scripts, an acceptor votes in a ballot that it has not promised, and only
  // then receives an earlier proposal.
  const ballotWithoutVotes: BallotScript = { phase1Nodes, voters: [] };
  const ballotsWithOutsideVoter = pairs.map((promisingPair): BallotScript => ({
    phase1Nodes: promisingPair,
    voters: [promisingPair[0], ...nodes.filter((node) => !promisingPair.includes(node))],
  }));
  const countVoters = (scripts: readonly BallotScript[]): number =>
    new Set(scripts.flatMap(({ voters }) => voters)).size;
  const prefixes = [
    ...firstBallots.flatMap((firstBallot) =>
      allBallots.map((secondBallot) => [firstBallot, secondBallot]),
    ),
    ...ballotsWithOutsideVoter.map((secondBallot) => [ballotWithoutVotes, secondBallot]),
  ];
  return prefixes
    .flatMap((prefix) => finalBallots.map((thirdBallot) => [...prefix, thirdBallot]))
    .sort((a, b) => countVoters(b) - countVoters(a));
}

/**
 * Runs one scripted ballot. Messages left over from earlier ballots are delivered only at its end.
 */
async function runBallotScript(
  harness: ClusterHarness,
  cluster: DrivenCluster,
  { phase1Nodes, voters, restartedNode, request }: BallotScript,
): Promise<void> {
  const { recorder } = cluster;
  const isolate = (group: readonly string[]): Promise<boolean> =>
    cluster.apply({
      do: 'partition',
      groups: [[...group], harness.nodes.filter((node) => !group.includes(node))],
    });
  await isolate(phase1Nodes);
  const [firstEventIndex, delayedMessages] = [
    recorder.events.length,
    new Set(cluster.inFlightMessages),
  ];
  // Track the phase 1 messages. Any that are still in flight when phase 2 starts are withheld, so
  // their recipients vote without having promised.
  let phase1Messages = delayedMessages;
  const isPhase2 = (): boolean =>
    recorder.events.slice(firstEventIndex).some(({ kind }) => kind === 'accept');
  for (let ballot = 0; ballot < MAX_BALLOT_ATTEMPTS && !isPhase2(); ballot++) {
    await startBallot(harness, cluster, phase1Nodes[0], ballot === 0 ? request : undefined);
    for (let deliveryRound = 0; deliveryRound < PHASE_1_WAVES && !isPhase2(); deliveryRound++) {
      phase1Messages = new Set(cluster.inFlightMessages);
      await deliverMatching(cluster, (message) => !delayedMessages.has(message));
    }
    // If the nodes do not report accept events, treat the messages that the leader sends after the
    // promises as its proposal.
    if (
      hasIncompletePhase2Log(harness) &&
      !recorder.events.some(({ kind }) => kind === 'accept') &&
      cluster.inFlightMessages.some(
        (message) => !phase1Messages.has(message) && message.from === phase1Nodes[0],
      )
    )
      break;
  }
  if (voters.some((node) => !phase1Nodes.includes(node))) await isolate(voters);
  const messagesBeforeVotes = new Set(cluster.inFlightMessages);
  await deliverMatching(
    cluster,
    (message) => !phase1Messages.has(message) && voters.includes(message.to),
  );
  await deliverMatching(cluster, (message) => !messagesBeforeVotes.has(message));
  if (restartedNode !== undefined) {
    for (const action of ['crash', 'restart'] as const)
      await cluster.apply({ do: action, node: restartedNode });
    // Heal the partition, so that delayed messages from the isolated node arrive too.
    await cluster.apply({ do: 'heal' });
  }
  await deliverMatching(cluster, (message) => delayedMessages.has(message));
}

/**
 * Makes the leader open a ballot by firing its timer or sending it a client request. A leader that
 * has received no request since it started gets one even if it has a timer, because that timer may
 * not be a retry timer.
 */
async function startBallot(
  harness: ClusterHarness,
  cluster: DrivenCluster,
  leader: string,
  request?: ClientRequest,
): Promise<void> {
  const leaderTimer = cluster.timers.find(({ node }) => node === leader);
  if (leaderTimer !== undefined && request === undefined) {
    await cluster.apply({ do: 'fire', node: leader, timer: leaderTimer.timer });
    if (
      cluster.recorder.events
        .filter(({ at, kind }) => at === leader && (kind === 'propose' || kind === 'crash'))
        .at(-1)?.kind === 'propose'
    )
      return;
  }
  if (cluster.proposalCount < harness.options.proposals)
    await cluster.apply({
      do: 'propose',
      node: leader,
      ...(request ?? harness.nextRequest(cluster)),
    });
}

/** Delivers the messages now in flight that match the filter and can be delivered. */
export async function deliverMatching(
  cluster: DrivenCluster,
  shouldDeliver: (message: InFlightMessage) => boolean,
): Promise<void> {
  for (const { from, to, message } of cluster.inFlightMessages.filter(shouldDeliver))
    await cluster.apply({ do: 'deliver', from, to, message });
}

/** Drops the messages now in flight that match the filter. */
export async function dropMatching(
  cluster: DrivenCluster,
  shouldDrop: (message: InFlightMessage) => boolean,
): Promise<void> {
  for (const { from, to, message } of cluster.inFlightMessages.filter(shouldDrop))
    await cluster.apply({ do: 'drop', from, to, message });
}
