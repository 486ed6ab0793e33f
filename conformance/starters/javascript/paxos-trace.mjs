/** Logs what the nodes of a Paxos do, for `paxcheck check`: a file for each node, a line for each thing that it did. */
import { spawnSync } from 'node:child_process';
import { appendFileSync, existsSync, mkdirSync, mkdtempSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** The log of one node. Call it with each promise and each vote once that is saved, before it is sent. */
export function paxosTrace(folder, node, nodes) {
  const file = join(folder, `${node}.ndjson`);
  // A node that was started again goes on in its file.
  let count = existsSync(file) ? readFileSync(file, 'utf8').split('\n').length - 2 : -1;
  const write = (line) => {
    appendFileSync(file, `${JSON.stringify(line)}\n`);
    count++;
  };
  if (count < 0) {
    write({
      format: 'paxos-trace', version: '1.6', profile: 'multi',
      since: 0, // logging begins with the run; if a node ran before, give the first new slot
      id: folder, // of the run: logs of several tests can be checked together
      nodes: nodes.map((id) => ({ id, roles: ['acceptor', 'leader', 'learner'] })), // each 'acceptor' counts in majorities
      quorums: { kind: 'majority' },
      ballots: { kind: 'integer' }, // or 'pair': [counter, node]
      order: 'per-node',
      complete: ['prepare', 'promise', 'accept', 'accepted', 'applied', 'snapshot'], // without the kinds that you do not log
      durable: 'before-send',
      noop: 'no-op',
      // exceptions: [], // enable for textbook Paxos, with version 1.10
      source: { implementation: 'my-paxos' },
    });
  }
  return (event) => write({ at: node, i: count, ...event });
}

/**
 * Creates an empty folder for one test's trace, under $PAXCHECK_TRACES or in a temporary folder. A
 * repeated name gets a number.
 */
export function traceFolder(name) {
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
export function check(folder) {
  const command = process.env.PAXCHECK ?? 'npx --no paxcheck';
  const { status, stdout, stderr } = spawnSync(`${command} check --strict "${folder}"`, {
    shell: true,
    encoding: 'utf8',
  });
  if (status !== 0) throw new Error(stdout + stderr);
  process.stdout.write(stdout + stderr); // A pass names what it left untested.
}
