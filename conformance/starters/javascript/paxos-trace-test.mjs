/** Three nodes log a change of leader, and paxcheck judges the logs. Put your own nodes in the place of `Node` and `lead`. */
import { test } from 'node:test';
import { check, paxosTrace, traceFolder } from './paxos-trace.mjs';

const MAJORITY = 2;

/** Stands in for a node of yours. What matters are its calls of `log`: put the same ones into your code. */
class Node {
  promised = 0;
  votes = new Map();
  electors = []; // whose promises it counted as leader

  constructor(id, log) {
    this.id = id;
    this.log = log;
  }

  prepare(ballot, first) {
    if (ballot <= this.promised) return [];
    this.promised = ballot;
    const votes = [...this.votes.values()].filter(({ slot }) => slot >= first);
    this.log({ kind: 'promise', ballot, from: first, votes }); // and `floor`, if slots below it were trimmed
    return votes;
  }

  accept(ballot, slot, value) {
    if (ballot < this.promised) return false;
    this.promised = ballot;
    this.votes.set(slot, { slot, ballot, value });
    this.log({ kind: 'accepted', slot, ballot, value });
    return true;
  }

  apply(slot, value) {
    this.log({ kind: 'applied', slot, value });
  }
}

/** Phase 1 for all slots from `first` on. Returns what is to be proposed: the highest votes, and no-ops between them. */
function lead(leader, ballot, first, quorum) {
  leader.log({ kind: 'prepare', ballot, from: first });
  const votes = quorum.flatMap((node) => node.prepare(ballot, first)).sort((one, other) => one.ballot - other.ballot);
  leader.electors = quorum.map(({ id }) => id);
  const values = new Map(votes.map(({ slot, value }) => [slot, value]));
  const last = Math.max(first - 1, ...values.keys());
  return Array.from({ length: last - first + 1 }, (_, index) => [first + index, values.get(first + index) ?? 'no-op']);
}

function propose(leader, ballot, slot, value, reached) {
  leader.log({ kind: 'accept', slot, ballot, value, quorum: leader.electors });
  const voters = reached.filter((node) => node.accept(ballot, slot, value)).map(({ id }) => id);
  if (voters.length >= MAJORITY)
    leader.log({ kind: 'decided', slot, ballot, value, quorum: voters });
}

test('a new leader keeps what was chosen', () => {
  const folder = traceFolder('init-sample'); // CI ignores this name: use another one for your own nodes
  const ids = ['n1', 'n2', 'n3'];
  const nodes = ids.map((id) => new Node(id, paxosTrace(folder, id, ids)));
  const [n1, n2, n3] = nodes;

  lead(n1, 1, 1, [n1, n2]);
  propose(n1, 1, 1, 'x', [n1, n2]);
  propose(n1, 1, 2, 'y', []); // nobody hears of it
  propose(n1, 1, 3, 'z', [n1, n2]);

  const chosen = lead(n3, 2, 1, [n2, n3]); // n1 is gone
  for (const [slot, value] of chosen) propose(n3, 2, slot, value, [n2, n3]);
  for (const node of nodes) for (const [slot, value] of chosen) node.apply(slot, value);
  check(folder);
});
