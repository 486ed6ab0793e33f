/**
 * `paxcheck tour` (also `npm start`): a short demo that model-checks Paxos, shows a well-known bug,
 * tests real acceptors and suggests next steps.
 */

import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';
import { Command } from '@commander-js/extra-typings';
import { synodWith } from '../../model/mutants/mutant.js';
import { type Synod, synod } from '../../model/synod.js';
import { PLAIN_NAMES } from '../../model/types.js';
import { count } from '../base/base.js';
import { exitCodeOf } from '../base/exit-code.js';
import { createChecker } from '../check/checker.js';
import { DriverError, driveCommandLine, type AcceptorReport } from '../drive/drive.js';
import type { Run } from '../engine/paxos/counterexample/run.js';
import { type Exploration, explore } from '../engine/paxos/engine.js';
import { formatBounds } from '../report/explore/synod-model.js';
import { describeRun } from '../report/text/run.js';
import { traceOfRun } from '../trace/from-run.js';
import { requireMutant } from './explore/exploration.js';
import { type HelpPage, withHelp } from './terminal/help.js';
import { print, printError } from './terminal/print.js';
import { createProgressLine } from './terminal/progress.js';
import { shippedPath } from './terminal/shipped.js';
import { paint, paintVerdict } from './terminal/terminal.js';

const formatTitle = (text: string): string => `\n${paint('bold', text)}\n`;
const formatElapsed = (startMs: number): string =>
  `${((performance.now() - startMs) / 1000).toFixed(1)} s`;

function exploreReference(): Exploration {
  const protocol = synod(3, 3, 2);
  print(formatTitle('1. Model-check Paxos'));
  print(
    `Checking every reachable state of ${formatBounds(protocol)}.\n` +
      'Messages may be lost, duplicated or reordered.',
  );
  const startMs = performance.now();
  const exploration = explore(protocol, { symmetry: 'none' });
  const satisfiedCount = exploration.properties.filter(({ holds }) => holds).length;
  print(
    `  ${paintVerdict(exploration.verdict)}: ${count(exploration.distinct)} states, ` +
      `${satisfiedCount} of ${exploration.properties.length} properties hold ` +
      `(${formatElapsed(startMs)})`,
  );
  return exploration;
}

function exploreBlogPostMutant(): Exploration {
  const blogPostMutant = requireMutant('A1');
  const protocolWithBallots = (ballots: number): Synod => synodWith(blogPostMutant, 3, ballots, 2);
  print(formatTitle('2. Find a bug in an acceptor from a blog post'));
  print(
    'This acceptor does not raise its promise when it votes, so a delayed accept\n' +
      'message from a lower ballot can overwrite its vote.',
  );
  const twoBallotResult = explore(protocolWithBallots(2));
  print(
    `  with 2 ballots  ${paintVerdict(twoBallotResult.verdict)}: the bug needs a third ballot to cause harm`,
  );
  const threeBallotResult = explore(protocolWithBallots(3));
  const agreement = threeBallotResult.properties.find(({ name }) => name === 'Agreement')!;
  print(
    `  with 3 ballots  ${paintVerdict(threeBallotResult.verdict)}: two values are chosen. Shortest counterexample:\n`,
  );
  print(
    describeRun(protocolWithBallots(3), agreement.run!)
      .map((line) => `  ${line}`)
      .join('\n'),
  );
  print(`\n${explainLostVote(agreement.run!)}`);
  checkAsTrace(protocolWithBallots(3), agreement.run!);
  return threeBallotResult;
}

function checkAsTrace(protocol: Synod, run: Run): void {
  const [header, ...events] = traceOfRun(protocol, run);
  const checker = createChecker(header);
  for (const event of events) checker.append(event);
  const { verdict, first } = checker.result();
  print(
    `\nAs a JSON trace, this run has ${events.length} events. The trace checker finds its cause:\n` +
      `  ${paintVerdict(verdict)}: ${first!.at!} violates ${first!.rule} in event ${first!.line}`,
  );
}

/**
 * Explains the counterexample by pointing to the steps in which an acceptor's earlier vote is lost.
 */
function explainLostVote({ transitions }: Run): string {
  const steps = transitions.map(({ action }) => action);
  const votes = steps.flatMap((action, index) =>
    action.kind === 'vote' ? [{ ...action, line: index + 1 }] : [],
  );
  const lowerVote = votes.find((vote) =>
    votes.some(
      (earlierVote) =>
        earlierVote.line < vote.line &&
        earlierVote.acceptor === vote.acceptor &&
        earlierVote.ballot > vote.ballot,
    ),
  );
  const lostVote = votes.find(
    (vote) => vote.acceptor === lowerVote?.acceptor && vote.ballot > lowerVote.ballot,
  );
  const promiseLine =
    steps.findIndex(
      (action, index) =>
        action.kind === 'promise' &&
        action.acceptor === lowerVote?.acceptor &&
        index + 1 > lowerVote.line,
    ) + 1;
  if (lowerVote === undefined || lostVote === undefined) return '';
  const { acceptor, value } = PLAIN_NAMES;
  const name = acceptor(lostVote.acceptor);
  return [
    `In step ${lostVote.line}, ${name} votes for ${value(lostVote.value)}.`,
    `In step ${lowerVote.line}, ${name} overwrites that vote with ${value(lowerVote.value)} from a lower ballot.`,
    `In step ${promiseLine}, ${name} therefore reports the wrong vote to the next leader.`,
  ].join('\n');
}

/** The blog post's bug shows within three inputs. */
const SEQUENCE_LENGTH = 3;

interface TourAcceptor {
  readonly name: string;
  readonly command: readonly string[];
  readonly expectedVerdict: AcceptorReport['verdict'];
  /**
   * The command that installs a dependency which this sample acceptor needs. It is set only if the
   * dependency is missing, and the tour then skips the acceptor.
   */
  readonly installCommand?: string;
}

/**
 * Returns the command that runs a sample implementation from conformance/: its TypeScript source in
 * a checkout, or its compiled file in an installed package.
 */
function subjectCommand(path: string): readonly string[] {
  const source = fileURLToPath(new URL(`../../conformance/${path}.ts`, import.meta.url));
  const register = new URL('./loader/register.mjs', import.meta.url).href;
  if (existsSync(source)) return [process.execPath, '--import', register, source];
  return [
    process.execPath,
    fileURLToPath(new URL(`../../conformance/${path}.js`, import.meta.url)),
  ];
}

function hasPackage(name: string, importer: string): boolean {
  try {
    createRequire(importer).resolve(`${name}/package.json`);
    return true;
  } catch {
    return false;
  }
}

function tourAcceptors(): TourAcceptor[] {
  const adapter = fileURLToPath(
    new URL('../../conformance/adapters/npm-paxos/adapter.mjs', import.meta.url),
  );
  return [
    {
      name: 'the reference acceptor',
      command: subjectCommand('subjects/reference'),
      expectedVerdict: 'conforms',
    },
    {
      name: 'the acceptor of npm paxos 15',
      command: [process.execPath, adapter],
      expectedVerdict: 'conforms',
      ...(!hasPackage('paxos', adapter) && { installCommand: 'npm install paxos@15.0.5' }),
    },
    {
      name: "the blog post's acceptor",
      command: subjectCommand('subjects/seed'),
      expectedVerdict: 'unsafe',
    },
  ];
}

async function testTourAcceptors(): Promise<boolean> {
  print(formatTitle('3. Test running implementations'));
  print(
    'paxcheck starts each acceptor, sends it all short message sequences, infers its\n' +
      'state machine from the replies, and model-checks a cluster of three copies.',
  );
  let areVerdictsExpected = true;
  for (const { name, command, expectedVerdict, installCommand } of tourAcceptors()) {
    if (installCommand !== undefined) {
      print(`  ${name.padEnd(28)}  skipped; to include it, run: ${installCommand}`);
      continue;
    }
    const startMs = performance.now();
    const progressLine = createProgressLine();
    progressLine.update(() => `testing ${name}`);
    const report = await driveCommandLine(command, { length: SEQUENCE_LENGTH });
    progressLine.clear();
    print(
      `  ${name.padEnd(28)}  ${paintVerdict(report.verdict)}: ${report.summary} (${formatElapsed(startMs)})`,
    );
    areVerdictsExpected &&= report.verdict === expectedVerdict;
  }
  return areVerdictsExpected;
}

/**
 * The command prefix that the user types: `npm start --` in a checkout, `npx paxcheck` in an
 * installed package.
 */
const COMMAND_PREFIX = import.meta.url.endsWith('.ts') ? 'npm start --' : 'npx paxcheck';

const NEXT_STEPS: readonly (readonly [purpose: string, commandArguments: string])[] = [
  [
    'Check the counterexample above as a trace',
    `check ${shippedPath('traces/rejected/mutant-A1.ndjson')}`,
  ],
  ['Add a cluster test to your own project', 'init --template cluster --dir ../my-service'],
  ['Learn the Paxos invariants in your browser', 'web --open'],
  ['List all commands', '--help'],
];

function printNextSteps(): void {
  print(formatTitle('Next steps'));
  for (const [purpose, commandArguments] of NEXT_STEPS)
    print(`  # ${purpose}\n  ${COMMAND_PREFIX} ${commandArguments}`);
  print(`\nThe tutorial takes ten minutes: ${shippedPath('docs/tutorial.md')}`);
}

/** Runs the tour, and returns true if every verdict is the expected one. */
async function runTour(): Promise<boolean> {
  print(`${paint('bold', 'paxcheck')}: a model checker and conformance tester for Paxos`);
  const referenceExploration = exploreReference();
  const blogPostExploration = exploreBlogPostMutant();
  const areAcceptorsAsExpected = await testTourAcceptors();
  print('\nEach "conforms" verdict holds only within the bounds that were checked.');
  printNextSteps();
  return (
    referenceExploration.verdict === 'conforms' &&
    blogPostExploration.verdict === 'unsafe' &&
    areAcceptorsAsExpected
  );
}

const HELP: HelpPage = {
  examples: [
    ['Run the demonstration', 'paxcheck tour'],
    ['Repeat its second part on its own', 'paxcheck explore --mutant A1'],
  ],
};

export const tourCommand = () =>
  withHelp(
    new Command('tour').description(
      'Run a short demonstration: model-check Paxos, find a known bug and test three acceptors.',
    ),
    HELP,
  ).action(async () => {
    try {
      process.exitCode = exitCodeOf({ hasFailed: !(await runTour()) });
    } catch (error) {
      if (!(error instanceof DriverError)) throw error;
      printError(`paxcheck: ${error.message}\n  hint: ${error.hint}`);
      process.exitCode = exitCodeOf({ error: 'adapter' });
    }
  });
