// Runs each recipe of docs/guides/javascript.md against the packed package. It must pass as printed,
// and fail with the right report once a fault is planted.
//
// A block that starts with a file name in a comment is that file, a `diff` block edits the adapter,
// and a `bash` block is the recipe's command.

import assert from 'node:assert/strict';
import {
  copyFileSync,
  existsSync,
  readFileSync,
  renameSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join, resolve } from 'node:path';
import { readPage } from './tutorial-page.mjs';
import { applyDiff, newFolder, UserShell } from './user-shell.mjs';

const IGNORED_PROMISE = {
  file: 'acceptor.js',
  diff: '-    if (ballot < this.state.promised) return { ok: false };\n',
  report: /UNSAFE[^]*promise-kept/,
};
const UNSAVED_VOTE = {
  file: 'acceptor.js',
  diff: '-    this.storage?.save(this.state);\n     return { ok: true };\n',
  report: /UNSAFE[^]*restart/,
};
const UNSAVED_VOTE_IN_CLUSTER = {
  ...UNSAVED_VOTE,
  report: /UNSAFE[^]*promise-reports-highest-vote/,
};
const NO_PROMISES = {
  file: 'acceptor.js',
  diff: '   prepare(ballot) {\n+    return { ok: false };\n',
  report: /too many pre-condition failures/,
};
const IGNORED_VOTES = {
  file: 'roles.js',
  diff: '-value: highest ? highest.value : value };\n+value };\n',
  report: /UNSAFE[^]*accept-takes-highest-vote/,
};
const DECISION_WITHOUT_QUORUM = {
  file: 'roles.js',
  diff: '-return voters.size > this.size / 2;\n+return true;\n',
  report: /UNSAFE[^]*decision-has-quorum/,
};
const MISSING_FIELD = {
  file: 'run.ndjson',
  diff: '-,"source":{"implementation":"my-log"}}\n+}\n',
  report: /^line 1 is invalid/,
};

/** `type` is that of the project's package.json. */
const RECIPES = [
  { heading: 'Write an adapter', type: 'module', faults: [IGNORED_PROMISE] },
  {
    heading: 'Test a TypeScript class',
    type: 'commonjs',
    isTypeScript: true,
    faults: [{ ...IGNORED_PROMISE, file: 'acceptor.ts' }],
  },
  { heading: 'Test restarts', type: 'commonjs', faults: [UNSAVED_VOTE] },
  {
    heading: 'Test all three roles',
    type: 'module',
    faults: [IGNORED_VOTES, UNSAVED_VOTE_IN_CLUSTER, DECISION_WITHOUT_QUORUM],
  },
  { heading: 'Vitest', type: 'module', faults: [IGNORED_PROMISE] },
  { heading: 'Jest', type: 'commonjs', faults: [IGNORED_PROMISE] },
  { heading: 'ts-node', type: 'commonjs', faults: [IGNORED_PROMISE] },
  { heading: 'fast-check', type: 'module', faults: [IGNORED_PROMISE, NO_PROMISES] },
  { heading: 'ajv', type: 'commonjs', faults: [MISSING_FIELD] },
];

const guide = readPage('docs/guides/javascript.md');
const sections = new Map(
  guide
    .split(/^## /m)
    .slice(1)
    .map((section) => [section.split('\n')[0], section]),
);

/** @type {(section: string, language: string) => string[]} */
const blocksOf = (section, language) =>
  [...section.matchAll(/^```(\w+)\n([^]*?)^```$/gm)]
    .filter((match) => match[1] === language)
    .map((match) => match[2]);

const { packages } = JSON.parse(readPage('package-lock.json'));
/** @type {(...names: string[]) => string} */
const locked = (...names) =>
  names.map((name) => `${name}@${packages[`node_modules/${name}`].version}`).join(' ');
const PINNED_TOOLS = `jest@30 ${locked('@types/node', 'ajv', 'fast-check', 'ts-node', 'vite', 'vitest')}`;

/** npm has already downloaded the locked versions. ts-node cannot use TypeScript 7. */
const RELEASES = {
  pinned: `${PINNED_TOOLS} ${locked('typescript')}`,
  oldest: `${PINNED_TOOLS} typescript@5.8.2`,
  newest:
    '@types/node@latest ajv@latest fast-check@latest jest@latest ts-node@latest typescript@6 vitest@latest',
};

/**
 * Installs the archive and the recipes' tools, and returns their node_modules.
 * @type {(archive: string, tools: string) => string}
 */
function install(archive, tools) {
  const shell = new UserShell(newFolder());
  shell.run(`npm init --yes\nnpm install --save-dev "${archive}" ${tools}`);
  const modules = join(shell.folder, 'node_modules');
  assert(
    !existsSync(join(modules, 'paxcheck/node_modules/typescript')),
    'paxcheck has added a second TypeScript to the project.',
  );
  return modules;
}

/** @type {(recipe: (typeof RECIPES)[number], modules: string) => string} */
function createProject({ type, isTypeScript }, modules) {
  const folder = newFolder();
  symlinkSync(modules, join(folder, 'node_modules'));
  writeFileSync(join(folder, 'package.json'), JSON.stringify({ type }));
  copyFileSync(join(modules, 'paxcheck/docs/examples/run.ndjson'), join(folder, 'run.ndjson'));
  for (const [, text, name] of guide.matchAll(/^```\w+\n(\/\/ (\S+)\n[^]*?)^```$/gm))
    writeFileSync(join(folder, name), text);
  if (isTypeScript) {
    renameSync(join(folder, 'adapter.mjs'), join(folder, 'adapter.ts'));
    renameSync(join(folder, 'acceptor.js'), join(folder, 'acceptor.ts'));
    // Node cannot run a parameter property by itself, so paxcheck must compile the class.
    applyDiff(
      join(folder, 'acceptor.ts'),
      '-constructor(storage) {\n+constructor(private storage?: any) {\n',
    );
  } else if (type === 'commonjs') {
    const file = join(folder, 'acceptor.js');
    const declaration = readFileSync(file, 'utf8').replace('export class', 'class');
    writeFileSync(file, `${declaration}module.exports = { Acceptor };\n`);
  }
  return folder;
}

/** @type {(recipe: (typeof RECIPES)[number], modules: string) => void} */
function testRecipe(recipe, modules) {
  const { heading, faults } = recipe;
  const section = sections.get(heading);
  const shell = new UserShell(createProject(recipe, modules));
  for (const diff of blocksOf(section, 'diff')) applyDiff(join(shell.folder, 'adapter.mjs'), diff);
  const command = blocksOf(section, 'bash').join('');
  shell.run(command);
  for (const { file, diff, report } of faults) {
    const path = join(shell.folder, file);
    const original = readFileSync(path);
    applyDiff(path, diff);
    assert.match(shell.run(command, 1), report);
    writeFileSync(path, original);
  }
  console.log(`passed: ${heading}`);
}

const [archive, releases = 'pinned'] = process.argv.slice(2);
assert(
  archive,
  'Usage: node conformance/self-tests/package/javascript-guide.mjs PACKED.tgz [pinned|oldest|newest]',
);
assert.deepEqual(
  RECIPES.map(({ heading }) => heading),
  [...sections.keys()],
  'Each section of the guide needs an entry in RECIPES.',
);
const modules = install(resolve(archive), RELEASES[releases]);
for (const recipe of RECIPES) testRecipe(recipe, modules);
