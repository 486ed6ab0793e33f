/**
 * Three nodes log a leader change, and paxcheck checks the trace. Replace `Node` and `lead` with
 * your own implementation.
 */
import { test } from 'vitest';
import { check, paxosTrace, traceFolder, type Log } from './paxos-trace.js';

const MAJORITY = 2;

type Vote = { slot: number; ballot: number; value: string };

/** A stand-in for your node. Copy its calls to `log` into your code. */
class Node {
  readonly id: string;
  readonly log: Log;
  electors: string[] = []; // whose promises it counted as leader
  private promised = 0;
  private readonly votes = new Map<number, Vote>();

  constructor(id: string, log: Log) {
    this.id = id;
    this.log = log;
  }

  prepare(ballot: number, first: number): Vote[] {
    if (ballot <= this.promised) return [];
    this.promised = ballot;
    const votes = [...this.votes.values()].filter(({ slot }) => slot >= first);
    this.log({ kind: 'promise', ballot, from: first, votes }); // add `floor` if lower slots were trimmed
    return votes;
  }

  accept(ballot: number, slot: number, value: string): boolean {
    if (ballot < this.promised) return false;
    this.promised = ballot;
    this.votes.set(slot, { slot, ballot, value });
    this.log({ kind: 'accepted', slot, ballot, value });
    return true;
  }

  apply(slot: number, value: string): void {
    this.log({ kind: 'applied', slot, value });
  }
}

/**
 * Runs phase 1 for all slots from `first` on. Returns the values to propose: the highest votes,
 * with no-ops in the gaps.
 */
function lead(
  leader: Node,
  ballot: number,
  first: number,
  quorum: Node[],
): [slot: number, value: string][] {
  leader.log({ kind: 'prepare', ballot, from: first });
  const votes = quorum
    .flatMap((node) => node.prepare(ballot, first))
    .sort((a, b) => a.ballot - b.ballot);
  leader.electors = quorum.map(({ id }) => id);
  const values = new Map(votes.map(({ slot, value }) => [slot, value]));
  const lastSlot = Math.max(first - 1, ...values.keys());
  return Array.from({ length: lastSlot - first + 1 }, (_, index) => [
    first + index,
    values.get(first + index) ?? 'no-op',
  ]);
}

function propose(
  leader: Node,
  ballot: number,
  slot: number,
  value: string,
  recipients: Node[],
): void {
  leader.log({ kind: 'accept', slot, ballot, value, quorum: leader.electors });
  const voters = recipients.filter((node) => node.accept(ballot, slot, value)).map(({ id }) => id);
  if (voters.length >= MAJORITY)
    leader.log({ kind: 'decided', slot, ballot, value, quorum: voters });
}

test('a new leader preserves the chosen values', () => {
  const folder = traceFolder('init-sample'); // CI ignores this name: use another one for your own nodes
  const ids = ['n1', 'n2', 'n3'];
  const nodes = ids.map((id) => new Node(id, paxosTrace(folder, id, ids)));
  const [n1, n2, n3] = nodes as [Node, Node, Node];

  lead(n1, 1, 1, [n1, n2]);
  propose(n1, 1, 1, 'x', [n1, n2]);
  propose(n1, 1, 2, 'y', []); // no acceptor receives this proposal
  propose(n1, 1, 3, 'z', [n1, n2]);

  const chosen = lead(n3, 2, 1, [n2, n3]); // n1 has crashed
  for (const [slot, value] of chosen) propose(n3, 2, slot, value, [n2, n3]);
  for (const node of nodes) for (const [slot, value] of chosen) node.apply(slot, value);
  check(folder);
}, 60_000);
