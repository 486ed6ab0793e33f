import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';

const urlOf = (path: string) => new URL(path, import.meta.url).href;

/** Runs a module that prints JSON, in a process with a heap of this size. */
function runWithHeap(megabytes: number, script: string): unknown {
  const loader = urlOf('../../cli/loader/register.mjs');
  const { status, stdout, stderr } = spawnSync(
    process.execPath,
    [`--max-old-space-size=${megabytes}`, '--import', loader, '--input-type=module', '-e', script],
    { encoding: 'utf8' },
  );
  expect(status, stderr).toBe(0);
  return JSON.parse(stdout);
}

it.each([
  { garbagePercent: 4, isFull: true },
  { garbagePercent: 30, isFull: false },
])(
  'a heap that reaches its limit with $garbagePercent% of garbage is full: $isFull',
  ({ garbagePercent, isFull }) => {
    const script = `
      import { heapFill, nodeHeap } from ${JSON.stringify(urlOf('heap.nodejs.ts'))};
      const blocks = [];
      while (heapFill(0.75) < 1.02) blocks.push(Array(50_000).fill(0));
      blocks.length -= Math.floor((blocks.length * ${garbagePercent}) / 100);
      console.log(JSON.stringify({ isFull: nodeHeap.isNearlyFull(), blocks: blocks.length }));`;
    expect(runWithHeap(256, script)).toMatchObject({ isFull });
  },
);

it('hands another thread more states than the heap could list', () => {
  const script = `
    import { spreadGroups } from ${JSON.stringify(urlOf('shares/balance.ts'))};
    import { SearchTree } from ${JSON.stringify(urlOf('shares/search-tree.ts'))};
    const width = 12e6;
    const tree = new SearchTree();
    tree.add(-1, -1);
    for (let step = 0; step < width; step++) tree.add(0, step);
    const [states] = spreadGroups(1, width, [10e6]);
    console.log(JSON.stringify(tree.pathsTo(states, 1).length));`;
  // Each path has one step, and so one pair of numbers.
  expect(runWithHeap(64, script)).toBe(2 * 10e6);
});
