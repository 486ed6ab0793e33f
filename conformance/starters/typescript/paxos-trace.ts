/** Writes Paxos events for `paxcheck check`: one file per node, one JSON line per event. */
import { spawnSync } from 'node:child_process';
import { appendFileSync, existsSync, mkdirSync, mkdtempSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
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
      version: '1.6',
      profile: 'multi',
      since: 0, // logging begins with the run; if a node ran before, give the first new slot
      id: folder, // a run ID lets paxcheck tell tests apart
      nodes: nodes.map((id) => ({ id, roles: ['acceptor', 'leader', 'learner'] })), // every 'acceptor' counts towards majorities
      quorums: { kind: 'majority' },
      ballots: { kind: 'integer' }, // use 'pair' if ballots are [counter, node]
      order: 'per-node',
      complete: ['prepare', 'promise', 'accept', 'accepted', 'applied', 'snapshot'], // remove event kinds that you do not log
      durable: 'before-send',
      noop: 'no-op',
      // exceptions: [], // enable for textbook Paxos, with version 1.10
      source: { implementation: 'my-paxos' },
    });
  }
  return (event) => write({ at: node, i: nextIndex, ...event });
}

/**
 * Creates an empty folder for one test's trace, under $PAXCHECK_TRACES or in a temporary folder. A
 * repeated name gets a number.
 */
export function traceFolder(name: string): string {
  const sharedRoot = process.env.PAXCHECK_TRACES ?? '';
  const root = sharedRoot === '' ? mkdtempSync(join(tmpdir(), 'paxos-')) : sharedRoot;
  mkdirSync(root, { recursive: true });
  const base = join(root, name.replace(/[^\w-]/g, '_'));
  for (let number = 1; ; number++) {
    const folder = number === 1 ? base : `${base}-${number}`;
    try {
      mkdirSync(folder);
      return folder;
    } catch (error) {
      if (!existsSync(folder)) throw error;
    }
  }
}

/**
 * Throws with paxcheck's report unless the trace conforms. --strict assumes that every event was
 * logged.
 */
export function check(folder: string): void {
  const command = process.env.PAXCHECK ?? 'npx --no paxcheck';
  const { status, stdout, stderr } = spawnSync(`${command} check --strict "${folder}"`, {
    shell: true,
    encoding: 'utf8',
  });
  if (status !== 0) throw new Error(stdout + stderr);
  process.stdout.write(stdout + stderr); // A pass names what it left untested.
}
