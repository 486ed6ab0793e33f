/** Writes per-node traces for docs/examples/counter.ts, with ever higher ballots and lost messages. */

import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import { randomBelow, randomSequence, shuffled } from '../../base/random.js';

const ACCEPTORS = ['a1', 'a2', 'a3'];
const QUORUM = 2;
const BALLOTS_PER_WRITE = 1000;

export function writeCounterTraces(folder: string, events: number): void {
  const random = randomSequence(1);
  const votes = new Map(ACCEPTORS.map((name) => [name, { ballot: 0, total: 0 }]));
  const pendingText = new Map<string, string>();
  let eventCount = 0;
  const log = (node: string, event: object): void => {
    pendingText.set(node, `${pendingText.get(node) ?? ''}${JSON.stringify(event)}\n`);
    eventCount++;
  };
  const runPhase = (proposer: string, request: object, replyOf: (name: string) => object): void => {
    for (const to of shuffled(random, ACCEPTORS)) log(proposer, { to, message: request });
    const reached = shuffled(random, ACCEPTORS).slice(randomBelow(random, 2));
    for (const [index, acceptor] of reached.entries()) {
      const message = replyOf(acceptor);
      log(acceptor, { from: proposer, message: request });
      log(acceptor, { to: proposer, message });
      if (index < QUORUM) log(proposer, { from: acceptor, message });
    }
  };

  for (let ballot = 1, total = 0; eventCount < events; ballot++) {
    const proposer = ballot % 2 === 1 ? 'p1' : 'p2';
    total += 1 + randomBelow(random, 100);
    const vote = { ballot, total };
    runPhase(proposer, { type: 'prepare', ballot, vote: null }, (name) => ({
      type: 'promise',
      ballot,
      vote: votes.get(name),
    }));
    runPhase(proposer, { type: 'accept', ballot, vote }, (name) => {
      votes.set(name, vote);
      return { type: 'accepted', ballot, vote: null };
    });
    if (randomBelow(random, 10) === 0) log(proposer, { restart: true });
    if (ballot % BALLOTS_PER_WRITE === 0 || eventCount >= events) {
      for (const [node, text] of pendingText) appendFileSync(join(folder, `${node}.ndjson`), text);
      pendingText.clear();
    }
  }
}
