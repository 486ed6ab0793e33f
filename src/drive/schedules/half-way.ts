/**
 * Ballots that get half-way, one after the other: each has a majority for its phase 1, and not all of it votes, or the votes reach few.
 * This is how a cluster comes by votes for different values, and what is made of these is what most rules are there for. It takes more
 * messages that are late at the right places than random schedules have.
 */
import type { Cluster, InFlight } from '../cluster/cluster.js';
import { quorumsFor } from '../cluster/journal.js';
import type { Lab, Ran } from '../cluster/lab.js';
import type { ClientRequest } from '../adapter/request.js';

/** The two that hear each other, the leader first, and who votes: of them, or one that promised nothing as well. */
export interface Attempt {
  readonly pair: readonly [leader: string, other: string];
  readonly voters: readonly string[];
  /** Crashes and comes back when they have voted, and only then what is late arrives. */
  readonly restarts?: string;
  /** A client asks for this first, though the leader may have set a timer. */
  readonly request?: ClientRequest;
}

/** Larger clusters have too many majorities. */
const NODES = 3;

/** Schedules in which two of three nodes go on without the third are for such clusters. What a register loses, majorities.ts looks for. */
export const isPairQuorum = ({ nodes, options, hosts: { deeds, hello } }: Lab): boolean =>
  nodes.length === NODES &&
  quorumsFor(hello).kind === 'majority' &&
  options.proposals >= 2 &&
  deeds.size === 0;

/** The first ballot that a leader opens may be refused, and tell it of a higher one. */
const BALLOTS = 2;

/** Messages go to and fro so often in phase 1, where nodes do not tell when it ends. */
const PHASE_1 = 2;

export async function* ballotsHalfWay(lab: Lab): AsyncGenerator<Ran> {
  const { nodes, options, hosts } = lab;
  if (!isPairQuorum(lab)) return;
  const whole = pairsOf(nodes).map((pair): Attempt => ({ pair, voters: pair }));
  const mayRestart = hosts.canCrash && options.crashes >= RESTARTS;
  let left = options.schedules;
  for (const attempts of [...(mayRestart ? restarting(nodes) : []), ...plans(nodes)]) {
    const ran = await play(lab, attempts);
    yield ran;
    const { broken, split } = ran.cluster.journal;
    // Where a rule was broken, each pair may finish what it finds.
    for (const last of broken !== undefined && split === undefined ? whole : [])
      if (--left > 0 && !options.isLate()) yield play(lab, [...attempts, last]);
    if (--left <= 0 || options.isLate()) return;
  }
}

/** A broken rule may not show in what these nodes report: only what they decide in the end does. */
export const isReticent = ({
  hosts: {
    hello: { complete = [] },
  },
}: Lab): boolean => !complete.includes('accept') || !complete.includes('accepted');

export async function play(lab: Lab, attempts: readonly Attempt[]): Promise<Ran> {
  const cluster = await lab.fresh();
  for (const attempt of attempts)
    if (cluster.journal.split === undefined) await make(lab, cluster, attempt);
  if (isReticent(lab) && cluster.journal.split === undefined) {
    await cluster.apply({ do: 'heal' });
    await cluster.deliver(lab.options.actions);
  }
  return lab.finish(cluster, null);
}

const pairsOf = (nodes: readonly string[]): Attempt['pair'][] =>
  nodes.flatMap((leader) =>
    nodes.filter((node) => node !== leader).map((other) => [leader, other] as const),
  );

/** In each run of these. */
const RESTARTS = 2;

/** Two attempts each, and the node that both have in common restarts after either: it has promised, or voted, and must not forget. */
function restarting([one = '', common = '', other = '']: readonly string[]): Attempt[][] {
  const first = [[], [common], [one, common]].map((voters): Attempt => ({
    pair: [one, common],
    voters,
    restarts: common,
  }));
  const second = [
    [other, common],
    [common, other],
  ].flatMap(([leader = '', voter = '']) =>
    [[leader], [other, common]].map((voters): Attempt => ({
      pair: [leader, voter],
      voters,
      restarts: common,
    })),
  );
  return first.flatMap((before) => second.map((after) => [before, after]));
}

/** Three attempts each: fewer show few bugs. Those in which most nodes vote come first. */
function plans(nodes: readonly string[]): Attempt[][] {
  const pairs = pairsOf(nodes);
  const pair = pairs[0]!;
  const all = pairs.flatMap(([leader, other]) =>
    [[leader], [other], [leader, other]].map((voters): Attempt => ({
      pair: [leader, other],
      voters,
    })),
  );
  // Nodes are alike but for their names. If the first value is chosen at once, there is no other one.
  const first = pair.map((voter): Attempt => ({ pair, voters: [voter] }));
  const last = all.filter(({ pair: [, other], voters }) => voters.includes(other));
  // Or an acceptor votes in a ballot that it has not promised, and what was proposed to it before arrives only then.
  const unheard: Attempt = { pair, voters: [] };
  const beside = pairs.map((two): Attempt => ({
    pair: two,
    voters: [two[0], ...nodes.filter((node) => !two.includes(node))],
  }));
  const votersIn = (attempts: readonly Attempt[]): number =>
    new Set(attempts.flatMap(({ voters }) => voters)).size;
  const beginnings = [
    ...first.flatMap((one) => all.map((two) => [one, two])),
    ...beside.map((two) => [unheard, two]),
  ];
  return beginnings
    .flatMap((both) => last.map((three) => [...both, three]))
    .sort((one, other) => votersIn(other) - votersIn(one));
}

/** New messages come before old ones: those of earlier attempts arrive when this one is over. */
export async function make(
  lab: Lab,
  cluster: Cluster,
  { pair, voters, restarts, request }: Attempt,
): Promise<void> {
  const { journal } = cluster;
  const alone = (group: readonly string[]): Promise<boolean> =>
    cluster.apply({
      do: 'partition',
      groups: [[...group], lab.nodes.filter((node) => !group.includes(node))],
    });
  await alone(pair);
  const [before, late] = [journal.events.length, new Set(cluster.inFlight)];
  // Of phase 1: whoever has not heard it by then votes without a promise.
  let early = late;
  const isPhase2 = (): boolean =>
    journal.events.slice(before).some(({ kind }) => kind === 'accept');
  for (let ballot = 0; ballot < BALLOTS && !isPhase2(); ballot++) {
    await begin(lab, cluster, pair[0], ballot === 0 ? request : undefined);
    for (let wave = 0; wave < PHASE_1 && !isPhase2(); wave++) {
      early = new Set(cluster.inFlight);
      await deliver(cluster, (message) => !late.has(message));
    }
    // What a leader sends upon the answers to its prepare is taken for its proposal.
    if (
      isReticent(lab) &&
      !journal.events.some(({ kind }) => kind === 'accept') &&
      cluster.inFlight.some((message) => !early.has(message) && message.from === pair[0])
    )
      break;
  }
  if (voters.some((node) => !pair.includes(node))) await alone(voters);
  const asked = new Set(cluster.inFlight);
  await deliver(cluster, (message) => !early.has(message) && voters.includes(message.to));
  await deliver(cluster, (message) => !asked.has(message));
  if (restarts !== undefined) {
    for (const action of ['crash', 'restart'] as const)
      await cluster.apply({ do: action, node: restarts });
    // From whoever was cut off, too.
    await cluster.apply({ do: 'heal' });
  }
  await deliver(cluster, (message) => late.has(message));
}

/** A leader that waits for something opens another ballot when its time is up. The timer of one that no client has asked since it started may be for something else. */
export async function begin(
  lab: Lab,
  cluster: Cluster,
  leader: string,
  request?: ClientRequest,
): Promise<void> {
  const waiting = cluster.timers.find(({ node }) => node === leader);
  if (waiting !== undefined && request === undefined) {
    await cluster.apply({ do: 'fire', node: leader, timer: waiting.timer });
    if (
      cluster.journal.events
        .filter(({ at, kind }) => at === leader && (kind === 'propose' || kind === 'crash'))
        .at(-1)?.kind === 'propose'
    )
      return;
  }
  if (cluster.proposals < lab.options.proposals)
    await cluster.apply({ do: 'propose', node: leader, ...(request ?? lab.nextRequest(cluster)) });
}

/** Of the messages that are on their way now, these arrive, if they can. */
export async function deliver(
  cluster: Cluster,
  arrives: (message: InFlight) => boolean,
): Promise<void> {
  for (const { from, to, message } of cluster.inFlight.filter(arrives))
    await cluster.apply({ do: 'deliver', from, to, message });
}
