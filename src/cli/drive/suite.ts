/**
 * `paxcheck suite`: shows the size and coverage of the acceptor test suite without running an
 * implementation.
 */
import { Command } from '@commander-js/extra-typings';
import { SUITE_DEFAULTS, describePlan, planSuite } from '../../drive/drive.js';
import { integerParser } from '../terminal/options.js';
import { UsageError } from '../terminal/usage-error.js';

const EXAMPLES = `
Examples:
  paxcheck suite                                sizes and coverage of what "paxcheck drive" would ask
  paxcheck suite -b 4 -v 3 --extra-states 0     of other bounds
  paxcheck suite --no-restarts --json           without restarts; for machines`;

export const suiteCommand = () =>
  new Command('suite')
    .description(
      'Count what the acceptor suite would ask, and what of the reference and its rules that covers.',
    )
    .option('--role <role>', 'only acceptor so far', 'acceptor')
    .option(
      '-b, --ballots <n>',
      'number of ballots, 2 to 4',
      integerParser(2, 4),
      SUITE_DEFAULTS.ballots,
    )
    .option(
      '-v, --values <n>',
      'number of values, 1 to 3',
      integerParser(1, 3),
      SUITE_DEFAULTS.values,
    )
    .option(
      '-l, --length <n>',
      'all sequences of so many inputs, 1 to 5',
      integerParser(1, 5),
      SUITE_DEFAULTS.length,
    )
    .option(
      '--extra-states <n>',
      'complete for so many states more than the reference has, 0 to 2',
      integerParser(0, 2),
      SUITE_DEFAULTS.extraStates,
    )
    .option('--no-restarts', 'as for an adapter that offers none')
    .option('--json', 'one JSON object on stdout')
    .addHelpText('after', EXAMPLES)
    .action(({ role, ballots, values, length, extraStates, restarts, json }) => {
      if (role !== 'acceptor')
        throw new UsageError(
          `--role ${role}: not yet; only the acceptor suite is counted`,
          'leave --role out',
        );
      const plan = planSuite({ ballots, values, length, extraStates, restarts });
      console.log(json === true ? JSON.stringify(plan) : describePlan(plan).join('\n'));
    });
