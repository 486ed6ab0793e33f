/** Generates long, correct runs without concurrency, like the logs of a healthy cluster. */

import { isAhead } from './entries.js';
import {
  type LogEnd,
  type LogEvent,
  type NodeId,
  type SimulatedRun,
  type Vote,
  NODES,
} from './log.js';
import { Random } from './random.js';

/** Returns a random quorum: the leader, then one or both of the other nodes. */
function quorumWith(leader: NodeId, random: Random): NodeId[] {
  const absentNode = random.percentChance(33) ? random.pick(NODES) : undefined;
  return [leader, ...NODES.filter((node) => node !== leader && node !== absentNode)];
}

function* multiPaxosEvents(random: Random, electionChance: number): Generator<LogEvent> {
  let ballot = 0;
  let leader: NodeId = 'n1';
  for (let slot = 1; slot <= 200; slot++) {
    if (slot === 1 || random.percentChance(electionChance)) {
      ballot++;
      leader = random.pick(NODES);
      for (const at of quorumWith(leader, random))
        yield { at, kind: 'promise', ballot, from: slot, votes: [] };
    }
    const value = `v${slot}`;
    yield { at: leader, kind: 'accept', ballot, slot, value };
    for (const at of quorumWith(leader, random))
      yield { at, kind: 'accepted', ballot, slot, value };
    for (const at of NODES) yield { at, kind: 'decided', slot, value };
  }
}

function* wholeLogEvents(random: Random, electionChance: number): Generator<LogEvent> {
  const logEnds: Record<NodeId, LogEnd> = { n1: [0, 0], n2: [0, 0], n3: [0, 0] };
  let ballot = 0;
  let leader: NodeId = 'n1';
  let upto = 0;
  for (let step = 0; step < 200; step++) {
    if (step === 0 || random.percentChance(electionChance)) {
      ballot++;
      const electors = quorumWith(random.pick(NODES), random);
      leader = electors.reduce((bestNode, node) =>
        isAhead(logEnds[node], logEnds[bestNode]) ? node : bestNode,
      );
      upto = logEnds[leader][1];
      for (const at of electors)
        yield { at, kind: 'promise', ballot, to: leader, last: logEnds[at] };
      yield { at: leader, kind: 'accept', ballot, upto };
    }
    yield { at: leader, kind: 'accept', ballot, upto: ++upto };
    const voters = random.percentChance(15) ? [leader] : quorumWith(leader, random);
    for (const at of voters) {
      logEnds[at] = [ballot, upto];
      yield { at, kind: 'accepted', ballot, upto };
    }
    if (voters[1] === undefined) continue;
    yield { at: leader, kind: 'chosen', ballot, upto };
    yield { at: voters[1], kind: 'decided', upto };
  }
}

function* registerEvents(random: Random): Generator<LogEvent> {
  const votes: Record<NodeId, Vote[]> = { n1: [], n2: [], n3: [] };
  for (let ballot = 1; ballot <= 30; ballot++) {
    const leader = random.pick(NODES);
    const value = `v${ballot}`;
    for (const at of quorumWith(leader, random))
      yield { at, kind: 'promise', ballot, votes: votes[at] };
    yield { at: leader, kind: 'accept', ballot, value };
    for (const at of quorumWith(leader, random)) {
      votes[at] = [{ ballot, value }];
      yield { at, kind: 'accepted', ballot, value };
    }
    yield { at: leader, kind: 'decided', ballot, value };
  }
}

const GENERATORS = {
  multi: multiPaxosEvents,
  'whole-log': wholeLogEvents,
  register: registerEvents,
};

/**
 * Generates a run of 200 slots or entries, or 30 register ballots. Some runs keep one leader, and
 * others change it often.
 */
export function healthyRun(profile: keyof typeof GENERATORS, seed: number): SimulatedRun {
  const random = new Random(seed);
  const events = [...GENERATORS[profile](random, random.pick([0, 2, 10]))];
  return {
    profile,
    complete: profile === 'whole-log' ? [] : ['promise', 'accept', 'accepted'],
    events,
  };
}
