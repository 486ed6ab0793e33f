import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { Schedule } from '../schedule/schedule.js';
import { runPaxcheck } from '../testing/cli.js';
import { temporaryFolder } from '../testing/temporary-folder.js';
import { runWithPage } from './testing/served-page.js';

const folder = temporaryFolder();

// Each node decides its own request, and exits if asked to.
writeFileSync(
  join(folder, 'node.mjs'),
  `import { createInterface } from 'node:readline';
for await (const line of createInterface({ input: process.stdin })) {
  const { id, command, node, value } = JSON.parse(line);
  if (command !== 'state') console.error('<b>' + command, node);
  if (value === 'exit') process.exit(1);
  const answer = {
    hello: { version: 1, implementation: { name: 'hasty' }, roles: ['node'], caps: { display: true, cluster: true } },
    propose: { out: [], events: [{ kind: 'decided', value }] },
    state: node === 'n1' ? { state: 'ready' } : { unsupported: true },
  }[command] ?? { ok: true };
  console.log(JSON.stringify({ id, ...answer }));
}`,
);
const BARE = JSON.stringify({
  format: 'paxcheck-schedule',
  version: 1,
  nodes: 3,
  seed: 1,
  actions: ['x', 'y', 'exit'].map((value, index) => ({
    do: 'propose',
    node: `n${index + 1}`,
    value,
  })),
});
writeFileSync(join(folder, 'bare.json'), BARE);

const drive = (options: string): string[] => [
  ...`drive --role cluster --keep-going --replay bare.json ${options} --`.split(' '),
  process.execPath,
  'node.mjs',
];

describe('the page for a failing cluster', () => {
  it('gets the same recordings of all failures from --save, --open and --format html', async () => {
    runPaxcheck(drive('--save schedule.json'), { cwd: folder });
    const { start, steps } = JSON.parse(
      readFileSync(join(folder, 'schedule-2.json'), 'utf8'),
    ) as Schedule;
    expect(start).toEqual([
      { node: 'n1', printed: ['<b>init n1'], state: 'ready' },
      { node: 'n2', printed: ['<b>init n2'] },
      { node: 'n3', printed: ['<b>init n3'] },
    ]);
    expect(steps!.map(({ printed }) => printed)).toEqual([
      ['<b>propose n1'],
      ['<b>propose n2'],
      ['<b>propose n3'],
    ]);

    const { files } = await runWithPage(['web', 'schedule.json', 'schedule-2.json'], folder);
    expect(files).toHaveLength(2);
    expect((await runWithPage(drive('--open'), folder)).files).toEqual(files);
    const html = await runWithPage(drive('--format html'), folder);
    expect(html.files).toEqual(files);
    expect(html.stdout).toContain('<pre>UNSAFE');
    expect(html.stdout).not.toContain('<b>');
  });

  it('gets a schedule that has no recording', async () => {
    expect((await runWithPage(['web', 'bare.json'], folder)).files).toHaveLength(1);
  });

  it.each([
    ['the file is not JSON', BARE.slice(0, -9)],
    ['action 3: "node" is "n9"', BARE.replace('n3', 'n9')],
    ['it is not a schedule', '{}'],
  ])('is refused if %s', async (problem, text) => {
    writeFileSync(join(folder, 'bad.json'), text);
    const { code, stderr } = await runWithPage(['web', 'bare.json', 'bad.json'], folder);
    expect([code, stderr]).toEqual([64, expect.stringContaining(`bad.json: ${problem}`)]);
  });
});
