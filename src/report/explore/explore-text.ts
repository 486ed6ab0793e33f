/** Formats the result of `paxcheck explore` as text. */
import { propertyNamed } from '../../../model/properties/invariants.js';
import type { Verdict } from '../../../model/rules/rules.js';
import type { Exploration, PropertyResult } from '../../engine/engine.js';
import type { AppliedReductions } from '../../engine/space/reduce.js';
import { IRREDUCIBLE_PROPERTIES } from '../../engine/space/reduce.js';
import type { ActionCounts } from '../../engine/bfs/search.js';
import { count, plural } from '../../base/base.js';
import type { ExploreReport } from './explore-report.js';
import {
  describeSetup,
  untakenActionKinds,
  outDegreeStatistics,
  describeExplorationVerdict,
  mainViolationOf,
} from './explore-report.js';
import { describeRun } from '../text/run.js';

export interface ExploreTextOptions {
  readonly paint?: (verdict: Verdict) => string;
  /** The invariants that the user selected, or undefined for all. */
  readonly selectedInvariants?: readonly string[];
}

function describePropertyResult(
  { name, holds, run, kind }: PropertyResult,
  { exploredLength, reduced, complete }: Exploration,
): string {
  if (holds === null && reduced !== null && IRREDUCIBLE_PROPERTIES.has(name))
    return 'not checked: it cannot be with --reduce';
  if (holds === null && complete) return 'not shown';
  if (holds === null)
    return (
      `not ${kind === 'possibility' ? 'seen' : 'broken'} in runs of up to ` +
      `${plural(exploredLength, 'action')}${reduced?.prepares ? ' after the prepares' : ''}; ` +
      'the search ended there'
    );
  if (holds) return kind === 'possibility' ? 'possible' : 'holds';
  return run === undefined
    ? 'impossible'
    : `broken after ${plural(run.transitions.length, 'action')}`;
}

const formatActionCounts = (actions: ActionCounts): string =>
  Object.entries(actions)
    .filter(([, actionCount]) => actionCount > 0)
    .map(([kind, actionCount]) => `${kind} ${count(actionCount)}`)
    .join(', ') || 'none';

function describeReductions({ prepares, steps }: AppliedReductions): string {
  const reductions = [
    ...(prepares ? ['all prepares are sent first'] : []),
    ...(steps
      ? [
          'steps that help nobody to break an invariant are left out',
          'acceptors that nobody can tell apart are one',
        ]
      : []),
  ];
  return reductions.length === 0
    ? 'nothing, for nothing could be proved to be needless'
    : `${reductions.join('; ')}: states and steps are counted in what remains`;
}

function describeSymmetry({ exploration: { merged } }: ExploreReport): string {
  const kinds = [...(merged.acceptors ? ['acceptors'] : []), ...(merged.values ? ['values'] : [])];
  return kinds.length === 0
    ? 'states counted one by one'
    : `states counted up to renaming of ${kinds.join(' and ')}`;
}

export function describeExploration(
  report: ExploreReport,
  options: ExploreTextOptions = {},
): string[] {
  const { exploration, seconds } = report;
  const paint = options.paint ?? ((verdict: Verdict): string => verdict);
  const violation = mainViolationOf(exploration, options.selectedInvariants);
  const untakenActions = untakenActionKinds(exploration);
  const degree = outDegreeStatistics(exploration);
  const width = Math.max(...exploration.properties.map(({ name }) => name.length));
  return [
    `${paint(exploration.verdict)}: ${describeExplorationVerdict(report)}`,
    '',
    ...describeSetup(report),
    `  states   ${count(exploration.distinct)} distinct, depth ${exploration.depth}, ` +
      `${count(exploration.transitions)} transitions, ${seconds.toFixed(2)} s; ` +
      describeSymmetry(report),
    ...(exploration.reduced === null
      ? []
      : [`  reduced  ${describeReductions(exploration.reduced)}`]),
    `  steps    ${formatActionCounts(exploration.actions)}; out of a state ` +
      `${degree.least} to ${degree.most}, ${degree.mean} on average`,
    `  memory   ${(exploration.bytes / 2 ** 20).toFixed(1)} MB for states, which are ` +
      `counted exactly; ${plural(report.threads ?? 1, 'thread')}`,
    ...(exploration.frontier > 0
      ? [
          `  open     ${count(exploration.frontier)} ` +
            `state${exploration.frontier === 1 ? ' was' : 's were'} found but not ` +
            'expanded',
        ]
      : []),
    ...(exploration.glimpsed > 0
      ? [
          `  besides  ${count(exploration.glimpsed)} states were met out of ` +
            'order until then: what broke in them is told, but they are not ' +
            'counted here; with --max-seconds all is in order',
        ]
      : []),
    ...(untakenActions.length > 0
      ? [
          `  warning  never taken: ${untakenActions.join(', ')}; what was never exercised proves nothing`,
        ]
      : []),
    '',
    ...exploration.properties.map(
      (property) =>
        `  ${property.name.padEnd(width)}  ${describePropertyResult(property, exploration)}`,
    ),
    ...(violation?.run === undefined ? [] : ['', ...describeViolation(report, violation)]),
  ];
}

function describeMinimality(length: number, exploration: Exploration | undefined): string {
  if (exploration?.reduced) return 'run (without --reduce there may be a shorter one)';
  const isShortest =
    exploration === undefined || exploration.limit === null || length <= exploration.exploredLength;
  return isShortest
    ? 'shortest run'
    : 'run (the exploration did not come to its end: there may be a shorter one)';
}

/** Describes a violated property and lists the steps of its counterexample. */
export function describeViolation(
  {
    protocol,
    exploration,
  }: Pick<ExploreReport, 'protocol'> & Partial<Pick<ExploreReport, 'exploration'>>,
  violation: PropertyResult,
): string[] {
  const run = violation.run!;
  const definition = propertyNamed(violation.name)?.sentence ?? '';
  const length = run.transitions.length;
  return [
    `${violation.name} is broken: ${violation.because ?? ''}`,
    `  ${violation.name}: ${definition}`,
    length === 0
      ? '  in the initial state'
      : `  a ${describeMinimality(length, exploration)}, ${plural(length, 'action')}:`,
    ...describeRun(protocol, run).map((line) => `  ${line}`),
  ];
}
