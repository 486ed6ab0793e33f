/** All states of a duel, and whether a decision stays possible in all of them. */
import type {
  Answer,
  Campaign,
  Duel,
  DuelAction,
  DuelState,
  Surroundings,
} from '../../../model/duel.js';
import { duelSteps, initialDuel, withoutDead } from '../../../model/duel.js';
import { LimitError } from '../../base/base.js';

export interface DuelEdge {
  readonly from: number;
  readonly to: number;
  readonly action: DuelAction;
}

/** Numbered in the order in which they were found, breadth first: `edges[leadsTo[n]]` is the last step of a shortest run to state n. */
export interface DuelGraph {
  readonly states: readonly DuelState[];
  readonly edges: readonly DuelEdge[];
  readonly leadsTo: readonly number[];
}

const MAX_STATES = 2_000_000;

/** `merged`: states that differ only in the names of acceptors are one, and so are those that differ in campaigns that are over. Throws LimitError. */
export function duelGraph(duel: Duel, around: Surroundings, merged: boolean): DuelGraph {
  const simplest = (state: DuelState): DuelState => (merged ? withoutDead(duel, state) : state);
  const states = [initialDuel(duel)];
  const ids = new Map([[keyOf(states[0]!, merged), 0]]);
  const edges: DuelEdge[] = [];
  const leadsTo = [-1];
  for (let from = 0; from < states.length; from++) {
    for (const { action, next } of duelSteps(duel, states[from]!, around)) {
      const state = simplest(next);
      const key = keyOf(state, merged);
      const known = ids.get(key);
      if (known === undefined) {
        if (states.length === MAX_STATES)
          throw new LimitError(
            'DUEL_TOO_LARGE',
            `the duel has more than ${MAX_STATES} states up to renaming`,
            'use fewer acceptors or leaders',
          );
        ids.set(key, states.push(state) - 1);
        leadsTo.push(edges.length);
      }
      if (known !== from) edges.push({ from, to: known ?? states.length - 1, action });
    }
  }
  return { states, edges, leadsTo };
}

/** The steps of a shortest run to this state. */
export function wayTo({ edges, leadsTo }: DuelGraph, state: number): DuelEdge[] {
  const way: DuelEdge[] = [];
  for (let edge = edges[leadsTo[state]!]; edge !== undefined; edge = edges[leadsTo[edge.from]!])
    way.unshift(edge);
  return way;
}

const answerText = (answer: Answer): string =>
  answer === null
    ? ''
    : typeof answer === 'string'
      ? answer
      : `${answer.ballot}:${voteText(answer.vote)}`;
const voteText = (vote: { readonly ballot: number; readonly value: number } | null): string =>
  vote === null ? '-' : `${vote.ballot}.${vote.value}`;

/** Equal for equal states; merged: also for those that differ only in the order of acceptors. All decided states are one. */
export function keyOf({ acceptors, campaigns, decided }: DuelState, merged: boolean): string {
  if (decided) return 'decided';
  const columns = acceptors.map(
    ({ promised, vote }, index) =>
      `${promised} ${voteText(vote)} ${campaigns.map(({ answers }: Campaign) => answerText(answers[index]!)).join(' ')}`,
  );
  return `${(merged ? columns.sort() : columns).join('; ')}; ${campaigns.map(({ ballot, value }) => `${ballot}.${value}`).join(' ')}`;
}

/** The first state from which no run decides; undefined if there is none. */
export function firstHopeless({ states, edges }: DuelGraph): number | undefined {
  const before: number[][] = states.map(() => []);
  for (const { from, to } of edges) before[to]!.push(from);
  const hopeful = new Uint8Array(states.length);
  const open = states.flatMap(({ decided }, state) => (decided ? [state] : []));
  for (const state of open) hopeful[state] = 1;
  for (let state = open.pop(); state !== undefined; state = open.pop()) {
    for (const earlier of before[state]!) {
      if (hopeful[earlier] === 1) continue;
      hopeful[earlier] = 1;
      open.push(earlier);
    }
  }
  const hopeless = hopeful.indexOf(0);
  return hopeless < 0 ? undefined : hopeless;
}
