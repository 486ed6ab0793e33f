import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { bundled } from '../testing/bundled.mjs';
import { startPaxcheck } from '../testing/cli.js';
import { loadModelRuns } from '../web/playback/model-file.js';

const folder = mkdtempSync(join(tmpdir(), 'paxcheck-web-model-'));
afterAll(() => rmSync(folder, { recursive: true }));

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

// The test bundle has no page, and these tests read only what is embedded in it.
const pageFile = bundled('src/web/page.html');
mkdirSync(dirname(pageFile), { recursive: true });
writeFileSync(pageFile, '<script id="code"></script>');

/** Runs a command. If it serves the page, returns the embedded runs and stops the server. */
async function paxcheck(command: string) {
  const child = startPaxcheck(command.split(' '), {
    cwd: folder,
    // Without a PATH, --open finds no browser to start.
    env: { PATH: folder },
  });
  const output = { stdout: '', stderr: '' };
  let page: Promise<string> | undefined;
  for (const stream of ['stdout', 'stderr'] as const)
    child[stream].setEncoding('utf8').on('data', (text: string) => {
      output[stream] += text;
      const address = /http:\/\/127\.0\.0\.1:\d+\//.exec(output[stream])?.[0];
      if (address !== undefined)
        page ??= fetch(address)
          .then((response) => response.text())
          .finally(() => child.kill('SIGINT'));
    });
  const [code] = (await once(child, 'close')) as [number];
  const embedded = /id="given">(.*?)<\/script>/.exec((await page) ?? '')?.[1] ?? '[]';
  const result = loadModelRuns(
    (JSON.parse(embedded) as { name: string; base64: string }[]).map(({ name, base64 }) => ({
      name,
      bytes: Buffer.from(base64, 'base64'),
    })),
  );
  const runs = result.kind === 'model' ? result.model.runs : [];
  return { code, ...output, runs: runs.map(({ kind, property }) => `${kind} ${property}`) };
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
