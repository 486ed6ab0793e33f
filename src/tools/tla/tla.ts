/**
 * `npm run tla`: runs the same queries on TLC and the engine. rows.ts lists the queries, tlc.ts and
 * engine-query.ts run them, comparison.ts compares the results, and graphs.ts compares whole state
 * graphs.
 */

import { readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { Command } from '@commander-js/extra-typings';
import { EXIT_CODES } from '../bench/exit.js';
import { currentTimingOrigin } from '../bench/machine.js';
import { parsePositiveInteger } from '../bench/options.js';
import { TempDirs } from '../bench/peers/files.js';
import { log, print, usageExitCode } from '../bench/script.js';
import {
  type Comparison,
  type RecordedComparisons,
  compareOutcomes,
  describeComparison,
} from './comparison.js';
import { runEngineQuery } from './engine-query.js';
import { diffGraphsWithTlc } from './graphs.js';
import { resolveJarPath, findMissingTlcTools, tlcVersion } from './jar.js';
import type { NamedQuery } from './query.js';
import { allQueries } from './rows.js';
import { runTlc } from './tlc.js';

const RESULTS_FILE = fileURLToPath(new URL('../../../spec/tla/results.json', import.meta.url));

const command = new Command('npm run tla --')
  .description('Compare the state counts, depths and counterexample lengths of paxcheck and TLC.')
  .option(
    '--tlc <file>',
    'Use this tla2tools.jar (default: TLA2TOOLS_JAR, or tla2tools.jar in the current folder)',
  )
  .option('--seconds <n>', 'Limit the time of TLC per comparison', parsePositiveInteger, 120)
  .option(
    '--only <text>',
    'Run only comparisons whose name starts with this text, such as Synod or A1',
  )
  .option('--unfinished', 'Run only comparisons that have no TLC result in spec/tla/results.json')
  .option('--record', 'Update these comparisons in spec/tla/results.json and keep the others')
  .exitOverride()
  .addHelpText(
    'after',
    '\nExamples:\n  npm run tla -- --tlc ~/tla2tools.jar\n  npm run tla -- ' +
      '--only "Voting" --seconds 600\n\nExit codes: 0 all agree, or TLC did ' +
      'not finish; 1 they differ; 3 TLC is missing.',
  );

async function main(): Promise<number> {
  const options = command.parse().opts();
  const jar = resolveJarPath(options.tlc);
  const missingTools = findMissingTlcTools(jar);
  if (missingTools !== undefined) {
    log(`TLC: ${missingTools}\nRecorded TLC results are in spec/tla/results.json.`);
    return EXIT_CODES.badInput;
  }
  const tempDirs = new TempDirs();
  try {
    const recordedComparisons = JSON.parse(
      readFileSync(RESULTS_FILE, 'utf8'),
    ) as RecordedComparisons;
    const recordedByName = new Map(recordedComparisons.rows.map((row) => [row.name, row]));
    const isUnfinished = (name: string): boolean =>
      recordedByName.get(name)?.tlc === undefined ||
      recordedByName.get(name)!.tlc!.kind === 'not finished';
    const selectedQueries = allQueries().filter(
      ({ name }) =>
        name.startsWith(options.only ?? '') && (options.unfinished !== true || isUnfinished(name)),
    );
    const comparisons = [];
    for (const row of selectedQueries) {
      const comparison = await compareRow(row, jar, tempDirs.newFolder(), options.seconds);
      print(describeComparison(comparison));
      comparisons.push(comparison);
    }
    const graphs =
      options.only === undefined && options.unfinished !== true
        ? await compareGraphs(jar, tempDirs, options.seconds)
        : [];
    if (options.record === true) {
      for (const row of comparisons) recordedByName.set(row.name, row);
      const allRows = allQueries().flatMap(({ name }) => recordedByName.get(name) ?? []);
      writeFileSync(
        RESULTS_FILE,
        JSON.stringify(
          {
            tlc: tlcVersion(jar),
            seconds: options.seconds,
            rows: allRows,
            graphs: graphs.length > 0 ? graphs : recordedComparisons.graphs,
          },
          null,
          1,
        ) + '\n',
      );
    }
    const mismatchCount =
      comparisons.filter(({ agrees }) => agrees === false).length +
      graphs.filter(({ same }) => !same).length;
    print(
      `${comparisons.filter(({ agrees }) => agrees === true).length} agree, ${mismatchCount} ` +
        `differ, ${comparisons.filter(({ agrees }) => agrees === null).length} not compared`,
    );
    return mismatchCount === 0 ? EXIT_CODES.done : EXIT_CODES.wrongAnswer;
  } finally {
    tempDirs.removeAll();
  }
}

async function compareRow(
  { name, query, skipReason }: NamedQuery,
  jar: string,
  folder: string,
  maxSeconds: number,
): Promise<Comparison> {
  if (skipReason !== undefined)
    return {
      name,
      agrees: null,
      why: skipReason,
      ...(query.mutant === undefined && { ours: runEngineQuery(query) }),
    };
  return {
    ...compareOutcomes(
      name,
      runEngineQuery(query),
      await runTlc({ jar, folder, maxSeconds }, query),
    ),
    taken: currentTimingOrigin(),
  };
}

async function compareGraphs(
  jar: string,
  tempDirs: TempDirs,
  maxSeconds: number,
): Promise<{ readonly name: string; readonly same: boolean }[]> {
  const comparisons = [];
  for (const [acceptors, ballots, values] of [
    [2, 2, 2],
    [3, 2, 1],
    [3, 2, 2],
  ] as const) {
    const name = `Synod (${acceptors},${ballots},${values})`;
    const differences = await diffGraphsWithTlc(
      { jar, folder: tempDirs.newFolder(), maxSeconds },
      { acceptors, ballots, values },
    );
    print(
      `graph of ${name}: ` +
        (differences.length === 0
          ? 'identical states and edges'
          : differences.slice(0, 3).join('; ')),
    );
    comparisons.push({ name, same: differences.length === 0 });
  }
  return comparisons;
}

process.exitCode = await main().catch(usageExitCode);
