/**
 * Formats the result of random walks, as text and as JSON. Both formats say that the search was not
 * exhaustive and give the command that reproduces the walks.
 */
import type { Mutant } from '../../../model/mutants/mutant.js';
import { namesOf } from '../../../model/names.js';
import { modelProfileOf } from '../../../model/profiles.js';
import { valuesInSlot } from '../../../model/slots.js';
import type { Synod } from '../../../model/synod.js';
import type { WalkOptions, WalkPropertyResult, WalkResult } from '../../engine/random-walk.js';
import { traceOfRun } from '../../trace/from-run.js';
import { count, plural } from '../../base/base.js';
import {
  boundsJson,
  formatActionCounts,
  formatBounds,
  LIMIT_DESCRIPTIONS,
  describeSetup,
  protocolJson,
  selectViolation,
  violationId,
} from './explore-report.js';
import { formatActionLabel } from './graph-dot.js';
import { wordingOf } from '../text/profiles.js';
import { commandLine, fieldLines, headlineLines, modelName, propertyTableLines } from './layout.js';
import type { ExploreTextOptions } from './violation-text.js';
import {
  counterexampleCommandLines,
  hiddenViolationLines,
  violationLines,
} from './violation-text.js';

export interface WalkReport {
  /**
   * The value of the `--window` command-line option, which applies only to protocols with
   * reconfiguration.
   */
  readonly window?: number | undefined;
  readonly protocol: Synod;
  readonly mutant: Mutant | undefined;
  /** The walk options that the user requested. */
  readonly options: Pick<WalkOptions, 'runs' | 'depth' | 'seed' | 'exhaust'>;
  readonly result: WalkResult;
  readonly seconds: number;
  /** The `--quorums` option as the user wrote it, or undefined for the default. */
  readonly quorums?: string | undefined;
}

/** Returns the command line that reproduces the same random walks. */
export function formatReproduceCommand({
  protocol,
  mutant,
  options: { runs, depth, seed, exhaust },
  quorums,
  window,
}: WalkReport): string {
  const { hasDerivedValues, hasFastBallots } = modelProfileOf(protocol);
  const flags = {
    protocol:
      wordingOf(protocol).protocolOption ??
      (protocol.quorums.inForce === undefined ? undefined : 'reconfiguration'),
    window,
    mutant: mutant?.id,
    acceptors: protocol.machines.length,
    ballots: protocol.ballots,
    slots: protocol.slots,
    values: hasDerivedValues ? undefined : valuesInSlot(protocol) - Number(hasFastBallots),
    quorums,
    random: runs,
    depth,
    seed,
  };
  const flagTexts = Object.entries(flags).flatMap(([flag, value]) =>
    value === undefined ? [] : [`--${flag} ${value}`],
  );
  return `paxcheck explore ${flagTexts.join(' ')}${exhaust === true ? ' --continue' : ''}`;
}

/** Returns the clause that follows the verdict in the headline. */
function describeOutcome({ protocol, result }: WalkReport): string {
  const violation = walkViolationOf(result);
  const { describeFailure, safeDespiteViolationsText } = wordingOf(protocol);
  if (result.verdict === 'unsafe') return describeFailure(violation?.name);
  return violation === undefined ? 'random runs found no violation' : safeDespiteViolationsText;
}

const describeCoverage = ({ options, result }: WalkReport): string =>
  `${plural(result.walks, 'random run')} of up to ${plural(options.depth, 'step')}. ` +
  'Random runs are not exhaustive, so they cannot prove safety.';

/** Selects the violation that the report of random walks shows. */
export const walkViolationOf = (
  { properties }: WalkResult,
  selectedInvariants?: readonly string[],
): WalkPropertyResult | undefined => selectViolation(properties, selectedInvariants);

/**
 * Returns the JSON report of random walks. The same seed gives the same report, except for
 * `seconds`.
 */
export function walkJson(report: WalkReport, selectedInvariants?: readonly string[]): object {
  const { protocol, mutant, options, result, seconds } = report;
  const violation = walkViolationOf(result, selectedInvariants);
  return {
    format: 'paxcheck-random',
    version: 1,
    verdict: result.verdict,
    statement: `${describeOutcome(report)} (${formatBounds(protocol)}). Checked ${describeCoverage(report)}`,
    exhaustive: false,
    ...protocolJson(protocol),
    bounds: boundsJson(protocol),
    ...(mutant && { mutant: mutant.id }),
    random: { runs: options.runs, depth: options.depth, seed: options.seed },
    again: formatReproduceCommand(report),
    runs: result.walks,
    steps: result.steps,
    longest: result.longest,
    distinct: result.distinct.count,
    distinctIsExact: result.distinct.exact,
    limit: result.limit,
    seconds,
    actions: result.actions,
    kinds: result.kinds,
    never: result.never.map((action) => formatActionLabel(action, namesOf(protocol))),
    invariants: result.properties.map(propertyJson),
    ...(violation?.run && {
      violation: {
        invariant: violation.name,
        ...findingJson(violation),
        trace: traceOfRun(protocol, violation.run, { id: violationId(report, violation) }),
      },
    }),
  };
}

const propertyJson = (property: WalkPropertyResult): object => ({
  name: property.name,
  kind: property.kind,
  holds: property.holds,
  ...findingJson(property),
});

/**
 * Returns the number of the walk that found a violation, and the counterexample's length before and
 * after shrinking.
 */
const findingJson = ({ run, walk, foundLength, because }: WalkPropertyResult): object => ({
  ...(run && { length: run.transitions.length }),
  ...(walk !== undefined && { run: walk, foundLength }),
  ...(because && { because }),
});

function describePropertyResult({
  holds,
  kind,
  run,
  walk,
  foundLength,
}: WalkPropertyResult): string {
  if (holds === null)
    return kind === 'possibility' ? 'not reached in these runs' : 'not violated in these runs';
  if (holds) return `reached in run ${walk ?? '?'}`;
  return (
    `violated in run ${walk ?? '?'} after ` +
    `${plural(foundLength ?? 0, 'step')}; shortened to ` +
    `${run?.transitions.length ?? '?'}`
  );
}

const MAX_LISTED_ACTIONS = 5;

function warningLines({ protocol, result: { never, kinds, limit } }: WalkReport): string[] {
  const names = never
    .slice(0, MAX_LISTED_ACTIONS)
    .map((action) => formatActionLabel(action, namesOf(protocol)))
    .join(', ');
  return [
    ...(limit === null
      ? []
      : fieldLines('Warning', `Stopped early: ${LIMIT_DESCRIPTIONS[limit]}.`)),
    ...(never.length === 0
      ? []
      : fieldLines(
          'Warning',
          `${never.length} of ${kinds} actions never occurred, so they were not tested: ` +
            `${names}${never.length > MAX_LISTED_ACTIONS ? ', ...' : ''}`,
        )),
  ];
}

const verboseLines = ({ result, seconds }: WalkReport): string[] => [
  ...fieldLines(
    'Visited',
    `${result.distinct.exact ? '' : 'at least '}${count(result.distinct.count)} distinct states ` +
      `in ${plural(result.steps, 'step')} and ${seconds.toFixed(2)} s. ` +
      `The longest run had ${plural(result.longest, 'step')}.`,
  ),
  ...fieldLines('Actions', formatActionCounts(result.actions)),
  ...propertyTableLines(result.properties, describePropertyResult),
];

/** Returns the text report of random walks, as lines. */
export function describeWalk(report: WalkReport, options: ExploreTextOptions = {}): string[] {
  const { protocol, mutant, result } = report;
  const selectedViolation = walkViolationOf(result, options.selectedInvariants);
  const violation = selectedViolation ?? walkViolationOf(result);
  const title = `Counterexample from run ${violation?.walk ?? '?'} (a shorter one may exist)`;
  return [
    ...headlineLines(
      result.verdict,
      `${modelName(mutant)}: ${describeOutcome(report)}`,
      options.paint,
    ),
    ...describeSetup(report),
    ...(violation === undefined ? [] : [...violationLines(protocol, violation, title), '']),
    ...fieldLines('Checked', describeCoverage(report)),
    ...warningLines(report),
    ...hiddenViolationLines(result.properties, violation, options.verbose),
    commandLine('Repeat', formatReproduceCommand(report)),
    ...(selectedViolation?.run?.transitions.length ? counterexampleCommandLines(options) : []),
    ...(options.verbose === true ? verboseLines(report) : []),
  ];
}
