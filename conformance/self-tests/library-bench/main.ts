/** `npm run bench:libraries`. See docs/internals/development.md. */
import { mkdirSync } from 'node:fs';
import { Command, Option } from '@commander-js/extra-typings';
import { createBuiltCopy } from '../../../src/tools/bench/peers/dist.js';
import { resolveUserPath } from '../../../src/tools/bench/peers/files.js';
import { ToolError } from '../../../src/tools/bench/peers/tools.js';
import { log, print, withStopwatch } from '../../../src/tools/bench/script.js';
import { install } from '../installers.mjs';
import { BUGS } from './bugs.js';
import type { ReleaseName } from './releases.js';
import { RELEASES } from './releases.js';
import { missedGoals, scoresOf } from './score.js';
import type { Search } from './search.js';
import { searchRelease } from './search.js';
import { describeSearch, markdownTable } from './text.js';

const MAX_SEARCH_SECONDS = 3600;
const NAMES = Object.keys(RELEASES) as ReleaseName[];

/** A release is selected by its own name or by its library's. */
const selectorsOf = (name: ReleaseName): string[] => [name.split('@')[0]!, name];

const installErrors = new Map<ReleaseName, string | null>();

/** Installs the release and those that replay its failures. Returns the reason if that fails. */
function installWithFixes(release: ReleaseName): string | undefined {
  const fixes = BUGS.filter(({ faulty }) => faulty === release).flatMap(({ fixed }) => fixed ?? []);
  for (const name of [release, ...fixes]) {
    const { folder, installer } = RELEASES[name];
    if (!installErrors.has(name)) installErrors.set(name, install(folder, installer));
    const reason = installErrors.get(name);
    if (reason !== null) return reason;
  }
  return undefined;
}

function fail(reason: string): void {
  print(`FAIL ${reason}`);
  process.exitCode = 1;
}

const command = new Command('npm run bench:libraries --')
  .argument('[drive-options...]', 'more options for each cluster test, after a second --')
  .addOption(
    new Option('--only <names...>', 'libraries or releases').choices([
      ...new Set(NAMES.flatMap(selectorsOf)),
    ]),
  )
  .option('--seeds <numbers...>', 'the seeds', ['1', '2', '3', '4', '5'])
  .option('--out <folder>', 'keep the reports and schedules')
  .parse();
const { only = NAMES, seeds, out } = command.opts();
if (!seeds.every((seed) => /^\d+$/.test(seed)))
  command.error('error: --seeds takes whole numbers, as in --seeds 1 2');
const selected = NAMES.filter((name) => only.some((word) => selectorsOf(name).includes(word)));

const searches: Search[] = [];
await withStopwatch(MAX_SEARCH_SECONDS, async (stopwatch, { newFolder }) => {
  const folder = out === undefined ? newFolder() : resolveUserPath(out);
  mkdirSync(folder, { recursive: true });
  const cli = createBuiltCopy(newFolder(), log);
  const setup = { cli, stopwatch, folder, clusterOptions: command.args };
  for (const release of selected) {
    const reason = installWithFixes(release);
    if (reason !== undefined) {
      print(`skipped: ${release}: ${reason}`);
      continue;
    }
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
  }
});
print(`\n${markdownTable(scoresOf(searches)).join('\n')}\n`);
for (const goal of missedGoals(searches)) fail(goal);
