import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';

const urlOf = (path) => new URL(path, import.meta.url).href;

it('hands over more states than the JavaScript heap could list', () => {
  const script = `
    import { spreadGroups } from ${JSON.stringify(urlOf('balance.ts'))};
    import { SearchTree } from ${JSON.stringify(urlOf('search-tree.ts'))};
    const width = 12e6;
    const tree = new SearchTree();
    tree.add(-1, -1);
    for (let step = 0; step < width; step++) tree.add(0, step);
    const [states] = spreadGroups(1, width, [10e6]);
    console.log(JSON.stringify(tree.pathsTo(states, 1).length));`;
  const loader = urlOf('../../../cli/loader/register.mjs');
  const { status, stdout } = spawnSync(
    process.execPath,
    ['--max-old-space-size=64', '--import', loader, '--input-type=module', '--eval', script],
    { encoding: 'utf8' },
  );
  // Each path has one step, and so one pair of numbers.
  expect([status, Number(stdout)]).toEqual([0, 2 * 10e6]);
});
