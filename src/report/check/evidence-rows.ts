/**
 * Builds the labelled report rows that explain what a verdict is based on: the files read, the rule
 * coverage, the assumptions and any missing data. The text, XML, Markdown and HTML formats share
 * these rows.
 */

import { plural } from '../../base/base.js';
import type { CheckResult } from '../../check/pipeline.js';
import { historyProvenanceOf } from '../../trace/provenance.js';
import {
  type EvidenceNote,
  describeBlindSpots,
  describeCoverage,
  describeAssumption,
  describeGap,
  formatList,
  groupBlindSpots,
  describeUntestedRule,
  ruleCoverageOf,
} from './evidence.js';
import { unknownImpactReason, unknownImpactRemedy } from './impact.js';
import { describePassedOver } from './passed-over.js';
import { commonFolder, inputFilesOf } from './places.js';
import { describeUntestedRecovery } from './recovery.js';
import { hasFixedLogging, hasTotalOrder, undeclaredKindsOf } from './remedies.js';
import { findObservedFailure } from './safety-failure.js';
import { unsearchedReason, unsearchedRemedy } from './unsearched.js';

/** The label that reports print before each kind of row. */
export const ROW_LABELS = {
  read: 'Read',
  checked: 'Checked',
  impact: 'Impact',
  gap: 'Gap',
  assumed: 'Assumed',
  unseen: 'Caveat',
  unjudged: 'Unjudged',
  untested: 'Untested',
  skipped: 'Skipped',
  note: 'Note',
} as const;

export interface EvidenceRow extends EvidenceNote {
  /**
   * The kind of row. `gap` marks missing evidence that prevents a
   * `conforms` verdict. `unseen` marks a part of the run that the log files do not show but that
   * does not change the verdict.
   */
  readonly label: keyof typeof ROW_LABELS;
  /** Equal for rows that differ only in nodes, counts and positions. Defaults to the text. */
  readonly topic?: string;
}

const TOPIC_FIELDS = [
  'kind',
  'id',
  'cause',
  'reason',
  'rule',
  'needs',
  'blindSpots',
  'eventKind',
  'eventKinds',
  'field',
  'text',
  'value',
  'lacksPhase1',
  'lacksRequests',
  'hasUnknownValues',
];

const topicOf = (limitations: readonly object[]): string =>
  [...new Set(limitations.map((limitation) => JSON.stringify(limitation, TOPIC_FIELDS)))].join();

/**
 * The maximum number of files, evidence gaps or assumptions that a report lists. JSON output is not
 * limited.
 */
export const MAX_EVIDENCE_ROWS = 20;

/**
 * Converts notes about missing data or assumptions to labelled report lines. Notes beyond
 * `MAX_EVIDENCE_ROWS` are replaced by one line that says how many were omitted.
 */
export function labelNotes(
  label: EvidenceRow['label'],
  notes: readonly EvidenceNote[],
): EvidenceRow[] {
  const omittedCount = notes.length - MAX_EVIDENCE_ROWS;
  return [
    ...notes.slice(0, MAX_EVIDENCE_ROWS).map((note) => ({ label, ...note })),
    ...(omittedCount > 0 ? [{ label, text: `${omittedCount} more; --format json lists all` }] : []),
  ];
}

export const formatFileList = (files: readonly string[]): string =>
  `${plural(files.length, 'file')}${files.length === 0 ? '' : `: ${formatList(files, MAX_EVIDENCE_ROWS)}`}`;

/**
 * Returns the report rows that list what limits a verdict: missing evidence, assumptions and parts
 * of the run that the logs do not show. If several rows suggest the same fix, only the first one
 * shows it.
 */
function limitationRows(result: CheckResult): EvidenceRow[] {
  const { gaps = [], assumptions = [], blindSpots = [] } = result.evidence ?? {};
  const gapNotes = gaps.map((gap) => ({ ...describeGap(gap, result), topic: topicOf([gap]) }));
  const unmentionedBlindSpotNotes = groupBlindSpots(blindSpots)
    .map((group) => ({ ...describeBlindSpots(group, result), topic: topicOf(group) }))
    .filter(({ text }) => !gapNotes.some((gap) => gap.text.includes(text)));
  const rows = [
    ...labelNotes('gap', gapNotes),
    ...labelNotes(
      'assumed',
      assumptions.map((assumption) => ({
        ...describeAssumption(assumption, result),
        topic: topicOf([assumption]),
      })),
    ),
    ...labelNotes('unseen', unmentionedBlindSpotNotes),
  ];
  return rows.map((row, index) =>
    rows.findIndex(({ remedy }) => remedy?.includes(row.remedy ?? '')) === index
      ? row
      : { ...row, remedy: undefined },
  );
}

/** Explains an unknown safety impact, and suggests the register profile where it would fit. */
function diagnosisRows(result: CheckResult): EvidenceRow[] {
  const reason =
    findObservedFailure(result) === undefined ? unknownImpactReason(result) : undefined;
  return [
    ...(reason === undefined
      ? []
      : [
          {
            label: 'impact' as const,
            text: `unknown, because ${reason}`,
            ...unknownImpactRemedy(result),
          },
        ]),
    ...(result.changes === true && !hasFixedLogging(result) ? [REGISTER_ROW] : []),
  ];
}

/** Discloses the slots of a conforming trace that the search for unlogged events left out. */
function unsearchedSlotRows(result: CheckResult): EvidenceRow[] {
  const { verdict, log } = result;
  const slotCount = log?.unsearched ?? 0;
  if (verdict !== 'conforms' || slotCount === 0) return [];
  const text =
    `a crash may have left votes unlogged, and ${plural(slotCount, 'slot')} could not be ` +
    `searched for such votes${unsearchedReason(result)}`;
  return [{ label: 'unseen', text, remedy: unsearchedRemedy(result), topic: 'unsearched-slots' }];
}

const REGISTER_ROW: EvidenceRow = {
  label: 'note',
  text: 'the trace would be valid for a register, whose value may change',
  remedy: 'if the system is a register, declare "profile": "register" in the header',
};

function untestedRows(rules: readonly string[], result: CheckResult): EvidenceRow[] {
  const text = rules.map((rule) => describeUntestedRule(rule, result)).join(', ');
  return rules.length === 0 ? [] : [{ label: 'untested', text }];
}

export function recoveryRows(result: CheckResult): EvidenceRow[] {
  const note = describeUntestedRecovery(result);
  return note === undefined ? [] : [{ label: 'untested', ...note }];
}

/** A store that refuses every compare-and-set is linearizable too. */
function failedUpdateRows({ verdict, trace }: CheckResult): EvidenceRow[] {
  if (verdict !== 'conforms' || historyProvenanceOf(trace.header)?.lacksAppliedCas !== true)
    return [];
  const remedy =
    'check that the clients expect values that the register can have, and record success as :ok';
  return [{ label: 'untested', text: 'no compare-and-set ever succeeded', remedy }];
}

/** A register's leader may propose any value, so only its clients can show that one is wrong. */
function newValueRows(result: CheckResult): EvidenceRow[] {
  const { register, verdict, exercised } = result;
  if (register !== true || verdict !== 'conforms' || (exercised.linearizable ?? 0) > 0) return [];
  const text =
    "the leaders' new values were not checked, so an update may have been lost or applied twice";
  const order = hasTotalOrder(result) ? '' : ' in "total" order';
  const declaration =
    undeclaredKindsOf(['propose'], result).length === 0
      ? ''
      : ', and list "propose" under "complete"';
  const remedy = `log the clients' operations${order}${declaration}`;
  return [{ label: 'untested', text, ...(!hasFixedLogging(result) && { remedy }) }];
}

const passedOverNotes = (result: CheckResult): EvidenceNote[] =>
  (result.evidence?.passedOver ?? []).map((group) => ({
    ...describePassedOver(group, result),
    topic: topicOf([group]),
  }));

/** Lists the unjudged lines in one row. Lines of unknown kinds already have a warning each. */
function briefPassedOverRows(result: CheckResult): EvidenceRow[] {
  const { trust, passedOver = [] } = result.evidence ?? {};
  const groups = passedOver.filter(({ reason }) => reason !== 'unknown-kind');
  const text = groups.map((group) => describePassedOver(group, result).text).join('; ');
  return text === '' || trust === 'harness'
    ? []
    : [{ label: 'unjudged', text, topic: topicOf(groups) }];
}

const mapSuffix = ({ evidence }: CheckResult): string =>
  evidence?.map === undefined ? '' : ` (map "${evidence.map}")`;

/** Returns every row about the evidence behind a verdict. */
export const evidenceRows = (result: CheckResult): EvidenceRow[] => [
  ...diagnosisRows(result),
  { label: 'read', text: `${formatFileList(inputFilesOf(result))}${mapSuffix(result)}` },
  { label: 'checked', text: describeCoverage(result) },
  ...limitationRows(result),
  ...unsearchedSlotRows(result),
  ...labelNotes('unjudged', passedOverNotes(result)),
  ...untestedRows(
    [...new Set([...ruleCoverageOf(result).untested, ...result.lacking.map(({ rule }) => rule)])],
    result,
  ),
  ...newValueRows(result),
  ...recoveryRows(result),
];

/**
 * Returns the limitations that the brief report shows. A test harness observes the whole run, so
 * only the rows that affect its verdict matter. Untested rules appear only if more logging would
 * have exercised them.
 */
export function briefLimitationRows(result: CheckResult): EvidenceRow[] {
  const { verdict, evidence, lacking } = result;
  const isRelevant = ({ label }: EvidenceRow): boolean =>
    evidence?.trust !== 'harness' ||
    (verdict === 'conforms' && label === 'assumed') ||
    (verdict === 'inconclusive' && label === 'gap');
  return [
    ...diagnosisRows(result),
    ...limitationRows(result).filter(isRelevant),
    ...unsearchedSlotRows(result),
    ...briefPassedOverRows(result),
    ...untestedRows(
      lacking.map(({ rule }) => rule),
      result,
    ),
    ...newValueRows(result).filter(isRelevant),
    ...failedUpdateRows(result),
  ];
}

/** Returns the rows of the brief report: the limitations, then the input and the coverage. */
export function briefEvidenceRows(result: CheckResult): EvidenceRow[] {
  const limitations = briefLimitationRows(result);
  if (result.evidence?.trust === 'harness') return limitations;
  const files = inputFilesOf(result);
  const folder = commonFolder(files);
  const input =
    files.length === 1 ? files[0]! : `${plural(files.length, 'file')}${folder && ` in ${folder}`}`;
  // The headline of a conforming trace already gives the coverage.
  const coverageRows: EvidenceRow[] =
    result.verdict === 'conforms' ? [] : [{ label: 'checked', text: describeCoverage(result) }];
  const readRow: EvidenceRow = { label: 'read', text: `${input}${mapSuffix(result)}` };
  return [...limitations, readRow, ...coverageRows];
}

export const formatNote = ({ text, remedy }: EvidenceNote): string =>
  remedy === undefined ? text : `${text}. To fix: ${remedy}`;

export const formatEvidenceRow = (row: EvidenceRow): string =>
  `${ROW_LABELS[row.label]}: ${formatNote(row)}`;
