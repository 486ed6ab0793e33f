import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { runPaxcheck } from '../../../testing/cli.js';
import { temporaryFolder } from '../../../testing/temporary-folder.js';

const cwd = temporaryFolder();

/** Both round to 2^62. */
const [LOW, HIGH] = ['4611686018427387905', '4611686018427387906'];

/** The server answers a message `{ a, b }` with the value of `expression`. */
function check(expression: string, a: string, b: string, answer: string, imports = '') {
  writeFileSync(
    join(cwd, 'model.mjs'),
    `import { nodeProtocol } from 'paxcheck/model';
${imports}
export default nodeProtocol({ nodes: {
  clients: { names: ['c'], initial: 0, receive: () => undefined },
  servers: { names: ['s'], initial: [], receive: (_, { a, b }) => ({ state: [a], send: { to: 'c', message: [${expression}] } }) },
}, properties: [{ name: 'Short', kind: 'state', holds: ({ nodes }) => nodes.servers.s.length < 2 }] });`,
  );
  const input = `{"node":"s","from":"c","message":{"a":${a},"b":${b}}}\n{"node":"s","to":"c","message":[${answer}]}\n`;
  return runPaxcheck(['check', '--module', 'model.mjs', '-'], { cwd, input });
}

it.each([
  ['a, a === b, { [a]: 1 }', LOW, HIGH, `${LOW},false,{"${LOW}":1}`, 0],
  ['a === b', LOW, LOW, 'true', 0],
  ['a', LOW, HIGH, HIGH, 1],
  ['BigInt(a) < BigInt(b)', `"${LOW}"`, `"${HIGH}"`, 'true', 0],
])('evaluates %s exactly for %s and %s', (expression, a, b, answer, status) => {
  expect(check(expression, a, b, answer)).toMatchObject({ status });
});

it.each([
  ['a < b', 'true'],
  ['(() => { try { return a + 1; } catch { return 0; } })()', HIGH],
  ['Number.isInteger(a)', 'true'],
  ['2 ** 62 + 1', LOW],
])('refuses to evaluate %s', (expression, answer) => {
  const { status, stderr } = check(expression, LOW, HIGH, answer);
  expect(stderr).toMatch(/-:1.*NUMBER_TOO_LARGE/);
  expect(status).toBe(3);
});

it.each([
  ["{ const type = typeof a; return type === 'number'; }", 3],
  ['structuredClone(a) === a', 3],
  ['[a].includes(a)', 0],
])('inspects the imported helper %s', (body, status) => {
  writeFileSync(join(cwd, 'helpers.mjs'), "export * from './helper.cjs';");
  writeFileSync(join(cwd, 'helper.cjs'), `exports.test = (a) => ${body};`);
  const result = check('test(a)', LOW, HIGH, 'true', "import { test } from './helpers.mjs';");
  expect(result.status).toBe(status);
  expect(result.stderr.includes('NUMBER_TOO_LARGE')).toBe(status === 3);
});
