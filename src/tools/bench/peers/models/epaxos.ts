/**
 * One instance of EPaxos (Moraru, Andersen and Kaminsky, 2013) on three replicas, with recovery.
 * p1 proposes the command x, and only p3 knows a conflicting command. A replica stores the ballot of
 * its vote apart from its promise, which is the correction that Sutra published in 2019.
 */
import { nodeProtocol } from '../../../../../model/nodes/node-protocol.js';
import type { NodeGroup, NodeOutcome } from '../../../../../model/nodes/types.js';

interface Value {
  readonly command: 'x' | 'noop';
  /** True if the command depends on the conflicting command. */
  readonly hasDependency: boolean;
}
interface Vote {
  readonly status: 'preaccepted' | 'accepted' | 'committed';
  readonly ballot: number;
  readonly value: Value;
}
interface Replica {
  readonly promised: number;
  readonly vote: Vote | null;
  /** The reply that the replica awaits as a leader. With its own vote, one reply is a quorum. */
  readonly awaits: 'prepareOk' | 'preacceptOk' | 'acceptOk' | null;
}
type Phase = 'preaccept' | 'accept';
type Message = { readonly ballot: number } & (
  | { readonly type: 'prepare' | 'acceptOk' }
  | { readonly type: 'prepareOk'; readonly vote: Vote | null }
  | { readonly type: Phase | 'preacceptOk'; readonly value: Value }
);
type Outcome = NodeOutcome<Replica, Message>;

const REPLICAS = ['p1', 'p2', 'p3'];
const COMMAND_LEADER = 'p1';

const othersOf = (self: string): string[] => REPLICAS.filter((name) => name !== self);
const knowsConflict = (replica: string): boolean => replica === 'p3';
/** Ballots 1, 2 and 3 belong to p3, p2 and p1, and so on. */
const ownerOf = (ballot: number): string => REPLICAS[(2 * ballot) % REPLICAS.length]!;

const lead = (self: string, ballot: number, phase: Phase, value: Value): Outcome => ({
  state: { promised: ballot, vote: { status: `${phase}ed`, ballot, value }, awaits: `${phase}Ok` },
  send: { to: othersOf(self), message: { type: phase, ballot, value } },
});

const proposeCommand = (self: string, ballot: number): Outcome =>
  lead(self, ballot, 'preaccept', { command: 'x', hasDependency: knowsConflict(self) });

const commit = ({ promised, vote }: Replica, value: Value): Outcome => ({
  state: {
    promised,
    vote: { status: 'committed', ballot: vote?.ballot ?? 0, value },
    awaits: null,
  },
});

/** Continues the instance from the leader's own vote and the vote that `from` reported. */
function recover(state: Replica, self: string, from: string, reported: Vote | null): Outcome {
  const { promised: ballot, vote: own } = state;
  if (reported?.status === 'committed') return commit(state, reported.value);
  const votes = [own, reported].filter((vote) => vote !== null);
  const [highest] = votes
    .filter(({ status }) => status === 'accepted')
    .sort((a, b) => b.ballot - a.ballot);
  if (highest !== undefined) return lead(self, ballot, 'accept', highest.value);
  if (votes.length === 0)
    return lead(self, ballot, 'accept', { command: 'noop', hasDependency: false });
  // The command leader has not committed, so nothing was decided on the fast path.
  if (self === COMMAND_LEADER || from === COMMAND_LEADER) return proposeCommand(self, ballot);
  const hasDependency = votes.every(({ value }) => value.hasDependency);
  return lead(self, ballot, 'accept', { command: 'x', hasDependency });
}

function receive(
  state: Replica,
  message: Message,
  { self, from }: { readonly self: string; readonly from: string },
): Outcome | undefined {
  const { promised, vote, awaits } = state;
  const { ballot } = message;
  const reply = (newVote: Vote | null, answer: Message): Outcome => ({
    state: { promised: ballot, vote: newVote, awaits: null },
    send: { to: from, message: answer },
  });
  if (message.type === 'prepare')
    return ballot > promised ? reply(vote, { type: 'prepareOk', ballot, vote }) : undefined;
  if (vote?.status === 'committed' || ballot < promised) return undefined;
  if (message.type === 'preaccept') {
    if (vote?.status === 'accepted' && vote.ballot === ballot) return undefined;
    const hasDependency = message.value.hasDependency || knowsConflict(self);
    const value = { ...message.value, hasDependency };
    return reply({ status: 'preaccepted', ballot, value }, { type: 'preacceptOk', ballot, value });
  }
  if (message.type === 'accept')
    return reply(
      { status: 'accepted', ballot, value: message.value },
      { type: 'acceptOk', ballot },
    );
  if (ballot !== promised || message.type !== awaits) return undefined;
  if (message.type === 'prepareOk') return recover(state, self, from, message.vote);
  const needsSlowPath =
    message.type === 'preacceptOk' && (ballot > 0 || message.value.hasDependency);
  return needsSlowPath ? lead(self, ballot, 'accept', message.value) : commit(state, vote!.value);
}

export function epaxosNodes(recoveryCount: number) {
  const recoveryBallots = Array.from({ length: recoveryCount }, (_, index) => index + 1);
  const replicas: NodeGroup<Replica, Message> = {
    names: REPLICAS,
    initial: { promised: 0, vote: null, awaits: null },
    steps: {
      propose: ({ promised, vote }, { self }) =>
        self === COMMAND_LEADER && promised === 0 && vote === null
          ? proposeCommand(self, 0)
          : undefined,
      prepare: ({ promised, vote }, { self }) =>
        (vote?.status === 'committed' ? [] : recoveryBallots)
          .filter((ballot) => ballot > promised && ownerOf(ballot) === self)
          .map((ballot) => ({
            state: { promised: ballot, vote, awaits: 'prepareOk' },
            send: { to: othersOf(self), message: { type: 'prepare', ballot } },
          })),
    },
    receive,
  };
  return nodeProtocol({
    nodes: { replicas },
    properties: [
      {
        name: 'Consistency',
        kind: 'state',
        holds({ nodes }) {
          const committed = Object.values(nodes.replicas).flatMap(({ vote }) =>
            vote?.status === 'committed'
              ? [`${vote.value.command} ${String(vote.value.hasDependency)}`]
              : [],
          );
          return new Set(committed).size < 2;
        },
      },
    ],
  });
}
