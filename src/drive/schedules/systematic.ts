/**
 * Schedules that depart little from delivery in order, all of them: first those without a departure, then with one, with two, ...
 * (delay-bounded scheduling, Emmi, Qadeer and Rakamarić 2011). In order: the oldest message arrives; with none on its way, who is
 * down restarts, the next client asks. Each run is from the start, so that no adapter needs snapshots; where nodes tell their state,
 * a run ends as soon as it is where another one was.
 */
import { createHash } from 'node:crypto';
import type { RandomNumbers } from '../../base/random.js';
import { below, randomSequence } from '../../base/random.js';
import type { Cluster } from '../cluster/cluster.js';
import type { Lab, Ran } from '../cluster/lab.js';
import type { NodeAction } from '../cluster/schedule.js';
import { actingNode } from '../cluster/schedule.js';

/** What is done at a point of a run. `delay`: the oldest message becomes the youngest. `bounce`: a crash, and a restart at once. */
type Move =
  | { readonly move: 'next' | 'delay' | 'drop' | 'duplicate' }
  | { readonly move: 'propose' | 'crash' | 'bounce' | 'restart'; readonly node: string }
  | { readonly move: 'fire'; readonly node: string; readonly timer: string };

const NEXT: Move = { move: 'next' };

/** Of the processes that may be killed. Random schedules have the others. */
export const SHARE = 0.7;

/** A run that is still to be made: up to its last move as another one, and from there on in order. */
interface Branch {
  readonly moves: readonly Move[];
  readonly departures: number;
  /** What nodes send to themselves arrives last: where there is a quorum without its own answer, a node may not have written down what it asked. */
  readonly selfLast: boolean;
  /** More likely to go wrong than others: a rule of safety was broken on the way, or a node that came back is asked at once. */
  readonly isPromising: boolean;
}

export interface SystematicResult {
  readonly schedules: number;
  /** All schedules with so many departures were run, or led where another one was; null if not even the first. */
  readonly complete: number | null;
  /** Whether nothing was left to do within the bounds. */
  readonly exhausted: boolean;
  /** Runs that ended where another one was; null if nodes do not tell their state. */
  readonly pruned: number | null;
}

/** Runs schedules, and gives every run to whoever asks for the next; `progress` is told before each. Throws DriverError. */
export class Systematic {
  private readonly queues: Branch[][];
  private readonly random: RandomNumbers;
  private readonly visited: Visited | null;
  /** Every other run is one of these, while there are any. */
  private readonly promising: Branch[] = [];
  /** With so many departures something was left out, as it had crashes. */
  private leftOut = Infinity;
  private done = 0;
  private level = 0;

  constructor(private readonly lab: Lab) {
    const { options, hosts } = lab;
    this.queues = Array.from({ length: options.departures + 1 }, () => []);
    this.queues[0]!.push({ moves: [], departures: 0, selfLast: false, isPromising: false });
    this.random = randomSequence(options.seed);
    this.visited = hosts.caps.state === true ? new Visited() : null;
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
      // Neighbours are much alike: if not all can be run, those that are run should differ.
      const inOrder = this.queues[this.level]!;
      const queue =
        this.promising.length > 0 && (this.done % 2 === 1 || inOrder.length === 0)
          ? this.promising
          : inOrder;
      const branch = takeAt(queue, below(this.random, queue.length));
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
      const ran = await runBranch(this.lab, branch, this.visited, (next) =>
        (next.isPromising ? this.promising : this.queues[next.departures]!).push(next),
      );
      if (ran !== null) yield ran;
    }
  }
}

function takeAt<T>(list: T[], place: number): T {
  const [taken, last] = [list[place]!, list.pop()!];
  if (place < list.length) list[place] = last;
  return taken;
}

/** Null if it was seen to go where another run went. */
async function runBranch(
  lab: Lab,
  branch: Branch,
  visited: Visited | null,
  add: (branch: Branch) => void,
): Promise<Ran | null> {
  const { moves, departures, selfLast } = branch;
  const cluster = await lab.fresh();
  const made: Move[] = [];
  for (;;) {
    const isNew = made.length >= moves.length;
    const { broken, split } = cluster.journal;
    if (isNew && split === undefined && (await visited?.wasHere(cluster, branch)) === true)
      return null;
    const move = moves[made.length] ?? NEXT;
    if (split !== undefined || cluster.performed.length >= lab.options.actions) break;
    if (isNew && departures < lab.options.departures)
      for (const other of departuresAt(cluster, lab, selfLast)) {
        add({
          moves: [...made, other],
          departures: departures + 1,
          selfLast,
          isPromising: broken !== undefined || isAskedAtOnce(cluster, other),
        });
      }
    if (!(await make(cluster, lab, move, selfLast))) break;
    made.push(move);
  }
  if (
    moves.length === 0 &&
    !selfLast &&
    cluster.performed.some((action) => action.do === 'deliver' && action.from === action.to)
  )
    add({ ...branch, selfLast: true });
  return lab.finish(cluster, lab.nodes.at(-1) ?? null);
}

/** What a node did before it crashed is what it may have forgotten, and nobody has told it yet. */
const isAskedAtOnce = ({ performed }: Cluster, next: Move): boolean =>
  next.move === 'propose' &&
  performed.filter((action) => actingNode(action) === next.node).at(-1)?.do === 'restart';

/** The place of the message that is next in order; below 0 if none can arrive. */
function nextInOrder(cluster: Cluster, selfLast: boolean): number {
  const toOthers = selfLast
    ? cluster.inFlight.findIndex(
        (message) => message.from !== message.to && cluster.canArrive(message),
      )
    : -1;
  return toOthers < 0
    ? cluster.inFlight.findIndex((message) => cluster.canArrive(message))
    : toOthers;
}

/** Whoever was asked last sent something, or told of something that it did. */
function hasSpoken({ answers }: Cluster): boolean {
  const { out = [], events = [] } = answers.at(-1) as {
    readonly out?: readonly unknown[];
    readonly events?: readonly unknown[];
  };
  return out.length + events.length > 0;
}

/** What could be done here instead of the next in order. */
function departuresAt(cluster: Cluster, lab: Lab, selfLast: boolean): Move[] {
  const { nodes, down, timers, inFlight, links } = cluster;
  const { proposals, crashes } = lab.options;
  const oldest = nextInOrder(cluster, selfLast);
  const up = nodes.filter((node) => !down.has(node));
  // A crash that comes later, after what others did, leads to the same: these two could change places. So could it and a message upon which nothing was said.
  const active = cluster.performed
    .map(actingNode)
    .filter((node) => node !== null)
    .at(-1);
  const mayCrash =
    active === undefined ? up : hasSpoken(cluster) ? up.filter((node) => node === active) : [];
  const isLast =
    oldest < 0 ||
    new Set(
      inFlight
        .slice(oldest)
        .map(({ from, to, text }) => (links.fifo === true ? `${from}>${to}` : text)),
    ).size < 2;
  return [
    ...(oldest < 0 ? [] : ([{ move: 'drop' }] satisfies Move[])),
    ...(oldest < 0 || links.once === true ? [] : ([{ move: 'duplicate' }] satisfies Move[])),
    ...(isLast ? [] : ([{ move: 'delay' }] satisfies Move[])),
    ...(cluster.proposals < proposals ? up.map((node): Move => ({ move: 'propose', node })) : []),
    ...timers.map(({ node, timer }): Move => ({ move: 'fire', node, timer })),
    ...(cluster.canCrash && cluster.crashes < crashes
      ? mayCrash.flatMap((node): Move[] => [
          { move: 'crash', node },
          { move: 'bounce', node },
        ])
      : []),
    ...(oldest < 0 ? [] : [...down].map((node): Move => ({ move: 'restart', node }))),
  ];
}

/** Makes the move; false if nothing is left to do. */
async function make(cluster: Cluster, lab: Lab, move: Move, selfLast: boolean): Promise<boolean> {
  const at = nextInOrder(cluster, selfLast);
  const oldest = cluster.inFlight[at];
  const apply = (action: Exclude<NodeAction, { do: 'quiet' }>): Promise<boolean> =>
    cluster.apply(action);
  switch (move.move) {
    case 'next':
      if (oldest !== undefined)
        return apply({ do: 'deliver', from: oldest.from, to: oldest.to, message: oldest.message });
      return inIdleness(cluster, lab);
    case 'delay':
      cluster.postpone(at);
      return true;
    case 'drop':
    case 'duplicate':
      return (
        oldest !== undefined &&
        apply({ do: move.move, from: oldest.from, to: oldest.to, message: oldest.message })
      );
    case 'propose':
      return apply({ do: 'propose', node: move.node, ...lab.nextRequest(cluster) });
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

/** Nothing is on its way to anybody. */
async function inIdleness(cluster: Cluster, lab: Lab): Promise<boolean> {
  const [down] = cluster.down;
  if (down !== undefined) return cluster.apply({ do: 'restart', node: down });
  // One request less than there may be: departures make the others. The last node is asked when it is left alone.
  const asked = cluster.proposals;
  if (asked >= Math.max(1, lab.options.proposals - 1)) return false;
  return cluster.apply({
    do: 'propose',
    node: cluster.nodes[asked % cluster.nodes.length]!,
    ...lab.nextRequest(cluster),
  });
}

/** The states of the cluster that runs were in: all that decides how they go on, and all that they are judged by. */
class Visited {
  pruned = 0;
  /** With how many departures and actions. */
  private readonly seen = new Map<string, (readonly [number, number])[]>();

  /** True if another run was here with no more departures and actions behind it; otherwise it is noted. */
  async wasHere(cluster: Cluster, { departures, selfLast }: Branch): Promise<boolean> {
    const actions = cluster.performed.length;
    const digest = await digestOf(cluster, selfLast);
    const before = this.seen.get(digest) ?? [];
    if (before.some(([fewer, shorter]) => fewer <= departures && shorter <= actions)) {
      this.pruned++;
      return true;
    }
    this.seen.set(digest, [...before, [departures, actions]]);
    return false;
  }
}

/** What nodes know, what they told, what is on its way in which order, which timers run, and what the kit may still do. */
async function digestOf(cluster: Cluster, selfLast: boolean): Promise<string> {
  const { nodes, down, journal, inFlight, timers, proposals, crashes, now } = cluster;
  const states: unknown[] = [];
  for (const node of nodes)
    states.push(down.has(node), await cluster.stateOf(node), journal.told.get(node) ?? '');
  const rest = [
    inFlight.map(({ text }) => text),
    timers.map(({ node, timer, due }) => [node, timer, Math.max(0, due - now)]),
    proposals,
    crashes,
  ];
  return createHash('sha256')
    .update(JSON.stringify([states, rest, selfLast]))
    .digest('base64');
}
