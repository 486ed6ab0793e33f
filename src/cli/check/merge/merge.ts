/** `paxcheck merge`: combines the results of several `paxcheck check --json` jobs. */
import { Command, Option } from '@commander-js/extra-typings';
import { plural } from '../../../base/base.js';
import { TraceError } from '../../../trace/parse/errors.js';
import { toPrintable } from '../../../trace/parse/show.js';
import type { TraceSourceFile } from '../../../trace/files/files.js';
import { VERDICT_FILES } from '../../../trace/files/folder.js';
import { EXIT } from '../../terminal/exit-code.js';
import { RUNS_NOT_CHECKED_WARNING } from '../run.js';
import { VerdictMerger } from './merger.js';
import { exitCodeForTally, formatTally, countTraces } from '../tally.js';
import type { LineCounts } from './verdict-lines.js';
import { ZERO_LINE_COUNTS, addLineCounts, readVerdicts } from './verdict-lines.js';
import { openInputFiles } from '../../terminal/input-files.js';
import { VERSION } from '../../terminal/version.js';

const EXAMPLES = `
Examples:
  paxcheck check --json --shard 1/4 logs/ > 1.ndjson    the first of four jobs, wherever they run
  paxcheck merge 1.ndjson 2.ndjson 3.ndjson 4.ndjson    what one job would have said of all of logs/
  paxcheck merge verdicts/                              every file of verdicts below a folder; it may be compressed
  cat verdicts/* | paxcheck merge -f json -             standard input; one JSON object

A trace that several jobs have judged is counted once. A job that did not come to its end leaves no summary line: then
nothing passes.`;

export const mergeCommand = () =>
  new Command('merge')
    .description(
      'Put the verdicts of several "paxcheck check --json" together: the ' +
        'summary and the exit code of one check of everything.',
    )
    .argument(
      '<files...>',
      'what "paxcheck check --json" wrote: files, folders, or - for standard input',
    )
    .option(
      '--strict',
      'exit 1 for "deviates", too; nothing passes if a job ran without --strict: it takes more for complete',
    )
    .option('--json', 'the same as --format json')
    .addOption(
      new Option('-f, --format <format>', 'text; json: one object')
        .choices(['text', 'json'] as const)
        .default('text' as const),
    )
    .addHelpText('after', EXAMPLES)
    .action(async (files, options) => {
      const merger = new VerdictMerger(options.strict === true);
      for (const path of files)
        for await (const source of openInputFiles(path, VERDICT_FILES))
          await mergeFile(source, merger);
      printWarnings(merger);
      console.log(
        options.json || options.format === 'json'
          ? JSON.stringify(mergedJson(merger))
          : formatTally(merger.tally),
      );
      process.exitCode = mergedExitCode(merger);
    });

async function mergeFile({ file, input }: TraceSourceFile, merger: VerdictMerger): Promise<void> {
  let actualCounts = ZERO_LINE_COUNTS;
  let declaredCounts: LineCounts | null = null;
  let isTruncated = false;
  try {
    for await (const { number, line } of readVerdicts(input, file)) {
      merger.add(line, { file, line: number });
      if (line.kind === 'summary')
        declaredCounts = addLineCounts(declaredCounts ?? ZERO_LINE_COUNTS, line.declaredCounts);
      else
        actualCounts = addLineCounts(actualCounts, {
          ...ZERO_LINE_COUNTS,
          lines: 1,
          [line.kind === 'error' ? 'notUnderstood' : line.verdict]: 1,
        });
    }
  } catch (error) {
    // A job that is killed while writing leaves a truncated last line.
    if (!(error instanceof TraceError) || error.code !== 'TRACE_CUT') throw error;
    isTruncated = true;
  }
  merger.endFile(file, actualCounts, declaredCounts, isTruncated);
}

/** Prints the reasons why the merged result may differ from that of a single job. */
function printWarnings(merger: VerdictMerger): void {
  for (const reason of merger.incompletenessReasons)
    console.error(`paxcheck: incomplete: ${reason}`);
  for (const { file, reason, hasEvents } of merger.inputs.summary.skipped)
    if (hasEvents)
      console.error(toPrintable(`paxcheck: ${file} contains events but was skipped: ${reason}`));
  if (merger.checkerVersions.length > 1)
    console.error(
      `paxcheck: warning: the verdicts are of different versions of paxcheck: ${merger.checkerVersions.join(', ')}`,
    );
  if (merger.duplicateCount > 0)
    console.error(
      `paxcheck: ${plural(merger.duplicateCount, 'verdict')} of ` +
        `${merger.duplicateCount === 1 ? 'a trace' : 'traces'} that had one already: each trace is ` +
        'counted once',
    );
  if (merger.runsNotChecked) console.error(RUNS_NOT_CHECKED_WARNING);
}

function mergedJson(merger: VerdictMerger): object {
  const {
    tally,
    strict,
    checkerVersions,
    duplicateCount,
    incompletenessReasons,
    missingShardNames,
  } = merger;
  return {
    format: 'paxcheck-merge',
    version: 1,
    checker: VERSION,
    checkers: checkerVersions,
    strict,
    traces: countTraces(tally),
    verdicts: tally.verdicts,
    notUnderstood: tally.badFiles,
    untested: tally.untested,
    duplicates: duplicateCount,
    complete: incompletenessReasons.length === 0,
    incomplete: incompletenessReasons,
    missing: missingShardNames,
    inputs: merger.inputs.summary,
  };
}

function mergedExitCode(merger: VerdictMerger): number {
  const { tally, strict, incompletenessReasons } = merger;
  const code = exitCodeForTally(tally, strict, incompletenessReasons.length === 0);
  return code === EXIT.conforms && countTraces(tally) === 0 ? EXIT.nothingTested : code;
}
