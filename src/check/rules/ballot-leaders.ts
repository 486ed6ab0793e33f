/** Finds out from the whole trace of a consensus instance which node leads each ballot. */

import type { Ballot, Vote } from '../../../model/types.js';
import type { Trace } from '../../trace/trace.js';
import type { BallotToken, TraceHeader } from '../../trace/wire/wire.js';
import { outsideFactsOf } from './outside-facts.js';

/** The nodes that use one ballot, at any time. */
export interface BallotUsers {
  /** The nodes that send its prepares or proposals, or that a promise is addressed to. */
  readonly leaders: string[];
  readonly proposals: { readonly at: string; readonly value: Vote['value'] }[];
  readonly promisers: string[];
  /** Leaves out a node that has promised a higher ballot, since it can only store an entry. */
  readonly voters: string[];
}

export const leaderNamedBy = (token: BallotToken | undefined): string | undefined =>
  Array.isArray(token) ? token[1] : undefined;

/** Stands for the leader of a ballot in which no node sends, if a leader's events may be missing. */
export const ABSENT_LEADER = '(absent leader)';

export const leadersInLog = (header: TraceHeader, token?: BallotToken): readonly string[] =>
  token === undefined ? [] : (outsideFactsOf(header).leadersOf?.(token) ?? []);

export function findBallotUsers(
  events: Trace['events'],
  rankOf: (token: BallotToken) => Ballot,
  valueOf: (value: unknown) => Vote['value'],
): (ballot: Ballot) => BallotUsers {
  const users: BallotUsers[] = [];
  const usersOf = (ballot: Ballot): BallotUsers =>
    (users[ballot] ??= { leaders: [], proposals: [], promisers: [], voters: [] });
  const add = (nodes: string[], node: string | undefined): void => {
    if (node !== undefined && !nodes.includes(node)) nodes.push(node);
  };
  const promised = new Map<string, Ballot>();
  for (const { event } of events) {
    if (!('ballot' in event)) continue;
    const { at } = event;
    const ballot = rankOf(event.ballot);
    const { leaders, proposals, promisers, voters } = usersOf(ballot);
    if (event.kind === 'prepare' || event.kind === 'accept') add(leaders, at);
    if (event.kind === 'accept') proposals.push({ at, value: valueOf(event.value) });
    if (event.kind === 'accepted' && ballot >= (promised.get(at) ?? 0)) add(voters, at);
    if (event.kind !== 'promise') continue;
    add(promisers, at);
    add(leaders, event.to);
    promised.set(at, Math.max(ballot, promised.get(at) ?? 0));
  }
  return usersOf;
}
