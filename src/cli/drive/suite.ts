/**
 * `paxcheck suite`: shows the size and coverage of the acceptor test suite without running an
 * implementation.
 */

import { Command } from '@commander-js/extra-typings';
import { UsageError } from '../../base/usage-error.js';
import { SUITE_DEFAULTS, describePlan, planSuite } from '../../drive/drive.js';
import { type HelpPage, withHelp } from '../terminal/help.js';
import { integerParser } from '../terminal/options.js';
import { print } from '../terminal/print.js';
import { SUITE_OPTIONS } from './suite-options.js';

const HELP: HelpPage = {
  examples: [
    ['Show the suite that "paxcheck drive" runs by default', 'paxcheck suite'],
    ['Show a suite with other bounds', 'paxcheck suite -b 4 -v 3 --extra-states 0'],
    ['Print the suite without restarts as JSON', 'paxcheck suite --no-restarts --json'],
  ],
};

export const suiteCommand = () =>
  withHelp(
    new Command('suite')
      .description("Show the acceptor test suite's size and coverage.")
      .option('--role <role>', 'Role; only acceptor is supported', 'acceptor')
      .option(
        '-b, --ballots <n>',
        'Number of ballots, 2 to 4',
        integerParser(2, 4),
        SUITE_DEFAULTS.ballots,
      )
      .addOption(SUITE_OPTIONS.values)
      .option(
        '-l, --length <n>',
        'Length of the exhaustive sequences, 1 to 5',
        integerParser(1, 5),
        SUITE_DEFAULTS.length,
      )
      .option(
        '--extra-states <n>',
        'Cover acceptors with up to n more states than the reference acceptor, 0 to 2',
        integerParser(0, 2),
        SUITE_DEFAULTS.extraStates,
      )
      .option('--no-restarts', 'Omit the sequences that contain a restart')
      .option('--json', 'Print the result as one JSON object'),
    HELP,
  ).action(({ role, ballots, values, length, extraStates, restarts, json }) => {
    if (role !== 'acceptor')
      throw new UsageError(
        `This command covers only the acceptor suite, not --role ${role}.`,
        'Remove --role.',
      );
    const plan = planSuite({ ballots, values, length, extraStates, restarts });
    print(json === true ? JSON.stringify(plan) : describePlan(plan).join('\n'));
  });
