/**
 * Single-decree Paxos whose leader stores its ballot, and prepares it again after a restart. That is
 * correct as long as it also stores its proposal.
 */

import type { Effects, NodeModule } from '../../../src/drive/adapter/module/node.js';

interface Vote {
  readonly ballot: number;
  readonly value: unknown;
}

type Message =
  | { readonly kind: 'prepare' | 'refuse'; readonly ballot: number }
  | { readonly kind: 'promise'; readonly ballot: number; readonly votes: Vote[] }
  | ({ readonly kind: 'accept' | 'accepted' } & Vote);

interface Disk {
  ballot?: number;
  promised?: number;
  proposal?: unknown;
  votes?: Vote[];
}

export const resumingModule = (variant: 'right' | 'forgets-proposal'): NodeModule => ({
  capabilities: { crash: true },
  complete: ['prepare', 'promise', 'accept', 'accepted', 'decided'],
  createNode({ node, nodes, memory }) {
    const disk = memory as Disk;
    let ballot = (disk.ballot ??= nodes.indexOf(node) + 1);
    let { proposal } = disk;
    let request: unknown;
    let highestSeen = 0;
    let isDone = false;
    let round: { awaits: Message['kind']; senders: Set<string>; best: Vote } | undefined;

    const send = (message: Message, recipients: readonly string[]): Effects => ({
      events: message.kind === 'refuse' ? [] : [{ ...message }],
      out: recipients.map((to) => ({ to, message })),
    });

    function prepare(): Effects {
      if (isDone) return {};
      while (ballot < highestSeen) {
        ballot = disk.ballot = ballot + nodes.length;
        proposal = disk.proposal = undefined;
      }
      round = { awaits: 'promise', senders: new Set(), best: { ballot: 0, value: request } };
      const timers = [{ id: 'retry', after: 200 + 70 * nodes.indexOf(node) }];
      return { ...send({ kind: 'prepare', ballot }, nodes), timers };
    }

    function answer(message: Message, from: string): Effects {
      const { promised = 0, votes = [] } = disk;
      if (message.ballot < promised) return send({ kind: 'refuse', ballot: promised }, [from]);
      disk.promised = message.ballot;
      if (message.kind !== 'accept')
        return send({ kind: 'promise', ballot: message.ballot, votes }, [from]);
      disk.votes = [{ ballot: message.ballot, value: message.value }];
      return send({ ...message, kind: 'accepted' }, [from]);
    }

    function count(message: Message, from: string): Effects {
      if (isDone || message.kind !== round?.awaits || message.ballot !== ballot) return {};
      for (const vote of message.kind === 'promise' ? message.votes : [])
        if (vote.ballot > round.best.ballot) round.best = vote;
      if (2 * round.senders.add(from).size <= nodes.length) return {};
      if (message.kind === 'accepted') {
        isDone = true;
        return { events: [{ kind: 'decided', value: proposal }] };
      }
      proposal ??= round.best.value;
      if (variant === 'right') disk.proposal = proposal;
      round = { ...round, awaits: 'accepted', senders: new Set() };
      return send({ kind: 'accept', ballot, value: proposal }, nodes);
    }

    return {
      propose(value) {
        if (round !== undefined) return {};
        request = value;
        return prepare();
      },
      fire: prepare,
      deliver(received, from) {
        const message = received as Message;
        if (message.kind === 'prepare' || message.kind === 'accept') return answer(message, from);
        if (message.kind !== 'refuse') return count(message, from);
        highestSeen = Math.max(highestSeen, message.ballot);
        return {};
      },
    };
  },
});
