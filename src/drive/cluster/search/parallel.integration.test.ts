import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { describe, expect, it } from 'vitest';
import { tempVariableName } from '../../../base/shell.js';
import { bundled } from '../../../testing/bundled.mjs';
import { runPaxcheck, startPaxcheck } from '../../../testing/cli.js';
import { temporaryFolder } from '../../../testing/temporary-folder.js';
import type { ClusterReport } from '../report/report.js';

const folder = temporaryFolder();

const urlOf = (file: string): string => JSON.stringify(pathToFileURL(bundled(file)).href);

/** A correct node, unless FAULT names one of the faults below. */
const MODULE = `
import { isMainThread } from 'node:worker_threads';
import * as correct from ${urlOf('conformance/subjects/node.js')};
export const { capabilities, complete } = correct;
const { FAULT = '' } = process.env;
if (FAULT === 'worker-load' && !isMainThread) throw new Error('main thread only');
let hasSpoken = isMainThread;
export function createNode(init) {
  if (!hasSpoken) console.log('a worker runs');
  hasSpoken = true;
  if (FAULT === 'worker-run' && !isMainThread) process.chdir('.');
  const isFaulty =
    (FAULT === 'five-nodes' && init.nodes.length === 5) ||
    (FAULT.startsWith('worker-decision') && !isMainThread);
  const decide = () => ({ events: [{ kind: 'decided', value: 'never proposed' }] });
  if (isFaulty) return { propose: decide, deliver: decide };
  const node = correct.createNode(init);
  // Nobody has prepared ballot 0. Runs with five nodes still pass on the main thread.
  if (FAULT.endsWith('deviation') && init.nodes.length === 3)
    node.start = () => ({ events: [{ kind: 'promise', ballot: 0, votes: [] }] });
  return node;
}`;
writeFileSync(join(folder, 'node.mjs'), MODULE);
writeFileSync(join(folder, 'node.mts'), `${MODULE}\nenum NeedsLoader { Yes }`);

/** It answers as a program's layer does, and has an error at a request before it has joined. */
const JOINING_MODULE = `
import * as correct from ${urlOf('conformance/subjects/node.js')};
export const capabilities = { ...correct.capabilities, state: false, sockets: true };
const joined = new Set();
export function createNode(init) {
  const node = correct.createNode(init);
  return {
    start: () => ({ out: init.nodes.map((to) => ({ to, message: { kind: 'hello' } })) }),
    propose: (value) => (joined.has(init.dir) ? node.propose(value) : { uncaught: 'too early' }),
    deliver: (message, from) =>
      message.kind === 'hello' ? void joined.add(init.dir) : node.deliver(message, from),
    fire: (timer) => node.fire(timer),
  };
}`;
writeFileSync(join(folder, 'joining.mjs'), JOINING_MODULE);

const DRIVE = 'drive --role cluster --json --max-schedules 3 --actions 80';

const paxcheck = (line: string, fault = '') =>
  runPaxcheck(line.split(' '), { cwd: folder, env: { FAULT: fault } });
const drive = (options: string, fault = '') =>
  paxcheck(`${DRIVE} --random-runs 24 --module node.mjs ${options}`, fault);
const reportOf = ({ stdout }: { stdout: string }) => JSON.parse(stdout) as ClusterReport;

const singleThreaded = drive('--threads 1');

describe('drive --threads', () => {
  it.each([
    ['', 0],
    ['five-nodes', 1],
  ])('gives the report of one thread (fault: "%s")', (fault, status) => {
    const expected = fault === '' ? singleThreaded : drive('--threads 1', fault);
    const actual = drive('--threads 3', fault);
    expect([expected.status, actual.status]).toEqual([status, status]);
    expect(actual.stdout).toBe(expected.stdout);
    expect(actual.stderr).toContain('a worker runs');
  });

  it("reports an error that a worker's run has without a calm start", () => {
    const [expected, actual] = [1, 3].map((threads) =>
      paxcheck(`${DRIVE} --random-runs 24 --module joining.mjs --threads ${threads}`),
    );
    expect(reportOf(actual!).findings).toMatchObject([{ got: 'too early', calmMs: 0 }]);
    expect(actual!.stdout).toBe(expected!.stdout);
  });

  it.each(['worker-load', 'worker-run'])('falls back to the main thread (%s)', (fault) => {
    expect(drive('--threads 2', fault).stdout).toBe(singleThreaded.stdout);
  });

  it('does not pass if a run fails only in a worker', () => {
    const { verdict, summary } = reportOf(drive('--threads 2', 'worker-decision'));
    expect(verdict).toBe('inconclusive');
    expect(summary).toContain('run with id 0 failed in a worker thread');
  });

  it('does not let a deviation hide a run that fails only in a worker', () => {
    expect(
      reportOf(drive('--threads 2 --crashes 0', 'worker-decision-and-deviation')),
    ).toMatchObject({
      verdict: 'inconclusive',
      summary: expect.stringContaining('failed in a worker thread'),
      findings: [{ verdict: 'deviates' }],
    });
  });

  it('starts no worker for two runs', () => {
    expect(paxcheck(`${DRIVE} --random-runs 2 --module node.mjs`).stderr).toBe('');
  });

  it('loads a TypeScript module in workers', () => {
    const { stderr } = paxcheck(`${DRIVE} --random-runs 2 --threads 2 --module node.mts`);
    expect(stderr).toContain('a worker runs');
  });

  it('is available in the library, for a module URL', () => {
    writeFileSync(
      join(folder, 'library.mjs'),
      `import { driveCluster } from ${urlOf('src/drive.js')};
      const options = { runs: 24, schedules: 3, actions: 80, threads: 2 };
      console.error(JSON.stringify(await driveCluster(new URL('node.mjs', import.meta.url), options)));`,
    );
    const { stdout, stderr } = spawnSync(process.execPath, ['library.mjs'], {
      cwd: folder,
      encoding: 'utf8',
      env: { ...process.env, FAULT: '' },
    });
    expect(stdout).toContain('a worker runs');
    expect(stderr).toBe(singleThreaded.stdout);
  });

  it('ends on Ctrl-C and leaves no folder behind', { tags: 'needs-signals' }, async () => {
    const temporaryFolder = join(folder, 'temporary');
    mkdirSync(temporaryFolder);
    const child = startPaxcheck(
      `${DRIVE} --random-runs 1000000 --threads 2 --module node.mjs`.split(' '),
      { cwd: folder, env: { [tempVariableName()]: temporaryFolder } },
    );
    await once(child.stderr, 'data');
    child.kill('SIGINT');
    expect(await once(child, 'exit')).toEqual([null, 'SIGINT']);
    await expect.poll(() => readdirSync(temporaryFolder), { timeout: 20_000 }).toEqual([]);
  });
});

describe('drive --shard and merge', () => {
  mkdirSync(join(folder, 'results'));
  const save = (file: string, options: string, fault = ''): ClusterReport => {
    const result = drive(options, fault);
    writeFileSync(join(folder, file), result.stdout);
    return reportOf(result);
  };
  const shards = [1, 2].map((number) => save(`results/${number}.json`, `--shard ${number}/2`));

  it('divides the simulated runs, and searches systematically once', () => {
    expect(shards.map(({ bounds }) => bounds.random?.runs)).toEqual([12, 12]);
    expect(shards.map(({ bounds }) => bounds.systematic !== null)).toEqual([true, false]);
    const { status, stdout } = paxcheck('merge --json results');
    expect(status).toBe(0);
    // Only simulated runs have five nodes.
    const { 5: largeRuns } = reportOf(singleThreaded).reached.runsByClusterSize;
    expect(JSON.parse(stdout)).toMatchObject({
      reached: { simulatedRuns: 24, runsByClusterSize: { 5: largeRuns } },
    });
  });

  it('does not pass with a crashed job', () => {
    writeFileSync(join(folder, 'cut.json'), '{"format":"paxcheck-drive","vers');
    const { status, stderr } = paxcheck('merge results/1.json cut.json');
    expect(status).toBe(2);
    expect(stderr).toContain('cut.json ends in the middle of a line');
    expect(stderr).toContain('no result for shard 2/2');
  });

  it('notices another seed and a changed module', () => {
    save('other.json', '--shard 2/2 --seed 7 --module node.mts');
    const { status, stderr } = paxcheck('merge results/1.json other.json');
    expect(status).toBe(2);
    expect(stderr).toContain('option seed is 7 in other.json, but 1 in results/1.json');
    expect(stderr).toContain('hash of the adapter is');
  });

  it('reports an unsafe shard', () => {
    save('unsafe.json', '--shard 1/1', 'five-nodes');
    const { status, stdout } = paxcheck('merge unsafe.json');
    expect([status, stdout.slice(0, 6)]).toEqual([1, 'UNSAFE']);
  });
});
