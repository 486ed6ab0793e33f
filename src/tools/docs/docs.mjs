// Keeps the manual consistent with the product. Regenerates the lists of mutants, and each code
// block that follows a `file` or `output` marker, then checks the pages' structure. With --check,
// compares instead of writing, and runs the `npx paxcheck` and `cp` lines of each page's `sh` blocks
// in an empty project. It also follows the guides that are written as tutorials, whose reports
// --check --write updates. Other arguments select pages; the default is all.

import { spawnSync } from 'node:child_process';
import {
  cpSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { extname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { followPage } from '../../../conformance/self-tests/package/tutorial-page.mjs';
import { setup as bundleSources } from '../../testing/bundle-tests.mjs';
import { bundled } from '../../testing/bundled.mjs';
import '../../cli/loader/register.mjs';

// TypeScript can be imported only once the loader is registered.
const { withMutantLists } = await import('./mutant-lists.ts');
const { structureProblems } = await import('./structure.ts');
const { exitOnWindows } = await import('../bench/script.ts');

exitOnWindows("The manual's sample output comes from a Unix shell");

const root = fileURLToPath(new URL('../../..', import.meta.url));
const pagesIn = (folder) =>
  readdirSync(root + folder, { recursive: true })
    .filter((name) => name.endsWith('.md'))
    .map((name) => `${folder}/${name}`);
const requestedPages = process.argv
  .slice(2)
  .filter((argument) => !['--check', '--write'].includes(argument));
const PAGES =
  requestedPages.length > 0
    ? requestedPages
    : ['README.md', ...pagesIn('docs'), ...pagesIn('spec')];
/**
 * Higher exit codes mean bad input, adapter failure, nothing tested or wrong usage. No example may
 * end with one of those.
 */
const MAX_VERDICT_EXIT_CODE = 2;

/** The guides that are followed step by step, each with the file that a `diff` block would edit. */
const PROGRAM_BY_GUIDE = {
  'docs/guides/embedded-libraries.md': 'paxos-cluster/service.mjs',
  'docs/guides/membership-changes.md': 'paxos-cluster/members.mjs',
};

const folder = mkdtempSync(join(tmpdir(), 'paxcheck-docs-'));
const examples = `${folder}/node_modules/paxcheck/docs/examples`;
cpSync(`${root}docs/examples`, examples, { recursive: true });
cpSync(`${root}conformance/adapters`, `${folder}/node_modules/paxcheck/conformance/adapters`, {
  recursive: true,
  filter: (path) => !/[\\/](?:node_modules|build)$/.test(path),
});

await bundleSources();
const paxcheckCommand = [process.execPath, bundled('src/cli/main.js')];
/**
 * Runs a documented command in a shell. Replaces `npx paxcheck`, which would query the registry.
 */
function runCommand(line, cwd) {
  const command = line
    .replace(/ +# .*$/, '')
    .replaceAll('npx paxcheck', paxcheckCommand.map((part) => `'${part}'`).join(' '));
  return spawnSync('bash', ['-o', 'pipefail', '-c', command], {
    cwd,
    encoding: 'utf8',
    maxBuffer: 2 ** 28,
    env: { ...process.env, NO_COLOR: '1', COLUMNS: '80' },
  });
}

function outputOf(args) {
  const { stdout, stderr } = runCommand(`npx paxcheck ${args}`, examples);
  if (stdout === '') throw new Error(`paxcheck ${args} printed nothing: ${stderr}`);
  return stdout.trimEnd();
}

const LANGUAGE_BY_EXTENSION = { '.mjs': 'js', '.ts': 'ts', '.py': 'python', '.ndjson': 'json' };
const BLOCK_GENERATORS = {
  file: (path) => [
    LANGUAGE_BY_EXTENSION[extname(path)] ?? '',
    readFileSync(root + path, 'utf8').trimEnd(),
  ],
  output: (args) => ['', outputOf(args)],
};

/** Matches a marker and its code block, which may be absent or empty. */
const markedBlockPattern = /<!-- (file|output):([^\n]+?) -->\n(?:\n```\w*\n(?:[^\n]*\n)*?```\n)?/g;
const { searches } = JSON.parse(readFileSync(`${root}spec/results.json`, 'utf8'));
const problems = [];

for (const page of PAGES) {
  const currentText = readFileSync(root + page, 'utf8');
  const textWithLists = withMutantLists(page, currentText, searches);
  const generatedText = textWithLists.replace(markedBlockPattern, (marker, kind, argument) => {
    const [language, text] = BLOCK_GENERATORS[kind](argument);
    return `<!-- ${kind}:${argument} -->\n\n\`\`\`${language}\n${text}\n\`\`\`\n`;
  });
  if (currentText !== generatedText && process.argv.includes('--check'))
    problems.push(
      `${page} has outdated generated blocks. Run: node src/tools/docs/docs.mjs ${page}`,
    );
  else if (currentText !== generatedText) writeFileSync(root + page, generatedText);
  problems.push(...structureProblems(page, generatedText));
}

/** @type {(page: string, project: string) => void} */
function followGuide(page, project) {
  /** @type {(line: string, expectedStatus: number) => string} */
  const runLine = (line, expectedStatus) => {
    const { status, stdout, stderr } = runCommand(line, project);
    if (status !== expectedStatus)
      throw new Error(`exit code ${status} of ${line}\n${stdout}${stderr}`);
    // A guide shows only the start of a report.
    return `${stdout.split(/^(?:Untested|Schedule)/m)[0].trimEnd()}\n`;
  };
  try {
    followPage({ page, shell: { folder: project }, program: PROGRAM_BY_GUIDE[page], runLine });
  } catch (error) {
    problems.push(`${page}: ${error.message}`);
  }
}

if (process.argv.includes('--check')) {
  for (const page of PAGES) {
    const project = mkdtempSync(join(folder, 'project-'));
    symlinkSync(`${folder}/node_modules`, `${project}/node_modules`);
    if (page in PROGRAM_BY_GUIDE) followGuide(page, project);
    for (const [, lines] of readFileSync(root + page, 'utf8').matchAll(/```sh\n([\s\S]*?)```/g)) {
      for (const line of lines
        .split('\n')
        .filter((candidate) => /^(npx paxcheck|cp) /.test(candidate))) {
        const { status, stderr } = runCommand(line, project);
        if (status === null || status > MAX_VERDICT_EXIT_CODE)
          problems.push(`${page}: exit code ${status} of ${line}\n${stderr}`);
      }
    }
  }
}

rmSync(folder, { recursive: true, force: true });
for (const problem of problems) console.error(problem);
process.exitCode = problems.length > 0 ? 1 : 0;
