/** `npm run links`: checks the README, docs/, spec/ and every page that they link to. */

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import process from 'node:process';
import { fileURLToPath } from 'node:url';
import { findDeadLinks } from './links.js';

const ROOT = fileURLToPath(new URL('../../../', import.meta.url));

const pagesIn = (folder: string): string[] =>
  readdirSync(ROOT + folder, { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('.md'))
    .map((path) => `${folder}/${path.replaceAll('\\', '/')}`);

const problems = findDeadLinks(['README.md', ...pagesIn('docs'), ...pagesIn('spec')], {
  exists: (path) => existsSync(ROOT + path),
  read: (path) => readFileSync(ROOT + path, 'utf8'),
});
for (const problem of problems) process.stderr.write(`${problem}\n`);
process.exitCode = problems.length > 0 ? 1 : 0;
