// A user who tunes a timeout keeps the regression tests. Each stored schedule of a planted bug is
// replayed on a copy of its program with other timeouts, while ticks and heartbeats stay as they are.

import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { describe, expect, test } from 'vitest';
import { runPaxcheck } from '../../../src/testing/cli.js';
import { sampleSize } from '../../../src/testing/sample.js';
import { temporaryFolder } from '../../../src/testing/temporary-folder.js';
import { type AnyProgramName, canDrive } from './drive-program.js';
import { MACHINE_REPORTS, PLANTED_BUGS, placeProgram } from './planted-bugs.js';

/** A file of each program, and its timeouts. The programs with ticks come first. */
const TIMEOUTS: [name: AnyProgramName, file: string, timeouts: RegExp][] = [
  ['py_store', 'python/subjects/py-store/server.py', /[36] \* TICK|(?<=timeout=)RETRY/g],
  ['go_store', 'paxos.go', /time\.Second/g],
  ['py_udp', 'python/subjects/py-udp/proposer.py', /1\.0|random\.uniform\(.*?\)/g],
  ['py_http', 'python/subjects/py-http/node.py', /(?<=timeout=)1|random\.uniform\(.*?\)/g],
  ['py_asyncio', 'python/subjects/py-asyncio/replica.py', /0\.3|random\.uniform\(.*?\)/g],
  ['py_machine', 'python/subjects/py-machine/node.py', /(?<=SECONDS = )1|random\.random\(\)/g],
  ['go_rpc', 'paxos/paxos.go', /time\.(Millis|S)econd/g],
  ['go_retries', 'main.go', /time\.Second/g],
  ['go_machine', 'network.go', /time\.Second/g],
  ['java_objects', 'java/subjects/java-objects/Member.java', /(?<=MILLIS = )2000/g],
  ['java_rmi', 'java/subjects/java-rmi/Replica.java', /(?<=nextInt\(100, )1000/g],
  ['java_machine', 'java/subjects/java-machine/LogNode.java', /\b1000\b/g],
  ['node_machine', 'node/subjects/node-machine/node.mjs', /\b1000\b/g],
];

/** Returns the adapter of a copy in the folder, whose timeouts are so many tenths of the original's. */
function placeScaled(
  [name, file, timeouts]: (typeof TIMEOUTS)[number],
  tenths: number,
  folder: string,
): string {
  let adapter = placeProgram(name, folder);
  if (!adapter.startsWith(folder)) {
    const language = file.split('/')[0]!;
    cpSync(join(import.meta.dirname, language), join(folder, language), { recursive: true });
    adapter = join(folder, relative(import.meta.dirname, adapter));
  }
  const source = readFileSync(join(folder, file), 'utf8');
  expect(source).toMatch(timeouts);
  writeFileSync(join(folder, file), source.replaceAll(timeouts, `($& * ${tenths} / 10)`));
  return adapter;
}

const bugsOf = (name: AnyProgramName): readonly string[] =>
  name in PLANTED_BUGS
    ? PLANTED_BUGS[name as keyof typeof PLANTED_BUGS]
    : Object.keys(MACHINE_REPORTS);

const PROGRAMS = TIMEOUTS.slice(0, sampleSize(2, TIMEOUTS.length)).filter(([name]) =>
  canDrive(name),
);

describe.each([7, 15])('with timeouts of %i tenths', { timeout: 1_800_000 }, (tenths) => {
  test('nine in ten schedules still fail, and each passes without its bug', () => {
    const outcomes = PROGRAMS.flatMap((program) => {
      const [[name], folder] = [program, temporaryFolder()];
      const adapter = placeScaled(program, tenths, folder);
      // Node's adapter names its program from its own folder.
      const cwd = name === 'node_machine' ? dirname(adapter) : folder;
      return bugsOf(name).map((bug) => {
        const schedule = join(import.meta.dirname, `../schedules/${name}/${bug}.json`);
        const replay = (BUG: string) =>
          runPaxcheck(['drive', '--program', adapter, '--strict', '--replay', schedule], {
            cwd,
            env: { BUG },
          });
        return { name, bug, faulty: replay(bug).stdout.split(' ')[0], fixed: replay('').status };
      });
    });
    expect(outcomes.filter(({ fixed }) => fixed !== 0)).toEqual([]);
    const missed = outcomes.filter(({ faulty }) => faulty !== 'UNSAFE' && faulty !== 'FAILED');
    expect(missed.length, JSON.stringify(missed)).toBeLessThanOrEqual(outcomes.length / 10);
  });
});
