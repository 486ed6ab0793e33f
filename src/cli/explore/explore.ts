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
import { paintVerdict } from '../terminal/terminal.js';
import { UsageError } from '../terminal/usage-error.js';
import { exploreWholeLog, isWholeLogMutant } from './whole-log.js';

const EXAMPLES = `
Examples:
  paxcheck explore                                     3 acceptors, 3 ballots, 2 values
  paxcheck explore --mutant A1                         the blog post's acceptor: a run that chooses two values
  paxcheck explore --mutant A1 --ballots 2             the same acceptor, safe within two ballots
  paxcheck explore --acceptors 4 --quorums 3,2         flexible quorums
  paxcheck explore --symmetry none --json              counts as TLC has them, for machines
  paxcheck explore --mutant A7 --trace bug.ndjson      the counterexample as a trace for "paxcheck check"
  paxcheck explore --mutant A1 --open                  that run step by step, in the browser
  paxcheck explore -a 5 -b 4 --reduce --memory 8G      a large cluster, its invariants only
  paxcheck explore --random 100000 -a 5 -b 5           random runs where no search can finish
  paxcheck explore -a 2 -b 1 --graph cluster.dot       a picture of every state, for Graphviz
  paxcheck explore --protocol register --mutant C3     how lightweight transactions lose an update
  paxcheck explore --slots 2 --ballots 2               a log (Multi-Paxos): two decisions, one promise for both
  paxcheck explore --mutant M8                         a log that trims what others still need
  paxcheck explore --mutant M11                        a node that executes a command twice
  paxcheck explore --protocol reconfiguration          a log that decides about its own members
  paxcheck explore --protocol whole-log                logs that are adopted as a whole, as in Raft
  paxcheck explore --mutant chosen-has-votes           figure 8 of the Raft paper: copies of older entries counted as votes
  paxcheck explore -a 5 -b 4 --checkpoint saved        with --resume the same command goes on where it was killed

Counts and depth are as TLC counts them. --symmetry full merges states that differ only in the names of acceptors or values.`;

const DEFAULT_SLOTS = 2;

const defineExploreCommand = () =>
  new Command('explore')
    .description('Explore every run of a small cluster, and say which invariants hold.')
    .addOption(
      new Option(
        '-p, --protocol <name>',
        `${PROTOCOLS_HELP}, as in lightweight transactions; whole-log: logs that are adopted as ` +
          'a whole (Raft); execution: nodes that execute a log, and take snapshots',
      )
        .choices([...PROTOCOL_NAMES, 'whole-log', 'execution'] as const)
        .default('synod' as const),
    )
    .option('--slots <n>', 'of a log (default: 2)', integerParser(1, 9))
    .option(
      '--window <n>',
      'of a reconfiguration: new members count so many slots after the one that chooses them (default: 1)',
      integerParser(1, MAX_EXHAUSTIVE_SLOTS - 1),
    )
    .option(
      '-a, --acceptors <n>',
      'number of acceptors (default: 3; 2 for reconfiguration)',
      integerParser(1, 9),
    )
    .option(
      '-b, --ballots <n>',
      'number of ballots (default: 3, or what the mutant needs)',
      integerParser(1, 9),
    )
    .option(
      '-v, --values <n>',
      'number of values that clients propose, in a log in each slot (default: 2)',
      integerParser(1, 6),
    )
    .option(
      '--entries <n>',
      'of a whole-log: how long logs get (default: 1, or what the mutant needs)',
      integerParser(1, 4),
    )
    .addOption(
      new Option(
        '--stamp <kind>',
        'of a whole-log: when a log is of a ballot, with its first entry (Raft) or ' +
          'with all that its leader began with (default: entry)',
      ).choices(['entry', 'history'] as const),
    )
    .option(
      '--quorums <rule>',
      'majority, two sizes such as 3,2 for phases 1 and 2, or a grid such as 2x2',
      'majority',
    )
    .option(
      '-m, --mutant <id>',
      'a known bug or variant in place of the reference ("paxcheck mutants" lists them)',
    )
    .option(
      '-i, --invariant <name>',
      'check this one only (repeatable); Agreement and Validity decide the verdict ' +
        'in any case, and the search ends where one of them breaks',
      collectRepeated,
      [] as string[],
    )
    .addOption(
      new Option('-s, --symmetry <kind>', 'merge states up to renaming')
        .choices(['none', 'acceptors', 'values', 'full'] as const)
        .default('full' as const),
    )
    .option('--exhaust', 'go on after agreement is broken, to the end of the space')
    .option(
      '-t, --threads <n>',
      'threads (default: all cores, one for small bounds)',
      integerParser(1, MAX_THREADS),
    )
    .option(
      '--reduce',
      'leave out steps that no invariant can depend on; counts are of the reduced space',
    )
    .option(
      '--memory <size>',
      'give up when states take so much, such as 512M or 4G (default: three quarters of the machine)',
      parseMemorySize,
    )
    .option(
      '--max-states <n>',
      'give up after about so many states (inconclusive)',
      integerParser(1, 4_000_000_000),
    )
    .option('--max-seconds <s>', 'give up after so much time (inconclusive)', parsePositive)
    .option('--checkpoint <dir>', 'save the search there now and then')
    .option(
      '--checkpoint-seconds <s>',
      'how often, at the end of a level (default: 30)',
      parseNonNegative,
    )
    .option('--resume', 'go on from the checkpoint, if there is one')
    .option(
      '--graph <file>',
      'write the state graph as well: .dot or .gv for Graphviz, otherwise NDJSON',
    )
    .option(
      '--random <n>',
      'so many random runs in place of the search: not exhaustive, never a proof',
      integerParser(1, 1_000_000_000),
    )
    .option(
      '--depth <d>',
      'actions in a random run, at most (default: 100)',
      integerParser(1, 1_000_000),
    )
    .option('--seed <s>', 'of the random runs (default: 1)', integerParser(0, 4_294_967_295))
    .option('--trace <file>', 'write the run that breaks it as a trace')
    .option('--open', 'show that run step by step, in the browser, until Ctrl-C')
    .option('--strict', 'exit 1 for "deviates", too')
    .option('--json', 'one JSON object on stdout')
    .addHelpText('after', EXAMPLES);

export const exploreCommand = () =>
  defineExploreCommand().action(
    async ({ protocol: requestedProtocol, entries, stamp, ...otherOptions }) => {
      if (otherOptions.trace !== undefined) assertWritable(otherOptions.trace);
      if (requestedProtocol === 'whole-log' || isWholeLogMutant(otherOptions.mutant)) {
        rejectOptionsExcept(WHOLE_LOG_OPTIONS, otherOptions, 'logs that are adopted as a whole');
        exploreWholeLog({ ...otherOptions, entries, stamp });
        return;
      }
      if (entries !== undefined || stamp !== undefined)
        throw new UsageError(
          `${entries === undefined ? '--stamp' : '--entries'} is for logs that are adopted as a whole`,
          'leave it out, or explore these: --protocol whole-log',
        );
      if (requestedProtocol === 'execution' || isExecutionMutant(otherOptions.mutant)) {
        rejectOptionsExcept(EXECUTION_OPTIONS, otherOptions, 'nodes that execute a log');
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
      : describeExploration(report, {
          paint: paintVerdict,
          ...(requestedInvariants && { selectedInvariants: requestedInvariants }),
        }).join('\n'),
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
  { trace, json, strict, open }: PaxosOptions,
): Promise<void> {
  const violation = walkViolationOf(report.result, requestedInvariants);
  if (trace !== undefined) saveCounterexample(serializeCounterexample(report, violation), trace);
  console.log(
    json
      ? JSON.stringify(walkJson(report, requestedInvariants))
      : describeWalk(report, {
          paint: paintVerdict,
          ...(requestedInvariants && { selectedInvariants: requestedInvariants }),
        }).join('\n'),
  );
  process.exitCode = exitCodeOf(report.result.verdict, strict);
  if (open === true) await showInPage(serializeCounterexample(report, violation));
}

const showInPage = async (trace: string | undefined): Promise<void> =>
  (await import('../terminal/browser.js')).showRunInBrowser('run.ndjson', trace);

/**
 * Throws UsageError if the `--trace` file cannot be written. Checking up front makes a bad path
 * fail before a long search instead of after it.
 */
function assertWritable(file: string): void {
  try {
    accessSync(dirname(resolve(file)), constants.W_OK);
    if (existsSync(file)) accessSync(file, constants.W_OK);
  } catch {
    throw new UsageError(
      `--trace ${file}: that file cannot be written`,
      'name a file in a folder that exists and is yours to write',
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
