/** `init --vectors --module` runs in a process of its own, because loading a model redirects stdout. */

import { readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runPaxcheck } from '../../testing/cli.js';
import { packagePath } from '../terminal/shipped.js';
import { createProject } from './testing/projects.js';

const INIT = ['init', '--vectors', '--module', 'service/my model.mts', '--dir', 'service'];
const SAFE = ['--param', 'syncPromises=true'];

function createRepository() {
  const root = createProject({
    '.git/config': '',
    '.github/x': '',
    'service/go.mod': '',
    'service/my model.mts': readFileSync(packagePath('docs/examples/paxos-variant.ts'), 'utf8'),
  });
  return {
    root,
    read: (path: string) => readFileSync(join(root, path), 'utf8'),
    run: (...args: string[]) => runPaxcheck(args, { cwd: root }),
  };
}

test('writes the vectors, an adapter for the groups that send, and a CI job', () => {
  const { root, read, run } = createRepository();
  const { status, stdout } = run(...INIT, ...SAFE);
  expect(status).toBe(0);
  expect(stdout).toContain('learner: no file');
  expect(stdout).toContain('The test fails until service/paxosvectors/adapter.go calls');
  expect(stdout).toMatch(/ --module .my model\.mts. --param \S+=true\S? --out paxos-vectors\n/);
  expect(stdout).not.toContain('example');
  expect(stdout).toMatch(/docs\/guides\/choose-a-test\.md\.\n$/);
  expect(read('service/paxosvectors/adapter.go').match(/"\w+"(?=: startNode)/g)).toEqual([
    '"proposers"',
    '"acceptors"',
  ]);
  expect(read('.github/workflows/paxos-vectors.yml')).toContain('go test -v ./paxosvectors');

  run('vectors', '--module', 'service/my model.mts', ...SAFE, '--out', 'expected');
  const names = readdirSync(join(root, 'expected'));
  expect(readdirSync(join(root, 'service/paxos-vectors'))).toEqual(names);
  for (const name of names.filter((name) => name !== 'schema'))
    expect(read(`service/paxos-vectors/${name}`)).toBe(read(`expected/${name}`));

  expect(run(...INIT, ...SAFE).stdout).toContain('may be out of date');
});

test('writes nothing for an unsafe model', () => {
  const { root, run } = createRepository();
  const { status, stderr } = run(...INIT);
  expect(status).not.toBe(0);
  expect(stderr).toContain('is unsafe');
  expect(readdirSync(join(root, 'service'))).toEqual(['go.mod', 'my model.mts']);
  expect(readdirSync(join(root, '.github'))).toEqual(['x']);
});

test('does not call a stuck model unsafe', () => {
  const { root, run } = createRepository();
  writeFileSync(
    join(root, 'stuck.mjs'),
    `import { nodeProtocol } from 'paxcheck/model';
    export default nodeProtocol({
      nodes: { idlers: { names: ['n'], initial: 0, steps: { wait: () => undefined } } },
      properties: [{ name: 'Ends', kind: 'recoverable', holds: () => false }],
    });`,
  );
  const { status, stderr } = run('vectors', '--module', 'stuck.mjs', '--out', 'vectors');
  expect(stderr).toContain('stuck.mjs can get stuck');
  expect(status).toBe(1);
});
