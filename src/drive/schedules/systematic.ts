/**
 * Delay-bounded scheduling (Emmi, Qadeer and Rakamarić, 2011): runs all schedules with no deviation
 * from the default order, then those with one, two and so on. In the default order the oldest
 * message is delivered; if there is none, a crashed node restarts or the next client sends a
 * request.
 *
 * Each run starts from scratch, so adapters need no snapshots. If nodes report their state, a run
 * is pruned when it reaches a state that another run has reached. search.test.ts compares the
 * pruned search with the unpruned one.
 */
import { createHash } from 'node:crypto';
import type { RandomNumbers } from '../../base/random.js';
import { below, randomSequence } from '../../base/random.js';
import type { Cluster } from '../cluster/cluster.js';
import type { Lab, Ran } from '../cluster/lab.js';
import type { NodeAction } from '../cluster/schedule.js';
import { actingNode } from '../cluster/schedule.js';

/**
 * A scheduling decision. `delay` moves the oldest message to the back of the queue; `bounce` is a
 * crash followed by an immediate restart.
 */
type SchedulingMove =
  | { readonly move: 'next' | 'delay' | 'drop' | 'duplicate' }
  | { readonly move: 'propose' | 'crash' | 'bounce' | 'restart'; readonly node: string }
  | { readonly move: 'fire'; readonly node: string; readonly timer: string };

const DEFAULT_MOVE: SchedulingMove = { move: 'next' };

/**
 * The fraction of the kill limit that the systematic search may use. Random schedules get the rest.
 */
export const SHARE = 0.7;

/**
 * A pending run: a prefix of moves that ends in a deviation, after which the default order applies.
 */
interface Branch {
  readonly moves: readonly SchedulingMove[];
  readonly departures: number;
  /**
   * Delivers a node's messages to itself last. A node that reaches a quorum without its own reply
   * may not have persisted its ballot.
   */
  readonly selfLast: boolean;
  /**
   * True if the run is more likely to fail: a safety rule is already violated, or a node gets a
   * request right after its restart.
   */
  readonly isPromising: boolean;
}

export interface SystematicResult {
  readonly schedules: number;
  /**
   * The highest number of deviations for which all schedules were run or pruned; null if not even
   * the default schedules were.
   */
  readonly complete: number | null;
  /** True if every schedule within the bounds was run or pruned. */
  readonly exhausted: boolean;
  /**
   * The number of runs pruned at an already visited state; null if nodes do not report their state.
   */
  readonly pruned: number | null;
}

/**
 * The delay-bounded search. `runs` yields each finished run, calls `progress` before each one and
 * throws DriverError.
 */
export class Systematic {
  private readonly queues: Branch[][];
  private readonly random: RandomNumbers;
  private readonly visited: VisitedStates | null;
  /** Branches that are likely to fail. Every second run takes one of them. */
  private readonly promising: Branch[] = [];
  /** The lowest number of deviations at which a schedule was skipped because of the kill limit. */
  private leftOut = Infinity;
  private done = 0;
  private level = 0;

  constructor(private readonly lab: Lab) {
    const { options, hosts } = lab;
    this.queues = Array.from({ length: options.departures + 1 }, () => []);
    this.queues[0]!.push({ moves: [], departures: 0, selfLast: false, isPromising: false });
    this.random = randomSequence(options.seed);
    this.visited = hosts.caps.state === true ? new VisitedStates() : null;
  }

  get result(): SystematicResult {
    const { done, visited, leftOut } = this;
    const level = Math.min(this.level, leftOut);
    return {
      schedules: done,
      complete: level === 0 ? null : level - 1,
      exhausted: level > this.lab.options.departures,
      pruned: visited?.pruned ?? null,
    };
  }

  async *runs(progress: (text: string) => void): AsyncGenerator<Ran> {
    const { departures, schedules, isLate } = this.lab.options;
    while (this.done < schedules && !isLate()) {
      while (
        this.level <= departures &&
        this.queues[this.level]!.length === 0 &&
        !this.promising.some((branch) => branch.departures <= this.level)
      )
        this.level++;
      if (this.level > departures) return;
      // Pick a random branch, because neighbouring branches are similar and the budget may not
      // cover all of them.
      const levelQueue = this.queues[this.level]!;
      const queue =
        this.promising.length > 0 && (this.done % 2 === 1 || levelQueue.length === 0)
          ? this.promising
          : levelQueue;
      const branch = swapRemove(queue, below(this.random, queue.length));
      if (
        branch.departures > 1 &&
        branch.moves.some(({ move }) => move === 'crash' || move === 'bounce') &&
        !this.lab.mayKill(SHARE)
      ) {
        this.leftOut = Math.min(this.leftOut, branch.departures);
        continue;
      }
      progress(
        `${++this.done} schedules with up to ${this.level} ${this.level === 1 ? 'departure' : 'departures'} from order`,
      );
      const run = await runBranch(this.lab, branch, this.visited, (newBranch) =>
        (newBranch.isPromising ? this.promising : this.queues[newBranch.departures]!).push(
          newBranch,
        ),
      );
      if (run !== null) yield run;
    }
  }
}

function swapRemove<T>(list: T[], index: number): T {
  const [removedItem, lastItem] = [list[index]!, list.pop()!];
  if (index < list.length) list[index] = lastItem;
  return removedItem;
}

/**
 * Runs a branch and queues the branches that deviate from it. Returns null if the run was pruned.
 */
async function runBranch(
  harness: Lab,
  branch: Branch,
  visited: VisitedStates | null,
  enqueue: (branch: Branch) => void,
): Promise<Ran | null> {
  const { moves, departures, selfLast } = branch;
  const cluster = await harness.fresh();
  const performedMoves: SchedulingMove[] = [];
  for (;;) {
    const isPastPrefix = performedMoves.length >= moves.length;
    const { broken, split } = cluster.journal;
    if (isPastPrefix && split === undefined && (await visited?.wasHere(cluster, branch)) === true)
      return null;
    const move = moves[performedMoves.length] ?? DEFAULT_MOVE;
    if (split !== undefined || cluster.performed.length >= harness.options.actions) break;
    if (isPastPrefix && departures < harness.options.departures)
      for (const deviation of possibleDeviations(cluster, harness, selfLast)) {
        enqueue({
          moves: [...performedMoves, deviation],
          departures: departures + 1,
          selfLast,
          isPromising: broken !== undefined || isRequestAfterRestart(cluster, deviation),
        });
      }
    if (!(await performMove(cluster, harness, move, selfLast))) break;
    performedMoves.push(move);
  }
  if (
    moves.length === 0 &&
    !selfLast &&
    cluster.performed.some((action) => action.do === 'deliver' && action.from === action.to)
  )
    enqueue({ ...branch, selfLast: true });
  return harness.finish(cluster, harness.nodes.at(-1) ?? null);
}

/**
 * Returns true for a request to a node that has just restarted, before any message can remind it of
 * lost state.
 */
const isRequestAfterRestart = ({ performed }: Cluster, move: SchedulingMove): boolean =>
  move.move === 'propose' &&
  performed.filter((action) => actingNode(action) === move.node).at(-1)?.do === 'restart';

/** Returns the index of the next message in the default order, or -1 if none is deliverable. */
function nextMessageIndex(cluster: Cluster, deliversSelfLast: boolean): number {
  const firstToOtherNode = deliversSelfLast
    ? cluster.inFlight.findIndex(
        (message) => message.from !== message.to && cluster.canArrive(message),
      )
    : -1;
  return firstToOtherNode < 0
    ? cluster.inFlight.findIndex((message) => cluster.canArrive(message))
    : firstToOtherNode;
}

/** Returns true if the latest answer contained a message or an event. */
function lastAnswerHadOutput({ answers }: Cluster): boolean {
  const { out = [], events = [] } = answers.at(-1) as {
    readonly out?: readonly unknown[];
    readonly events?: readonly unknown[];
  };
  return out.length + events.length > 0;
}

/** Returns the moves that deviate from the default order at this point. */
function possibleDeviations(
  cluster: Cluster,
  harness: Lab,
  deliversSelfLast: boolean,
): SchedulingMove[] {
  const { nodes, down, timers, inFlight, links } = cluster;
  const { proposals, crashes } = harness.options;
  const nextIndex = nextMessageIndex(cluster, deliversSelfLast);
  const runningNodes = nodes.filter((node) => !down.has(node));
  // Crash only the node that just acted, and only if it produced output. Any other crash commutes
  // with the previous action, so another branch covers it.
  const lastActingNode = cluster.performed
    .map(actingNode)
    .filter((node) => node !== null)
    .at(-1);
  const crashCandidates =
    lastActingNode === undefined
      ? runningNodes
      : lastAnswerHadOutput(cluster)
        ? runningNodes.filter((node) => node === lastActingNode)
        : [];
  const hasNothingToOvertake =
    nextIndex < 0 ||
    new Set(
      inFlight
        .slice(nextIndex)
        .map(({ from, to, text }) => (links.fifo === true ? `${from}>${to}` : text)),
    ).size < 2;
  return [
    ...(nextIndex < 0 ? [] : ([{ move: 'drop' }] satisfies SchedulingMove[])),
    ...(nextIndex < 0 || links.once === true
      ? []
      : ([{ move: 'duplicate' }] satisfies SchedulingMove[])),
    ...(hasNothingToOvertake ? [] : ([{ move: 'delay' }] satisfies SchedulingMove[])),
    ...(cluster.proposals < proposals
      ? runningNodes.map((node): SchedulingMove => ({ move: 'propose', node }))
      : []),
    ...timers.map(({ node, timer }): SchedulingMove => ({ move: 'fire', node, timer })),
    ...(cluster.canCrash && cluster.crashes < crashes
      ? crashCandidates.flatMap((node): SchedulingMove[] => [
          { move: 'crash', node },
          { move: 'bounce', node },
        ])
      : []),
    ...(nextIndex < 0 ? [] : [...down].map((node): SchedulingMove => ({ move: 'restart', node }))),
  ];
}

/** Performs the move. Returns false if nothing is left to do. */
async function performMove(
  cluster: Cluster,
  harness: Lab,
  move: SchedulingMove,
  deliversSelfLast: boolean,
): Promise<boolean> {
  const nextIndex = nextMessageIndex(cluster, deliversSelfLast);
  const nextMessage = cluster.inFlight[nextIndex];
  const apply = (action: Exclude<NodeAction, { do: 'quiet' }>): Promise<boolean> =>
    cluster.apply(action);
  switch (move.move) {
    case 'next':
      if (nextMessage !== undefined)
        return apply({
          do: 'deliver',
          from: nextMessage.from,
          to: nextMessage.to,
          message: nextMessage.message,
        });
      return performIdleMove(cluster, harness);
    case 'delay':
      cluster.postpone(nextIndex);
      return true;
    case 'drop':
    case 'duplicate':
      return (
        nextMessage !== undefined &&
        apply({
          do: move.move,
          from: nextMessage.from,
          to: nextMessage.to,
          message: nextMessage.message,
        })
      );
    case 'propose':
      return apply({ do: 'propose', node: move.node, ...harness.nextRequest(cluster) });
    case 'fire':
      return apply({ do: 'fire', node: move.node, timer: move.timer });
    case 'crash':
    case 'restart':
      return apply({ do: move.move, node: move.node });
    case 'bounce':
      return (
        (await apply({ do: 'crash', node: move.node })) && apply({ do: 'restart', node: move.node })
      );
  }
}

/** Performs the default move when no message is deliverable. */
async function performIdleMove(cluster: Cluster, harness: Lab): Promise<boolean> {
  const [crashedNode] = cluster.down;
  if (crashedNode !== undefined) return cluster.apply({ do: 'restart', node: crashedNode });
  // Leave one request of the budget for deviations. The last node gets its request in the liveness
  // phase.
  const requestCount = cluster.proposals;
  if (requestCount >= Math.max(1, harness.options.proposals - 1)) return false;
  return cluster.apply({
    do: 'propose',
    node: cluster.nodes[requestCount % cluster.nodes.length]!,
    ...harness.nextRequest(cluster),
  });
}

/**
 * The cluster states that runs have visited, identified by everything that affects their future and
 * their verdict.
 */
class VisitedStates {
  pruned = 0;
  /** For each state digest, the deviation and action counts with which it was reached. */
  private readonly seen = new Map<string, (readonly [number, number])[]>();

  /**
   * Returns true if another run reached this state with no more deviations and actions. Otherwise
   * records the visit.
   */
  async wasHere(cluster: Cluster, { departures, selfLast }: Branch): Promise<boolean> {
    const actions = cluster.performed.length;
    const digest = await digestOf(cluster, selfLast);
    const earlierVisits = this.seen.get(digest) ?? [];
    if (
      earlierVisits.some(
        ([earlierDeviations, earlierActions]) =>
          earlierDeviations <= departures && earlierActions <= actions,
      )
    ) {
      this.pruned++;
      return true;
    }
    this.seen.set(digest, [...earlierVisits, [departures, actions]]);
    return false;
  }
}

/**
 * Hashes the nodes' states and histories, the messages in flight in order, the timers and the
 * budgets used.
 */
async function digestOf(cluster: Cluster, deliversSelfLast: boolean): Promise<string> {
  const { nodes, down, journal, inFlight, timers, proposals, crashes, now } = cluster;
  const states: unknown[] = [];
  for (const node of nodes)
    states.push(down.has(node), await cluster.stateOf(node), journal.told.get(node) ?? '');
  const networkState = [
    inFlight.map(({ text }) => text),
    timers.map(({ node, timer, due }) => [node, timer, Math.max(0, due - now)]),
    proposals,
    crashes,
  ];
  return createHash('sha256')
    .update(JSON.stringify([states, networkState, deliversSelfLast]))
    .digest('base64');
}
