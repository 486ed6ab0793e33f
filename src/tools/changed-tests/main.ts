import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { Command } from '@commander-js/extra-typings';
import { selectTests } from './select.js';

const command = new Command('npm run test:changed --')
  .description('Run the tests that the changed files are named after, mention or lie beside.')
  .argument('[commit]', 'the commit to compare the working tree with', 'HEAD')
  .option('--list', 'only list the test files')
  .parse();
const [commit] = command.processedArgs;

function listFiles(subcommand: string, ...args: string[]): string[] {
  const git = spawnSync('git', [subcommand, '-z', ...args], { encoding: 'utf8' });
  if (git.status !== 0) command.error(git.error?.message ?? git.stderr.trim());
  return git.stdout.split('\0').filter((file) => existsSync(file));
}

const newFiles = listFiles('ls-files', '--others', '--exclude-standard');
const tests = [...listFiles('ls-files'), ...newFiles].filter((file) => file.endsWith('.test.ts'));
const changedSources = [...listFiles('diff', '--name-only', commit, '--'), ...newFiles].filter(
  (file) => /^(model|src|conformance)\/.*\.(tsx?|mjs)$/.test(file),
);

const selected = new Set<string>();
const untestedSources: string[] = [];
for (const file of changedSources) {
  const ownTests = selectTests(file, readFileSync(file, 'utf8'), tests);
  if (ownTests.length === 0) untestedSources.push(file);
  for (const test of ownTests) selected.add(test);
}
for (const test of selected) process.stdout.write(`${test}\n`);

if (selected.size === 0) {
  process.stderr.write(`No tests to run for the changes since ${commit}.\n`);
} else if (!command.opts().list) {
  const args = ['node_modules/vitest/vitest.mjs', 'run', ...selected];
  process.exitCode = spawnSync(process.execPath, args, { stdio: 'inherit' }).status ?? 1;
}

// This comes last, where Vitest's output cannot bury it.
if (untestedSources.length > 0)
  process.stderr.write(
    '\nWARNING: found no test for these changed sources:\n' +
      untestedSources.map((file) => `  ${file}\n`).join('') +
      'Add a test beside each, name its test file in a comment, or run .ci/run.\n',
  );
