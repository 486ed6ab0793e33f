/**
 * `paxcheck convert`: imports runs from TLA+ tools, and exports traces for other tools to check or
 * display.
 */
import { Command, Option } from '@commander-js/extra-typings';
import { inferOmittedFields } from '../check/single-decree/infer-fields.js';
import { isMultiPaxos } from '../trace/wire/profiles.js';
import { mergeIntoTotalOrder } from '../check/run-in-order.js';
import { parseJsonDocument, readDocumentText } from '../convert/document.js';
import { fromTlcConsole, isTlcConsoleOutput } from '../convert/from-tlc-console.js';
import { fromItf, isItf } from '../convert/from-itf.js';
import type { ImportOptions } from '../convert/from-states.js';
import { fromTlc } from '../convert/from-tlc.js';
import { projectSlotForExport, projectSlot } from '../convert/one-slot.js';
import { formatItf } from '../convert/to-itf.js';
import { formatMermaid } from '../convert/to-mermaid.js';
import { formatShiviz } from '../convert/to-shiviz.js';
import { formatTlaRecords } from '../convert/to-tla.js';
import { exportHeaderOf } from '../convert/convert.js';
import { MODEL_CHECKER_RUN_FILES, peekText, TRACE_FILES } from '../trace/files/folder.js';
import { groupParts } from '../trace/parts.js';
import type { Trace } from '../trace/trace.js';
import { readTraces } from '../trace/trace.js';
import { isFastPaxos } from '../trace/wire/profiles.js';
import { traceLines } from '../trace/write.js';
import { parseClusterOptions } from './convert-options.js';
import { saveTraceSpec } from './convert-spec.js';
import { openInputFiles } from './terminal/input-files.js';
import { integerParser } from './terminal/options.js';
import { printChunks } from './terminal/print.js';
import { inChunks, savePieces } from './terminal/save-text.js';
import { assertNotAnInput } from './terminal/target-file.js';
import { UsageError } from './terminal/usage-error.js';

const EXAMPLES = `
Examples:
  paxcheck convert --to itf -o run.itf.json run.ndjson           for the ITF trace viewer, and other tools of Apalache and Quint
  paxcheck convert --to tla --spec TraceSpec.tla -o trace.ndjson run.ndjson
                                                                 records, and a specification that TLC tests them against
  paxcheck convert --to shiviz run.ndjson                        a log with vector clocks; paste it into ShiViz
  paxcheck convert --to mermaid run.ndjson                       a sequence diagram; Mermaid shows a few hundred lines
  paxcheck convert --to mermaid n1.ndjson n2.ndjson n3.ndjson    a run that was logged node by node, in an order that explains it
  paxcheck convert --to itf --slot 7 n1.ndjson n2.ndjson n3.ndjson
                                                                 one decision of a log of many; \
shiviz and mermaid can show all of a short one
  paxcheck convert --to paxos-trace out.itf.json | paxcheck check -
  paxcheck convert --from tlc --to paxos-trace --quorums 3,2 dump.json

Runs in itf and tlc are those of a specification in the form of Lamport's Paxos.tla, with the variables msgs and maxBal. What --to itf
wrote is read back as it was.`;

const INPUT_FORMATS = ['paxos-trace', 'tlc', 'itf'] as const;
const OUTPUT_FORMATS = ['paxos-trace', 'itf', 'tla', 'shiviz', 'mermaid'] as const;
type InputFormat = (typeof INPUT_FORMATS)[number];
type OutputFormat = (typeof OUTPUT_FORMATS)[number];

const WRITERS: Readonly<Record<OutputFormat, (trace: Trace) => Iterable<string>>> = {
  'paxos-trace': (trace) =>
    traceLines(
      exportHeaderOf(trace),
      trace.events.map(({ event }) => event),
    ),
  itf: (trace) => formatItf(trace),
  tla: formatTlaRecords,
  shiviz: formatShiviz,
  mermaid: formatMermaid,
};

export const convertCommand = () =>
  new Command('convert')
    .description(
      'Convert a trace for other tools, or a run that a model checker of TLA+ found into a trace.',
    )
    .argument(
      '<files...>',
      'the file, or - for standard input; logs of single nodes: all those of the run',
    )
    .addOption(
      new Option(
        '--from <format>',
        'default: itf or tlc, whichever it is, for .json and for what TLC prints; paxos-trace for anything else',
      ).choices(INPUT_FORMATS),
    )
    .addOption(
      new Option('--to <format>', 'what to write').choices(OUTPUT_FORMATS).makeOptionMandatory(),
    )
    .option('-o, --output <file>', 'where to write it (default: standard output)')
    .option(
      '--spec <file>',
      'with --to tla: write the specification there (FILE.tla, with FILE.cfg beside it)',
    )
    .option(
      '-l, --line <n>',
      'the line of the header, if the file has several traces',
      integerParser(1, 2 ** 31),
    )
    .option(
      '--slot <n>',
      'of a log of many decisions: the one to convert; itf and tla need it',
      integerParser(0, Number.MAX_SAFE_INTEGER),
    )
    .option('--acceptors <names>', 'of a run in itf or tlc, if it does not tell: a1,a2,a3')
    .option(
      '--quorums <rule>',
      'of a run in itf or tlc: majority, two sizes such as 3,2 (phase 1, phase 2), or ' +
        '{a1,a2},{a2,a3} (default: its constant Quorum, or majority)',
    )
    .addHelpText('after', EXAMPLES)
    .action(async (files, { from, to, output, spec, line, slot, acceptors, quorums }) => {
      if (spec !== undefined && to !== 'tla')
        throw new UsageError(
          '--spec is the specification for the records of --to tla',
          'leave it out, or add --to tla',
        );
      if (output !== undefined) assertNotAnInput('--output', output, files);
      const trace = selectSlot(
        await readInputTrace(files, from, line, parseClusterOptions(acceptors, quorums)),
        to,
        slot,
      );
      for (const { file = trace.file, line: warningLine, code, message } of trace.warnings)
        console.error(`${file}:${warningLine}: ${code}: ${message}`);
      if (spec !== undefined) saveTraceSpec(spec, trace, output);
      const pieces = WRITERS[to](trace);
      if (output !== undefined) savePieces(output, pieces);
      else await printChunks(inChunks(pieces));
    });

/** The output formats that can show a whole replicated log. The others need a single slot. */
const MULTI_SLOT_FORMATS: ReadonlySet<OutputFormat> = new Set(['paxos-trace', 'shiviz', 'mermaid']);

/**
 * Returns the part of the trace for the slot selected by `--slot`, or the whole trace without that
 * option. Throws UsageError if the output format cannot represent the result.
 */
function selectSlot(trace: Trace, outputFormat: OutputFormat, slot: number | undefined): Trace {
  const isSingleDecree = !isMultiPaxos(trace.header);
  if (isFastPaxos(trace.header) && !MULTI_SLOT_FORMATS.has(outputFormat))
    throw new UsageError(
      `in this log clients propose in some ballots, and --to ${outputFormat} has ballots of one value only`,
      'paxcheck check judges it; --to mermaid and --to shiviz show it',
    );
  if (isSingleDecree && slot !== undefined)
    throw new UsageError(
      '--slot is for logs of many decisions',
      'leave it out: this trace is about a single one',
    );
  if (!isSingleDecree && slot === undefined && !MULTI_SLOT_FORMATS.has(outputFormat))
    throw new UsageError(
      `this is a log of many decisions, and --to ${outputFormat} shows one`,
      'name it: --slot 7',
    );
  if (slot === undefined) return trace;
  return outputFormat === 'shiviz' || outputFormat === 'mermaid'
    ? projectSlot(trace, slot)
    : projectSlotForExport(trace, slot);
}

/**
 * Returns true if the file looks like TLC or ITF output. The content is checked as well as the
 * name, because a trace may also end in .json.
 */
function looksLikeModelCheckerRun(path: string): boolean {
  const text = peekText(path);
  return (
    isTlcConsoleOutput(text) ||
    (/\.json(\.gz|\.zst)?$/i.test(path) && !TRACE_FILES.matchesStart(text))
  );
}

/** Reads the single trace that the files contain, importing it from TLC or ITF if necessary. */
async function readInputTrace(
  paths: readonly string[],
  inputFormat: InputFormat | undefined,
  line: number | undefined,
  clusterOptions: ImportOptions,
): Promise<Trace> {
  const isModelCheckerRun =
    inputFormat === undefined
      ? paths.every(looksLikeModelCheckerRun)
      : inputFormat !== 'paxos-trace';
  if (!isModelCheckerRun) {
    if (clusterOptions.acceptors !== undefined || clusterOptions.quorums !== undefined)
      throw new UsageError(
        '--acceptors and --quorums are for runs in itf or tlc',
        'the header of a trace says who the acceptors are, and what a quorum is',
      );
    return selectOnlyRun(await readTraceFiles(paths, line), paths);
  }
  const [path, ...extraPaths] = paths;
  if (path === undefined || extraPaths.length > 0)
    throw new UsageError(
      `${paths.length} files: a run in itf or tlc is one file`,
      'convert them one by one',
    );
  return toOrderedTrace([await importRun(path, inputFormat, clusterOptions)]);
}

async function importRun(
  path: string,
  inputFormat: InputFormat | undefined,
  clusterOptions: ImportOptions,
): Promise<Trace> {
  for await (const { file, input } of openInputFiles(path, MODEL_CHECKER_RUN_FILES)) {
    const text = await readDocumentText(input, file);
    if (inputFormat !== 'itf' && isTlcConsoleOutput(text))
      return fromTlcConsole(text, file, clusterOptions);
    const document = parseJsonDocument(text, file);
    return (inputFormat ?? (isItf(document) ? 'itf' : 'tlc')) === 'itf'
      ? fromItf(document, file, clusterOptions)
      : fromTlc(document, file, clusterOptions);
  }
  throw new UsageError(`${path} holds no file`, 'name the file itself');
}

async function readTraceFiles(
  paths: readonly string[],
  line: number | undefined,
): Promise<Trace[]> {
  const traces: Trace[] = [];
  for (const path of paths) {
    for await (const { file, input } of openInputFiles(path)) {
      for await (const trace of readTraces(input, file))
        if (line === undefined || trace.headerLine === line) traces.push(trace);
    }
  }
  return traces;
}

/**
 * Returns the only run among the traces, merging per-node logs that belong together. Throws
 * UsageError if there is none or more than one.
 */
function selectOnlyRun(traces: readonly Trace[], paths: readonly string[]): Promise<Trace> {
  const isTotallyOrdered = ({ header }: Trace): boolean => header.order === 'total';
  const runs = [
    ...traces.filter(isTotallyOrdered).map((trace): [Trace, ...Trace[]] => [trace]),
    ...groupParts(traces.filter((trace) => !isTotallyOrdered(trace))),
  ];
  const [run, secondRun] = runs;
  if (run === undefined)
    throw new UsageError(
      `no trace of ${paths.join(', ')} has its header in that line`,
      'paxcheck check names the header of each trace by file and line',
    );
  if (secondRun !== undefined)
    throw new UsageError(
      `${runs.length} traces, and one is converted: the headers are in ${runs
        .slice(0, 5)
        .map(([{ file, headerLine }]) => `${file}:${headerLine}`)
        .join(', ')}${runs.length > 5 ? ', ...' : ''}`,
      'name one file, and with --line the line of the header',
    );
  return toOrderedTrace(run);
}

/**
 * Returns the run as a totally ordered trace. For per-node logs, searches for an interleaving in
 * which every event is valid.
 */
async function toOrderedTrace(run: readonly [Trace, ...Trace[]]): Promise<Trace> {
  const { trace, isExplained } = await mergeIntoTotalOrder(run);
  if (!isExplained)
    console.error(
      'paxcheck: no order explains all of these logs; paxcheck check says which lines are in the way',
    );
  return isMultiPaxos(trace.header) ? trace : inferOmittedFields(trace);
}
