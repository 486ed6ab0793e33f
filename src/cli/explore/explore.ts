/**
 * `paxcheck explore`: model-checks every run of a small cluster.
 *
 * The other commands about the model are in live.ts, mutants.ts, prove.ts and explain.ts.
 * protocols.ts describes each protocol, exploration.ts converts the options for the engine, and
 * option-conflicts.ts rejects invalid combinations.
 */
import { accessSync, constants, existsSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { Command, Option } from '@commander-js/extra-typings';
import type { Mutant } from '../../../model/mutants/mutant.js';
import { modelProfileOf } from '../../../model/profiles.js';
import type { PropertyResult } from '../../engine/engine.js';
import type { ModelConfig } from '../../engine/model-config.js';
import { buildProtocol } from '../../engine/model-config.js';
import type { ExploreReport } from '../../report/explore/explore-report.js';
import { exploreJson, violationId, mainViolationOf } from '../../report/explore/explore-report.js';
import { describeExploration } from '../../report/explore/explore-text.js';
import type { WalkReport } from '../../report/explore/walk-report.js';
import { describeWalk, walkJson, walkViolationOf } from '../../report/explore/walk-report.js';
import { traceOfExploredRun } from '../../trace/from-explored.js';
import { writeTrace } from '../../trace/write.js';
import { exitCodeOf } from '../terminal/exit-code.js';
import { runExploration, requireMutant, modelConfigFor, runRandomWalks } from './exploration.js';
import { exploreExecution, isExecutionMutant } from './execution.js';
import {
  EXECUTION_OPTIONS,
  MAX_EXHAUSTIVE_SLOTS,
  WHOLE_LOG_OPTIONS,
  rejectConflictingOptions,
  rejectOptionsExcept,
} from './option-conflicts.js';
import type { ProtocolName } from './protocols.js';
import { PROTOCOL_NAMES, PROTOCOLS_HELP, impliedProtocol, protocolRowOf } from './protocols.js';
import { saveCounterexample } from './save-run.js';
import {
  MAX_THREADS,
  parseMemorySize,
  collectRepeated,
  parseNonNegative,
  parsePositive,
  integerParser,
} from '../terminal/options.js';
import type { HelpPage } from '../terminal/help.js';
import { withHelp } from '../terminal/help.js';
import { textOptionsFor } from './text-options.js';
import { UsageError } from '../terminal/usage-error.js';
import { exploreWholeLog, isWholeLogMutant } from './whole-log.js';

const HELP: HelpPage = {
  commonOptions: [
    '--protocol',
    '--acceptors',
    '--ballots',
    '--values',
    '--quorums',
    '--mutant',
    '--max-seconds',
    '--save-trace',
    '--open',
    '--verbose',
    '--json',
  ],
  examples: [
    ['Check single-decree Paxos with 3 acceptors, 3 ballots and 2 values', 'paxcheck explore'],
    ['Find the shortest counterexample for a known bug', 'paxcheck explore --mutant A1'],
    ['Check flexible quorums', 'paxcheck explore --acceptors 4 --quorums 3,2'],
    ['Check Multi-Paxos with two slots', 'paxcheck explore --slots 2 --ballots 2'],
    ['Reproduce figure 8 of the Raft paper', 'paxcheck explore --mutant chosen-has-votes'],
    ['Find a lost update in a register', 'paxcheck explore --protocol register --mutant C3'],
    ['Check a large cluster', 'paxcheck explore -a 5 -b 4 --reduce --max-memory 8G'],
    ['Sample a cluster that is too large to search', 'paxcheck explore -a 5 -b 5 --random 100000'],
    [
      'Save progress, and resume after a restart',
      'paxcheck explore -a 5 -b 4 --checkpoint saved --resume',
    ],
    ['Draw the state graph for Graphviz', 'paxcheck explore -a 2 -b 1 --graph cluster.dot'],
  ],
  notes: [
    `${PROTOCOLS_HELP} whole-log is a protocol whose leader adopts a whole replicated log, as in Raft. ` +
      'execution models state machines that execute a replicated log and take snapshots.',
    'With --stamp entry, a log has the ballot of its last entry, as in Raft. With --stamp history, ' +
      "a log takes a leader's ballot once it contains that leader's whole initial log, as in Viewstamped Replication.",
    'Agreement and Validity are always checked, even with --invariant. The search stops at the first ' +
      'violation of either, unless you pass --continue.',
    'Symmetry reduction merges states that differ only in the names of acceptors or values. ' +
      'State counts and depths match those of TLC.',
  ],
  exitCodes:
    '0 conforms or deviates, 1 unsafe, 2 inconclusive, 3 unusable checkpoint, 64 usage error.',
};

const DEFAULT_SLOTS = 2;

const defineExploreCommand = () =>
  withHelp(
    new Command('explore')
      .description('Model-check the safety of a small Paxos cluster.')
      .addOption(
        new Option('-p, --protocol <name>', 'Select the protocol')
          .choices([...PROTOCOL_NAMES, 'whole-log', 'execution'] as const)
          .default('synod' as const),
      )
      .option(
        '--slots <n>',
        'Set the number of Multi-Paxos slots (default: 2)',
        integerParser(1, 9),
      )
      .option(
        '--window <n>',
        'Apply a membership change n slots after it is chosen (default: 1)',
        integerParser(1, MAX_EXHAUSTIVE_SLOTS - 1),
      )
      .option(
        '-a, --acceptors <n>',
        'Set the number of acceptors (default: 3; 2 for reconfiguration and execution)',
        integerParser(1, 9),
      )
      .option(
        '-b, --ballots <n>',
        'Set the number of ballots (default: 2 to 4, depending on the protocol and mutant)',
        integerParser(1, 9),
      )
      .option(
        '-v, --values <n>',
        'Set the number of values per slot (default: 2)',
        integerParser(1, 6),
      )
      .option(
        '--log-length, --entries <n>',
        'Whole-log protocols: limit each log to n entries (default: 1, or as the mutant needs)',
        integerParser(1, 4),
      )
      .addOption(
        new Option(
          '--stamp <kind>',
          'Select how a whole-log log gets its ballot (default: entry)',
        ).choices(['entry', 'history'] as const),
      )
      .option(
        '--quorums <rule>',
        'Use majority, phase 1 and 2 sizes (3,2) or a grid (2x2)',
        'majority',
      )
      .option('-m, --mutant <id>', 'Check a known bug or variant; see paxcheck mutants')
      .option(
        '-i, --invariant <name>',
        'Check only this invariant and the safety properties (repeatable)',
        collectRepeated,
        [] as string[],
      )
      .addOption(
        new Option('-s, --symmetry <kind>', 'Select the symmetry reduction')
          .choices(['none', 'acceptors', 'values', 'full'] as const)
          .default('full' as const),
      )
      .option('--continue, --exhaust', 'Continue the search after a safety violation')
      .option(
        '-t, --threads <n>',
        'Use n threads (default: all cores, or one for a small model)',
        integerParser(1, MAX_THREADS),
      )
      .option('--reduce', 'Skip steps that cannot affect any invariant')
      .option(
        '--max-memory, --memory <size>',
        'Stop when states use this much memory, such as 512M or 4G (default: 75% of RAM)',
        parseMemorySize,
      )
      .option('--max-states <n>', 'Stop after about n states', integerParser(1, 4_000_000_000))
      .option('--max-seconds <s>', 'Stop after this many seconds', parsePositive)
      .option('--checkpoint <dir>', 'Save the search periodically in this folder')
      .option(
        '--checkpoint-seconds <s>',
        'Wait at least this long between checkpoints (default: 30)',
        parseNonNegative,
      )
      .option('--resume', 'Resume from the checkpoint, if one exists')
      .option(
        '--graph <file>',
        'Write the state graph: Graphviz for .dot and .gv, otherwise NDJSON',
      )
      .option(
        '--random <n>',
        'Simulate n random runs instead of searching exhaustively',
        integerParser(1, 1_000_000_000),
      )
      .option(
        '--depth <d>',
        'Limit each random run to d steps (default: 100)',
        integerParser(1, 1_000_000),
      )
      .option('--seed <s>', 'Seed the random runs (default: 1)', integerParser(0, 4_294_967_295))
      .option('--save-trace, --trace <file>', 'Write the counterexample as a trace')
      .option('--open', 'Step through the counterexample in the browser')
      .option('--strict', 'Also exit with 1 for the verdict "deviates"')
      .option('--verbose', 'Show search statistics and every property')
      .option('--json', 'Print the result as one JSON object'),
    HELP,
  );

export const exploreCommand = () =>
  defineExploreCommand().action(
    async ({ protocol: requestedProtocol, entries, stamp, ...otherOptions }) => {
      if (otherOptions.trace !== undefined) assertWritable(otherOptions.trace);
      if (requestedProtocol === 'whole-log' || isWholeLogMutant(otherOptions.mutant)) {
        rejectOptionsExcept(WHOLE_LOG_OPTIONS, otherOptions, 'whole-log');
        exploreWholeLog({ ...otherOptions, entries, stamp });
        return;
      }
      if (entries !== undefined || stamp !== undefined)
        throw new UsageError(
          `${entries === undefined ? '--stamp' : '--log-length'} needs --protocol whole-log.`,
          'Add --protocol whole-log, or remove the option.',
        );
      if (requestedProtocol === 'execution' || isExecutionMutant(otherOptions.mutant)) {
        rejectOptionsExcept(EXECUTION_OPTIONS, otherOptions, 'execution');
        exploreExecution(otherOptions);
        return;
      }
      await explorePaxos({ ...otherOptions, protocol: requestedProtocol });
    },
  );

/** The parsed options for a protocol that the main model checker supports. */
type PaxosOptions = Omit<
  ReturnType<ReturnType<typeof defineExploreCommand>['opts']>,
  'protocol' | 'entries' | 'stamp'
> & { readonly protocol: ProtocolName };

/**
 * Determines the protocol and the mutant from the options, and fills in default bounds (acceptors,
 * ballots, slots and values).
 */
function resolveModel(options: PaxosOptions): { recipe: ModelConfig; mutant: Mutant | undefined } {
  const protocol = impliedProtocol(options);
  const { profile, defaultAcceptors, defaultBallots } = protocolRowOf(protocol);
  const { hasSlots, hasDerivedValues } = modelProfileOf({ profile });
  const mutant = options.mutant === undefined ? undefined : requireMutant(options.mutant, protocol);
  const ballots = options.ballots ?? defaultBallots(mutant);
  const recipe = modelConfigFor({
    ...options,
    protocol,
    acceptors: options.acceptors ?? defaultAcceptors,
    slots: hasSlots
      ? (options.slots ?? Math.max(DEFAULT_SLOTS, (options.window ?? 0) + 1))
      : undefined,
    mutant: mutant?.id,
    ballots,
    values: hasDerivedValues ? ballots : (options.values ?? 2),
  });
  return { recipe, mutant };
}

/** Runs the exhaustive search or the random walks, prints the report and sets the exit code. */
async function explorePaxos(options: PaxosOptions): Promise<void> {
  rejectConflictingOptions(options);
  const { recipe, mutant } = resolveModel(options);
  const requestedInvariants = options.invariant.length > 0 ? options.invariant : undefined;
  if (options.random !== undefined) {
    await reportRandomWalks(
      runRandomWalks(recipe, mutant, { ...options, random: options.random }),
      requestedInvariants,
      options,
    );
    return;
  }
  if (options.graph !== undefined)
    (await import('./graph-file.js')).saveGraph(
      buildProtocol(recipe),
      options.symmetry,
      options.graph,
      mutant?.id,
    );
  const report = await runExploration(recipe, mutant, options);
  if (options.trace !== undefined)
    saveCounterexample(
      serializeCounterexample(report, mainViolationOf(report.exploration, requestedInvariants)),
      options.trace,
    );
  console.log(
    options.json
      ? JSON.stringify(exploreJson(report, requestedInvariants))
      : describeExploration(report, textOptionsFor(options, canOpen(report))).join('\n'),
  );
  process.exitCode = exitCodeOf(report.exploration.verdict, options.strict);
  if (options.open === true)
    await showInPage(
      serializeCounterexample(report, mainViolationOf(report.exploration, requestedInvariants)),
    );
}

async function reportRandomWalks(
  report: WalkReport,
  requestedInvariants: readonly string[] | undefined,
  options: PaxosOptions,
): Promise<void> {
  const { trace, json, strict, open } = options;
  const violation = walkViolationOf(report.result, requestedInvariants);
  if (trace !== undefined) saveCounterexample(serializeCounterexample(report, violation), trace);
  console.log(
    json
      ? JSON.stringify(walkJson(report, requestedInvariants))
      : describeWalk(report, textOptionsFor(options, canOpen(report))).join('\n'),
  );
  process.exitCode = exitCodeOf(report.result.verdict, strict);
  if (open === true) await showInPage(serializeCounterexample(report, violation));
}

const canOpen = ({ protocol }: ExploredModel): boolean => !modelProfileOf(protocol).hasFastBallots;

const showInPage = async (trace: string | undefined): Promise<void> =>
  (await import('../terminal/browser.js')).showRunInBrowser('run.ndjson', trace);

/**
 * Throws UsageError if the `--save-trace` file cannot be written. Checking up front makes a bad path
 * fail before a long search instead of after it.
 */
function assertWritable(file: string): void {
  try {
    accessSync(dirname(resolve(file)), constants.W_OK);
    if (existsSync(file)) accessSync(file, constants.W_OK);
  } catch {
    throw new UsageError(
      `Cannot write the trace to ${file}.`,
      'Pass --save-trace a file in an existing, writable folder.',
    );
  }
}

type ExploredModel = Pick<ExploreReport, 'protocol' | 'mutant'>;
type Violation = Pick<PropertyResult, 'name' | 'run'> | undefined;

/** Serializes the counterexample as a trace, or returns undefined if there is no violation. */
function serializeCounterexample(
  { protocol, mutant }: ExploredModel,
  violation: Violation,
): string | undefined {
  if (violation?.run === undefined) return undefined;
  const [header, ...events] = traceOfExploredRun(protocol, violation.run, {
    id: violationId({ protocol, mutant }, violation),
  });
  return writeTrace(header, events);
}
