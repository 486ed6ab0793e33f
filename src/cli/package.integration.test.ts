import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { posix } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Command } from '@commander-js/extra-typings';
import { describe, expect, it } from 'vitest';
import { COMMANDS } from './cli.js';

const root = fileURLToPath(new URL('../../', import.meta.url));

/**
 * The build's entry points. They are read from the build script, because `dist` may be missing or
 * stale in a checkout.
 */
const { entries: buildEntries } = (await import(
  new URL('../tools/build/bundle.mjs', import.meta.url).href
)) as { readonly entries: readonly string[] };

function listPackedFiles(): string[] {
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

const files = listPackedFiles();
const containsPath = (names: readonly string[], path: string): boolean =>
  names.some((name) => name === path || name.startsWith(`${path.replace(/\/$/, '')}/`));

const renderHelpText = (command: Command): string => {
  let text = '';
  command.configureOutput({ writeOut: (chunk) => (text += chunk) }).exitOverride();
  expect(() => command.parse(['--help-all'], { from: 'user' })).toThrow('(outputHelp)');
  return text;
};

/**
 * Matches paths of this project's own files in help text. Example paths that stand for a user's
 * files do not match, because they never start with one of these folders.
 */
const PROJECT_PATH_PATTERN =
  /(?<![\w./-])(?:conformance|model|spec|src|traces|\.ci)\/[\w./-]*\w|\b[A-Z]+\.md\b/g;

describe('the npm package contains every file that it mentions', () => {
  it.each(Object.keys(COMMANDS))('paxcheck %s --help-all', async (name) => {
    const mentionedPaths =
      renderHelpText((await COMMANDS[name]!.load()) as Command).match(PROJECT_PATH_PATTERN) ?? [];
    // The help text may name a source file that the package ships only in compiled form. That is
    // allowed for build entry points, because the installed help names the compiled file instead
    // (see terminal/shipped.ts).
    expect(
      mentionedPaths.filter((path) => !containsPath(files, path) && !buildEntries.includes(path)),
    ).toEqual([]);
    if (name === 'drive')
      expect(mentionedPaths).toContain('conformance/adapters/javascript/acceptor.mjs');
  });

  it.each(files.filter((path) => path.endsWith('.md')))('links in %s', (page) => {
    const links = [...readFileSync(root + page, 'utf8').matchAll(/\]\(([^)#\s]+)[^)]*\)/g)]
      .map(([, link]) => link!)
      .filter((link) => !/^[a-z]+:/.test(link));
    const brokenLinks = links.filter(
      (link) => !containsPath(files, posix.join(posix.dirname(page), link)),
    );
    expect(brokenLinks, 'leave out the link, or add the file to "files" in package.json').toEqual(
      [],
    );
    if (page === 'README.md') expect(links).toContain('spec/synod.md');
  });
});
