/**
 * Raft's elections, replication and commits among peers, on the persistent network. A leader's
 * heartbeat and a refusal only send, so each subset of them is a state of the unreduced search.
 * It stands for a user's unchanged code, so do not tune it. ../stateright/protocols/raft.rs has the
 * same steps.
 *
 *   --param servers=N        the size of the cluster (default 3)
 *   --param terms=N          the highest term (default 2)
 *   --param entries=N        the greatest length of a log (default 1)
 *   --param refusals=false   a server ignores a request of an earlier term
 *   --param bug=stale        a server also votes for a candidate whose log is behind its own
 */

import { nodeProtocol, type NodeContext, type NodeGroup, type NodeOutcome } from 'paxcheck/model';

/** The term of each entry. */
type Log = readonly number[];

type Role =
  | { readonly name: 'follower' }
  | { readonly name: 'candidate'; readonly voters: Readonly<Record<string, true>> }
  /** `match` has the length of log that each follower has acknowledged. */
  | { readonly name: 'leader'; readonly match: Readonly<Record<string, number>> };

interface Server {
  readonly term: number;
  readonly votedFor: string | null;
  readonly log: Log;
  /** The number of committed entries. */
  readonly commit: number;
  readonly role: Role;
}

type Message = { readonly term: number } & (
  | { readonly type: 'askVote'; readonly length: number; readonly last: number }
  | { readonly type: 'append'; readonly log: Log; readonly commit: number }
  | { readonly type: 'appended'; readonly length: number }
  | { readonly type: 'vote' | 'refusal' }
);
type MessageOf<Type> = Message & { readonly type: Type };
type Outcome = NodeOutcome<Server, Message> | undefined;

const FOLLOWER: Role = { name: 'follower' };

const lastTermOf = (log: Log): number => log.at(-1) ?? 0;
const isPrefix = (prefix: Log, log: Log): boolean =>
  prefix.every((term, index) => log[index] === term);

const isUpToDate = ({ last, length }: MessageOf<'askVote'>, log: Log): boolean =>
  last > lastTermOf(log) || (last === lastTermOf(log) && length >= log.length);

function onAppend(server: Server, { term, log, commit }: MessageOf<'append'>, to: string): Outcome {
  return {
    state: {
      ...server,
      log: isPrefix(log, server.log) ? server.log : log,
      commit: Math.max(server.commit, commit),
      role: FOLLOWER,
    },
    send: { to, message: { type: 'appended', term, length: log.length } },
  };
}

const areRivals = (a: Server, b: Server): boolean =>
  a.term === b.term && a.role.name === 'leader' && b.role.name === 'leader';

const agree = (a: Server, b: Server): boolean =>
  isPrefix(a.log.slice(0, Math.min(a.commit, b.commit)), b.log);

const pairsOf = (servers: Readonly<Record<string, Server>>): (readonly [Server, Server])[] =>
  Object.values(servers).flatMap((a, index, all) =>
    all.slice(0, index).map((b) => [a, b] as const),
  );

export default function raft({ servers = 3, terms = 2, entries = 1, refusals = true, bug = '' }) {
  const names = Array.from({ length: servers }, (_, index) => `n${index + 1}`);
  const othersOf = (self: string): string[] => names.filter((name) => name !== self);
  const isQuorumWithSelf = (others: readonly unknown[]): boolean =>
    2 * (others.length + 1) > servers;

  function onAskVote(server: Server, request: MessageOf<'askVote'>, from: string): Outcome {
    if (server.votedFor !== null) return undefined;
    if (!isUpToDate(request, server.log) && bug !== 'stale') return undefined;
    return {
      state: { ...server, votedFor: from },
      send: { to: from, message: { type: 'vote', term: server.term } },
    };
  }

  function onVote(server: Server, from: string): Outcome {
    if (server.role.name !== 'candidate') return undefined;
    const voters = { ...server.role.voters, [from]: true } as const;
    const role: Role = isQuorumWithSelf(Object.keys(voters))
      ? { name: 'leader', match: {} }
      : { name: 'candidate', voters };
    return { state: { ...server, role } };
  }

  function onAppended(server: Server, { length }: MessageOf<'appended'>, from: string): Outcome {
    if (server.role.name !== 'leader' || length <= (server.role.match[from] ?? 0)) return undefined;
    const match = { ...server.role.match, [from]: length };
    const copies = Object.values(match).filter((matched) => matched >= length);
    const isCommitted = isQuorumWithSelf(copies) && server.log[length - 1] === server.term;
    const commit = isCommitted ? Math.max(server.commit, length) : server.commit;
    return { state: { ...server, commit, role: { name: 'leader', match } } };
  }

  function onCurrentTerm(server: Server, message: Message, from: string): Outcome {
    if (message.type === 'askVote') return onAskVote(server, message, from);
    if (message.type === 'vote') return onVote(server, from);
    if (message.type === 'append') return onAppend(server, message, from);
    if (message.type === 'appended') return onAppended(server, message, from);
    return undefined;
  }

  const group: NodeGroup<Server, Message, NodeContext<Message>> = {
    names,
    initial: { term: 0, votedFor: null, log: [], commit: 0, role: FOLLOWER },
    steps: {
      timeout(server, { self, within }) {
        const { log } = server;
        const term = server.term + 1;
        if (server.role.name === 'leader' || !within(term, terms)) return undefined;
        return {
          state: { ...server, term, votedFor: self, role: { name: 'candidate', voters: {} } },
          send: {
            to: othersOf(self),
            message: { type: 'askVote', term, length: log.length, last: lastTermOf(log) },
          },
        };
      },
      request: (server, { within }) =>
        server.role.name === 'leader' && within(server.log.length + 1, entries)
          ? { state: { ...server, log: [...server.log, server.term] } }
          : undefined,
      // Each heartbeat goes to one follower, and carries the whole log.
      heartbeat: ({ role, term, log, commit }, { self }) =>
        role.name === 'leader'
          ? othersOf(self).map((to) => ({
              send: { to, message: { type: 'append', term, log, commit } },
            }))
          : undefined,
    },
    receive(server, message, { from }) {
      if (message.term === server.term) return onCurrentTerm(server, message, from);
      if (message.term > server.term) {
        const follower = { ...server, term: message.term, votedFor: null, role: FOLLOWER };
        return onCurrentTerm(follower, message, from) ?? { state: follower };
      }
      return refusals && (message.type === 'askVote' || message.type === 'append')
        ? { send: { to: from, message: { type: 'refusal', term: server.term } } }
        : undefined;
    },
  };

  return nodeProtocol({
    nodes: { servers: group },
    properties: [
      {
        name: 'OneLeader',
        kind: 'state',
        holds: ({ nodes }) => !pairsOf(nodes.servers).some(([a, b]) => areRivals(a, b)),
      },
      {
        name: 'Agreement',
        kind: 'state',
        holds: ({ nodes }) => pairsOf(nodes.servers).every(([a, b]) => agree(a, b)),
      },
    ],
  });
}
