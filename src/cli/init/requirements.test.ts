import { join } from 'node:path';
import { expect, it } from 'vitest';
import { initProject } from './init.js';
import { requirementsOf } from './requirements.js';
import { createProject } from './testing/projects.js';
import { initVectors } from './vectors.js';

it('names the oldest version for each template', async () => {
  const dir = createProject({});
  const cluster = await initProject({ dir, language: 'python', what: 'cluster' });
  expect(cluster.setup).toEqual(['The test needs Python 3.9 or later.']);
  const vectors = await initVectors({ dir, language: 'go' });
  expect(vectors.setup).toEqual(['The test needs Go 1.21 or later.']);
});

it.each([
  ['module m\r\ngo 1.9\r\n', 'logs', '1.18'],
  ['module m', 'acceptor', '1.18'],
  ['go 1.18', 'logs', undefined],
  ['go 1.20.3', 'vectors', '1.21'],
  ['go 1.21', 'cluster', undefined],
] as const)('raises an enclosing go.mod with %j for %s to %s', (text, kind, version) => {
  const folder = join(createProject({ 'go.mod': text }), 'paxos');
  const [, advice] = requirementsOf('go', kind, folder);
  expect(advice?.split('go mod edit -go ')[1]).toBe(version);
});
