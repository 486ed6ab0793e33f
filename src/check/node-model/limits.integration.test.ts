import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { runPaxcheck } from '../../testing/cli.js';
import { temporaryFolder } from '../../testing/temporary-folder.js';

/** The server keeps about 90 kB for each request. Only two such blocks fit in a page of V8's heap. */
const MODEL = `import { nodeProtocol } from 'paxcheck/model';
const keep = (rest) => ({ rest, block: Buffer.alloc(9e4, 'x').toString() });
export default nodeProtocol({
  nodes: {
    clients: { names: ['c'], initial: 0 },
    servers: { names: ['s'], initial: null, receive: (kept, n) => ({ state: n > 200 ? keep(kept) : kept, send: { to: 'c', message: n } }) },
  },
  properties: [],
});`;
const traceOf = (length: number): string =>
  Array.from(
    { length },
    (_, n) => `{"node":"s","from":"c","message":${n}}\n{"node":"s","to":"c","message":${n}}\n`,
  ).join('');

const cwd = temporaryFolder();
writeFileSync(join(cwd, 'model.mjs'), MODEL);
writeFileSync(join(cwd, 'long.ndjson'), traceOf(1200));
writeFileSync(join(cwd, 'longer.ndjson'), traceOf(4000));
writeFileSync(join(cwd, 'short.ndjson'), traceOf(100));

const check = (heapMegabytes: number, ...args: string[]) =>
  runPaxcheck(['check', '--module', 'model.mjs', ...args], {
    cwd,
    env: { NODE_OPTIONS: `--max-old-space-size=${heapMegabytes}` },
  });

it('names the heap limit, checks the next run, and passes with a larger heap', () => {
  const { status, stdout } = check(80, 'long.ndjson', 'short.ndjson');
  expect(stdout).toMatch(/^INCONCLUSIVE[^]*--max-old-space-size[^]*CONFORMS/);
  expect(status).toBe(2);
  expect(check(400, 'long.ndjson').status).toBe(0);
});

it('stops in time if the pages of the heap run out before its bytes do', () => {
  const { status, stdout } = check(256, 'longer.ndjson');
  expect(stdout).toMatch(/^INCONCLUSIVE[^]*--max-old-space-size/);
  expect(status).toBe(2);
});

it('takes no message on trust with --strict', () => {
  const { status, stdout } = check(400, '--strict', 'short.ndjson');
  expect(stdout).toContain('Record c from its start');
  expect(status).toBe(2);
});
