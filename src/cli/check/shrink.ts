/** `paxcheck shrink`: reduces a trace to the events needed to violate the same rule. */
import { Command } from '@commander-js/extra-typings';
import { plural } from '../../base/base.js';
import { checkTrace } from '../../check/pipeline.js';
import type { MinimizedTrace } from '../../check/shrink.js';
import { mergeIntoTotalOrder } from '../../check/run-in-order.js';
import { shrink } from '../../check/shrink.js';
import { groupParts } from '../../trace/parts.js';
import type { Trace } from '../../trace/trace.js';
import { readTraces } from '../../trace/trace.js';
import { writeTrace } from '../../trace/write.js';
import { openInputFiles } from '../terminal/input-files.js';
import { integerParser } from '../terminal/options.js';
import { saveText } from '../terminal/save-text.js';
import { assertNotAnInput } from '../terminal/target-file.js';
import { UsageError } from '../terminal/usage-error.js';

const EXAMPLES = `
Examples:
  paxcheck shrink run.ndjson > small.ndjson        the first trace of the file in which something is wrong
  paxcheck shrink run.ndjson --line 1042           the trace whose header is in line 1042
  paxcheck shrink n1.ndjson n2.ndjson n3.ndjson    a run that was logged node by node
  paxcheck shrink run.ndjson | paxcheck check -    what is wrong, in few lines`;

export const shrinkCommand = () =>
  new Command('shrink')
    .description(
      'Leave out of a log whatever the first wrong line can do without: the same ' +
        'line breaks the same rule, in as few lines as possible.',
    )
    .argument(
      '<files...>',
      'trace files, folders, or - for standard input; logs of single nodes: all those of the run',
    )
    .option(
      '-l, --line <n>',
      'the line of the header, if the file has several traces',
      integerParser(1, 2 ** 31),
    )
    .option('-o, --output <file>', 'where to write it (default: standard output)')
    .addHelpText('after', EXAMPLES)
    .action(async (files, { line, output }) => {
      if (output !== undefined) assertNotAnInput('--output', output, files);
      const minimizedTrace = await shrinkFirstViolation(files, line);
      const text = writeTrace(minimizedTrace.header, minimizedTrace.events);
      if (output === undefined) process.stdout.write(text);
      else saveText(output, text);
      console.error(
        `${plural(minimizedTrace.events.length, 'event')} of ${minimizedTrace.whole} ` +
          `${minimizedTrace.events.length === 1 ? 'is' : 'are'} left; ` +
          `${minimizedTrace.place.file}:${minimizedTrace.place.line} breaks ` +
          `${minimizedTrace.finding.rule}${describeReducedImpact(minimizedTrace)}`,
      );
    });

/**
 * Returns a caveat if the minimized trace is not unsafe by itself. Removing events can reduce a
 * violation's safety impact, so its verdict may differ from that of the full trace.
 */
function describeReducedImpact({ header, events, place }: MinimizedTrace): string {
  const { verdict } = checkTrace(
    {
      file: place.file,
      header,
      headerLine: 1,
      events: events.map((event, index) => ({ event, line: index + 2 })),
      warnings: [],
    },
    'harness',
  );
  return verdict === 'unsafe'
    ? ''
    : `; by themselves these lines are "${verdict}": for what it costs in the whole log, see paxcheck check`;
}

/**
 * Returns true if the header's quorums do not intersect, which is a violation even without events.
 */
const hasDisjointQuorums = (trace: Trace): boolean =>
  checkTrace({ ...trace, header: { ...trace.header, order: 'total' }, events: [] }, 'harness').first
    ?.rule === 'quorums-intersect';

async function shrinkFirstViolation(
  paths: readonly string[],
  line: number | undefined,
): Promise<MinimizedTrace> {
  const nodeLogs: Trace[] = [];
  let disjointQuorumLocation: string | undefined;
  let traceCount = 0;
  for (const path of paths) {
    for await (const { file, input } of openInputFiles(path)) {
      for await (const trace of readTraces(input, file)) {
        if (line !== undefined && trace.headerLine !== line) continue;
        traceCount++;
        if (trace.header.order === 'per-node') nodeLogs.push(trace);
        const minimizedTrace = trace.header.order === 'total' ? shrink(trace) : null;
        if (minimizedTrace !== null) return minimizedTrace;
        if (hasDisjointQuorums(trace)) disjointQuorumLocation ??= `${file}:${trace.headerLine}`;
      }
    }
  }
  for (const group of groupParts(nodeLogs)) {
    const minimizedTrace = shrink((await mergeIntoTotalOrder(group)).trace);
    if (minimizedTrace !== null) return minimizedTrace;
  }
  if (traceCount === 0)
    throw new UsageError(
      `no trace of ${paths.join(', ')} has its header in line ${line}`,
      'paxcheck check names the header of each trace by file and line',
    );
  if (disjointQuorumLocation !== undefined)
    throw new UsageError(
      `${disjointQuorumLocation}: the quorums of this header break quorums-intersect, ` +
        'whatever the lines after it say: there is nothing to shrink',
      'paxcheck check shows a run in which two values are chosen',
    );
  throw new UsageError(
    `no line of ${paths.join(', ')} breaks a rule: there is nothing to shrink`,
    'paxcheck check says what was tested',
  );
}
