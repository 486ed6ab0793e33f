/** What can happen next, and what cannot, and why not: asked of the model, never worked out here. */
import type { Blocked } from '../../../model/guard.js';
import type { Action, Cluster, Synod } from '../../../model/synod.js';
import { actionsOf, blockers, take } from '../../../model/synod.js';
import type { Names } from '../../../model/words.js';
import { showAct } from './act.js';
import type { Config } from './config.js';
import { leaderName, leaderOf } from './config.js';

export interface Choice {
  readonly action: Action;
  readonly label: string;
  /** `new`: it changes the state. `refused`: the acceptor will say no. `again`: nothing changes. `blocked`: it cannot happen. */
  readonly kind: 'new' | 'refused' | 'again' | 'blocked';
  /** Of what is blocked or refused: the false conjuncts. */
  readonly why: readonly Blocked[];
  /** The key that takes it, from 1 to 9. */
  readonly key: number | null;
}

export interface Choices {
  readonly actor: string;
  readonly choices: readonly Choice[];
}

const RANK: Readonly<Record<Action['kind'], number>> = {
  prepare: 0,
  accept: 1,
  promise: 2,
  vote: 2,
  act: 3,
  learn: 3,
  crash: 4,
};
/** Leaders first, ballot by ballot; then what acceptors are sent; crashes last. */
const byRank = (
  { action: one }: Omit<Choice, 'key'>,
  { action: other }: Omit<Choice, 'key'>,
): number =>
  RANK[one.kind] - RANK[other.kind] ||
  ((one.kind === 'prepare' || one.kind === 'accept') && 'ballot' in other
    ? one.ballot - other.ballot
    : 0);

const KEYS = Array.from({ length: 9 }, (_, index) => index + 1);

/** The choices of each leader and each acceptor. */
export function choicesIn(
  protocol: Synod,
  cluster: Cluster,
  config: Config,
  names: Names,
): Choices[] {
  const groups = new Map<string, Omit<Choice, 'key'>[]>();
  for (let leader = 0; leader < config.leaders; leader++)
    groups.set(leaderName(config, leader), []);
  for (const action of actionsOf(protocol)) {
    const actor =
      'acceptor' in action
        ? names.acceptor(action.acceptor)
        : leaderName(config, leaderOf(config, action.ballot));
    groups.set(actor, [...(groups.get(actor) ?? []), choiceOf(protocol, cluster, action, names)]);
  }
  const possible = [...groups.values()]
    .flat()
    .filter(({ kind }) => kind === 'new')
    .sort(byRank);
  const keyOf = (choice: Omit<Choice, 'key'>): number | null =>
    possible.indexOf(choice) in KEYS ? possible.indexOf(choice) + 1 : null;
  return [...groups].map(([actor, choices]) => ({
    actor,
    choices: choices.map((choice) => ({ ...choice, key: keyOf(choice) })),
  }));
}

/** What changes something, in the order of its keys: crashes last. */
export const possibleIn = (groups: readonly Choices[]): Choice[] =>
  groups.flatMap(({ choices }) => choices.filter(({ kind }) => kind === 'new')).sort(byRank);

function choiceOf(
  protocol: Synod,
  cluster: Cluster,
  action: Action,
  names: Names,
): Omit<Choice, 'key'> {
  const label = showAct(action, names);
  const why = blockers(protocol, cluster, action);
  if (why.length > 0) return { action, label, kind: 'blocked', why };
  const { next, replies } = take(protocol, cluster, action);
  if (replies.some(({ kind }) => kind === 'nack'))
    return { action, label, kind: 'refused', why: refusal(protocol, cluster, action, names) };
  const isSame = next === cluster || JSON.stringify(next) === JSON.stringify(cluster);
  return { action, label, kind: isSame && action.kind !== 'crash' ? 'again' : 'new', why: [] };
}

function refusal(
  protocol: Synod,
  cluster: Cluster,
  action: Action,
  names: Names,
): readonly Blocked[] {
  if (action.kind !== 'promise' && action.kind !== 'vote') return [];
  const { state } = cluster.acceptors[action.acceptor]!;
  const { ballot } = action;
  const request =
    action.kind === 'promise'
      ? ({ kind: 'prepare', ballot } as const)
      : ({ kind: 'accept', ballot, value: action.value } as const);
  return protocol.machines[action.acceptor]!.refusal?.(state, request, names) ?? [];
}

/** `b >= promised[a]: 0 >= 1 is false`; where the numbers are a sentence, that sentence. */
export const whyText = ({ formula, numbers }: Blocked): string =>
  `${formula}: ${numbers}${/ (<|<=|=|>=|>) /.test(numbers) ? ' is false' : ''}`;

/** It waits for a message that nobody sent. */
export const isUnsent = (why: readonly Blocked[]): boolean =>
  why.some(({ conjunct }) => conjunct === 'message-was-sent' || conjunct === 'ballot-opened');
