/**
 * `npm run tla`: TLC and our engine, asked the same. The questions are in rows.ts; tlc.ts and ours.ts ask them, comparison.ts holds
 * the answers to each other, and graphs.ts compares whole graphs of states.
 */
import { Command, CommanderError } from '@commander-js/extra-typings';
import { readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { EXIT } from '../bench/exit.js';
import { Workshop } from '../bench/peers/files.js';
import { wholeNumber } from '../bench/options.js';
import { takenNow } from '../bench/machine.js';
import { jarFile, missingTlc, tlcVersion } from '../bench/peers/tlc.js';
import { answerOurs } from './ours.js';
import type { Comparison, Recorded } from './comparison.js';
import { compare, lineOf } from './comparison.js';
import { graphsDiffer } from './graphs.js';
import type { Row } from './model.js';
import { rows } from './rows.js';
import { ask } from './tlc.js';

const print = (line: string): void => void process.stdout.write(`${line}\n`);
const RECORD = fileURLToPath(new URL('../../../spec/tla/results.json', import.meta.url));

const command = new Command('npm run tla --')
  .description('Asks TLC and our engine the same, and compares states, depth and shortest runs')
  .option(
    '--tlc <file>',
    'tla2tools.jar; default: TLA2TOOLS_JAR, or tla2tools.jar in the current folder',
  )
  .option('--seconds <n>', 'how long TLC may take for one question', wholeNumber, 120)
  .option('--only <text>', 'only questions whose name begins so: "Synod", "A1"')
  .option(
    '--unfinished',
    'only questions to which spec/tla/results.json has no answer, or which TLC did not finish',
  )
  .option(
    '--record',
    'write what was found to spec/tla/results.json; of other questions what was recorded stays',
  )
  .exitOverride()
  .addHelpText(
    'after',
    '\nExamples:\n  npm run tla -- --tlc ~/tla2tools.jar\n  npm run tla -- --only "Voting" --seconds 600\n\nExit codes: 0 all agree, or TLC did not finish; 1 they differ; 3 TLC is missing.',
  );

async function main(): Promise<number> {
  const options = command.parse().opts();
  const jar = jarFile(options.tlc);
  const missing = missingTlc(jar);
  if (missing !== undefined) {
    process.stderr.write(`TLC: ${missing}\nWhat it said elsewhere: spec/tla/results.json\n`);
    return EXIT.badInput;
  }
  const workshop = new Workshop();
  try {
    const recorded = JSON.parse(readFileSync(RECORD, 'utf8')) as Recorded;
    const known = new Map(recorded.rows.map((row) => [row.name, row]));
    const isOpen = (name: string): boolean =>
      known.get(name)?.tlc === undefined || known.get(name)!.tlc!.kind === 'not finished';
    const asked = rows().filter(
      ({ name }) =>
        name.startsWith(options.only ?? '') && (options.unfinished !== true || isOpen(name)),
    );
    const found = [];
    for (const row of asked) {
      const comparison = await compareRow(row, jar, workshop.newFolder(), options.seconds);
      print(lineOf(comparison));
      found.push(comparison);
    }
    const graphs =
      options.only === undefined && options.unfinished !== true
        ? await compareGraphs(jar, workshop, options.seconds)
        : [];
    if (options.record === true) {
      for (const row of found) known.set(row.name, row);
      const all = rows().flatMap(({ name }) => known.get(name) ?? []);
      writeFileSync(
        RECORD,
        `${JSON.stringify({ tlc: tlcVersion(jar), seconds: options.seconds, rows: all, graphs: graphs.length > 0 ? graphs : recorded.graphs }, null, 1)}\n`,
      );
    }
    const wrong =
      found.filter(({ agrees }) => agrees === false).length +
      graphs.filter(({ same }) => !same).length;
    print(
      `${found.filter(({ agrees }) => agrees === true).length} agree, ${wrong} differ, ${found.filter(({ agrees }) => agrees === null).length} not compared`,
    );
    return wrong === 0 ? EXIT.done : EXIT.wrong;
  } finally {
    workshop.clear();
  }
}

async function compareRow(
  { name, question, notAsked }: Row,
  jar: string,
  folder: string,
  maxSeconds: number,
): Promise<Comparison> {
  if (notAsked !== undefined)
    return {
      name,
      agrees: null,
      why: notAsked,
      ...(question.mutant === undefined && { ours: answerOurs(question) }),
    };
  return {
    ...compare(name, answerOurs(question), await ask({ jar, folder, maxSeconds }, question)),
    taken: takenNow(),
  };
}

async function compareGraphs(
  jar: string,
  workshop: Workshop,
  maxSeconds: number,
): Promise<{ readonly name: string; readonly same: boolean }[]> {
  const found = [];
  for (const [acceptors, ballots, values] of [
    [2, 2, 2],
    [3, 2, 1],
    [3, 2, 2],
  ] as const) {
    const name = `Synod (${acceptors},${ballots},${values})`;
    const different = await graphsDiffer(
      { jar, folder: workshop.newFolder(), maxSeconds },
      { acceptors, ballots, values },
    );
    print(
      `graph of ${name}: ${different.length === 0 ? 'the same, state by state and edge by edge' : different.slice(0, 3).join('; ')}`,
    );
    found.push({ name, same: different.length === 0 });
  }
  return found;
}

try {
  process.exitCode = await main();
} catch (error) {
  if (!(error instanceof CommanderError)) throw error;
  process.exitCode = error.exitCode === 0 ? EXIT.done : EXIT.usage;
}
