import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { posix } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Command } from '@commander-js/extra-typings';
import { describe, expect, it } from 'vitest';
import { COMMANDS } from './cli.js';

const root = fileURLToPath(new URL('../../', import.meta.url));

/** What `npm run build` makes a file of: a checkout may have no dist, or an old one. */
const { entries: compiled } = (await import(
  new URL('../../.ci/bundle.mjs', import.meta.url).href
)) as { readonly entries: readonly string[] };

function packed(): string[] {
  const npm = process.env.npm_execpath ?? '';
  const [command, args] = npm.endsWith('npm-cli.js') ? [process.execPath, [npm]] : ['npm', []];
  const output = execFileSync(
    command,
    [...args, 'pack', '--dry-run', '--json', '--ignore-scripts'],
    { cwd: root, encoding: 'utf8', stdio: ['ignore', 'pipe', 'ignore'], maxBuffer: 2 ** 26 },
  );
  return (JSON.parse(output) as [{ files: { path: string }[] }])[0].files
    .map(({ path }) => path)
    .filter((path) => !path.startsWith('dist/'));
}

const files = packed();
const has = (names: readonly string[], path: string): boolean =>
  names.some((name) => name === path || name.startsWith(`${path.replace(/\/$/, '')}/`));

const helpOf = (command: Command): string => {
  let text = '';
  command.configureOutput({ writeOut: (more) => (text += more) }).outputHelp();
  return text;
};

/** Names of files and folders of this project; those of the user's are made up, and in no folder of ours. */
const OURS = /(?<![\w./-])(?:conformance|model|spec|src|traces|\.ci)\/[\w./-]*\w|\b[A-Z]+\.md\b/g;

describe('a package has each file that it names', () => {
  it.each(Object.keys(COMMANDS))('paxcheck %s --help', async (name) => {
    const named = helpOf((await COMMANDS[name]!.load()) as Command).match(OURS) ?? [];
    // Where only the compiled file is there, help names that: `shipped` in terminal/shipped.ts.
    expect(named.filter((path) => !has(files, path) && !compiled.includes(path))).toEqual([]);
    if (name === 'drive') expect(named).toContain('conformance/adapters/python/acceptor.py');
  });

  it.each(files.filter((path) => path.endsWith('.md')))('links in %s', (page) => {
    const links = [...readFileSync(root + page, 'utf8').matchAll(/\]\(([^)#\s]+)[^)]*\)/g)]
      .map(([, link]) => link!)
      .filter((link) => !/^[a-z]+:/.test(link));
    const missing = links.filter((link) => !has(files, posix.join(posix.dirname(page), link)));
    expect(missing, 'leave out the link, or add the file to "files" in package.json').toEqual([]);
    if (page === 'README.md') expect(links).toContain('spec/synod.md');
  });
});
