import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { initProject } from './init.js';
import { STARTER_KINDS, type StarterKind } from './languages.js';
import { createProject } from './testing/projects.js';

it('gives each template of one project its own workflow', async () => {
  const dir = createProject({});
  for (const what of STARTER_KINDS) await initProject({ dir, what, language: 'go', ci: 'github' });
  expect(readdirSync(join(dir, '.github/workflows'))).toHaveLength(STARTER_KINDS.length);
});

it('builds a Rust acceptor where it looks for it, also in a workspace', async () => {
  const dir = createProject({});
  const { gitlab } = await initProject({ dir, what: 'acceptor', language: 'rust', ci: 'gitlab' });
  expect(gitlab).toMatch(/--target-dir target\n.* -- target\//);
});

it('runs on a machine for which GitHub has the oldest Python that the templates support', async () => {
  const dir = createProject({ '.python-version': '3.9\n' });
  await initProject({ dir, what: 'logs', language: 'python', ci: 'github' });
  const workflow = readFileSync(join(dir, '.github/workflows/paxcheck.yml'), 'utf8');
  expect(workflow).toContain('runs-on: ubuntu-24.04');
});

describe('the job of a TypeScript project', () => {
  async function init(what: StarterKind, scripts: object = {}) {
    const dir = createProject({
      'package.json': JSON.stringify({ scripts, devDependencies: { typescript: '5' } }),
      'tsconfig.json': '{}',
      'test/own.test.ts': '',
    });
    return { dir, ...(await initProject({ dir, what, ci: 'gitlab' })) };
  }

  it('loads the acceptor as the printed command does', async () => {
    const { gitlab, next } = await init('acceptor');
    for (const text of [gitlab, next.at(-1)])
      expect(text).toMatch(/node --import \S+register\.mjs\S? paxcheck\/acceptor\.mts/);
  });

  it('installs a missing Vitest before paxcheck', async () => {
    expect((await init('logs')).gitlab).toMatch(/--save-dev vitest\n.*--no-save/);
  });

  it.each([
    [{ build: 'tsup' }, /npm run build\n.*node --test/],
    [{}, /npx tsc\n.*node --test/],
  ])('compiles the nodes before the cluster test, with the scripts %j', async (scripts, job) => {
    expect((await init('cluster', scripts)).gitlab).toMatch(job);
  });

  it("runs the sample itself, out of the reach of the project's other test runner", async () => {
    const { dir, gitlab } = await init('logs', { test: 'mocha' });
    expect(gitlab).toMatch(/vitest run paxos-trace\.spec\.ts.*\n.*npm test/);
    expect(readdirSync(join(dir, 'test'))).toEqual(['own.test.ts', 'paxos-trace.ts']);
    expect(readFileSync(join(dir, 'paxos-trace.spec.ts'), 'utf8')).toContain(
      "'./test/paxos-trace.js'",
    );
  });
});
