/** `paxcheck map new`: drafts a map, and tries it on the log files that it was drafted from. */

import { statSync } from 'node:fs';
import { Command } from '@commander-js/extra-typings';
import { UsageError } from '../base/usage-error.js';
import { listLogFiles, openLogFiles } from '../inputs/mapped.js';
import { proposeMap } from '../map/propose/propose.js';
import { reviewDraft } from './map-review.js';
import { withHelp } from './terminal/help.js';
import { print, printError } from './terminal/print.js';
import { shippedPath } from './terminal/shipped.js';

/** The draft is tried in memory. */
const MAX_REVIEWED_BYTES = 4_000_000;

export const mapNewCommand = () =>
  withHelp(
    new Command('new')
      .summary('Draft a map from log files')
      .description(
        'Draft a map from log files and print it. Review every CONFIRM comment in the draft before you trust a verdict.',
      )
      .argument('<logs...>', 'Log files or folders; include leaders and acceptors')
      .action(async (logs) => {
        if (logs.includes('-'))
          throw new UsageError(
            '"map new" cannot read standard input.',
            'Save the log to a file and pass its name.',
          );
        const files = listLogFiles(logs);
        const draft = await proposeMap(() => openLogFiles(files));
        if (draft === undefined)
          throw new UsageError(
            'The log files contain no messages.',
            'Pass log files in plain text, JSON lines or CSV.',
          );
        const size = files.reduce((sum, file) => sum + statSync(file).size, 0);
        const warnings =
          size > MAX_REVIEWED_BYTES
            ? ['The log files are large, so the draft was not tried on them.']
            : await reviewDraft(draft, openLogFiles(files));
        print([...warnings.map((line) => `# ${line}`), draft.yaml].join('\n'));
        for (const line of warnings) printError(line);
      }),
    {
      examples: [
        ['Draft a map from the log files of all nodes', 'paxcheck map new logs/ > mine.yaml'],
        ["Preview the draft's events", 'paxcheck map try mine.yaml logs/'],
      ],
      notes: [
        'Event kinds are guessed from keywords such as "promise" and "commit". Ballots, slots and values are guessed from labels such as "term=7". About the first 200,000 records of each file are read.',
        'The draft has a warning in its "blind" list, which reports repeat. Delete the warning when you have confirmed every guess.',
        `Guide: ${shippedPath('docs/guides/write-a-map.md')}`,
      ],
    },
  );
