/** Reports how often each action or handler had an effect, and warns of those that never did. */
import { count } from '../../base/base.js';
import type { Coverage, CoverageRow } from '../../engine/coverage/coverage.js';
import type { ExploreReport } from './explore-report.js';
import { fieldLines } from './layout.js';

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

/** Returns nothing after a violation or a limit, when a step may only be yet to come. */
export function coverageWarnings<R>(report: ExploreReport<R>): string[] {
  const { verdict, limit, coverage = [] } = report.result;
  const isSearch = report.random === undefined;
  if (verdict === 'unsafe' || (isSearch && limit !== null)) return [];
  const scope = isSearch ? '' : ' in these runs';
  return coverage
    .filter(isIdle)
    .map(
      (row) =>
        `${describeIdleRow(row, isSearch)}${scope}${report.model.explainIdleRow?.(row) ?? ''}.`,
    );
}

function describeGroup(rows: Coverage, verbose: boolean): string {
  const listed = verbose ? rows : rows.slice(0, MAX_LISTED_ROWS);
  const items = listed.map(
    (row) => `${labelOf(row)} (${row.readBySteps ? 'through inbox' : count(row.effective)})`,
  );
  if (listed.length < rows.length)
    items.push(`and ${count(rows.length - listed.length)} more; use --verbose`);
  return items.join(', ');
}

export function actionCoverageLines<R>(report: ExploreReport<R>, verbose: boolean): string[] {
  const { coverage } = report.result;
  if (coverage === undefined) return [];
  if (coverage.length === 0) return fieldLines('Coverage', 'No step was taken.');
  const groupLines = [...new Set(coverage.map(({ group }) => group))].flatMap((group) => {
    const rows = coverage.filter((row) => row.group === group);
    return fieldLines('', (group === undefined ? '' : `${group}: `) + describeGroup(rows, verbose));
  });
  return [
    ...fieldLines('Coverage', 'How often each step had an effect:'),
    ...groupLines,
    ...coverageWarnings(report).flatMap((warning) => fieldLines('Warning', warning)),
  ];
}
