// Holds README.md and the pages of spec/ to what the product does. Blocks after a marker show a file, or what a command prints: they are written
// anew. Lines of ```sh blocks that begin with "npx paxcheck" are run, with the files of spec/examples. --check only compares, and runs them.
import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { extname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('..', import.meta.url));
const PAGES = [
  'README.md',
  ...readdirSync(`${root}spec`)
    .filter((name) => name.endsWith('.md'))
    .map((name) => `spec/${name}`),
];
/** Bad input, an adapter that fails, nothing tested, wrong usage: no example may end so. */
const LAST_VERDICT = 2;

const folder = mkdtempSync(join(tmpdir(), 'paxcheck-docs-'));
cpSync(`${root}spec/examples`, folder, { recursive: true });
cpSync(`${root}conformance/adapters`, `${folder}/conformance/adapters`, {
  recursive: true,
  filter: (path) => !/[\\/](?:node_modules|build)$/.test(path),
});

const main = [
  process.execPath,
  '--import',
  `${root}src/cli/loader/register.mjs`,
  `${root}src/cli/main.ts`,
];
/** As a user's shell would, but for `npx`, which would ask the registry. */
function run(line) {
  const command = line
    .replace(/ +# .*$/, '')
    .replaceAll('npx paxcheck', main.map((part) => `'${part}'`).join(' '));
  return spawnSync('bash', ['-o', 'pipefail', '-c', command], {
    cwd: folder,
    encoding: 'utf8',
    maxBuffer: 2 ** 28,
    env: { ...process.env, NO_COLOR: '1', COLUMNS: '80' },
  });
}

function printed(args) {
  const { stdout, stderr } = run(`npx paxcheck ${args}`);
  if (stdout === '') throw new Error(`paxcheck ${args} printed nothing: ${stderr}`);
  return stdout.trimEnd();
}

const LANGUAGE = { '.mjs': 'js', '.ts': 'ts', '.py': 'python', '.ndjson': 'json' };
const BLOCKS = {
  file: (path) => [LANGUAGE[extname(path)] ?? '', readFileSync(root + path, 'utf8').trimEnd()],
  output: (args) => ['', printed(args)],
  /** The run of a mutant, from its first action on. */
  run: (mutant) => {
    const lines = printed(`explore --mutant ${mutant} --invariant Agreement`).split('\n');
    return ['', lines.slice(lines.findIndex((line) => /^ +1\. /.test(line))).join('\n')];
  },
};

const block = /<!-- (file|output|run):([^\n]+?) -->\n(?:\n```\w*\n[\s\S]*?\n```\n)?/g;
const problems = [];

for (const page of PAGES) {
  const before = readFileSync(root + page, 'utf8');
  const after = before.replace(block, (marker, kind, what) => {
    const [language, text] = BLOCKS[kind](what);
    return `<!-- ${kind}:${what} -->\n\n\`\`\`${language}\n${text}\n\`\`\`\n`;
  });
  if (before !== after && process.argv.includes('--check'))
    problems.push(`${page} does not show what is there today: node .ci/docs.mjs writes it`);
  else if (before !== after) writeFileSync(root + page, after);
}

if (process.argv.includes('--check')) {
  for (const page of PAGES) {
    for (const [, lines] of readFileSync(root + page, 'utf8').matchAll(/```sh\n([\s\S]*?)```/g)) {
      for (const line of lines.split('\n').filter((each) => each.startsWith('npx paxcheck '))) {
        const { status, stderr } = run(line);
        if (status === null || status > LAST_VERDICT)
          problems.push(`${page}: exit code ${status} of ${line}\n${stderr}`);
      }
    }
  }
}

rmSync(folder, { recursive: true, force: true });
for (const problem of problems) console.error(problem);
process.exitCode = problems.length > 0 ? 1 : 0;
