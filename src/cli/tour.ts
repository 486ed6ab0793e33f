/**
 * `paxcheck tour` (also `npm start`): a short demo that model-checks Paxos, shows a well-known bug,
 * tests real acceptors and suggests next steps.
 */
import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';
import { Command } from '@commander-js/extra-typings';
import { DriverError, driveCommandLine } from '../drive/drive.js';
import type { AcceptorReport } from '../drive/drive.js';
import { synodWith } from '../../model/mutants/mutant.js';
import type { Synod } from '../../model/synod.js';
import { synod } from '../../model/synod.js';
import type { Exploration } from '../engine/engine.js';
import { explore } from '../engine/engine.js';
import { PLAIN_NAMES } from '../../model/types.js';
import type { Run } from '../engine/counterexample/run.js';
import { formatBounds } from '../report/explore/explore-report.js';
import { describeViolation } from '../report/explore/explore-text.js';
import { count } from '../base/base.js';
import { EXIT } from './terminal/exit-code.js';
import { requireMutant } from './explore/exploration.js';
import { createProgressLine } from './terminal/progress.js';
import { formatExamples, shippedPath } from './terminal/shipped.js';
import { paint, paintVerdict } from './terminal/terminal.js';

const formatTitle = (text: string): string => `\n${paint('bold', text)}\n`;
const formatElapsed = (startMs: number): string =>
  `${((performance.now() - startMs) / 1000).toFixed(1)} s`;

function exploreReference(): Exploration {
  const protocol = synod(3, 3, 2);
  console.log(formatTitle('1. Paxos itself'));
  console.log(
    `Every run of ${formatBounds(protocol)}: any order of messages, loss and duplication included.`,
  );
  const startMs = performance.now();
  const exploration = explore(protocol, { symmetry: 'none' });
  const satisfiedCount = exploration.properties.filter(({ holds }) => holds).length;
  console.log(
    `  ${paintVerdict(exploration.verdict)}: ${count(exploration.distinct)} states, ` +
      `${count(exploration.transitions)} steps, runs of up to ${exploration.depth - 1} actions; ` +
      `${satisfiedCount} of ${exploration.properties.length} properties hold ` +
      `(${formatElapsed(startMs)})`,
  );
  console.log('  TLC finds the same number of states for the TLA+ text of Lamport.');
  return exploration;
}

function exploreBlogPostMutant(): Exploration {
  const blogPostMutant = requireMutant('A1');
  const protocolWithBallots = (ballots: number): Synod => synodWith(blogPostMutant, 3, ballots, 2);
  console.log(formatTitle('2. Twenty lines from a blog post'));
  console.log(
    'Its acceptor stores a vote and does not raise its promise, so that a later, lower accept overwrites the vote.',
  );
  const twoBallotResult = explore(protocolWithBallots(2));
  console.log(
    `  with 2 ballots  ${paintVerdict(twoBallotResult.verdict)}: safe within ` +
      `those bounds: ${formatBounds(protocolWithBallots(2))}`,
  );
  const threeBallotResult = explore(protocolWithBallots(3));
  const agreement = threeBallotResult.properties.find(({ name }) => name === 'Agreement')!;
  console.log(
    `  with 3 ballots  ${paintVerdict(threeBallotResult.verdict)}: one of the shortest runs that choose two values:\n`,
  );
  console.log(
    describeViolation({ protocol: protocolWithBallots(3) }, agreement)
      .slice(3)
      .join('\n'),
  );
  console.log(`\n${explainLostVote(agreement.run!)}`);
  return threeBallotResult;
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
  return `See line ${lostVote.line}: ${acceptor(lostVote.acceptor)} \
votes for ${value(lostVote.value)}. In line ${lowerVote.line} it votes for ${value(lowerVote.value)} \
in a lower ballot, and forgets ${value(lostVote.value)};
in line ${promiseLine} it tells the next leader of ${value(lowerVote.value)} only.`;
}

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

function hasPackage(name: string): boolean {
  try {
    createRequire(import.meta.url).resolve(`${name}/package.json`);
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
      ...(!hasPackage('paxos') && { installCommand: 'npm install paxos@15.0.5' }),
    },
    {
      name: "the blog post's acceptor",
      command: subjectCommand('subjects/seed'),
      expectedVerdict: 'unsafe',
    },
  ];
}

async function testTourAcceptors(): Promise<boolean> {
  console.log(formatTitle('3. Real acceptors, message by message'));
  console.log(
    'Each runs as a process of its own and gets every short sequence of messages; its machine is learned from the',
  );
  console.log('answers, and a cluster of three of it explored.');
  let areVerdictsExpected = true;
  for (const { name, command, expectedVerdict, installCommand } of tourAcceptors()) {
    if (installCommand !== undefined) {
      console.log(`  ${name.padEnd(28)}  skipped: not installed here; ${installCommand}`);
      continue;
    }
    const startMs = performance.now();
    const progressLine = createProgressLine();
    progressLine.update(() => `driving ${name}`);
    const report = await driveCommandLine(command);
    progressLine.clear();
    console.log(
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

const NEXT_STEPS_TEXT = `
${formatExamples(
  [`${COMMAND_PREFIX} explore --help`, 'small clusters, known bugs, flexible quorums'],
  [`${COMMAND_PREFIX} mutants --run`, 'forty ways to get Paxos wrong, each with its shortest run'],
  [
    `${COMMAND_PREFIX} check ${shippedPath('traces/rejected/mutant-A1.ndjson')}`,
    'the run above as a log: the first wrong line, and why',
  ],
  [
    `${COMMAND_PREFIX} drive -- node ${shippedPath('conformance/adapters/javascript/acceptor.mjs')}`,
    'an adapter to start yours from',
  ],
)}
${shippedPath('README.md')} has the rest; ${shippedPath('spec/synod.md')} every rule.`;

/** Runs the tour, and returns true if every verdict is the expected one. */
async function runTour(): Promise<boolean> {
  console.log(`${paint('bold', 'paxcheck')}: what can your Paxos do?`);
  const referenceExploration = exploreReference();
  const blogPostExploration = exploreBlogPostMutant();
  const areAcceptorsAsExpected = await testTourAcceptors();
  console.log(formatTitle('What you saw'));
  console.log(
    '  Paxos is safe within those bounds; an acceptor that looks right is not; and real acceptors can be judged from',
  );
  console.log('  outside. Nothing is claimed beyond the bounds that are named.');
  console.log(formatTitle('What to try next').trimEnd());
  console.log(NEXT_STEPS_TEXT);
  return (
    referenceExploration.verdict === 'conforms' &&
    blogPostExploration.verdict === 'unsafe' &&
    areAcceptorsAsExpected
  );
}

export const tourCommand = () =>
  new Command('tour')
    .description('The first minute: a model, a famous bug, real acceptors.')
    .action(async () => {
      try {
        process.exitCode = (await runTour()) ? EXIT.conforms : EXIT.unsafe;
      } catch (error) {
        if (!(error instanceof DriverError)) throw error;
        console.error(`paxcheck: ${error.message}\n  hint: ${error.hint}`);
        process.exitCode = EXIT.adapterFailed;
      }
    });
