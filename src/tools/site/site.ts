/**
 * `npm run site`: builds a static site that works under any path. It has the README and all pages
 * reachable from it (pages.ts), the teaching page, and a page per tested implementation
 * (implementations.ts). `-- --record` first retests the implementations that can run on this
 * machine, and `--record=go,rust` only those in the named folders.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import process from 'node:process';
import { fileURLToPath } from 'node:url';
import { implementationPages, recordImplementations } from './implementations.js';
import { findDeadLinks, documentPages } from './pages.js';

const ROOT = fileURLToPath(new URL('../../../', import.meta.url));
const isRecordFlag = (arg: string): boolean => /^--record(=|$)/.test(arg);
const recordFlag = process.argv.find(isRecordFlag);
const args = process.argv.slice(2).filter((arg) => !isRecordFlag(arg));
const folder = resolve(args[0] ?? 'site');

if (recordFlag !== undefined)
  recordImplementations(ROOT, recordFlag.split('=')[1]?.split(',') ?? []);

const pages = new Map([...documentPages(ROOT), ...implementationPages(ROOT)]);
rmSync(folder, { recursive: true, force: true });
for (const [path, content] of pages) {
  const file = join(folder, path);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, content);
}
const teachingPagePath = join(folder, 'learn.html');
// The build script writes the teaching page even if the page exceeds its size budget. The budget is
// checked elsewhere.
const { stderr } = spawnSync(
  process.execPath,
  [join(ROOT, 'src/tools/build/page.mjs'), teachingPagePath],
  {
    encoding: 'utf8',
  },
);
if (!existsSync(teachingPagePath)) throw new Error(stderr);
const brokenLinks = findDeadLinks(new Map([...pages, ['learn.html', '']]));
for (const link of brokenLinks) process.stderr.write(`${link}\n`);
process.stdout.write(
  `Wrote ${pages.size + 1} files to ${folder}. They work on any static web server, under any path.\n`,
);
process.exitCode = brokenLinks.length > 0 ? 1 : 0;
