/**
 * `npm run site`: a folder for any web server, under any path: the README and all pages that it leads to (pages.ts), the teaching page, and a page
 * for each implementation that was driven (implementations.ts). `-- --record` drives them first, as far as this machine can; `--record=go,rust` those in these folders.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import process from 'node:process';
import { fileURLToPath } from 'node:url';
import { implementationPages, recordImplementations } from './implementations.js';
import { deadLinks, documentPages } from './pages.js';

const ROOT = fileURLToPath(new URL('../../../', import.meta.url));
const isRecord = (word: string): boolean => /^--record(=|$)/.test(word);
const record = process.argv.find(isRecord);
const args = process.argv.slice(2).filter((word) => !isRecord(word));
const folder = resolve(args[0] ?? 'site');

if (record !== undefined) recordImplementations(ROOT, record.split('=')[1]?.split(',') ?? []);

const pages = new Map([...documentPages(ROOT), ...implementationPages(ROOT)]);
rmSync(folder, { recursive: true, force: true });
for (const [path, content] of pages) {
  const file = join(folder, path);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, content);
}
const learn = join(folder, 'learn.html');
// It is written whatever its size, which is asked elsewhere.
const { stderr } = spawnSync(process.execPath, [join(ROOT, '.ci/page.mjs'), learn], {
  encoding: 'utf8',
});
if (!existsSync(learn)) throw new Error(stderr);
const dead = deadLinks(new Map([...pages, ['learn.html', '']]));
for (const link of dead) process.stderr.write(`${link}\n`);
process.stdout.write(
  `${pages.size + 1} files in ${folder}; put them on any web server, under any path\n`,
);
process.exitCode = dead.length > 0 ? 1 : 0;
