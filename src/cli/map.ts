/**
 * `paxcheck map`: lists the built-in maps, which translate log lines into trace events, and helps
 * users write their own.
 */

import { Command, Help } from '@commander-js/extra-typings';
import { UsageError } from '../base/usage-error.js';
import { builtInMap } from '../map/built-in-maps.js';
import { builtInMapNames, builtInMapText } from '../map/map-folder.js';
import { toPrintable } from '../trace/parse/show.js';
import { didYouMean } from '../trace/parse/spelling.js';
import { mapNewCommand } from './map-new.js';
import { mapTryCommand } from './map-try.js';
import { withHelp } from './terminal/help.js';
import { print } from './terminal/print.js';
import { shippedPath } from './terminal/shipped.js';

export const mapCommand = () =>
  withHelp(
    new Command('map')
      .description(
        "List the built-in maps, or print one. A map translates the lines of a system's own log files into trace events.",
      )
      .argument('[name]', 'The built-in map to print')
      .on('option:help-all', forwardHelpAll)
      .action((name) => (name === undefined ? listBuiltInMaps() : printBuiltInMap(name)))
      .addCommand(mapNewCommand())
      .addCommand(mapTryCommand()),
    {
      examples: [
        ['List the built-in maps and the log levels that they need', 'paxcheck map'],
        ['Print a built-in map', 'paxcheck map sanlock'],
        ['Draft a map for another system', 'paxcheck map new n1.log n2.log n3.log > mine.yaml'],
        ['Preview its events', 'paxcheck map try mine.yaml n1.log'],
        ['Check log files with it', 'paxcheck check --map mine.yaml n1.log n2.log n3.log'],
      ],
      notes: [`Map syntax: ${shippedPath('docs/reference/maps.md')}`],
    },
  );

/** Commander gives `--help-all` to `map` even if it follows `new` or `try`, so pass it on. */
function forwardHelpAll(this: Command): void {
  const subcommand = this.commands.find((command) => command.name() === this.parent?.args[1]);
  subcommand?.parse(['--help-all'], { from: 'user' });
}

const NAME_COLUMN_WIDTH = 16;
const ABOUT_COLUMN_WIDTH = 64;

function listBuiltInMaps(): void {
  for (const name of builtInMapNames()) {
    const about = new Help().boxWrap(
      builtInMap(name)!.source.about?.trim() ?? '',
      ABOUT_COLUMN_WIDTH,
    );
    print(
      name.padEnd(NAME_COLUMN_WIDTH) + about.replaceAll('\n', `\n${' '.repeat(NAME_COLUMN_WIDTH)}`),
    );
  }
}

function printBuiltInMap(name: string): void {
  const text = builtInMapText(name);
  const names = builtInMapNames();
  if (text === undefined)
    throw new UsageError(
      `There is no built-in map named "${toPrintable(name)}".`,
      didYouMean(name, names, `The built-in maps are ${names.join(', ')}.`),
    );
  print(text.trimEnd());
}
