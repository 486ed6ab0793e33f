// Builds a variant of a cluster starter, and runs a short search on it.

import assert from 'node:assert/strict';
import { execSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { type CliResult, runPaxcheck } from '../../../src/testing/cli.js';
import type { Edit, Language } from './languages.js';

/** An edit with an empty `from` creates its file. `build` must write the program `node.exe`. */
export function driveEditedStarter(
  { starterFolder }: Language,
  folder: string,
  build: string,
  edits: readonly Edit[],
): CliResult {
  cpSync(starterFolder, folder, { recursive: true });
  for (const { file, from, to } of edits) {
    const path = join(folder, file);
    const text = existsSync(path) ? readFileSync(path, 'utf8') : '';
    assert(text.includes(from), `${file} must contain: ${from}`);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, from === '' ? to : text.replaceAll(from, to));
  }
  execSync(build, { cwd: folder });
  const search = 'drive --role cluster --random-runs 30 --max-schedules 10 --shrink-runs 0';
  return runPaxcheck([...search.split(' '), '--threads', '1', '--', './node.exe'], { cwd: folder });
}
