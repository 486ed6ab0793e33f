/** What becomes of a duel when one leader is left, some acceptors are alive, and nothing is lost any more. */
import type { Duel, DuelState, Surroundings } from '../../../model/duel.js';
import { duelSteps, renumbered } from '../../../model/duel.js';
import type { AcceptorSet } from '../../../model/quorum.js';
import { setOf } from '../../../model/quorum.js';
import { keyOf } from './duel-graph.js';

/** What all runs from a state come to: every one decides; some do; or none. */
export type Outcome = 'always' | 'sometimes' | 'never';

/** Answers for any state; what was found is kept. */
export class Alone {
  private readonly known = new Map<string, Outcome>();

  constructor(private readonly duel: Duel) {}

  /** How many different situations were looked at. */
  get size(): number {
    return this.known.size;
  }

  outcome(state: DuelState, leader: number, alive: AcceptorSet): Outcome {
    if (state.decided) return 'always';
    const start = situation(state, leader, alive);
    const key = keyOfSituation(start);
    if (!this.known.has(key)) this.explore(start, key);
    return this.known.get(key)!;
  }

  /** Everything that follows from here and is not known yet, and then what leads to a decision, from behind. */
  private explore(start: Situation, startKey: string): void {
    const found = new Map([[startKey, nodeOf(start)]]);
    for (const [key, node] of found) {
      for (const { next } of duelSteps(this.duel, node.at.state, node.at.around)) {
        node.steps++;
        const to = { state: next, around: node.at.around };
        const toKey = keyOfSituation(to);
        const known = next.decided ? 'always' : this.known.get(toKey);
        if (known !== undefined) node.ends.push(known);
        else {
          const after = found.get(toKey) ?? nodeOf(to);
          found.set(toKey, after);
          after.before.push(key);
        }
      }
    }
    const all = [...found.keys()];
    const hopeful = spread(
      found,
      all.filter((key) => found.get(key)!.ends.some((end) => end !== 'never')),
      () => true,
    );
    const isCertain = (node: Node): boolean => node.steps > 0 && node.certain === node.steps;
    for (const node of found.values())
      node.certain = node.ends.filter((end) => end === 'always').length;
    const certain = spread(
      found,
      all.filter((key) => isCertain(found.get(key)!)),
      (node) => {
        node.certain++;
        return isCertain(node);
      },
    );
    for (const key of all)
      this.known.set(key, certain.has(key) ? 'always' : hopeful.has(key) ? 'sometimes' : 'never');
  }
}

interface Situation {
  readonly state: DuelState;
  readonly around: Surroundings;
}

interface Node {
  readonly at: Situation;
  /** The situations that a step leads from to this one, one for each step. */
  readonly before: string[];
  /** Of steps to what was known already. */
  readonly ends: Outcome[];
  steps: number;
  /** How many of its steps lead to where every run decides. */
  certain: number;
}

const nodeOf = (at: Situation): Node => ({ at, before: [], ends: [], steps: 0, certain: 0 });

/** From these to what leads to them, step by step; `joins` is asked once for each step. */
function spread(
  found: ReadonlyMap<string, Node>,
  from: readonly string[],
  joins: (node: Node) => boolean,
): Set<string> {
  const reached = new Set(from);
  for (const key of reached)
    for (const earlier of found.get(key)!.before)
      if (!reached.has(earlier) && joins(found.get(earlier)!)) reached.add(earlier);
  return reached;
}

/** Other leaders and dead acceptors do nothing any more: only what the dead have answered matters. The living come first. */
function situation(
  { acceptors, campaigns }: DuelState,
  leader: number,
  alive: AcceptorSet,
): Situation {
  const isAlive = (index: number): boolean => ((alive >> index) & 1) === 1;
  const order = [...acceptors.keys()].sort(
    (one, other) => Number(isAlive(other)) - Number(isAlive(one)),
  );
  const state = renumbered({
    acceptors: order.map((index) =>
      isAlive(index) ? acceptors[index]! : { promised: 0, vote: null },
    ),
    campaigns: campaigns.map((campaign, index) =>
      index === leader
        ? { ...campaign, answers: order.map((acceptor) => campaign.answers[acceptor]!) }
        : { ballot: 0, value: null, answers: order.map(() => null) },
    ),
    decided: false,
  });
  const living = setOf([...acceptors.keys()].filter(isAlive).map((_, index) => index));
  return { state, around: { leaders: [leader], alive: living, patient: true, crashes: false } };
}

const keyOfSituation = ({ state, around }: Situation): string =>
  `${around.leaders[0]!} ${around.alive} ${keyOf(state, false)}`;
