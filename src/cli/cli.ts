/**
 * Defines the command line. Each command has its own file, either in this folder or under `check`,
 * `drive`, `explore` or `init`. A command parses its options, calls the library and prints the
 * formatted result; it contains no checking logic. `terminal` holds shared helpers, `loader` lets
 * Node import TypeScript, and main.ts is the entry point.
 */
import { Command } from '@commander-js/extra-typings';
import { VERSION } from './terminal/version.js';

const EXIT_CODES_HELP = `
Exit codes: 0 conforms (or deviates, without --strict), 1 unsafe, 2 inconclusive, 3 bad input,
            4 the adapter failed, 5 nothing was tested, 64 wrong usage`;

/**
 * The commands, in the order of `paxcheck --help`. Only the requested command is loaded, because
 * loading modules dominates start-up time.
 */
export const COMMANDS: Readonly<
  Record<string, { readonly summary: string; readonly load: () => Promise<unknown> }>
> = {
  tour: {
    summary: 'the first minute: a model, a famous bug, two implementations',
    load: async () => (await import('./tour.js')).tourCommand(),
  },
  init: {
    summary: 'a test to start from, written into your project',
    load: async () => (await import('./init/init.js')).initCommand(),
  },
  explore: {
    summary: 'every run of a small cluster',
    load: async () => (await import('./explore/explore.js')).exploreCommand(),
  },
  live: {
    summary: 'whether a cluster gets anywhere, in ballots without end',
    load: async () => (await import('./explore/live.js')).liveCommand(),
  },
  mutants: {
    summary: 'the catalogue of known bugs, and what the explorer makes of each',
    load: async () => (await import('./explore/mutants.js')).mutantsCommand(),
  },
  prove: {
    summary: 'agreement for any number of acceptors, ballots and values, with Z3',
    load: async () => (await import('./explore/prove.js')).proveCommand(),
  },
  explain: {
    summary: 'why an invariant holds, and what each rule is for',
    load: async () => (await import('./explore/explain.js')).explainCommand(),
  },
  check: {
    summary: 'logs of an implementation against the rules',
    load: async () => (await import('./check/check.js')).checkCommand(),
  },
  map: {
    summary: 'logs in other words than ours: which lines are which events',
    load: async () => (await import('./map.js')).mapCommand(),
  },
  merge: {
    summary: 'the verdicts of several checks, as those of one',
    load: async () => (await import('./check/merge/merge.js')).mergeCommand(),
  },
  shrink: {
    summary: 'the few lines of a log that are needed to break a rule',
    load: async () => (await import('./check/shrink.js')).shrinkCommand(),
  },
  convert: {
    summary: 'traces for other tools, and runs of TLC, Apalache and Quint as traces',
    load: async () => (await import('./convert.js')).convertCommand(),
  },
  drive: {
    summary: 'an acceptor in any language, message by message',
    load: async () => (await import('./drive/drive.js')).driveCommand(),
  },
  learn: {
    summary: "an acceptor's machine: as a file, as a picture, and what it can cost a cluster",
    load: async () => (await import('./drive/learn.js')).learnCommand(),
  },
  suite: {
    summary: 'what drive would ask an acceptor, counted without one',
    load: async () => (await import('./drive/suite.js')).suiteCommand(),
  },
  web: {
    summary: 'the teaching page: every run of a small cluster, step by step',
    load: async () => (await import('./web.js')).webCommand(),
  },
  traces: {
    summary: 'write the corpus of accepted and rejected traces',
    load: async () => (await import('./traces.js')).tracesCommand(),
  },
};

/**
 * Builds the command-line parser. Only `commandName`, the first argument, is fully loaded; the
 * other commands are stubs for the help text.
 */
export async function createProgram(commandName: string | undefined): Promise<Command> {
  const rootCommand = new Command('paxcheck')
    .description(
      'A formal model and conformance test suite for Paxos. Without a command: the tour.',
    )
    .version(VERSION)
    .addHelpText('after', EXIT_CODES_HELP)
    .showSuggestionAfterError()
    .exitOverride();
  for (const [name, { summary, load }] of Object.entries(COMMANDS)) {
    const isRequested =
      name === commandName ||
      (name === 'map' && commandName === 'maps') ||
      (commandName === undefined && name === 'tour');
    const command = isRequested
      ? ((await load()) as Command).exitOverride().addHelpText('after', EXIT_CODES_HELP)
      : new Command(name).description(summary);
    rootCommand.addCommand(command, { isDefault: name === 'tour' && commandName === undefined });
  }
  return rootCommand;
}
