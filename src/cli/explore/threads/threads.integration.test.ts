import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { runPaxcheck } from '../../../testing/cli.js';
import { temporaryFolder } from '../../../testing/temporary-folder.js';

const folder = temporaryFolder();

/** Levels of 2,000 states. The main thread sleeps until a worker has loaded the model. */
const MODEL = `import { existsSync, writeFileSync } from 'node:fs';
import { isMainThread } from 'node:worker_threads';
export default ({ levels = 30, event }) => {
  const marker = 'loaded' + process.pid;
  if (!isMainThread) writeFileSync(marker, '');
  let hasSignalled = isMainThread;
  const sleep = (ms) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
  const step = (level, x) => ({ action: 'go', next: [level + 1, x % 2000] });
  return {
    initial: [0, 0],
    next(state) {
      const [level, x] = state;
      if (level === 0) return Array.from({ length: 2000 }, (_, index) => step(0, index));
      if (isMainThread && level > 2 && !existsSync(marker)) sleep(5);
      if (!isMainThread && level === 25 && event === 'modify') state[1]++;
      if (level === 25 && event === 'throw') throw new Error('slip');
      if (event === 'interrupt' && !hasSignalled) hasSignalled = process.kill(process.pid, 'SIGINT');
      return level < levels ? [step(level, x), step(level, x + 999)] : [];
    },
    properties: [{ name: 'Shallow', kind: 'state', holds: ([level, x]) => event !== 'violate' || level < 25 || x !== 77 }],
  };
};`;
writeFileSync(join(folder, 'model.mjs'), MODEL);

const explore = (args: string) =>
  runPaxcheck(`explore --module model.mjs -t 2 --json ${args}`.split(' '), {
    cwd: folder,
    timeoutMs: 60_000,
  });

describe('explore --module --threads', () => {
  it.each([
    ['--continue', { verdict: 'conforms', distinct: 60_001, depth: 31, transitions: 118_000 }],
    ['--param event=violate', { verdict: 'unsafe', violation: { length: 25 } }],
    ['--max-states 55000', { verdict: 'inconclusive', limit: 'states' }],
  ])('with %s gives %j', (args, expected) => {
    expect(JSON.parse(explore(args).stdout)).toMatchObject({ ...expected, threads: 2 });
  });

  it('is inconclusive after Ctrl-C', { tags: 'needs-signals' }, () => {
    const { stdout } = explore('--param event=interrupt --param levels=1e9');
    expect(JSON.parse(stdout)).toMatchObject({
      verdict: 'inconclusive',
      limit: 'interrupt',
      threads: 2,
    });
  });

  it.each([
    ['modify', /modified a state in place/],
    ['throw', /model\.mjs:16: .*slip/s],
  ])('refuses a model whose steps %s', (event, message) => {
    const { stdout, stderr } = explore(`--param event=${event}`);
    expect(stdout + stderr).toMatch(message);
  });
});
