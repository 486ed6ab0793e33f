import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { initProject } from './init.js';
import { createProject } from './testing/projects.js';

const workflowIn = (dir: string): string =>
  readFileSync(join(dir, '.github/workflows/paxos-cluster.yml'), 'utf8');

it.each(['python', 'go', 'rust', 'java', 'typescript', 'javascript'])(
  'adds a cluster test and its job beside the other %s templates',
  { tags: 'long' },
  async (language) => {
    const options = { dir: createProject({}), language, ci: 'github', platform: 'linux' } as const;
    await initProject({ ...options, what: 'logs' });
    await initProject({ ...options, what: 'acceptor' });
    const { written, kept, next } = await initProject({ ...options, what: 'cluster' });
    expect(kept).toEqual([]);
    for (const file of [/host\.\w+$/i, /node\.\w+$/i])
      expect(written).toContainEqual(expect.stringMatching(file));
    expect(next.at(-2)).toContain('PAXCHECK');
    const { jobs } = parse(workflowIn(options.dir));
    expect(jobs['paxos-cluster'].steps.at(-2).run).toContain(`\n${next.at(-1)!}\n`);
  },
);

it('uploads the schedule of a failed job', async () => {
  const options = { dir: createProject({}), language: 'go', what: 'cluster' } as const;
  await initProject({ ...options, ci: 'github' });
  expect(parse(workflowIn(options.dir)).jobs['paxos-cluster'].steps.at(-1)).toMatchObject({
    uses: expect.stringContaining('actions/upload-artifact@'),
    if: 'failure() || cancelled()',
    with: { path: '**/paxos-failure*.json' },
  });
  const { gitlab } = await initProject({ ...options, ci: 'gitlab' });
  expect(parse(gitlab!)['paxos-cluster'].artifacts).toEqual({
    when: 'on_failure',
    paths: ['**/paxos-failure*.json'],
  });
});

it('tells Go to show the report of a pass, also in CI', async () => {
  const dir = createProject({ 'go.mod': 'module m\n' });
  const { next } = await initProject({ dir, what: 'cluster', ci: 'github' });
  for (const commands of [next.at(-1), workflowIn(dir)]) expect(commands).toContain('go test -v ');
});

it('gives CI a recent Go, whatever go.mod says', async () => {
  const dir = createProject({ 'go.mod': 'module m\ngo 1.21\n' });
  await initProject({ dir, what: 'cluster', ci: 'github' });
  expect(workflowIn(dir)).toContain("go-version: '1.26'");
  const { gitlab } = await initProject({ dir, what: 'cluster', ci: 'gitlab' });
  expect(gitlab).toContain('image: golang:1.26\n');
});

it('adds no second top-level package to a Python package', async () => {
  const dir = createProject({ 'pyproject.toml': '', 'kvlog/__init__.py': '' });
  const { next } = await initProject({ dir, what: 'cluster', platform: 'linux' });
  expect(existsSync(join(dir, 'paxos-cluster/paxos_host.py'))).toBe(true);
  expect(next.at(-1)).toBe('python3 -m pytest paxos-cluster');
});
