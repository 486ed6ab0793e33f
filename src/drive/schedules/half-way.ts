/**
 * Scripted schedules of consecutive partial ballots: each gets a majority in phase 1, but only some
 * nodes vote, or few learn of the votes. This leaves votes for different values, the case that most
 * Paxos rules exist for. Random schedules rarely delay enough messages at the right points to get
 * there.
 */
import type { Cluster, InFlight } from '../cluster/cluster.js';
import { quorumsFor } from '../cluster/journal.js';
import type { Lab, Ran } from '../cluster/lab.js';
import type { ClientRequest } from '../adapter/request.js';

/**
 * The script of one ballot: the two nodes that communicate (leader first), and the nodes that vote.
 * A voter may be outside the pair and so vote without a promise.
 */
export interface Attempt {
  readonly pair: readonly [leader: string, partner: string];
  readonly voters: readonly string[];
  /** A node that crashes and restarts after the votes and before delayed messages arrive. */
  readonly restarts?: string;
  /** A client request that starts the ballot, even if the leader has a timer pending. */
  readonly request?: ClientRequest;
}

/** The scripts assume three nodes, because larger clusters have too many majorities. */
const SCRIPTED_CLUSTER_SIZE = 3;

/**
 * Returns true if the scripts apply: three nodes with majority quorums, at least two proposals and
 * no register operations. register-majorities.ts covers registers.
 */
export const isPairQuorum = ({ nodes, options, hosts: { deeds, hello } }: Lab): boolean =>
  nodes.length === SCRIPTED_CLUSTER_SIZE &&
  quorumsFor(hello).kind === 'majority' &&
  options.proposals >= 2 &&
  deeds.size === 0;

/**
 * The number of ballots that a leader may open per script, because its first may be rejected by a
 * higher promise.
 */
const MAX_BALLOT_ATTEMPTS = 2;

/** The number of delivery waves that phase 1 takes, for nodes that do not report when it ends. */
const PHASE_1_WAVES = 2;

export async function* ballotsHalfWay(harness: Lab): AsyncGenerator<Ran> {
  const { nodes, options, hosts } = harness;
  if (!isPairQuorum(harness)) return;
  const completeBallots = pairsOf(nodes).map((pair): Attempt => ({ pair, voters: pair }));
  const mayRestart = hosts.canCrash && options.crashes >= RESTARTS_PER_PLAN;
  let remainingRuns = options.schedules;
  for (const scripts of [...(mayRestart ? restartPlans(nodes) : []), ...threeBallotPlans(nodes)]) {
    const run = await play(harness, scripts);
    yield run;
    const { broken, split } = run.cluster.journal;
    // After a rule violation, append a complete ballot by each pair to turn it into a disagreement.
    for (const finalBallot of broken !== undefined && split === undefined ? completeBallots : [])
      if (--remainingRuns > 0 && !options.isLate()) yield play(harness, [...scripts, finalBallot]);
    if (--remainingRuns <= 0 || options.isLate()) return;
  }
}

/**
 * Returns true if the nodes may omit accept or accepted events, so that a violation may show only
 * in their decisions.
 */
export const isReticent = ({
  hosts: {
    hello: { complete = [] },
  },
}: Lab): boolean => !complete.includes('accept') || !complete.includes('accepted');

export async function play(harness: Lab, scripts: readonly Attempt[]): Promise<Ran> {
  const cluster = await harness.fresh();
  for (const script of scripts)
    if (cluster.journal.split === undefined) await make(harness, cluster, script);
  if (isReticent(harness) && cluster.journal.split === undefined) {
    await cluster.apply({ do: 'heal' });
    await cluster.deliver(harness.options.actions);
  }
  return harness.finish(cluster, null);
}

const pairsOf = (nodes: readonly string[]): Attempt['pair'][] =>
  nodes.flatMap((leader) =>
    nodes.filter((node) => node !== leader).map((partner) => [leader, partner] as const),
  );

/** The number of restarts in each restart plan. */
const RESTARTS_PER_PLAN = 2;

/**
 * Returns plans of two ballots whose common node restarts after each, so it must recover its
 * promise or vote.
 */
function restartPlans([
  firstNode = '',
  commonNode = '',
  thirdNode = '',
]: readonly string[]): Attempt[][] {
  const firstBallots = [[], [commonNode], [firstNode, commonNode]].map((voters): Attempt => ({
    pair: [firstNode, commonNode],
    voters,
    restarts: commonNode,
  }));
  const secondBallots = [
    [thirdNode, commonNode],
    [commonNode, thirdNode],
  ].flatMap(([leader = '', voter = '']) =>
    [[leader], [thirdNode, commonNode]].map((voters): Attempt => ({
      pair: [leader, voter],
      voters,
      restarts: commonNode,
    })),
  );
  return firstBallots.flatMap((firstBallot) =>
    secondBallots.map((secondBallot) => [firstBallot, secondBallot]),
  );
}

/**
 * Returns plans of three ballots, since fewer reveal few bugs. Plans with more distinct voters come
 * first.
 */
function threeBallotPlans(nodes: readonly string[]): Attempt[][] {
  const pairs = pairsOf(nodes);
  const pair = pairs[0]!;
  const allBallots = pairs.flatMap(([leader, partner]) =>
    [[leader], [partner], [leader, partner]].map((voters): Attempt => ({
      pair: [leader, partner],
      voters,
    })),
  );
  // Nodes are symmetric, so fix the first pair. It gets only one vote, because a chosen value would
  // rule out conflicts.
  const firstBallots = pair.map((voter): Attempt => ({ pair, voters: [voter] }));
  const finalBallots = allBallots.filter(({ pair: [, partner], voters }) =>
    voters.includes(partner),
  );
  // Alternatively, an acceptor votes in a ballot that it has not promised, and only then receives
  // an earlier proposal.
  const ballotWithoutVotes: Attempt = { pair, voters: [] };
  const ballotsWithOutsideVoter = pairs.map((promisers): Attempt => ({
    pair: promisers,
    voters: [promisers[0], ...nodes.filter((node) => !promisers.includes(node))],
  }));
  const countVoters = (scripts: readonly Attempt[]): number =>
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
export async function make(
  harness: Lab,
  cluster: Cluster,
  { pair, voters, restarts, request }: Attempt,
): Promise<void> {
  const { journal } = cluster;
  const isolate = (group: readonly string[]): Promise<boolean> =>
    cluster.apply({
      do: 'partition',
      groups: [[...group], harness.nodes.filter((node) => !group.includes(node))],
    });
  await isolate(pair);
  const [firstEventIndex, delayedMessages] = [journal.events.length, new Set(cluster.inFlight)];
  // The phase 1 messages. A node that has not received them by phase 2 votes without a promise.
  let phase1Messages = delayedMessages;
  const isPhase2 = (): boolean =>
    journal.events.slice(firstEventIndex).some(({ kind }) => kind === 'accept');
  for (let ballot = 0; ballot < MAX_BALLOT_ATTEMPTS && !isPhase2(); ballot++) {
    await begin(harness, cluster, pair[0], ballot === 0 ? request : undefined);
    for (let wave = 0; wave < PHASE_1_WAVES && !isPhase2(); wave++) {
      phase1Messages = new Set(cluster.inFlight);
      await deliver(cluster, (message) => !delayedMessages.has(message));
    }
    // Without accept events, treat whatever the leader sends after the promises as its proposal.
    if (
      isReticent(harness) &&
      !journal.events.some(({ kind }) => kind === 'accept') &&
      cluster.inFlight.some((message) => !phase1Messages.has(message) && message.from === pair[0])
    )
      break;
  }
  if (voters.some((node) => !pair.includes(node))) await isolate(voters);
  const messagesBeforeVotes = new Set(cluster.inFlight);
  await deliver(cluster, (message) => !phase1Messages.has(message) && voters.includes(message.to));
  await deliver(cluster, (message) => !messagesBeforeVotes.has(message));
  if (restarts !== undefined) {
    for (const action of ['crash', 'restart'] as const)
      await cluster.apply({ do: action, node: restarts });
    // Heal, so that delayed messages from the isolated node arrive too.
    await cluster.apply({ do: 'heal' });
  }
  await deliver(cluster, (message) => delayedMessages.has(message));
}

/**
 * Makes the leader open a ballot by firing its timer or sending a client request. If no client has
 * contacted it since it started, its timer may serve another purpose, so it gets a request as well.
 */
export async function begin(
  harness: Lab,
  cluster: Cluster,
  leader: string,
  request?: ClientRequest,
): Promise<void> {
  const leaderTimer = cluster.timers.find(({ node }) => node === leader);
  if (leaderTimer !== undefined && request === undefined) {
    await cluster.apply({ do: 'fire', node: leader, timer: leaderTimer.timer });
    if (
      cluster.journal.events
        .filter(({ at, kind }) => at === leader && (kind === 'propose' || kind === 'crash'))
        .at(-1)?.kind === 'propose'
    )
      return;
  }
  if (cluster.proposals < harness.options.proposals)
    await cluster.apply({
      do: 'propose',
      node: leader,
      ...(request ?? harness.nextRequest(cluster)),
    });
}

/** Delivers the messages now in flight that match the filter and can be delivered. */
export async function deliver(
  cluster: Cluster,
  shouldDeliver: (message: InFlight) => boolean,
): Promise<void> {
  for (const { from, to, message } of cluster.inFlight.filter(shouldDeliver))
    await cluster.apply({ do: 'deliver', from, to, message });
}

/** Drops the messages now in flight that match the filter. */
export async function dropMatching(
  cluster: Cluster,
  shouldDrop: (message: InFlight) => boolean,
): Promise<void> {
  for (const { from, to, message } of cluster.inFlight.filter(shouldDrop))
    await cluster.apply({ do: 'drop', from, to, message });
}
