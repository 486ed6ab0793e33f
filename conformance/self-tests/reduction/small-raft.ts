/** Raft among three peers, with two terms and one entry. Its heartbeats and refusals only send. */

import { nodeProtocol } from '../../../model/nodes/node-protocol.js';

interface Server {
  readonly term: number;
  readonly hasVoted: boolean;
  readonly role: 'follower' | 'candidate' | 'leader';
  /** The term of the only entry, or 0. */
  readonly entry: number;
  readonly isCommitted: boolean;
}

interface Message {
  readonly type: 'askVote' | 'vote' | 'append' | 'appended' | 'refusal';
  readonly term: number;
  readonly entry?: number;
}

const NAMES = ['n1', 'n2', 'n3'];
const othersOf = (self: string): string[] => NAMES.filter((name) => name !== self);

/** With `votesForStale`, a server also votes for a candidate that lacks its entry. */
export const smallRaft = ({ terms = 2, votesForStale = false } = {}) =>
  nodeProtocol<{ servers: Server }, Message>({
    nodes: {
      servers: {
        names: NAMES,
        symmetric: true,
        initial: { term: 0, hasVoted: false, role: 'follower', entry: 0, isCommitted: false },
        steps: {
          timeout(server, { self, within }) {
            const term = server.term + 1;
            if (server.role === 'leader' || !within(term, terms)) return undefined;
            return {
              state: { ...server, term, hasVoted: true, role: 'candidate' },
              send: { to: othersOf(self), message: { type: 'askVote', term, entry: server.entry } },
            };
          },
          heartbeat: ({ role, term, entry }, { self }) =>
            role === 'leader'
              ? othersOf(self).map((to) => ({
                  send: { to, message: { type: 'append', term, entry } },
                }))
              : undefined,
        },
        receive(old, { type, term, entry = 0 }, { from }) {
          const reply = (answer: Message['type']) => ({
            to: from,
            message: { type: answer, term: Math.max(term, old.term) },
          });
          if (term < old.term) return type === 'append' ? { send: reply('refusal') } : undefined;
          const server: Server =
            term > old.term ? { ...old, term, hasVoted: false, role: 'follower' } : old;
          if (type === 'askVote' && !server.hasVoted && (entry >= server.entry || votesForStale))
            return { state: { ...server, hasVoted: true }, send: reply('vote') };
          if (type === 'vote' && server.role === 'candidate')
            return { state: { ...server, role: 'leader', entry: server.entry || term } };
          if (type === 'append')
            return { state: { ...server, role: 'follower', entry }, send: reply('appended') };
          if (type === 'appended' && server.entry === term)
            return { state: { ...server, isCommitted: true } };
          return { state: server };
        },
      },
    },
    properties: [
      {
        name: 'LeaderCompleteness',
        kind: 'state',
        holds({ nodes }) {
          const servers = Object.values(nodes.servers);
          const entry = servers.find(({ isCommitted }) => isCommitted)?.entry;
          const leaders = servers.filter(({ role }) => role === 'leader');
          return (
            entry === undefined || leaders.every((one) => one.term < entry || one.entry === entry)
          );
        },
      },
    ],
  });
