import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { CLI_MAIN, runPaxcheck, startPaxcheck } from '../../testing/cli.js';
import { temporaryFolder } from '../../testing/temporary-folder.js';
import { buildHeader } from '../../testing/traces.js';

const folder = temporaryFolder();

function writeFile(name: string, ...texts: string[]): string {
  writeFileSync(join(folder, name), texts.join(''));
  return name;
}

/** Makes the checker throw when it enters the value "poison" into a table, in every thread. */
const FAULT = writeFile(
  'fault.cjs',
  `const { set } = Map.prototype;
  Map.prototype.set = function (key, value) {
    if (key === '"poison"') throw new TypeError('injected failure');
    return set.call(this, key, value);
  };`,
);

/** A trace in which one node decides two values, if they differ. */
function trace(id: string, values: readonly string[], headerFields: object = {}): string {
  const header = buildHeader({
    version: '1.0',
    id,
    profile: 'multi',
    nodes: [{ id: 'n1', roles: ['leader', 'acceptor', 'learner'] }],
    complete: [],
    ...headerFields,
  });
  const events = values.map((value, i) => ({ at: 'n1', kind: 'decided', slot: 0, value, i }));
  return [header, ...events].map((line) => `${JSON.stringify(line)}\n`).join('');
}

const POISONED = trace('poisoned', ['x', 'poison']);
const UNSAFE = trace('later', ['x', 'y']);
const SHARED_FILE = writeFile('both.ndjson', POISONED, UNSAFE);
const SEPARATE_FILES = [writeFile('a.ndjson', POISONED), writeFile('b.ndjson', UNSAFE)];
const PER_NODE_FILE = writeFile(
  'nodes.ndjson',
  trace('poisoned', ['x', 'poison'], { order: 'per-node' }),
  trace('later', ['x', 'y'], { order: 'per-node' }),
);

const launchOptions = (fault = FAULT) => ({
  cwd: folder,
  env: { INIT_CWD: folder, NO_COLOR: '1' },
  nodeArgs: [`--require=./${fault}`, CLI_MAIN],
});
const paxcheck = (args: readonly string[], fault?: string) =>
  runPaxcheck(args, launchOptions(fault));

describe('an internal error', () => {
  it.each([
    [SHARED_FILE, '--threads=1'],
    [SHARED_FILE, '--threads=2'],
    [...SEPARATE_FILES, '--threads=2'],
    [PER_NODE_FILE],
  ])('names its trace, spares the next one and exits with 70: check %s %s', (...args) => {
    const { status, stdout, stderr } = paxcheck(['check', ...args]);
    expect(stderr).toContain(`${args[0]}:1: An internal error occurred. [INTERNAL_ERROR]`);
    expect(stderr).toContain('the trace "poisoned", got TypeError: injected failure');
    expect(stdout).toContain('UNSAFE  later');
    expect(stdout).toContain('1 unsafe, 1 internal error');
    expect(status).toBe(70);
  });

  it.each(['junit', 'sarif', 'github', 'html'])('appears in the %s report', (format) => {
    const { status, stdout } = paxcheck(['check', '--format', format, SHARED_FILE]);
    expect(stdout).toContain('INTERNAL_ERROR');
    expect(stdout).toContain('decision-stable');
    expect(status).toBe(70);
  });

  it('is reported by one shard, and again when the shards are merged', () => {
    const shards = ['1/2', '2/2'].map((shard) =>
      paxcheck(['check', '--json', '--shard', shard, SHARED_FILE]),
    );
    expect(shards.filter(({ status }) => status === 70)).toHaveLength(1);
    const results = writeFile('results.json', ...shards.map(({ stdout }) => stdout));
    const { status, stdout, stderr } = paxcheck(['merge', '--json', results]);
    expect(JSON.parse(stdout)).toMatchObject({
      verdicts: { unsafe: 1 },
      internalErrors: 1,
      notUnderstood: 0,
      complete: true,
    });
    expect(stderr).toContain(`internal error in ${SHARED_FILE}:1`);
    expect(status).toBe(70);
  });

  it('does not stop --follow', { tags: 'needs-signals' }, async () => {
    const child = startPaxcheck(['check', '--follow', '--json', SHARED_FILE], launchOptions());
    let stdout = '';
    child.stdout.setEncoding('utf8').on('data', (text: string) => {
      stdout += text;
      if (stdout.includes('"unsafe"') && !child.killed) child.kill('SIGINT');
    });
    expect(await once(child, 'close')).toEqual([70, null]);
    expect(stdout).toContain('INTERNAL_ERROR');
  });

  it('gives exit code 70 in another command', () => {
    expect(paxcheck(['shrink', SEPARATE_FILES[0]!]).status).toBe(70);
  });

  it('gives exit code 70 if nothing catches it', () => {
    const lateFault = writeFile(
      'late-fault.cjs',
      `process.once('beforeExit', () => { throw new Error('injected failure'); });`,
    );
    const { status, stderr } = paxcheck(['explain', '--help'], lateFault);
    expect(stderr).toContain('An internal error occurred');
    expect(status).toBe(70);
  });
});
