/**
 * What each kind of fault does. A fault that removes the leader lasts until the other nodes serve
 * writes again, so it suits any election timeout, and fast nodes get more faults.
 */

import { increment } from '../../base/counts.js';
import type { RandomChoices } from '../../base/random-choices.js';
import { type LinkRule, type Links, cutAround } from './links.js';
import type { Network } from './network/types.js';
import type { MaelstromFaultKind } from './types.js';
import { type Workload, NO_FOCUS } from './workload.js';

/** What a fault can see and do. Afterwards, the round heals the links and frees held messages. */
export interface FaultContext {
  readonly network: Network;
  readonly links: Links;
  readonly workload: Workload;
  readonly random: RandomChoices;
  readonly occurrence: number;
  /** The apparent leader when the fault begins. */
  readonly leader: string;
  /** The other nodes, in random order. */
  readonly followers: readonly string[];
  /** An estimate of the time that the cluster needs to elect a leader. */
  readonly electionMs: number;
  readonly describe: (nodes: readonly string[], description: string) => void;
  /** Waits for the duration, but no longer than until `isDone` or the end of the fault's time. */
  readonly wait: (durationMs: number, isDone?: () => boolean) => Promise<void>;
  /** Waits until nodes outside the minority have served writes for a while. */
  readonly awaitTakeover: (minority: readonly string[]) => Promise<void>;
  /** Restarts a killed node. */
  readonly restart: (node: string) => Promise<void>;
}

type Fault = (context: FaultContext) => Promise<void>;

/** The time for which the leader gets no writes before a cut, so that its pending ones finish. */
const DRAIN_MS = 150;

const list = (nodes: readonly string[]): string => [...nodes].sort().join(', ');

/** The most nodes that can fail while a majority remains, but at least one. */
const minoritySize = ({ followers }: FaultContext): number =>
  Math.max(1, Math.floor(followers.length / 2));

/** The duration of a fault that needs no election, but should allow a fast cluster some. */
const disturbanceMs = ({ electionMs }: FaultContext): number => Math.min(2500, 1000 + electionMs);

async function separate(
  { links, workload, wait, awaitTakeover }: FaultContext,
  minority: readonly string[],
  rule: LinkRule,
  isMinorityReadOnly = false,
): Promise<void> {
  workload.focus = { minority, isMinorityReadOnly };
  if (isMinorityReadOnly) await wait(DRAIN_MS);
  links.rule = rule;
  await awaitTakeover(minority);
}

const isolate: Fault = (context) => {
  const { leader, followers, occurrence, describe } = context;
  const isReadOnly = occurrence % 2 === 0;
  const suffix = isReadOnly ? ', and its clients only read' : '';
  describe([leader], `${leader} is cut off from ${list(followers)}${suffix}`);
  return separate(context, [leader], cutAround([leader]), isReadOnly);
};

/** The leader must not count late answers to its earlier messages for writes that nobody got. */
const mute: Fault = async (context) => {
  const { leader, links, network, workload, electionMs, describe, wait } = context;
  describe([leader], `messages from ${leader} are lost, and the last answers to it arrive late`);
  links.rule = (_, to) => (to === leader ? 'hold' : 0);
  workload.accessEveryKeyAt(leader, 'write');
  await wait(Math.min(300, electionMs / 3));
  const muted: LinkRule = (from) => (from === leader ? 'drop' : 0);
  links.rule = muted;
  workload.accessEveryKeyAt(leader, 'write');
  await wait(40);
  network.releaseHeld('oldest-first');
  await separate(context, [leader], muted);
};

/** The leader's writes reach the followers, but seem to the leader to have timed out. */
const deafen: Fault = ({ leader, links, workload, occurrence, describe, wait }) => {
  describe([leader], `messages to ${leader} are lost`);
  workload.focus = { minority: [leader] };
  links.rule = (_, to) => (to === leader ? 'drop' : 0);
  // Many nodes give up on a request after 5 seconds, as Maelstrom's own clients do.
  return wait(occurrence % 2 === 0 ? 5500 : 1500);
};

/** A minority must neither commit with the old leader, nor elect a leader of its own. */
const split: Fault = async (context) => {
  const { leader, followers, occurrence, electionMs, describe, wait } = context;
  const hasLeader = occurrence % 2 === 0;
  const nodes = hasLeader ? [leader, ...followers] : [...followers, leader];
  const minority = nodes.slice(0, minoritySize(context));
  describe(
    minority,
    `the network is split into ${list(minority)} and ${list(nodes.slice(minority.length))}`,
  );
  await separate(context, minority, cutAround(minority));
  if (!hasLeader) await wait(1.2 * electionMs);
};

const cutLinks: Fault = (context) => {
  const { leader, followers, links, random, occurrence, electionMs } = context;
  const [first, second] = followers;
  if (occurrence % 3 === 0 && first !== undefined && second !== undefined)
    return separateRivals(context, [first, second]);
  const ring = [leader, ...followers];
  const allLinks = ring.flatMap((from, a) =>
    ring.flatMap((to, b) => (a === b ? [] : [{ name: `${from} to ${to}`, gap: Math.abs(a - b) }])),
  );
  // In a ring, every node reaches a different majority, as in Maelstrom's `majorities-ring`.
  const brokenLinks =
    occurrence % 3 === 2 && ring.length > 3
      ? allLinks.filter(({ gap }) => gap > 1 && gap < ring.length - 1)
      : random.shuffled(allLinks).slice(0, Math.ceil(0.35 * allLinks.length));
  const names = new Set(brokenLinks.map(({ name }) => name));
  context.describe([], `messages are lost from ${list([...names])}`);
  links.rule = (from, to) => (names.has(`${from} to ${to}`) ? 'drop' : 0);
  return context.wait(1200 + 1.5 * electionMs);
};

/**
 * Lets two followers stand for election at once, with equal logs, and unable to hear each other.
 * Both win if a voter forgets that it has voted.
 */
async function separateRivals(
  { links, network, workload, electionMs, describe, wait }: FaultContext,
  rivals: readonly [string, string],
): Promise<void> {
  describe(rivals, `${list(rivals)} hear nothing for a while, and then all nodes but each other`);
  const areRivals = (from: string, to: string): boolean =>
    rivals.includes(from) && rivals.includes(to);
  workload.focus = { minority: [], only: 'nothing' };
  await wait(DRAIN_MS);
  links.rule = cutAround(rivals);
  await wait(50);
  const candidates = new Set<string>();
  links.rule = (from, to) => {
    if (rivals.includes(to)) return 'drop';
    if (!rivals.includes(from)) return 0;
    candidates.add(from);
    return 'hold';
  };
  await wait(300 + 2 * electionMs, () => candidates.size === rivals.length);
  await wait(10);
  links.rule = (from, to) => (areRivals(from, to) ? 'drop' : 0);
  network.releaseHeld('oldest-first');
  await wait(50);
  workload.focus = NO_FOCUS;
  for (const rival of rivals) workload.accessEveryKeyAt(rival, 'write');
  await wait(1500);
}

const pause: Fault = async (context) => {
  const { leader, followers, network, workload, links, occurrence, electionMs } = context;
  if (occurrence % 2 === 1 && followers.length > 0) {
    // All election timers expire during the pause, so the nodes become candidates together.
    context.describe(followers, `${list(followers)} are paused, and resume at the same moment`);
    links.rule = cutAround([leader]);
    for (const node of followers) network.pause(node);
    await context.wait(2 * electionMs);
    for (const node of followers) network.resume(node);
    return separate(context, [leader], slowAround([leader], context));
  }
  context.describe(
    [leader],
    `${leader} is paused, and gets its clients' requests first afterwards`,
  );
  workload.focus = { minority: [leader], isMinorityReadOnly: true };
  await context.wait(DRAIN_MS);
  network.pause(leader);
  links.rule = cutAround([leader], 'hold');
  await (followers.length > 0 ? context.awaitTakeover([leader]) : context.wait(1000));
  network.resume(leader);
  await context.wait(DRAIN_MS);
};

/** Cuts off the minority, and slows the other links so that candidates overlap. */
function slowAround(minority: readonly string[], { random, electionMs }: FaultContext): LinkRule {
  const cut = cutAround(minority);
  return (from, to) =>
    cut(from, to) === 0 ? random.fraction() * Math.min(60, electionMs / 6) : 'drop';
}

const loss: Fault = (context) => {
  const { links, random, occurrence } = context;
  const percent = [30, 55, 10][occurrence % 3]!;
  context.describe([], `${percent}% of the messages between nodes are lost`);
  links.rule = () => (random.chance(percent / 100) ? 'drop' : 0);
  return context.wait(disturbanceMs(context));
};

const delay: Fault = (context) => {
  const { links, random, occurrence, electionMs } = context;
  const maxDelayMs = Math.round(occurrence % 2 === 0 ? Math.min(2000, 3 * electionMs) : 80);
  context.describe([], `messages between nodes are delayed by up to ${maxDelayMs} ms`);
  links.rule = () => maxDelayMs * random.fraction() ** 3;
  return context.wait(disturbanceMs(context));
};

const staleMessages: Fault = async (context) => {
  const { leader, links, network, random, occurrence, describe, wait } = context;
  if (occurrence % 2 === 1) {
    describe([leader], `messages to and from ${leader} arrive only after others have taken over`);
    await separate(context, [leader], cutAround([leader], 'hold'));
    network.releaseHeld(random.pick(['oldest-first', 'newest-first'] as const));
    return;
  }
  // With a minority behind, every copy of a write counts, so one late message can undo the write.
  const lagging = context.followers.slice(0, Math.floor(context.followers.length / 2));
  const cutOffLagging = cutAround(lagging);
  const prefix = lagging.length > 0 ? `${list(lagging)} is cut off, ` : '';
  describe(
    [leader],
    `${prefix}some messages from ${leader} arrive late, and then only ${leader} is cut off`,
  );
  links.rule = (from, to) =>
    from === leader && !lagging.includes(to) && random.chance(0.3)
      ? 'hold'
      : cutOffLagging(from, to);
  // A late write may legally take effect late, but the late message of a read must change nothing.
  context.workload.accessEveryKeyAt(leader, 'read');
  await wait(Math.min(1200, 500 + context.electionMs));
  links.rule = cutOffLagging;
  context.workload.accessEveryKeyAt(leader, 'write');
  await wait(300);
  // The cut follows at once, so that the leader cannot repair what its late messages undo.
  network.releaseHeld('newest-first');
  await separate(context, [leader], cutAround([leader]));
};

/**
 * Leaves two leaders with different unreplicated writes, and then gives each a majority in turn.
 * The second must respect whatever the first has committed by then. This is the schedule of figure
 * 8 in the Raft paper, and in Paxos it makes a proposer choose between votes of different ballots.
 */
const leaderChurn: Fault = async (context) => {
  const { leader, followers, links, workload, electionMs, wait } = context;
  const voterCount = Math.ceil(followers.length / 2);
  context.describe([leader], `${leader} is cut off`);
  workload.focus = { minority: [leader] };
  // The messages that are under way would look like an election.
  links.rule = () => 'drop';
  workload.accessEveryKeyAt(leader, 'write');
  await wait(50);
  const rival = await cutOffNextLeader(context, voterCount);
  if (rival === undefined) return;
  context.describe(
    [leader, rival],
    `${leader} is cut off, then its successor ${rival}, and then each in turn has a majority`,
  );
  await wait(30);
  workload.accessEveryKeyAt(rival, 'write');
  // A new request would add an entry of the new term, which makes the older entries safe.
  workload.focus = { minority: [], only: 'nothing' };
  await wait(30);
  const voters = followers.filter((node) => node !== rival).slice(0, voterCount);
  const { writeCount } = workload;
  links.rule = cutAround([leader, ...voters]);
  await wait(300 + 3 * electionMs, () => workload.writeCount > writeCount);
  if (workload.writeCount === writeCount) workload.focus = { minority: [], only: 'reads' };
  await wait(workload.writeCount === writeCount ? 200 : 20);
  const minority = [leader, ...followers.filter((node) => ![rival, ...voters].includes(node))];
  await separate(context, minority, cutAround(minority));
};

/**
 * Connects the followers until one of them has had answers from a majority, as a candidate has at
 * the moment of its election, and then cuts every link. Returns that node.
 */
async function cutOffNextLeader(
  { leader, links, occurrence, electionMs, wait }: FaultContext,
  voterCount: number,
): Promise<string | undefined> {
  // An election with a pre-vote takes two round trips.
  const neededAnswers = voterCount * (occurrence % 3 === 2 ? 2 : 1);
  const unansweredLinks = new Set<string>();
  const answerCounts = new Map<string, number>();
  let winner: string | undefined;
  links.rule = (from, to) => {
    if (winner !== undefined || from === leader || to === leader) return 'drop';
    if (unansweredLinks.delete(`${to} ${from}`)) {
      increment(answerCounts, to);
      if (answerCounts.get(to) === neededAnswers) winner = to;
    } else unansweredLinks.add(`${from} ${to}`);
    return 0;
  };
  await wait(1500 + 2 * electionMs, () => winner !== undefined);
  return winner;
}

const duplicate: Fault = (context) => {
  const { links, random } = context;
  context.describe([], 'some messages between nodes arrive twice');
  links.rule = () => (random.chance(0.3) ? [0, 1000 * random.fraction() ** 3] : 0);
  return context.wait(disturbanceMs(context));
};

const crash: Fault = async (context) => {
  const { leader, followers, network, links, occurrence, electionMs, describe, wait } = context;
  const reboot = async (nodes: readonly string[], downtime: () => Promise<void>): Promise<void> => {
    await Promise.all(nodes.map((node) => network.kill(node)));
    await downtime();
    await Promise.all(nodes.map((node) => context.restart(node)));
  };
  if (occurrence % 3 === 1 || followers.length < 2) {
    describe(network.nodeIds, 'all nodes are killed and restarted');
    return reboot(network.nodeIds, () => wait(100));
  }
  if (occurrence % 3 === 2) {
    describe([leader], `${leader} is killed, and restarted after others have taken over`);
    return reboot([leader], () => context.awaitTakeover([leader]));
  }
  // The restarted nodes are the only ones in the next majority that know the latest writes.
  const lagging = followers.slice(0, minoritySize(context));
  const voters = followers.slice(lagging.length);
  describe(
    voters,
    `${list(lagging)} is cut off, ${list(voters)} is killed and restarted, and then ` +
      `${leader} is cut off instead`,
  );
  links.rule = cutAround(lagging);
  await wait(Math.min(1000, 300 + electionMs));
  links.rule = () => 'drop';
  await reboot(voters, () => wait(0));
  await separate(context, [leader], cutAround([leader]));
};

export const FAULTS: Readonly<Record<MaelstromFaultKind, Fault>> = {
  isolate,
  mute,
  deafen,
  split,
  'cut-links': cutLinks,
  pause,
  loss,
  delay,
  'stale-messages': staleMessages,
  'leader-churn': leaderChurn,
  duplicate,
  crash,
};
