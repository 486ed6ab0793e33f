/** Writes Paxos events for `paxcheck check`: one file per node, one JSON line per event. */
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

export type Log = (event: { kind: string; [field: string]: unknown }) => void;

/**
 * Returns the logger of one node. Log each promise and vote after saving it and before sending it.
 */
export function paxosTrace(folder: string, node: string, nodes: readonly string[]): Log {
  const file = join(folder, `${node}.ndjson`);
  // A restarted node continues the numbering of its existing file.
  let nextIndex = existsSync(file) ? readFileSync(file, 'utf8').split('\n').length - 2 : -1;
  const write = (line: object): void => {
    appendFileSync(file, `${JSON.stringify(line)}\n`);
    nextIndex++;
  };
  if (nextIndex < 0) {
    write({
      format: 'paxos-trace',
      version: '1.0',
      profile: 'multi',
      id: folder, // a run ID lets paxcheck tell tests apart
      nodes: nodes.map((id) => ({ id, roles: ['acceptor', 'leader', 'learner'] })), // every 'acceptor' counts towards majorities
      quorums: { kind: 'majority' },
      ballots: { kind: 'integer' }, // use 'pair' if ballots are [counter, node]
      order: 'per-node',
      complete: ['prepare', 'promise', 'accept', 'accepted', 'applied', 'snapshot'], // remove event kinds that you do not log
      durable: 'before-send',
      noop: 'no-op',
      source: { implementation: 'my-paxos' },
    });
  }
  return (event) => write({ at: node, i: nextIndex, ...event });
}
