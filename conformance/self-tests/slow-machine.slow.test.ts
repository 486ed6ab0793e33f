// A slow machine may delay a verdict or make it inconclusive, but never turns a failure into a pass.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { expect, test } from 'vitest';
import { CLI_MAIN, runPaxcheck } from '../../src/testing/cli.js';
import { temporaryFolder } from '../../src/testing/temporary-folder.js';
import { writeFiles } from './programs/lone-program.js';

const pathOf = (file: string): string => fileURLToPath(new URL(`../../${file}`, import.meta.url));

const withBug = (file: string, correct: string, faulty: string): string =>
  readFileSync(pathOf(`conformance/adapters/javascript/${file}`), 'utf8').replace(correct, faulty);

const FILES = {
  // To paxcheck, the machine then seems twenty times as slow.
  'fast-clock.mjs': `
    const now = performance.now.bind(performance);
    performance.now = () => 20 * now();`,
  'leader.mjs': withBug('leader.mjs', 'votes[0].value', 'votes.at(-1).value'),
  'learner.mjs': withBug('learner.mjs', 'voters.size * 2 > acceptors', 'voters.size > 0'),
  // Each node decides in slots of its own, until the bug appears beyond the minimum of runs.
  'late-bug.mjs': `
    let starts = 0;
    export function createDecider(index) {
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, index === 0 ? 5 : 0);
      if (index === 0) starts++;
      let slot = starts < 1200 ? index : 0;
      return (value) => ({ kind: 'decided', slot: (slot += 3), value });
    }`,
  'module.mjs': `
    import { createDecider } from './late-bug.mjs';
    export const profiles = ['multi'];
    export function createNode({ node, nodes }) {
      const decide = createDecider(nodes.indexOf(node));
      return { propose: (value) => ({ events: [decide(value)] }), deliver() {} };
    }`,
  'command.mjs': `
    import { serve } from '${pathToFileURL(pathOf('conformance/starters/cluster/javascript/paxos-cluster/host.mjs')).href}';
    import { createDecider } from './late-bug.mjs';
    serve({ name: 'command', profiles: ['multi'], complete: [], caps: { crash: false } }, (host) => {
      const decide = createDecider(host.nodes.indexOf(host.id));
      return { onRequest: ({ value }) => host.report.event('decided', decide(value)) };
    });`,
  // No state outlives a program's start, so its bug is rare instead of late.
  'program.mjs': `
    import { serveProgram } from 'paxcheck/program';
    serveProgram({
      name: 'program',
      profiles: ['multi'],
      nodeOf: (_, port) => port,
      start(node) {
        for (let work = 0; work < 5e6; work++);
        let slot = Math.random() < 0.002 ? (node.index + 1) % 3 : node.index;
        node.onRequest = (value) => node.decided(value, (slot += 3));
      },
    });`,
};

const CLUSTER = ['--nodes', '3', '--threads', '1', '--actions', '10', '--shrink-runs', '0'];
const MAELSTROM_NODE = pathOf('conformance/adapters/maelstrom/caspaxos.mjs');
const { execPath: node } = process;

test.each([
  ['an acceptor', ['--module', pathOf('docs/examples/unsafe-acceptor.mjs')]],
  ['a leader', ['--role', 'leader', '--', node, 'leader.mjs']],
  ['a learner', ['--role', 'learner', '--', node, 'learner.mjs']],
  ['a module', ['--role', 'cluster', ...CLUSTER, '--module', 'module.mjs']],
  ['a command', ['--role', 'cluster', ...CLUSTER, '--', node, 'command.mjs']],
  ['a program', [...CLUSTER, '--program', 'program.mjs']],
  [
    'a Maelstrom node',
    ['--maelstrom', '--out', 'out', '--', node, MAELSTROM_NODE, '--bug', 'late-accept'],
  ],
])('the bug of %s does not pass on a slow machine', (kind, options) => {
  function verdictWith(...clock: string[]): string {
    const cwd = temporaryFolder();
    writeFiles(cwd, FILES);
    const nodeArgs = [
      ...clock.map((file) => `--import=${pathToFileURL(join(cwd, file)).href}`),
      CLI_MAIN,
    ];
    const { stdout, stderr } = runPaxcheck(['drive', '--json', ...options], { cwd, nodeArgs });
    return (JSON.parse(stdout) as { verdict?: string }).verdict ?? stdout + stderr;
  }
  expect(verdictWith()).toBe('unsafe');
  // Only a Maelstrom test has a time limit by default.
  const allowed = kind === 'a Maelstrom node' ? ['unsafe', 'inconclusive'] : ['unsafe'];
  expect(allowed).toContain(verdictWith('fast-clock.mjs'));
});
