// Whose error the Node layer reports, and its advice on old state.

import { describe, expect, test } from 'vitest';
import { type Case, LoneNode, RUN_MAIN, canRunNode } from './lone-node.js';

const BROKEN = '\nexport const vote = () => null.vote;';
const GET_VOTE = "const { vote } = await node.run('main.mjs');";

async function startAndRequest(node: LoneNode): Promise<void> {
  await node.start();
  await node.request('x');
}

describe.runIf(canRunNode)('the Node layer', () => {
  test.each([
    'null.vote;',
    'node.onRequest = () => null.vote;',
    'node.onStep = () => null.vote;',
    'node.onPrint = () => null.vote;',
  ])('blames the adapter for %s', async (code) => {
    const node = new LoneNode({
      main: "print('up'); process.on('uncaughtException', () => {});",
      start: RUN_MAIN + code,
    });
    await expect(startAndRequest(node)).rejects.toThrow(/an error: TypeError[^]*adapter\.mjs:4/);
  });

  test('blames the adapter for `nodeOf`, even if the program catches the error', async () => {
    const adapter = `import { serveProgram } from 'paxcheck/program';
      serveProgram({ nodeOf: () => null.vote, start: (node) => node.run('main.mjs', [8000]) });`;
    const main =
      'process.on("uncaughtException", () => {}); await attempt(() => fetch(`http://${host}:${port}`));';
    await expect(new LoneNode({ main, files: { 'adapter.mjs': adapter } }).start()).rejects.toThrow(
      /an error: TypeError[^]*adapter\.mjs:2/,
    );
  });

  test.each<[string, Case]>([
    ['`onStep` calls', { main: BROKEN, start: `${GET_VOTE} node.onStep = vote;` }],
    ['`start` calls', { main: BROKEN, start: `${GET_VOTE} vote();` }],
    [
      'the adapter imports',
      {
        main: '\nnull.vote;',
        files: {
          'adapter.mjs': "import { serveProgram } from 'paxcheck/program'; import './main.mjs';",
        },
      },
    ],
  ])('blames the program for its code that %s', async (_, each) => {
    const node = new LoneNode(each);
    await node.start();
    expect(node.uncaught.take()).toEqual([expect.stringMatching(/^TypeError.*\n.*main\.mjs:2/)]);
  });

  test("advises a call that hides the other nodes' old state too", async () => {
    const files = { 'data/n1.json': '1', 'data/n12.json': '1', 'data/nodes.json': '3' };
    const main = `const file = 'data/n1.json';
      if (fs.existsSync(file)) fs.writeFileSync(file, fs.readFileSync(file));
      print(fs.readdirSync('data').join());`;
    const error: unknown = await new LoneNode({ files, main }).start().catch(String);
    const advice = /`(node\.hide.*?)`/.exec(String(error))![1]!;
    const advised = new LoneNode({ files, main, start: `${advice}; ${RUN_MAIN}` });
    expect(await advised.start()).toEqual(['nodes.json']);
  });
});
