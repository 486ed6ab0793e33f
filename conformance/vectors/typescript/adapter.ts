/** Translates between the vectors and example.ts. Edit this file to test your own code instead. */
import {
  Acceptor,
  ColocatedNode,
  Disk,
  Leader,
  Learner,
  type Ballot,
  type Packet,
  type Vote,
} from './example.js';
import type { Adapter, Message } from './runner.js';

/**
 * Delete the roles and profiles that your implementation lacks. A leader that counts its own
 * promise and vote without a message is `colocated`, not `leader`. `synod` is single-decree Paxos.
 */
export const ROLES = ['acceptor', 'leader', 'colocated', 'learner'];
export const PROFILES = ['synod', 'multi'];
/**
 * Cases that need another ability are skipped. paxos-vectors/vectors.md lists all abilities.
 * Add 'matched-replies' if blocking RPC keeps duplicate and late replies from your leader.
 */
export const ABILITIES = [
  'restart',
  'retry',
  'wide-ballots',
  'any-strings',
  'decided',
  'decided-gaps',
];

type Init = { role: string; node: string; nodes: string[]; leaders?: string[]; noop?: string };
type PaxosNode = Acceptor | Leader | ColocatedNode | Learner;

// The vectors number the ballots of three leaders in turn: 1, 2 and 3 form the first round.
const LEADER_COUNT = 3;
const toBallot = (ballot: unknown): Ballot => ({
  round: Math.ceil(Number(ballot) / LEADER_COUNT),
  leader: (Number(ballot) - 1) % LEADER_COUNT,
});
const fromBallot = ({ round, leader }: Ballot): number => (round - 1) * LEADER_COUNT + leader + 1;

const toVote = ({ slot = 1, ballot, value }: Message): Vote => ({
  slot: Number(slot),
  ballot: toBallot(ballot),
  value: String(value),
});

function toPacket(message: Message): Packet {
  switch (message.kind) {
    case 'prepare':
      return { type: 'Phase1a', ballot: toBallot(message.ballot) };
    case 'promise': {
      const votes = (message.votes as Message[]).map(toVote);
      return { type: 'Phase1b', ballot: toBallot(message.ballot), votes };
    }
    case 'accept':
      return { type: 'Phase2a', vote: toVote(message) };
    case 'accepted':
      return { type: 'Phase2b', vote: toVote(message) };
    case 'nack':
      return { type: 'Reject', promised: toBallot(message.promised) };
    default:
      throw new Error(`Unknown message: ${JSON.stringify(message)}`);
  }
}

function fromPacket(packet: Packet, role: string, hasSlots: boolean): Message {
  const slotField = (slot: number): Message => (hasSlots ? { slot } : {});
  const fromVote = ({ slot, ballot, value }: Vote): Message => ({
    ...slotField(slot),
    ballot: fromBallot(ballot),
    value,
  });
  switch (packet.type) {
    case 'Phase1a':
      return { kind: 'prepare', ballot: fromBallot(packet.ballot) };
    case 'Phase1b': {
      const votes = [...packet.votes].sort((a, b) => a.slot - b.slot).map(fromVote);
      return { kind: 'promise', ballot: fromBallot(packet.ballot), votes };
    }
    case 'Phase2a':
      return { kind: 'accept', ...fromVote(packet.vote) };
    case 'Phase2b':
      return { kind: 'accepted', ...fromVote(packet.vote) };
    case 'Reject':
      return { kind: 'nack' };
    case 'Commit': {
      const kind = role === 'leader' || role === 'colocated' ? 'chosen' : 'decided';
      return { kind, ...slotField(packet.slot), value: packet.value };
    }
  }
}

function createNode(init: Init, disk: Disk, hasSlots: boolean): PaxosNode {
  const { role, node, nodes, leaders = [], noop = '' } = init;
  const quorumSize = Math.floor(nodes.length / 2) + 1;
  if (role === 'acceptor') return new Acceptor(disk);
  if (role === 'learner') return new Learner(quorumSize);
  const lastSlot = hasSlots ? Infinity : 1;
  const settings = { index: leaders.indexOf(node), quorumSize, lastSlot, noop };
  return role === 'leader' ? new Leader(disk, settings) : new ColocatedNode(node, disk, settings);
}

function give(node: PaxosNode, input: Message): Packet[] {
  const { command, message, from, slot, value } = input;
  if (command === 'deliver') return node.receive(toPacket(message as Message), String(from));
  if (command === 'propose' && 'request' in node) return node.request(String(value));
  if (command === 'timeout' && 'openBallot' in node) return node.openBallot();
  if (command === 'decided' && node instanceof Acceptor) {
    // Call the code that handles your commit or learn message.
    node.learn(Number(slot), String(value));
    return [];
  }
  throw new Error(`Unknown input: ${JSON.stringify(input)}`);
}

/** Creates a node with an empty disk. The runner calls this function once for each case. */
export function start(message: Message): Adapter {
  const init = message as Init;
  const hasSlots = message.profile === 'multi';
  const disk = new Disk();
  let node = createNode(init, disk, hasSlots);
  return (input) => {
    if (input.command !== 'restart')
      return give(node, input).map((packet) => fromPacket(packet, init.role, hasSlots));
    // Only the disk may survive. If you keep the old node, the restart cases test nothing.
    node = createNode(init, disk, hasSlots);
    return [];
  };
}
