// Measures how reliably `drive --maelstrom` with default options tells the example node's bugs from
// its correct version. It takes many minutes and depends on real timing, so CI does not run it.
//
//   node conformance/self-tests/maelstrom.mjs [--jobs N] [--seeds N] [--first-seed N] [correct | BUG]...

import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';

const root = fileURLToPath(new URL('../..', import.meta.url));
const PAXCHECK = ['--import', './src/cli/loader/register.mjs', 'src/cli/main.ts'];
const EXAMPLE_NODE = [process.execPath, 'conformance/adapters/maelstrom/caspaxos.mjs'];

const BUGS = ['local-read', 'timeout-fails', 'ignore-highest-vote', 'late-accept'];
const VARIANTS = [
  { name: 'correct', flags: [], verdict: 'conforms', seeds: 20, requiredShare: 1 },
  ...BUGS.map((name) => ({
    name,
    flags: ['--bug', name],
    verdict: 'unsafe',
    seeds: 10,
    requiredShare: 0.9,
  })),
];

const { values: options, positionals: names } = parseArgs({
  allowPositionals: true,
  options: {
    jobs: { type: 'string', default: '4' },
    seeds: { type: 'string' },
    'first-seed': { type: 'string', default: '1' },
  },
});
const variants = VARIANTS.filter(({ name }) => names.length === 0 || names.includes(name));
const hasValidNumbers = Object.values(options).every((value) => /^[1-9]\d*$/.test(value));
if (variants.length < names.length || !hasValidNumbers) {
  const choices = VARIANTS.map(({ name }) => name).join(', ');
  console.error(`Options take positive integers, and the variants are: ${choices}.`);
  process.exit(64);
}

/** Runs paxcheck once. Keeps the saved files only if the verdict is unexpected. */
async function run({ variant, seed }) {
  const out = mkdtempSync(join(tmpdir(), 'paxcheck-campaign-'));
  const drive = ['drive', '--maelstrom', '--json', '--seed', String(seed), '--out', out];
  const { stdout, stderr } = await new Promise((resolve) => {
    execFile(
      process.execPath,
      [...PAXCHECK, ...drive, '--', ...EXAMPLE_NODE, ...variant.flags],
      { cwd: root, maxBuffer: 2 ** 28 },
      (_error, stdout, stderr) => resolve({ stdout, stderr }),
    );
  });
  const { verdict = `error: ${stderr}${stdout}`, durationMs = 0 } = JSON.parse(stdout || '{}');
  const isExpected = verdict === variant.verdict;
  if (isExpected) rmSync(out, { recursive: true });
  const seconds = durationMs / 1000;
  const files = isExpected ? '' : `; see ${out}`;
  console.error(`${variant.name}, seed ${seed}: ${verdict} after ${seconds.toFixed(1)} s${files}`);
  return { variant, isExpected, seconds };
}

const pendingRuns = variants.flatMap((variant) =>
  Array.from({ length: Number(options.seeds ?? variant.seeds) }, (_, index) => ({
    variant,
    seed: Number(options['first-seed']) + index,
  })),
);
const results = [];
await Promise.all(
  Array.from({ length: Number(options.jobs) }, async () => {
    while (pendingRuns.length > 0) results.push(await run(pendingRuns.shift()));
  }),
);

console.log('| node | verdict | seeds | median time | longest time |\n|---|---|---|---|---|');
for (const variant of variants) {
  const runs = results.filter((result) => result.variant === variant);
  const times = runs
    .filter(({ isExpected }) => isExpected)
    .map(({ seconds }) => seconds)
    .sort((a, b) => a - b);
  const timeCells = [times[Math.floor(times.length / 2)], times.at(-1)].map((seconds) =>
    seconds === undefined ? '' : `${seconds.toFixed(1)} s`,
  );
  const cells = [variant.name, variant.verdict, `${times.length} of ${runs.length}`, ...timeCells];
  console.log(`| ${cells.join(' | ')} |`);
  if (times.length < variant.requiredShare * runs.length) process.exitCode = 1;
}
