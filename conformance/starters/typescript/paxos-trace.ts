/** Logs what the nodes of a Paxos do, for `paxcheck check`: a file for each node, a line for each thing that it did. */
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

export type Log = (event: { kind: string; [field: string]: unknown }) => void;

/** The log of one node. Call it with each promise and each vote once that is saved, before it is sent. */
export function paxosTrace(folder: string, node: string, nodes: readonly string[]): Log {
  const file = join(folder, `${node}.ndjson`);
  // A node that was started again goes on in its file.
  let count = existsSync(file) ? readFileSync(file, 'utf8').split('\n').length - 2 : -1;
  const write = (line: object): void => {
    appendFileSync(file, `${JSON.stringify(line)}\n`);
    count++;
  };
  if (count < 0) {
    write({
      format: 'paxos-trace',
      version: '1.0',
      profile: 'multi',
      id: folder, // of the run: logs of several tests can be checked together
      nodes: nodes.map((id) => ({ id, roles: ['acceptor', 'leader', 'learner'] })), // each 'acceptor' counts in majorities
      quorums: { kind: 'majority' },
      ballots: { kind: 'integer' }, // or 'pair': [counter, node]
      order: 'per-node',
      complete: ['prepare', 'promise', 'accept', 'accepted', 'applied', 'snapshot'], // without the kinds that you do not log
      durable: 'before-send',
      noop: 'no-op',
      source: { implementation: 'my-paxos' },
    });
  }
  return (event) => write({ at: node, i: count, ...event });
}
