import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { resultOf, startPaxcheck } from '../../testing/cli.js';
import { temporaryFolder } from '../../testing/temporary-folder.js';

const folder = temporaryFolder();

/** Three counters of 0 to 9 have 1,000 states, in 220 classes. */
const COUNTERS = `import { nodeProtocol } from 'paxcheck/model';
export default ({ symmetric = false, idle }) => nodeProtocol({
  nodes: { counters: { names: ['a', 'b', 'c'], symmetric, initial: { isUsed: false, count: 0 }, steps: {
    add: ({ count }, { self }) => count < 9 && self !== idle ? { state: { isUsed: true, count: count + 1 } } : [],
  } } },
  properties: [{ name: 'Any', kind: 'state', holds: () => true }],
});`;

/** The worker is stuck once it quits. A clock that is up makes the search for a recovery endless. */
const QUITTER = `import { nodeProtocol } from 'paxcheck/model';
export default ({ down }) => nodeProtocol({
  nodes: {
    workers: { names: ['w'], initial: 'ready', steps: { quit: () => ({ state: 'gone' }) } },
    clocks: { names: ['c1', 'c2'], initial: 0, steps: { tick: (time) => ({ state: time + 1 }) } },
  },
  properties: [{ name: 'Works', kind: 'recoverable', down: { clocks: down }, holds: (s) => s.nodes.workers.w === 'ready' }],
});`;
writeFileSync(join(folder, 'counters.mjs'), COUNTERS);
writeFileSync(join(folder, 'quitter.mjs'), QUITTER);

async function explore(args: string): Promise<string> {
  const { stdout } = await resultOf(
    startPaxcheck(`explore --module ${args}`.split(' '), { cwd: folder }),
  );
  return stdout.replace(/\s+/g, ' ');
}

it('names a symmetry that brings the model within the limit, and the widest field', async () => {
  const report = await explore('counters.mjs --max-states 500');
  expect(report).toContain('"symmetric: true" on the group counters');
  expect(report).toContain('the field counters.count (at least 10)');
  expect(await explore('counters.mjs --max-states 500 --param symmetric=true')).toMatch(
    /^CONFORMS.* 220 states/,
  );
});

it.each(['idle=b', 'symmetric=true'])('suggests no symmetry with %s', async (param) => {
  const report = await explore(`counters.mjs --max-states 50 --param ${param}`);
  expect(report).toMatch(/^INCONCLUSIVE/);
  expect(report).not.toContain('on the group');
});

it('proves a state stuck with the most nodes down, and claims nothing about fewer', async () => {
  const report = await explore('quitter.mjs --param down=2 --max-states 1000');
  expect(report).toMatch(/^STUCK.*while c1 and c2 stay down.*may be stuck with fewer/);
});

it.each([1, 2])(
  'shows the state that a limit leaves unresolved, with %i threads',
  async (threads) => {
    const args = `quitter.mjs --param down=1 --max-states 1000 --threads ${threads}`;
    const report = await explore(args);
    expect(report).toMatch(
      /^INCONCLUSIVE.*while c1 stays down.*1\. w takes step quit.*w = "gone".*Next: Give Works a lower "spare"/,
    );
    expect(JSON.parse(await explore(`${args} --json`))).toMatchObject({
      invariants: [{ holds: null, unresolved: { down: ['c1'], actions: [{ name: 'quit' }] } }],
    });
  },
);
