/** Paxos and two-phase commit as node models, with the same states as their Stateright versions. */

import { nodeProtocol, type NodeEnvelope, type NodeGroup } from 'paxcheck/model';

const namesOf = (prefix: string, count: number): string[] =>
  Array.from({ length: count }, (_, index) => `${prefix}${index + 1}`);

/** Ballot 0 stands for no vote. */
export interface Vote {
  readonly ballot: number;
  readonly value: number;
}
type PaxosMessage =
  | { readonly type: 'prepare'; readonly ballot: number }
  | { readonly type: 'promise' | 'accept' | 'voted'; readonly vote: Vote };

const votesIn = (inbox: readonly NodeEnvelope<PaxosMessage>[]): Vote[] =>
  inbox.flatMap(({ message }) => (message.type === 'prepare' ? [] : [message.vote]));

/** Single-decree Paxos with one leader for each ballot. A careless acceptor ignores its promise. */
export function paxosNodes(
  acceptorCount: number,
  ballotCount: number,
  valueCount: number,
  isCareless = false,
) {
  const acceptorNames = namesOf('a', acceptorCount);
  const leaderNames = namesOf('l', ballotCount);
  const values = Array.from({ length: valueCount }, (_, value) => value);
  const isQuorum = (votes: readonly Vote[]): boolean => 2 * votes.length > acceptorCount;
  const ballotOf = (leader: string): number => leaderNames.indexOf(leader) + 1;
  const isSafe = (value: number, reports: readonly Vote[]): boolean =>
    reports.some(
      (highest) =>
        (highest.ballot === 0 || highest.value === value) &&
        isQuorum(reports.filter(({ ballot }) => ballot <= highest.ballot)),
    );

  const leaders: NodeGroup<'idle' | 'preparing' | 'done', PaxosMessage> = {
    names: leaderNames,
    initial: 'idle',
    steps: {
      prepare: (phase, { self }) =>
        phase === 'idle'
          ? {
              state: 'preparing',
              send: { to: acceptorNames, message: { type: 'prepare', ballot: ballotOf(self) } },
            }
          : undefined,
      propose: (phase, { self, inbox }) =>
        values
          .filter((value) => phase === 'preparing' && isSafe(value, votesIn(inbox)))
          .map((value) => ({
            state: 'done',
            send: {
              to: acceptorNames,
              message: { type: 'accept', vote: { ballot: ballotOf(self), value } },
            },
          })),
    },
  };
  const acceptors: NodeGroup<{ promised: number; vote: Vote }, PaxosMessage> = {
    names: acceptorNames,
    initial: { promised: 0, vote: { ballot: 0, value: -1 } },
    receive({ promised, vote }, message, { from }) {
      if (message.type === 'prepare' && message.ballot > promised)
        return {
          state: { promised: message.ballot, vote },
          send: { to: from, message: { type: 'promise', vote } },
        };
      if (message.type === 'accept' && (isCareless || message.vote.ballot >= promised))
        return {
          state: { promised: message.vote.ballot, vote: message.vote },
          send: { to: 'learner', message: { type: 'voted', vote: message.vote } },
        };
      return undefined;
    },
  };
  const learners: NodeGroup<null, PaxosMessage> = { names: ['learner'], initial: null };

  return nodeProtocol({
    nodes: { leaders, acceptors, learners },
    properties: [
      {
        name: 'Agreement',
        kind: 'state',
        holds({ inboxes }) {
          const votes = votesIn(inboxes.learner!);
          const chosen = votes.filter(({ ballot, value }) =>
            isQuorum(votes.filter((vote) => vote.ballot === ballot && vote.value === value)),
          );
          return chosen.every(({ value }) => value === chosen[0]!.value);
        },
      },
    ],
  });
}

type Phase = 'open' | 'ready' | 'committed' | 'aborted';

/**
 * Two-phase commit. A message is the phase that its sender has entered. A hasty coordinator commits
 * after one answer.
 */
export function commitNodes(memberCount: number, isHasty = false) {
  const names = namesOf('m', memberCount);
  const coordinators: NodeGroup<{ phase: Phase; ready: boolean[] }, Phase> = {
    names: ['coordinator'],
    initial: { phase: 'open', ready: names.map(() => false) },
    steps: {
      decide({ phase, ready }) {
        if (phase !== 'open') return undefined;
        const canCommit = isHasty ? ready.includes(true) : !ready.includes(false);
        const decisions: Phase[] = canCommit ? ['aborted', 'committed'] : ['aborted'];
        return decisions.map((decision) => ({
          state: { phase: decision, ready },
          send: { to: names, message: decision },
        }));
      },
    },
    receive: ({ phase, ready }, _message, { from }) =>
      phase === 'open' && !ready[names.indexOf(from)]
        ? { state: { phase, ready: names.map((name, index) => name === from || ready[index]!) } }
        : undefined,
  };
  const members: NodeGroup<Phase, Phase> = {
    names,
    initial: 'open',
    steps: {
      vote: (phase) =>
        phase === 'open'
          ? [
              { state: 'ready', send: { to: 'coordinator', message: 'ready' } },
              { state: 'aborted' },
            ]
          : undefined,
    },
    receive: (phase, decision) => (phase === decision ? undefined : { state: decision }),
  };

  return nodeProtocol({
    nodes: { coordinators, members },
    properties: [
      {
        name: 'Atomic',
        kind: 'state',
        holds({ nodes }) {
          const phases = Object.values(nodes.members);
          return !(phases.includes('committed') && phases.includes('aborted'));
        },
      },
    ],
  });
}
