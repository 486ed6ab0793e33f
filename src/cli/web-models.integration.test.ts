import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { temporaryFolder } from '../testing/temporary-folder.js';
import { loadModelRuns } from '../web/playback/model-file.js';
import { runWithPage } from './testing/served-page.js';

const folder = temporaryFolder();

writeFileSync(
  join(folder, 'nodes.mjs'),
  `import { nodeProtocol } from 'paxcheck/model';
export default ({ max = 9 }) => nodeProtocol({
  nodes: { all: { names: ['n'], initial: 0, steps: { add: (n) => (n < 2 ? { state: n + 1 } : undefined) } } },
  properties: [
    { name: 'Small', kind: 'state', holds: ({ nodes }) => nodes.all.n <= max },
    { name: 'CanAdd', kind: 'possibility', holds: ({ nodes }) => nodes.all.n === 1 },
  ],
});`,
);
writeFileSync(
  join(folder, 'plain.mjs'),
  `export default { initial: { n: 0 }, next: () => [], properties: [{ name: 'No', kind: 'state', holds: () => false }] };`,
);

async function paxcheck(command: string) {
  const { files, ...output } = await runWithPage(command.split(' '), folder);
  const result = loadModelRuns(files);
  const runs = result.kind === 'model' ? result.model.runs : [];
  return { ...output, runs: runs.map(({ kind, property }) => `${kind} ${property}`) };
}

describe("the teaching page for a user's model", () => {
  it('explore --open serves the counterexample, or else a witness', async () => {
    const unsafe = await paxcheck('explore --module nodes.mjs --param max=1 --open');
    expect(unsafe).toMatchObject({ code: 1, runs: ['Counterexample Small', 'Witness CanAdd'] });
    expect(unsafe.stdout).toMatch(/View: +paxcheck explore .*--module nodes.mjs --open\n/);
    const safe = await paxcheck('explore --module nodes.mjs --open');
    expect(safe).toMatchObject({ code: 0, runs: ['Witness CanAdd'] });
  });

  it('web serves a saved counterexample, and rejects a truncated one', async () => {
    const { stdout } = await paxcheck('explore --module nodes.mjs --param max=1 --json');
    writeFileSync(join(folder, 'saved.json'), stdout);
    expect(await paxcheck('web saved.json')).toMatchObject({ runs: ['Counterexample Small'] });
    writeFileSync(join(folder, 'cut.json'), stdout.slice(0, -9));
    const { code, stderr } = await paxcheck('web cut.json');
    expect([code, stderr]).toEqual([64, expect.stringContaining('cut.json: it is not valid JSON')]);
  });

  it('says that the page needs a node model', async () => {
    const { code, stderr } = await paxcheck('explore --module plain.mjs --open');
    expect([code, stderr]).toEqual([64, expect.stringContaining('the page needs a node model')]);
  });
});
