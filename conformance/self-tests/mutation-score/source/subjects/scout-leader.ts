/**
 * A Multi-Paxos leader after "Paxos Made Moderately Complex". Its scouts and commanders are
 * generators. It assigns slots before phase 1, and keeps its proposals from one ballot to the next.
 */

import type { Disk, Membership, Message, Process, Vote } from './types.js';

type Task = Generator<void, void, Message & { from: string }>;

export function start({ node, nodes, leaders }: Membership, disk: Disk): Process {
  const proposals = new Map<number, string>();
  const tasks = new Set<Task>();
  const outbox: Message[] = [];
  let ballot = Number(disk.get('ballot') ?? leaders.indexOf(node) + 1 - leaders.length);
  let firstSlot = 1;
  let isActive = false;

  function spawn(task: Task): void {
    tasks.add(task);
    task.next();
  }

  function* scout(own: number): Task {
    const awaited = new Set(nodes);
    const votes: Vote[] = [];
    outbox.push({ kind: 'prepare', ballot: own });
    while (2 * awaited.size >= nodes.length) {
      const reply = yield;
      if (reply.kind !== 'promise' || reply.ballot !== own) continue;
      awaited.delete(reply.from);
      votes.push(...reply.votes);
      firstSlot = Math.max(firstSlot, reply.floor ?? 1);
    }
    adopt(votes);
  }

  function* commander(proposal: Vote): Task {
    const { slot, value } = proposal;
    const awaited = new Set(nodes);
    outbox.push({ kind: 'accept', ...proposal });
    while (2 * awaited.size >= nodes.length) {
      const reply = yield;
      if (reply.kind === 'accepted' && reply.slot === slot && reply.ballot === proposal.ballot)
        awaited.delete(reply.from);
    }
    outbox.push({ kind: 'chosen', slot, value });
    if (slot === firstSlot) firstSlot++;
  }

  const lastSlot = (): number => Math.max(firstSlot - 1, ...proposals.keys());

  /** A request that loses its slot is dropped, and its client must repeat it. */
  function adopt(votes: Vote[]): void {
    votes.sort((a, b) => a.ballot - b.ballot);
    for (const { slot, value } of votes) proposals.set(slot, value);
    for (let slot = lastSlot(); slot >= firstSlot; slot--)
      spawn(commander({ slot, ballot, value: proposals.get(slot) ?? 'noop' }));
    isActive = true;
  }

  function outbid(rival: number): void {
    ballot += leaders.length * (Math.floor((rival - ballot) / leaders.length) + 1);
    disk.set('ballot', String(ballot));
    isActive = false;
    tasks.clear();
    spawn(scout(ballot));
  }

  return {
    propose(value) {
      const slot = lastSlot() + 1;
      proposals.set(slot, value);
      if (isActive) spawn(commander({ slot, ballot, value }));
      else if (tasks.size === 0) outbid(ballot);
      return outbox.splice(0);
    },
    timeout() {
      if (tasks.size > 0) outbid(ballot);
      return outbox.splice(0);
    },
    deliver(message, from) {
      if (message.kind === 'nack' && message.promised > ballot) outbid(message.promised);
      const reply = { from, ...message };
      for (const task of Array.from(tasks)) if (task.next(reply).done) tasks.delete(task);
      return outbox.splice(0);
    },
  };
}
