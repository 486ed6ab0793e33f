/** `npm run bench:libraries`. See README.md. */

import { mkdirSync } from 'node:fs';
import { Command, Option } from '@commander-js/extra-typings';
import { createBuiltCopy } from '../../../src/tools/bench/peers/dist.js';
import { resolveUserPath } from '../../../src/tools/bench/peers/files.js';
import { ToolError } from '../../../src/tools/bench/peers/tools.js';
import { log, print, withStopwatch } from '../../../src/tools/bench/script.js';
import { installWithFixes } from './install.js';
import { type ReleaseName, RELEASE_NAMES, selectorsOf } from './releases.js';
import { type Check, checkRelease, hasChecks, summarizeChecks } from './replay.js';
import { recordSchedules } from './schedules.js';
import { missedGoals, scoresOf } from './score.js';
import { type Search, type Setup, MAX_SEARCH_SECONDS, searchRelease } from './search.js';
import { describeSearch, markdownTables } from './text.js';

function fail(reason: string): void {
  print(`FAIL ${reason}`);
  process.exitCode = 1;
}

const command = new Command('npm run bench:libraries --')
  .argument('[drive-options...]', 'more options for each cluster test, after a second --')
  .addOption(
    new Option('--only <names...>', 'libraries, releases or undone fixes').choices([
      ...new Set(RELEASE_NAMES.flatMap(selectorsOf)),
    ]),
  )
  .option('--seeds <numbers...>', 'the seeds', ['1', '2', '3', '4', '5'])
  .option('--out <folder>', 'keep the reports and schedules')
  .option('--record', 'replace the saved schedule of each bug that is found')
  .addOption(
    new Option('--replay', 'replay the saved schedules instead of searching').conflicts([
      'seeds',
      'record',
    ]),
  )
  .parse();
const { only = RELEASE_NAMES, seeds, out, record, replay } = command.opts();
if (!seeds.every((seed) => /^\d+$/.test(seed)))
  command.error('error: --seeds takes whole numbers, as in --seeds 1 2');
const selected = RELEASE_NAMES.filter((name) =>
  only.some((word) => selectorsOf(name).includes(word)),
);

if (replay && !selected.some(hasChecks))
  command.error('error: none of these releases has a saved schedule; save one with --record');

function* installed(releases: readonly ReleaseName[]): Generator<ReleaseName> {
  for (const release of releases) {
    const reason = installWithFixes(release);
    if (reason === undefined) yield release;
    else print(`skipped: ${release}: ${reason}`);
  }
}

async function searchAll(setup: Setup): Promise<void> {
  const searches: Search[] = [];
  for (const release of installed(selected))
    for (const seed of seeds) {
      try {
        const search = await searchRelease(setup, release, Number(seed));
        searches.push(search);
        print(describeSearch(search).join('\n'));
      } catch (error) {
        if (!(error instanceof ToolError)) throw error;
        fail(`seed ${seed}: ${error.message}`);
      }
    }
  print(`\n${markdownTables(scoresOf(searches)).join('\n')}`);
  if (record) for (const file of recordSchedules(searches)) print(`recorded ${file}`);
  for (const goal of missedGoals(searches)) fail(goal);
}

async function replayAll(setup: Setup): Promise<void> {
  const checks: Check[] = [];
  for (const release of installed(selected.filter(hasChecks))) {
    try {
      for await (const check of checkRelease(setup, release)) {
        checks.push(check);
        if (check.outcome === 'FAIL') fail(check.text);
        else print(`${check.outcome} ${check.text}`);
      }
    } catch (error) {
      if (!(error instanceof ToolError)) throw error;
      fail(error.message);
    }
  }
  print(`\n${summarizeChecks(checks)}`);
}

await withStopwatch(MAX_SEARCH_SECONDS, async (stopwatch, { newFolder }) => {
  const folder = out === undefined ? newFolder() : resolveUserPath(out);
  mkdirSync(folder, { recursive: true });
  const cli = createBuiltCopy(newFolder(), log);
  const setup = { cli, stopwatch, folder, clusterOptions: command.args };
  await (replay ? replayAll(setup) : searchAll(setup));
});
