import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { runPaxcheck } from '../../../testing/cli.js';
import { temporaryFolder } from '../../../testing/temporary-folder.js';
import { writeCounterTraces } from '../../../tools/bench/counter-traces.js';

const MODEL = `import { nodeProtocol } from 'paxcheck/model';
console.log('loading');
export default ({ max = 9 }) => nodeProtocol({
  nodes: {
    clients: { names: ['c'], initial: 0, steps: { ask: () => ({ send: { to: 's', message: { type: 'add' } } }) } },
    servers: { names: ['s'], initial: 0, receive: (n) => ({ state: n + 1, send: { to: 'c', message: { type: 'sum', n: n + 1 } } }) },
  },
  properties: [{ name: 'Small', kind: 'state', holds: ({ nodes }) => nodes.servers.s <= max }],
});`;
const traceWith = (sum: number): string => `{"node":"c","to":"s","message":{"type":"add"}}
{"node":"s","from":"c","message":{"type":"add"}}
{"node":"s","to":"c","message":{"type":"sum","n":${sum}}}
`;

const cwd = temporaryFolder();
writeFileSync(join(cwd, 'model.mjs'), MODEL);
writeFileSync(join(cwd, 'good.ndjson'), traceWith(1));
writeFileSync(join(cwd, 'bad.ndjson'), traceWith(2));

const check = (args: string, input?: string) =>
  runPaxcheck(['check', '--module', 'model.mjs', ...args.split(' ')], { cwd, input });

it('locates a mismatch', () => {
  const { status, stdout } = check('good.ndjson bad.ndjson');
  expect(status).toBe(1);
  expect(stdout).toMatch(/^DEVIATES[^]*Cause: bad.ndjson:3[^]*CONFORMS/);
  expect(stdout).toContain('message.n is 2, but 1 in the model');
  expect(stdout).toContain('bad.ndjson:2  s receives');
  expect(stdout).toContain('paxcheck web --open --module model.mjs bad.ndjson');
});

it.each([
  ['junit', /<failure [^]*bad.ndjson:3/],
  ['sarif', /"startLine":3}}}\],"ruleId":"unexpected-send","level":"error"/],
  ['github', /^::error file=bad.ndjson,line=3/],
  ['html', /^<!doctype[^]*bad.ndjson:3/i],
])('fails in the format %s', (format, pattern) => {
  const { status, stdout } = check(`-f ${format} bad.ndjson`);
  expect(stdout).toMatch(pattern);
  expect(status).toBe(1);
});

it.each([
  ['-', 0, 'one causal order', traceWith(1)],
  ['--param max=0 -', 1, 'the invariant Small is violated', traceWith(1)],
  [
    '-',
    2,
    'To fix',
    `{"format":"paxos-model-trace","version":"1.0","lateStart":true}\n${traceWith(5)}`,
  ],
  ['-', 3, '-:4', `${traceWith(1)}{"node":"x","restart":true}\n`],
  ['-', 5, 'nothing was exercised', ''],
  ['--follow good.ndjson', 64, '--follow does not apply', undefined],
])('with %s exits with %i and says "%s"', (args, code, text, input) => {
  const { status, stdout, stderr } = check(args, input);
  expect(stdout + stderr).toContain(text);
  expect(status).toBe(code);
});

it.each([
  ['event', 1, 'differ only in order'],
  ['(event.message.n?.sort(), event)', 0, 'CONFORMS'],
  ['null', 5, 'convertEvent ignored 3 events'],
])('with a convertEvent that returns %s, exits with %i', (result, code, text) => {
  const model = MODEL.replace('n: n + 1', 'n: [1, 2]').replace('default', 'const model =');
  writeFileSync(
    join(cwd, 'sets.mjs'),
    `${model}\nexport const convertEvent = (event) => ${result};`,
  );
  const input = traceWith(1).replace('"n":1', '"n":[2,1]');
  const { status, stdout, stderr } = runPaxcheck(['check', '--module', 'sets.mjs', '-'], {
    cwd,
    input,
  });
  expect(stdout + stderr).toContain(text);
  expect(status).toBe(code);
});

it('still fails when shards are merged', () => {
  const input = [1, 2].map((shard) => check(`--json --shard ${shard}/2 .`).stdout).join('');
  expect(runPaxcheck(['merge', '-'], { input })).toMatchObject({
    status: 1,
    stdout: '2 traces: 1 conforms, 1 deviates\n',
    stderr: '',
  });
});

it('asks for --module', () => {
  expect(runPaxcheck(['check', 'good.ndjson'], { cwd }).stderr).toContain('add --module MODEL');
});

it("accepts the benchmark's per-node traces", () => {
  const model = fileURLToPath(new URL('../../../../docs/examples/counter.ts', import.meta.url));
  const folder = temporaryFolder();
  writeCounterTraces(folder, 2000);
  const { stdout } = runPaxcheck(['check', '--module', model, folder]);
  expect(stdout).toContain('1 trace: 1 conforms');
});
