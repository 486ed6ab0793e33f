/** Defines the options and the help text of `paxcheck explore`. */

import { Command, Option } from '@commander-js/extra-typings';
import { type HelpPage, withHelp } from '../terminal/help.js';
import {
  MAX_THREADS,
  parseMemorySize,
  collectRepeated,
  parseNonNegative,
  parsePositive,
  integerParser,
} from '../terminal/options.js';
import { protocolOption } from '../terminal/usage-hints.js';
import { MAX_EXHAUSTIVE_SLOTS } from './option-conflicts.js';
import { ALL_PROTOCOL_NAMES, PROTOCOLS_HELP } from './protocols.js';

const HELP: HelpPage = {
  commonOptions: [
    '--protocol',
    '--acceptors',
    '--ballots',
    '--values',
    '--quorums',
    '--mutant',
    '--module',
    '--reduce',
    '--max-seconds',
    '--save-trace',
    '--open',
    '--verbose',
    '--json',
  ],
  examples: [
    ['Check single-decree Paxos with 3 acceptors, 3 ballots and 2 values', 'paxcheck explore'],
    ['Find the shortest counterexample for a known bug', 'paxcheck explore --mutant A1'],
    ['Check your own model', 'paxcheck explore --module my-model.ts --param acceptors=3 --reduce'],
    ['Check flexible quorums', 'paxcheck explore --acceptors 4 --quorums 3,2'],
    ['Check Multi-Paxos with two slots', 'paxcheck explore --slots 2 --ballots 2'],
    ['Reproduce figure 8 of the Raft paper', 'paxcheck explore --mutant chosen-has-votes'],
    [
      'Reproduce the 2015 bug in Raft membership changes',
      'paxcheck explore --mutant commit-before-change',
    ],
    ['Find a lost update in a register', 'paxcheck explore --mutant C3'],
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
      'execution models state machines that execute a replicated log and take snapshots. ' +
      'commands models client retries, batches and replies; --values counts its requests. ' +
      'membership, snapshots and reads add those features to whole-log. ' +
      'deletion is a register whose key can be deleted.',
    'With --module, the default export of a JavaScript or TypeScript file is a Protocol, or a function ' +
      'that takes the --param values and returns one. --reduce applies to a node model without a step ' +
      'property, and then uses one thread. See docs/guides/custom-models.md.',
    'With --stamp entry, a log has the ballot of its last entry, as in Raft. With --stamp history, ' +
      "a log takes a leader's ballot once it contains that leader's whole initial log, as in Viewstamped Replication.",
    'In built-in models, the safety properties are checked even with --invariant. The search stops at ' +
      'the first safety violation, unless you pass --continue. Every invariant of a module counts as one.',
    'Symmetry reduction merges states that differ only in the names of acceptors or values. ' +
      'State counts and depths match those of TLC.',
  ],
  exitCodes:
    '0 conforms or deviates, 1 unsafe or stuck, 2 inconclusive, 3 unusable model or checkpoint, 5 no invariant, 64 usage error',
};

export const defineExploreCommand = () =>
  withHelp(
    new Command('explore')
      .description('Model-check the safety of a small Paxos cluster, or of your own model.')
      .addOption(
        protocolOption('Select the protocol', ALL_PROTOCOL_NAMES).default('synod' as const),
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
        'Set the number of acceptors (default: 2 to 4, depending on the protocol and mutant)',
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
        '--log-length <n>',
        'Whole-log protocols: limit each log to n entries (default: 1 to 3, depending on the protocol and mutant)',
        integerParser(1, 4),
      )
      .addOption(
        new Option(
          '--stamp <kind>',
          'Select how a whole-log log gets its ballot (default: entry)',
        ).choices(['entry', 'history'] as const),
      )
      .addOption(
        new Option(
          '--activation <kind>',
          'Select when a membership change takes effect (default: append, or as the mutant needs)',
        ).choices(['append', 'commit', 'stop-sign'] as const),
      )
      .addOption(
        new Option(
          '--changes <kind>',
          'Select the membership changes (default: single; any for a stop-sign, or as the mutant needs)',
        ).choices(['single', 'joint', 'any'] as const),
      )
      .option(
        '--members <n>',
        'Start with n voters; the other acceptors are learners (default: all)',
        integerParser(1, 9),
      )
      .option(
        '--quorums <rule>',
        'Use majority, phase 1 and 2 sizes (3,2) or a grid (2x2)',
        'majority',
      )
      .option('-m, --mutant <id>', 'Check a known bug or variant; see paxcheck mutants')
      .option('--module <file>', 'Check the model that this file exports')
      .option(
        '--param <name=value>',
        "Pass a JSON value or a string to the module's function (repeatable)",
        collectRepeated,
        [] as string[],
      )
      .option(
        '-i, --invariant <name>',
        'Check only this invariant and the safety properties (repeatable)',
        collectRepeated,
        [] as string[],
      )
      .addOption(
        new Option(
          '-s, --symmetry <kind>',
          'Select the symmetry reduction (default: full; none for execution)',
        ).choices(['none', 'acceptors', 'values', 'full'] as const),
      )
      .option(
        '--assume-symmetry',
        "Trust a module's symmetries instead of verifying them in every state",
      )
      .option(
        '--exact',
        'Compare whole states instead of fingerprints (only for the general model checker)',
      )
      .option('--continue', 'Continue the search after a safety violation')
      .option(
        '-t, --threads <n>',
        'Use n threads (default: all cores, or one for a small model)',
        integerParser(1, MAX_THREADS),
      )
      .option('--reduce', 'Search fewer states, by skipping steps or messages that cannot matter')
      .option(
        '--max-memory <size>',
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
      .option(
        '--save-trace <file>',
        'Write the counterexample as a trace. An implementation replays vectors instead: see "paxcheck init --vectors"',
      )
      .option('--open', 'Step through the counterexample or witness in a browser')
      .option('--strict', 'Also exit with 1 for the verdict "deviates"')
      .option('--verbose', "Show search statistics, every property, and a module's witnesses")
      .option('--json', 'Print the result as one JSON object'),
    HELP,
  );

export type ExploreOptions = ReturnType<ReturnType<typeof defineExploreCommand>['opts']>;
