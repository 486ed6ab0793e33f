/** Reports how often each action or handler had an effect, and warns of those that never did. */

import { count } from '../../base/base.js';
import type { Coverage, CoverageRow } from '../../engine/general/coverage/coverage.js';
import type { MissingField } from '../../engine/general/fields/missing-fields.js';
import { ENTRY } from '../../engine/general/fields/place.js';
import type { ExploreReport } from './explore-report.js';
import { fieldLines, listLines } from './layout.js';

/** Without `--verbose`, longer lists are cut. */
const MAX_LISTED_ROWS = 24;

const labelOf = ({ kind, name = '' }: CoverageRow): string =>
  kind === 'action' ? name : `${kind} ${name}`.trim();

function describeIdleRow(row: CoverageRow, isSearch: boolean): string {
  const { kind, group = '', name = '', taken } = row;
  if (kind === 'action') return `Action ${name} never changed the state`;
  if (kind === 'receive') return `Message ${name} to ${group} was always ignored`;
  const subject = `${kind === 'restart' ? 'The restart handler' : `Step ${name}`} of ${group}`;
  if (taken > 0) return `${subject} never had an effect`;
  if (kind === 'restart') return `${subject} never ran`;
  return `${subject} was never ${isSearch ? 'enabled' : 'taken'}`;
}

/** A restart that changes nothing is no slip: the node keeps its whole state on disk. */
const isIdle = ({ kind, taken, effective, readBySteps }: CoverageRow): boolean =>
  kind === 'restart' ? taken === 0 : effective === 0 && !readBySteps;

/** After a violation or a limit, a step that never ran may only be yet to come. */
const canJudgeCoverage = <R>({ random, result }: ExploreReport<R>): boolean =>
  result.verdict !== 'unsafe' && (random !== undefined || result.limit === null);

/** Returns the model's outputs: messages for its properties, or for a node that only collects them. */
function observedRows<R>({ model, result }: ExploreReport<R>): Coverage {
  const rows = (result.coverage ?? []).filter((row) => row.kind === 'receive' && isIdle(row));
  const groups = rows.length === 0 ? [] : (model.observedGroups?.() ?? []);
  const onlyCollects = (group: string): boolean =>
    model.receivingGroups?.includes(group) === false &&
    !result.coverage!.some((row) => row.group === group && row.readBySteps);
  return rows.filter(({ group = '' }) => groups.includes(group) || onlyCollects(group));
}

const isUnreachedGoal = <R>({ result }: ExploreReport<R>, property: string): boolean =>
  result.properties.some(
    ({ name, kind, holds }) => name === property && kind === 'recoverable' && holds === false,
  );

/**
 * A field that no state had may be yet to come. But a dropped field is certain, and a failed recovery
 * has visited every state that it can reach.
 */
const certainMissingFields = <R>(report: ExploreReport<R>): MissingField[] =>
  (report.result.missingFields ?? []).filter(
    ({ kind, reader }) =>
      kind === 'restart' || canJudgeCoverage(report) || isUnreachedGoal(report, reader),
  );

function describeMissingField(
  { kind, reader, place, field, present }: MissingField,
  scope: string,
): string {
  if (kind === 'restart')
    return (
      `The restart handler of ${reader} drops ${place}.${field}, which a handler then reads as undefined. ` +
      'Return the whole state, with a value for each field that a crash resets.'
    );
  const names = present.filter((name) => name !== ENTRY).slice(0, MAX_LISTED_ROWS);
  const found = names.length === 0 ? '' : ` (found: ${names.join(', ')})`;
  return (
    `Property ${reader} reads ${place}.${field}, which never exists${scope}${found}. ` +
    'Correct the name or, if it is right, create the field with the value undefined.'
  );
}

/** Returns the clause that names the absent fields in the headline, if the model read any. */
export function missingFieldCaveat<R>(report: ExploreReport<R>): string | undefined {
  const names = [...new Set(certainMissingFields(report).map(({ field }) => field))];
  if (names.length === 0) return undefined;
  return `, but the model reads the missing field${names.length > 1 ? 's' : ''} ${names.join(', ')}`;
}

export function coverageWarnings<R>(report: ExploreReport<R>): string[] {
  const { model, result } = report;
  const { coverage = [], properties } = result;
  const isSearch = report.random === undefined;
  const scope = isSearch ? '' : ' in these runs';
  const fieldWarnings = certainMissingFields(report).map((field) =>
    describeMissingField(field, canJudgeCoverage(report) ? scope : ' in the states searched'),
  );
  if (!canJudgeCoverage(report)) return fieldWarnings;
  const observed = observedRows(report);
  const idleRows = coverage.filter((row) => isIdle(row) && !observed.includes(row));
  const groupsWithoutMessages = (model.receivingGroups ?? []).filter(
    (group) => !coverage.some((row) => row.kind === 'receive' && row.group === group),
  );
  // A search reports an unreachable possibility in its verdict, but random runs cannot.
  const unreached = properties.filter(
    ({ kind, holds }) => model.isUserModel === true && kind === 'possibility' && holds === null,
  );
  return [
    ...fieldWarnings,
    ...idleRows.map(
      (row) => `${describeIdleRow(row, isSearch)}${scope}${model.explainIdleRow?.(row) ?? ''}.`,
    ),
    ...groupsWithoutMessages.map(
      (group) => `The receive handler of ${group} never got a message${scope}.`,
    ),
    ...unreached.map(({ name }) => `No state satisfied ${name}${scope}.`),
  ];
}

/** Breaks lines only between rows, so that each count stays beside its name. */
function groupLines(group: string | undefined, rows: Coverage, verbose: boolean): string[] {
  const listed = verbose ? rows : rows.slice(0, MAX_LISTED_ROWS);
  const items = listed.map(
    (row) => `${labelOf(row)} (${row.readBySteps ? 'through inbox' : count(row.effective)})`,
  );
  if (listed.length < rows.length)
    items.push(`and ${count(rows.length - listed.length)} more; use --verbose`);
  return listLines(group === undefined ? '' : `${group}: `, items);
}

export function actionCoverageLines<R>(report: ExploreReport<R>, verbose: boolean): string[] {
  const { coverage } = report.result;
  if (coverage === undefined) return [];
  const groups = [...new Set(coverage.map(({ group }) => group))];
  return [
    ...fieldLines(
      'Coverage',
      coverage.length === 0 ? 'No step was taken.' : 'How often each step had an effect:',
    ),
    ...groups.flatMap((group) =>
      groupLines(
        group,
        coverage.filter((row) => row.group === group),
        verbose,
      ),
    ),
    ...(canJudgeCoverage(report) ? observedRows(report) : []).flatMap(({ name = '', group = '' }) =>
      fieldLines('Note', `No handler of ${group} uses ${name}; only properties see it.`),
    ),
    ...coverageWarnings(report).flatMap((warning) => fieldLines('Warning', warning)),
  ];
}
