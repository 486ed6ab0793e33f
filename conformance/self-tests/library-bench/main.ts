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
import { RELEASE_NAMES, releaseOf } from './releases.js';
import { missedGoals, scoresOf } from './score.js';
import type { Search } from './search.js';
import { searchRelease } from './search.js';
import { describeSearch, markdownTables } from './text.js';

const MAX_SEARCH_SECONDS = 3600;

/** A release is selected by its own name or by its library's, but an undone fix by its group's. */
const selectorsOf = (name: ReleaseName): string[] => [
  releaseOf(name).undoneFix?.group ?? name.split('@')[0]!,
  name,
];

const installErrors = new Map<string, string | null>();

/** Installs the release and those that replay its failures. Returns the reason if that fails. */
function installWithFixes(release: ReleaseName): string | undefined {
  const fixes = BUGS.filter(({ faulty }) => faulty === release).flatMap(({ fixed }) => fixed ?? []);
  // The published releases come first, because their build may empty the folder.
  for (const name of [...fixes, release]) {
    const { folder, installer } = releaseOf(name);
    const key = [folder, ...installer.command].join(' ');
    if (!installErrors.has(key)) installErrors.set(key, install(folder, installer));
    const reason = installErrors.get(key);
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
    new Option('--only <names...>', 'libraries, releases or undone fixes').choices([
      ...new Set(RELEASE_NAMES.flatMap(selectorsOf)),
    ]),
  )
  .option('--seeds <numbers...>', 'the seeds', ['1', '2', '3', '4', '5'])
  .option('--out <folder>', 'keep the reports and schedules')
  .parse();
const { only = RELEASE_NAMES, seeds, out } = command.opts();
if (!seeds.every((seed) => /^\d+$/.test(seed)))
  command.error('error: --seeds takes whole numbers, as in --seeds 1 2');
const selected = RELEASE_NAMES.filter((name) =>
  only.some((word) => selectorsOf(name).includes(word)),
);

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
print(`\n${markdownTables(scoresOf(searches)).join('\n')}`);
for (const goal of missedGoals(searches)) fail(goal);
