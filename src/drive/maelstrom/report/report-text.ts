/** The text report of `paxcheck drive --maelstrom`. */

import { relative } from 'node:path';
import { LINEARIZABILITY_RULE } from '../../../../model/rules/rules.js';
import { count, plural } from '../../../base/base.js';
import { formatCommand } from '../../../base/shell.js';
import {
  type DriveTextOptions,
  type LabelledDetail,
  formatDetail,
  formatHeadline,
  labelledLines,
  missingEvidenceSection,
} from '../../../report/text/drive-layout.js';
import { indent } from '../../../report/text/lines.js';
import { escapeWorkflowCommands } from '../../../report/text/terminal.js';
import { toPrintable } from '../../../trace/parse/show.js';
import type { MaelstromViolation } from '../types.js';
import { describeCounts, describeRounds } from './counts-text.js';
import { formatDuration } from './phrases.js';
import type { MaelstromReport } from './report.js';
import { describeMessages, describeViolation } from './violation-text.js';

export const nodesOfRound = (
  { rounds }: MaelstromReport,
  { round }: MaelstromViolation,
): readonly string[] => rounds.find((candidate) => candidate.round === round)?.nodes ?? [];

export function violationTitle(report: MaelstromReport, violation: MaelstromViolation): string {
  const { operations, key, round } = violation;
  return (
    `no order explains ${operations.length === 1 ? 'this operation' : `these ${operations.length} operations`} ` +
    `on key ${key} (round ${round}, ${plural(nodesOfRound(report, violation).length, 'node')})`
  );
}

function violationLines(report: MaelstromReport, verbose: boolean): string[] {
  const { violation } = report;
  if (violation === null) return [];
  return [
    '',
    `Violation: ${violationTitle(report, violation)} [${LINEARIZABILITY_RULE.id}]`,
    ...indent([...describeViolation(violation), ...describeMessages(violation, verbose)]),
  ];
}

const traceViolationLines = ({ traces }: MaelstromReport): string[] =>
  traces?.violation === undefined
    ? []
    : ['', 'Trace events on stderr:', ...indent(traces.violation.report)];

export function rerunCommand(
  { seed, command }: MaelstromReport,
  { invocation }: DriveTextOptions,
): string {
  const { boundArguments = [], adapterArguments = ['--', ...command] } = invocation ?? {};
  const ownArguments = adapterArguments.slice(0, adapterArguments.indexOf('--'));
  return formatCommand([
    ...['paxcheck', 'drive', '--maelstrom', ...boundArguments],
    ...(ownArguments.includes('--seed') ? [] : ['--seed', String(seed)]),
    ...adapterArguments,
  ]);
}

export const SEED_NOTE =
  "The seed fixes the fault plan, not the nodes' own timing, so another run can differ.";

/** Says what the verdict rests on. */
export function scopeNote({ traces }: MaelstromReport): string {
  if (traces === undefined || traces.rulesExercised.length === 0)
    return 'Only linearizability was judged: no Paxos rule, and not availability.';
  return (
    `Linearizability was judged, and ${plural(traces.events, 'trace event')} on stderr ` +
    `exercised ${plural(traces.rulesExercised.length, 'Paxos rule')}.`
  );
}

function checkedLines(report: MaelstromReport): string[] {
  const { rounds, durationMs, keysChecked, messageCount } = report;
  const sizes = [...new Set(rounds.map(({ nodes }) => nodes.length))].join(' and ');
  const faultCount = rounds.reduce((sum, { faults }) => sum + faults.length, 0);
  return [
    `${plural(rounds.length, 'round')} with ${sizes} ${sizes === '1' ? 'node' : 'nodes'} ` +
      `in ${formatDuration(durationMs)}: ${plural(keysChecked, 'key')}, ` +
      `${plural(faultCount, 'fault')}, ${plural(messageCount, 'message')}`,
    scopeNote(report),
  ];
}

function irregularReplyLines({ irregularReplies }: MaelstromReport): string[] {
  const { lateOrRepeated, malformed, firstMalformed } = irregularReplies;
  return [
    ...(lateOrRepeated === 0 ? [] : [`late or repeated replies: ${count(lateOrRepeated)}`]),
    ...(malformed === 0
      ? []
      : [
          `replies that do not fit their request: ${count(malformed)}` +
            (firstMalformed === undefined ? '' : `; the first is ${firstMalformed}`),
        ]),
  ];
}

function savedFileLines({ files, rounds, violation }: MaelstromReport): string[] {
  const nameOf = (file: string): string => relative(files.folder, file);
  const shownRound = rounds.find(({ round }) => round === violation?.round) ?? rounds[0];
  const [stderrFile] = Object.values(shownRound?.stderrFiles ?? {});
  return [
    files.folder,
    `${nameOf(files.report)}, ${nameOf(files.history)} (Jepsen's format), ${nameOf(files.messages)}` +
      (stderrFile === undefined ? '' : `, and each node's stderr, such as ${nameOf(stderrFile)}`),
  ];
}

/** Returns the command that checks the saved history again. */
export const recheckDetail = ({ files }: MaelstromReport): LabelledDetail => [
  'Recheck',
  formatCommand(['paxcheck', 'check', files.history]),
];

export function describeMaelstromReport(
  report: MaelstromReport,
  options: DriveTextOptions = {},
): string[] {
  const { verbose = false } = options;
  const { violation, gaps, caveats, traces, files } = report;
  const body = [
    ...violationLines(report, verbose),
    ...traceViolationLines(report),
    ...missingEvidenceSection(gaps),
    '',
    ...describeCounts(report),
    ...labelledLines('Ignored', irregularReplyLines(report)),
    ...labelledLines('Checked', checkedLines(report)),
    ...labelledLines('Caveat', [
      ...caveats,
      ...(traces?.notes ?? []).filter((note) => !gaps.includes(note)),
    ]),
    ...(verbose ? describeRounds(report) : []),
    '',
    ...labelledLines('Saved', savedFileLines(report)),
    ...(violation === null
      ? []
      : [formatDetail(['Timeline', files.report]), formatDetail(recheckDetail(report))]),
    ...labelledLines('Rerun', [rerunCommand(report, options), SEED_NOTE]),
  ];
  return [formatHeadline(report, options), ...body.map((line) => toPrintable(line).trimEnd())].map(
    escapeWorkflowCommands,
  );
}
