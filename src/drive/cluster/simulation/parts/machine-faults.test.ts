import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { withDisks } from '../../../adapter/module/setup.js';
import { createTemporaryDisks } from '../../../adapter/temp-folder.js';
import { ClusterHarness } from '../../harness/harness.js';
import { CLUSTER_DEFAULTS } from '../../options/options.js';
import type { NodeHosts } from '../../run/hosts.js';
import { hostStateFileProgram } from '../../testing/state-file-program.js';
import { numberRun } from '../run-id.js';
import { simulateRun } from '../simulator.js';
import { INTERRUPTED_WRITES } from './interrupted-writes.js';

/**
 * Its nodes share one value, which no crash loses. Each operation leaves a new file unsynced.
 * It refuses every compare-and-set.
 */
function hostStore(update: 'write' | 'compare-and-set'): NodeHosts {
  const program = hostStateFileProgram([]);
  const folders = new Map<string, string>();
  let stored: unknown = null;
  return {
    ...program,
    hello: { ...program.hello, profiles: ['register'], complete: ['returned'] },
    operationTypes: new Set([update, 'read']),
    init({ node, dir }) {
      folders.set(node, dir);
      return Promise.resolve({ id: 0, ok: true });
    },
    callNode(node, input) {
      if (input.command !== 'propose') return { id: 0, out: [] };
      const { op, does, value } = input;
      if (op === '1') stored = null;
      if (does === 'write') stored = value;
      const path = `log-${String(op)}`;
      writeFileSync(join(folders.get(node)!, path), '');
      const result = does === 'read' ? { value: stored } : { applied: does === 'write' };
      return {
        id: 0,
        out: [],
        events: [{ kind: 'returned' as const, op, ...result }],
        files: [{ do: 'create', path, out: 0, events: 0 }],
      };
    },
  };
}

/** The script reads first, and restarts nodes itself only after its second update. */
async function listRequestsBeforeCrash(store: NodeHosts): Promise<Set<string>> {
  const disks = createTemporaryDisks();
  const requestsBeforeCrash = new Set<string>();
  await withDisks(disks, async () => {
    const harness = new ClusterHarness(store, disks, { ...CLUSTER_DEFAULTS, quietSteps: 0 });
    for (let index = 0; index < 100; index++) {
      let kind = '';
      const hooks = { onPlay: (name: string) => void (kind = name) };
      const run = numberRun({ kind: 'rivals', index });
      const { actions } = await simulateRun(harness, { runs: 1, sizes: [3] }, run, hooks);
      const crash = actions.findIndex((action) => action.do === 'crash');
      if (kind !== INTERRUPTED_WRITES.name || crash < 0) continue;
      const requests = actions.slice(0, crash).filter((action) => action.do === 'propose');
      requestsBeforeCrash.add(requests.map(({ does }) => does).join());
    }
  });
  return requestsBeforeCrash;
}

test("a store's blackout waits for an acknowledged write", async () => {
  const requests = await listRequestsBeforeCrash(hostStore('write'));
  expect(requests).toContain('read,write');
  expect(requests).not.toContain('read');
});

test('a refused compare-and-set does not use the blackout up', async () => {
  const requests = await listRequestsBeforeCrash(hostStore('compare-and-set'));
  expect(requests.size).toBeGreaterThan(0);
  expect(requests).not.toContain('read,compare-and-set');
});
