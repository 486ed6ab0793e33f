/** Nodes whose leaders all count 1, 2, 3 and so compete for ballots, with two faulty variants. */

import type { Effects, NodeModule } from '../../src/drive/adapter/module/node.js';

/**
 * What an acceptor does with a prepare for the ballot that it has promised. It is correct to refuse
 * it, or to repeat the promise to the same leader.
 */
export type RepeatedPrepare =
  | 'refuses'
  | 'answers-same-leader'
  | 'answers-anyone'
  | 'answers-after-restart';

interface Vote {
  readonly ballot: number;
  readonly value: unknown;
}

interface Message extends Partial<Vote> {
  readonly kind: string;
  readonly ballot: number;
  readonly votes?: Vote[];
}

interface Durable {
  promised: number;
  promisedTo?: string;
  votes: Vote[];
  /** A restarted leader must not count the promises for its earlier attempt. */
  highestBallot: number;
}

export const sharedBallotNodes = (policy: RepeatedPrepare): NodeModule => ({
  ballots: { kind: 'integer', shared: true },
  complete: ['prepare', 'promise', 'accept', 'accepted', 'decided'],
  capabilities: { crash: true },
  disks: 'names',
  createNode({ node, nodes, memory }) {
    const disk = (memory!.disk ??= { promised: 0, votes: [], highestBallot: 0 }) as Durable;
    const isQuorum = ({ size }: { size: number }): boolean => size > nodes.length / 2;
    const send = (recipients: readonly string[], message: Message, fields = {}) => ({
      events: [{ ...message, ...fields }],
      out: recipients.map((to) => ({ to, message })),
    });
    let hasPromisedSinceStart = false;
    let request: { value: unknown } | undefined;
    let attempt: { ballot: number; promises: Map<string, Vote[]>; voters: Set<string> } | undefined;
    let isDecided = false;

    function lead(): Effects {
      if (isDecided) return undefined;
      attempt = { ballot: ++disk.highestBallot, promises: new Map(), voters: new Set() };
      const timers = [{ id: 'retry', after: 100 + 60 * nodes.indexOf(node) }];
      return { ...send(nodes, { kind: 'prepare', ballot: attempt.ballot }), timers };
    }

    const repeatsPromise = (leader: string): boolean =>
      policy === 'answers-anyone' ||
      (policy === 'answers-same-leader' && leader === disk.promisedTo) ||
      (policy === 'answers-after-restart' && !hasPromisedSinceStart);

    function answer({ kind, ballot, value }: Message, from: string): Effects {
      const isRepeat = kind === 'prepare' && ballot === disk.promised;
      if (ballot < disk.promised || (isRepeat && !repeatsPromise(from)))
        return { out: [{ to: from, message: { kind: 'refusal', ballot: disk.promised } }] };
      if (kind === 'prepare' || ballot > disk.promised) disk.promisedTo = from;
      disk.promised = ballot;
      hasPromisedSinceStart = true;
      if (kind === 'prepare')
        return send(
          [from],
          { kind: 'promise', ballot, votes: disk.votes },
          policy === 'answers-same-leader' ? { to: from } : {},
        );
      disk.votes = [{ ballot, value }];
      return send([from], { kind: 'accepted', ballot, value });
    }

    function count({ kind, ballot, value, votes = [] }: Message, from: string): Effects {
      if (ballot !== attempt?.ballot || isDecided) return undefined;
      const { promises, voters } = attempt;
      if (kind === 'promise' && !isQuorum(promises) && isQuorum(promises.set(from, votes))) {
        const [highest] = [...promises.values()].flat().sort((a, b) => b.ballot - a.ballot);
        return send(nodes, { kind: 'accept', ballot, value: (highest ?? request!).value });
      }
      isDecided = kind === 'accepted' && isQuorum(voters.add(from));
      return isDecided ? { events: [{ kind: 'decided', value }] } : undefined;
    }

    return {
      propose(value) {
        if (request !== undefined) return undefined;
        request = { value };
        return lead();
      },
      fire: lead,
      deliver(body, from) {
        const message = body as Message;
        disk.highestBallot = Math.max(disk.highestBallot, message.ballot);
        return (message.kind === 'prepare' || message.kind === 'accept' ? answer : count)(
          message,
          from,
        );
      },
    };
  },
});
