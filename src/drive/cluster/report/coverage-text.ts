/** Formats what the runs of a cluster search reached. */

import { count, plural } from '../../../base/base.js';
import type { CommandCoverage } from '../declarations/commands.js';
import type { ClusterCoverage } from '../progress/coverage.js';

interface CoveredReport {
  readonly reached: ClusterCoverage;
  /** Merged shards have none. */
  readonly bounds?: { readonly quiet: { readonly phases: number; readonly minorityDown?: number } };
  readonly outcomesOnly?: true;
  readonly withoutSlots?: true;
  readonly rules: readonly { readonly exercised: number }[];
}

/** The counts that depend on the adapter's events, with their labels. */
const EVENT_COUNTS = [
  ['ballots', 'ballots started'],
  ['elections', 'elections won'],
  ['decisions', 'decisions'],
  ['operations', 'operations completed'],
  ['snapshots', 'snapshots and trims'],
] as const;

/** The faults whose JSON keys do not explain them. */
const FAULT_LABELS: ReadonlyMap<string, string> = new Map([
  ['jointTimeouts', 'simultaneous timeouts'],
  ['oldRetries', 'retries of old requests'],
  ['releasesAfterCatchingUp', 'old messages after a catch-up'],
]);

/** Turns a JSON key such as `earlyTimers` into words. */
const wordsOf = (key: string): string =>
  key.replace(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`).replace('one way', 'one-way');

const listCounts = (counts: readonly (readonly [string, number])[]): string =>
  counts.map(([label, total]) => `${label} ${count(total)}`).join(', ');

const describeCommands = ({ sent, taken, changes }: CommandCoverage): string =>
  `commands: sent ${count(sent)}; not refused: ${listCounts(Object.entries(taken)) || 'none'}; ` +
  `membership changes completed ${count(changes)}`;

const describeSetting = ([name, runsByValue]: [string, Readonly<Record<string, number>>]): string =>
  `setting ${name}: ` +
  Object.entries(runsByValue)
    .map(([value, runs]) => `${value} in ${plural(runs, 'run')}`)
    .join(', ');

function describeLivenessChecks({ bounds, reached }: CoveredReport): string {
  if (bounds === undefined)
    return `${plural(reached.livenessChecks, 'run')} ended with a liveness check`;
  const { phases, minorityDown } = bounds.quiet;
  const part =
    minorityDown === undefined
      ? ''
      : `, ${count(minorityDown)} of which required progress with nodes down`;
  return plural(phases, 'liveness check') + part;
}

function describeUnjudgedChecks({ unjudgedChecks = {} }: ClusterCoverage): string {
  const { load = 0, members = 0, start = 0, size = 0 } = unjudgedChecks;
  const excused = load + members + start;
  return (
    (excused > 0 ? `; ${plural(excused, 'stall')} excused` : '') +
    (size > 0 ? `; ${count(size)} ended at the size limit` : '')
  );
}

/** With `isBrief`, faults are named but not counted, and the totals of steps and time are left out. */
export function coverageLines(report: CoveredReport, isBrief = false): string[] {
  const { reached, rules, outcomesOnly, withoutSlots } = report;
  const sizes = Object.entries(reached.runsByClusterSize).map(
    ([size, runs]) => `${count(runs)} with ${plural(Number(size), 'node')}`,
  );
  const faults = Object.entries(reached.faults).map(
    ([kind, total]) => [FAULT_LABELS.get(kind) ?? wordsOf(kind), total] as const,
  );
  const reported = EVENT_COUNTS.flatMap(([field, label]) => {
    const total = reached[field];
    return total === null ? [] : [[label, total] as const];
  });
  const unreported = EVENT_COUNTS.filter(
    ([field]) => reached[field] === null && !(withoutSlots && field === 'snapshots'),
  );
  const faultList = isBrief ? faults.map(([label]) => label).join(', ') : listCounts(faults);
  const exercisedCount = rules.filter(({ exercised }) => exercised > 0).length;
  return [
    ...(isBrief
      ? []
      : [
          `${plural(reached.runs, 'run')}${sizes.length === 0 ? '' : ` (${sizes.join(', ')})`}, ` +
            `${plural(reached.steps, 'step')}, ${count(Math.round(reached.virtualMs / 1000))} s of virtual time`,
        ]),
    `faults: ${faultList || 'none'}`,
    listCounts([['requests', reached.requests], ...reported, ['restarts', reached.restarts]]),
    ...(reached.reads === undefined ? [] : [`reads: ${listCounts(Object.entries(reached.reads))}`]),
    ...(reached.commands === undefined ? [] : [describeCommands(reached.commands)]),
    ...Object.entries(reached.settings ?? {}).map(describeSetting),
    ...(unreported.length === 0 || outcomesOnly || reached.isStore
      ? []
      : [`not reported by the nodes: ${unreported.map(([, label]) => label).join(', ')}`]),
    `${exercisedCount} of ${plural(rules.length, 'rule')} exercised; ` +
      `${plural(reached.evidenceRuns, 'run')} completed requests (${count(reached.simulatedEvidenceRuns)} simulated)`,
    describeLivenessChecks(report) + describeUnjudgedChecks(reached),
  ];
}
