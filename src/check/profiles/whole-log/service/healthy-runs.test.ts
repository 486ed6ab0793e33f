/** Correct Raft runs with snapshots, reads and clients, whole and with parts of their logs cut. */

import { describe, expect, it } from 'vitest';
import { randomBelow, randomSequence } from '../../../../base/random.js';
import { sampleSize } from '../../../../testing/sample.js';
import {
  buildHeader,
  buildTrace,
  colocated,
  RECONSTRUCTED_KINDS,
} from '../../../../testing/traces.js';
import type { TraceEvent } from '../../../../trace/wire/wire.js';
import { type CheckResult, checkNodeTraces, checkTrace } from '../../../pipeline.js';

const IDS = ['n1', 'n2', 'n3'];
const RUN_COUNT = sampleSize(10, 100);

interface Entry {
  readonly term: number;
  readonly op: string;
}

interface Node {
  readonly id: string;
  term: number;
  log: Entry[];
  applied: number;
  /** True while the node takes itself for the leader. */
  isLeader: boolean;
  readonly openRequests: Map<string, number>;
}

const endOf = ({ log }: Node): [number, number] => [log.at(-1)?.term ?? 0, log.length];
const stateOf = (log: readonly Entry[], upto: number): string =>
  log
    .slice(0, upto)
    .map(({ op }) => op)
    .join();

/** A Raft cluster in which each step delivers one message and its reply. */
class Cluster {
  readonly events: TraceEvent[] = [];
  readonly nodes = IDS.map((id): Node => ({
    id,
    term: 0,
    log: [],
    applied: 0,
    isLeader: false,
    openRequests: new Map(),
  }));

  private emit({ id }: Node, kind: string, fields: object): void {
    this.events.push({ at: id, kind, ...fields } as TraceEvent);
  }

  elect(candidate: Node, voter: Node): void {
    const [[ownTerm, ownLength], [term, length]] = [endOf(candidate), endOf(voter)];
    if ((ownTerm - term || ownLength - length) < 0) return;
    const ballot = Math.max(...this.nodes.map((node) => node.term)) + 1;
    for (const node of [candidate, voter]) {
      Object.assign(node, { term: ballot, isLeader: false });
      this.emit(node, 'promise', { ballot, to: candidate.id, last: endOf(node) });
    }
    candidate.isLeader = true;
    this.emit(candidate, 'accept', { ballot, upto: candidate.log.length });
  }

  request(leader: Node): void {
    const op = `r${this.events.length}`;
    const slot = leader.log.push({ term: leader.term, op });
    leader.openRequests.set(op, slot);
    this.emit(leader, 'propose', { op, value: op, slot });
    this.emit(leader, 'accept', { ballot: leader.term, upto: slot });
    this.emit(leader, 'accepted', { ballot: leader.term, upto: slot });
  }

  replicate(leader: Node, follower: Node): void {
    const { term: ballot, log } = leader;
    if (follower.term > ballot || log.at(-1)?.term !== ballot) return;
    Object.assign(follower, { term: ballot, isLeader: false, log: [...log] });
    this.emit(follower, 'accepted', { ballot, upto: log.length });
    this.emit(leader, 'chosen', { ballot, upto: log.length });
    this.apply(follower, leader.applied);
    this.apply(leader, log.length);
  }

  sendSnapshot(leader: Node, follower: Node, upto: number): void {
    if (follower.term > leader.term || upto === 0) return;
    const { term: ballot } = leader.log[upto - 1]!;
    if (follower.log[upto - 1]?.term !== ballot) follower.log = leader.log.slice(0, upto);
    Object.assign(follower, { term: leader.term, isLeader: false });
    follower.applied = Math.max(follower.applied, upto);
    const value = stateOf(leader.log, upto);
    this.emit(follower, 'snapshot', {
      upto,
      installed: true,
      ballot,
      last: follower.log.length,
      value,
    });
  }

  compact(node: Node): void {
    this.emit(node, 'snapshot', { upto: node.applied, value: stateOf(node.log, node.applied) });
    this.emit(node, 'trim', { upto: node.applied });
  }

  /** The leader confirms its term with a new entry, and then answers the read. */
  read(leader: Node, follower: Node): void {
    if (follower.term > leader.term) return;
    this.emit(leader, 'read', {});
    this.request(leader);
    this.replicate(leader, follower);
    this.emit(leader, 'read', { upto: leader.applied });
  }

  private apply(node: Node, upto: number): void {
    while (node.applied < upto) {
      const { op } = node.log[node.applied++]!;
      this.emit(node, 'executed', { slot: node.applied, op });
      this.emit(node, 'applied', { slot: node.applied, value: op });
    }
    for (const [op, slot] of node.openRequests) {
      if (slot > node.applied) continue;
      node.openRequests.delete(op);
      if (node.log[slot - 1]!.op === op) this.emit(node, 'returned', { op, slot });
      else this.emit(node, 'failed', { op });
    }
  }
}

function runOf(below: (count: number) => number): TraceEvent[] {
  const cluster = new Cluster();
  cluster.elect(cluster.nodes[0]!, cluster.nodes[1]!);
  cluster.read(cluster.nodes[0]!, cluster.nodes[2]!);
  for (let step = 0; step < 120; step++) {
    const index = below(3);
    const [node, peer] = [cluster.nodes[index]!, cluster.nodes[(index + 1 + below(2)) % 3]!];
    const action = below(12);
    if (action === 0) cluster.elect(node, peer);
    else if (action === 1) cluster.compact(node);
    else if (!node.isLeader) continue;
    else if (action < 6) cluster.request(node);
    else if (action < 9) cluster.replicate(node, peer);
    else if (action < 11) cluster.sendSnapshot(node, peer, below(node.applied + 1));
    else cluster.read(node, peer);
  }
  return cluster.events;
}

const HEADER = buildHeader({
  profile: 'whole-log',
  nodes: colocated(IDS),
  stamp: 'entry',
  complete: [...RECONSTRUCTED_KINDS, 'propose', 'applied', 'executed', 'skipped'],
});

type Cut = (
  events: readonly TraceEvent[],
  below: (count: number) => number,
) => readonly TraceEvent[];

/** Checks the run in total order and as per-node traces, each of which is cut on its own. */
function checkRun(seed: number, cut: Cut): CheckResult[] {
  const nextRandom = randomSequence(seed);
  const below = (count: number): number => randomBelow(nextRandom, count);
  const events = runOf(below);
  const nodeTraces = IDS.map((id) => {
    const ownEvents = cut(
      events.filter(({ at }) => at === id),
      below,
    );
    return buildTrace(
      { ...HEADER, order: 'per-node' },
      ownEvents.map((event, i) => ({ ...event, i })),
      id,
    );
  });
  return [
    checkTrace(buildTrace(HEADER, cut(events, below), 'log'), 'log'),
    checkNodeTraces(nodeTraces, 'log'),
  ];
}

const SEEDS = Array.from({ length: RUN_COUNT }, (_, seed) => seed);

describe('correct runs with snapshots, reads and clients', () => {
  it('conform', () => {
    for (const seed of SEEDS)
      expect([seed, ...checkRun(seed, (events) => events).map(({ verdict }) => verdict)]).toEqual([
        seed,
        'conforms',
        'conforms',
      ]);
  });

  it.each<[string, Cut]>([
    ['end', (events, below) => events.slice(0, 1 + below(events.length))],
    // A log that starts at entry 0 or 1 is taken to start at the beginning of the run.
    [
      'start',
      (events, below) => {
        const rest = events.slice(below(events.length));
        const first = rest.findIndex(
          (event) => event.kind === 'accepted' && Number(event.upto) > 1,
        );
        return first < 0 ? events : rest.slice(first);
      },
    ],
    [
      'middle',
      (events, below) => {
        const start = below(events.length);
        const lostEvents = events.slice(start, start + 1 + below(20));
        const markers = [...new Set(lostEvents.map(({ at }) => at))].map((at): TraceEvent => ({
          at,
          kind: 'lost',
        }));
        return [...events.slice(0, start), ...markers, ...events.slice(start + lostEvents.length)];
      },
    ],
  ])('have no violation if their logs lack the %s', { tags: 'long' }, (_, cut) => {
    const violations = SEEDS.flatMap((seed) =>
      checkRun(seed, cut).flatMap(({ first, trace }) =>
        first === undefined ? [] : `seed ${seed} ${trace.file}:${first.line} ${first.rule}`,
      ),
    );
    expect(violations).toEqual([]);
  });
});
