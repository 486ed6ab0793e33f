/**
 * `paxcheck drive --role cluster`: tests whole nodes of an implementation, with paxcheck acting as
 * network, clock and clients.
 */
import { plural } from '../../base/base.js';
import { Option } from '@commander-js/extra-typings';
import type {
  ClusterReport,
  DriveClusterOptions,
  DriverError,
  Schedule,
} from '../../drive/drive.js';
import {
  CLUSTER_DEFAULTS,
  MAX_NODES,
  NodeFailure,
  formatNodeAction,
  describeClusterReport,
  describeSchedule,
  driveClusterCommand,
  driveClusterModule,
  loadNodeModule,
  readSchedule,
} from '../../drive/drive.js';
import { severityRankOf, ruleNamed } from '../../../model/rules/rules.js';
import type { SubjectFinding, SubjectReport } from '../../report/formats/subject-report.js';
import { readTextFile } from '../../trace/files/encoding.js';
import { toPrintable } from '../../trace/parse/show.js';
import type { DriveOutput } from './formats.js';
import { parsePositive, integerParser } from '../terminal/options.js';
import { saveText } from '../terminal/save-text.js';
import { paintVerdict } from '../terminal/terminal.js';
import { UsageError } from '../terminal/usage-error.js';
import { prepareSubjectModule } from './subject-module.js';

const { nodes, actions, proposals, crashes, kills, departures, schedules, runs, quietSteps } =
  CLUSTER_DEFAULTS;

/** The options that apply only to `--role cluster`. */
export const CLUSTER_OPTIONS = {
  nodes: new Option('--nodes <n>', `cluster: number of nodes, 1 to ${MAX_NODES}`)
    .argParser(integerParser(1, MAX_NODES))
    .default(nodes),
  actions: new Option('--actions <n>', 'cluster: actions in a run before it gets quiet')
    .argParser(integerParser(1, 10_000))
    .default(actions),
  proposals: new Option('--proposals <n>', 'cluster: requests of clients in a run')
    .argParser(integerParser(1, 100))
    .default(proposals),
  crashes: new Option('--crashes <n>', 'cluster: crashes in a run')
    .argParser(integerParser(0, 100))
    .default(crashes),
  kills: new Option('--kills <n>', 'cluster: crashes in all, where each ends a process')
    .argParser(integerParser(0, 1_000_000))
    .default(kills),
  departures: new Option(
    '--departures <n>',
    'cluster: all schedules with up to n departures from delivery in order',
  )
    .argParser(integerParser(0, 20))
    .default(departures),
  schedules: new Option('--schedules <n>', 'cluster: at most so many of them')
    .argParser(integerParser(0, 10_000_000))
    .default(schedules),
  runs: new Option('--runs <n>', 'cluster: random schedules')
    .argParser(integerParser(0, 10_000_000))
    .default(runs),
  quietSteps: new Option(
    '--quiet-steps <n>',
    'cluster: steps in which a node left alone must get a value decided; 0: not asked',
  )
    .argParser(integerParser(0, 1_000_000))
    .default(quietSteps),
  maxSeconds: new Option(
    '--max-seconds <s>',
    'cluster: begin nothing new after so many seconds, and tell what is known',
  ).argParser(parsePositive),
  save: new Option('--save <file>', 'cluster: write the schedule that is shown'),
  saveTrace: new Option('--save-trace <file>', 'cluster: write its events, for "paxcheck check"'),
  replay: new Option('--replay <file>', 'cluster: run a schedule that was saved, and nothing else'),
} as const;

interface ClusterCommandOptions extends Omit<DriveClusterOptions, 'replay'> {
  readonly module?: string | undefined;
  readonly save?: string | undefined;
  readonly saveTrace?: string | undefined;
  readonly replay?: string | undefined;
}

/**
 * Runs the cluster suite, and writes the files requested by `--save` and `--save-trace`. Throws
 * DriverError and UsageError.
 */
export async function driveCluster(
  command: readonly string[],
  { module, save, saveTrace, replay: file, ...clusterOptions }: ClusterCommandOptions,
): Promise<ClusterReport> {
  const replay = file === undefined ? undefined : readScheduleFile(file);
  const options: DriveClusterOptions = { ...clusterOptions, ...(replay && { replay }) };
  const report =
    module === undefined
      ? await driveClusterCommand(command, options)
      : await driveNodeModule(module, options);
  const [finding] = report.findings;
  const schedule: Schedule = {
    format: 'paxcheck-schedule',
    version: 1,
    nodes: report.bounds.nodes,
    seed: report.bounds.seed,
    actions: finding?.actions ?? [],
  };
  if (save !== undefined && finding !== undefined) saveText(save, `${JSON.stringify(schedule)}\n`);
  if (saveTrace !== undefined && finding !== undefined) saveText(saveTrace, finding.trace);
  return report;
}

/** The number of actions printed from the end of the schedule when a node fails. */
const MAX_SHOWN_ACTIONS = 30;

/**
 * Reports the schedule that led to a node's failure: saves it if `--save` was given, and prints its
 * last actions in text format.
 */
export function reportFailedSchedule(
  error: DriverError,
  { save, format }: { readonly save?: string | undefined; readonly format: string },
): void {
  if (!(error instanceof NodeFailure) || error.schedule.actions.length === 0) return;
  const { schedule } = error;
  if (save !== undefined) saveText(save, `${JSON.stringify(schedule)}\n`);
  if (format !== 'text') return;
  const firstShownIndex = Math.max(0, schedule.actions.length - MAX_SHOWN_ACTIONS);
  const steps = schedule.actions
    .slice(firstShownIndex)
    .map((action, index) => `    ${firstShownIndex + index + 1}. ${formatNodeAction(action)}`);
  console.error(
    [
      `  this happened in action ${schedule.actions.length} of a schedule` +
        `${firstShownIndex > 0 ? `, of which these are the last ${MAX_SHOWN_ACTIONS}` : ''}:`,
      ...steps,
    ]
      .map(toPrintable)
      .join('\n'),
  );
  console.error(
    save === undefined
      ? '  --save FILE keeps the schedule, and --replay FILE runs it again'
      : `  run it again with --replay ${save}`,
  );
}

/** Prepares a cluster report for output in any format. */
export function clusterOutput(report: ClusterReport): DriveOutput {
  const {
    implementation: { name, version },
    role,
    verdict,
    tested,
    summary,
    rules,
    findings,
    bounds,
  } = report;
  const subject: SubjectReport = {
    name: version === undefined ? name : `${name} ${version}`,
    role,
    verdict,
    tested,
    summary,
    boundsText: `${plural(bounds.runs, 'run')} of ${plural(bounds.nodes, 'node')}`,
    findings: findings.map((finding): SubjectFinding => ({
      id: finding.rule,
      severityRank: finding.severity === 'liveness' ? 1 : severityRankOf(finding.severity),
      title:
        `${finding.actions.length} actions, and ` +
        (finding.severity === 'liveness'
          ? 'nothing gets decided'
          : `the last breaks ${finding.rule}`),
      lines: describeSchedule(finding),
      labelledDetails: [
        ['expected', finding.expected],
        ['got', finding.got],
      ],
    })),
    rules: rules.map(({ id, result }) => ({ id, sentence: ruleNamed(id).sentence, result })),
    textLines: describeClusterReport(report),
  };
  return {
    report,
    subject,
    trace: findings[0]?.trace,
    text: () => describeClusterReport(report, { paint: paintVerdict }),
  };
}

async function driveNodeModule(
  module: string,
  options: DriveClusterOptions,
): Promise<ClusterReport> {
  const { path, name } = await prepareSubjectModule(module);
  return driveClusterModule(await loadNodeModule(path), name, options);
}

const MAX_SCHEDULE_BYTES = 64 * 2 ** 20;

function readScheduleFile(file: string): Schedule {
  const invalidScheduleError = (reason: string): UsageError =>
    new UsageError(`--replay ${file}: ${reason}`, 'give a file that --save has written');
  let text: string;
  try {
    text = readTextFile(file, MAX_SCHEDULE_BYTES);
  } catch (error) {
    throw invalidScheduleError((error as Error).message);
  }
  const schedule = readSchedule(text);
  if (typeof schedule === 'string') throw invalidScheduleError(schedule);
  return schedule;
}
