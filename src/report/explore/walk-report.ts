/**
 * Formats the result of random walks, as text and as JSON. Both formats say that the search was not
 * exhaustive and give the command that reproduces the walks.
 */
import { propertyNamed } from '../../../model/properties/invariants.js';
import type { Mutant } from '../../../model/mutants/mutant.js';
import type { Verdict } from '../../../model/rules/rules.js';
import { namesOf } from '../../../model/names.js';
import { modelProfileOf } from '../../../model/profiles.js';
import { valuesInSlot } from '../../../model/slots.js';
import type { Synod } from '../../../model/synod.js';
import type { WalkOptions, WalkPropertyResult, WalkResult } from '../../engine/random-walk.js';
import { traceOfRun } from '../../trace/from-run.js';
import { count, plural } from '../../base/base.js';
import {
  boundsJson,
  formatBounds,
  describeSetup,
  protocolJson,
  selectViolation,
  violationId,
} from './explore-report.js';
import { formatActionLabel } from './graph-dot.js';
import { wordingOf } from '../text/profiles.js';
import { describeRun } from '../text/run.js';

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
  return `paxcheck explore ${flagTexts.join(' ')}${exhaust === true ? ' --exhaust' : ''}`;
}

/**
 * Returns the sentence that follows the verdict, with the number of walks and a reminder that the
 * search was not exhaustive.
 */
export function describeWalkVerdict({ protocol, options, result }: WalkReport): string {
  const scope =
    `${plural(result.walks, 'random run')} of at most ` +
    `${plural(options.depth, 'action')}, ${formatBounds(protocol)}`;
  const violation = walkViolationOf(result);
  if (result.verdict === 'unsafe') {
    return (
      `random run ${violation?.walk ?? '?'} ` +
      `${wordingOf(protocol).describeFailure(violation?.name)}; shortened, it has ` +
      `${plural(violation?.run?.transitions.length ?? 0, 'action')} (${scope}; not ` +
      'exhaustive)'
    );
  }
  const outcomeText =
    violation === undefined ? 'nothing was broken' : wordingOf(protocol).safeDespiteViolationsText;
  return `${outcomeText}; not exhaustive, so nothing is proved (${scope})`;
}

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
    statement: describeWalkVerdict(report),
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

export interface WalkTextOptions {
  readonly paint?: (verdict: Verdict) => string;
  /** The invariants that the user selected, or undefined for all. */
  readonly selectedInvariants?: readonly string[];
}

function describePropertyResult({
  holds,
  kind,
  run,
  walk,
  foundLength,
}: WalkPropertyResult): string {
  if (holds === null)
    return kind === 'possibility' ? 'not seen in these runs' : 'not broken in these runs';
  if (holds) return `possible: seen in run ${walk ?? '?'}`;
  return (
    `broken in run ${walk ?? '?'} after ` +
    `${plural(foundLength ?? 0, 'action')}; shortened to ` +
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
    ...(limit === null ? [] : [`  warning  ended early: ${limit}`]),
    ...(never.length === 0
      ? []
      : [
          `  warning  never taken: ${never.length} of ${kinds} actions ` +
            `(${names}${never.length > MAX_LISTED_ACTIONS ? ', ...' : ''}); what was never ` +
            'exercised proves nothing',
        ]),
  ];
}

/** Returns the text report of random walks, as lines. */
export function describeWalk(
  report: WalkReport,
  { paint = (verdict) => verdict, selectedInvariants }: WalkTextOptions = {},
): string[] {
  const { protocol, options, result, seconds } = report;
  const width = Math.max(...result.properties.map(({ name }) => name.length));
  const takenActions = Object.entries(result.actions).filter(([, actionCount]) => actionCount > 0);
  const violation = walkViolationOf(result, selectedInvariants);
  return [
    `${paint(result.verdict)}: ${describeWalkVerdict(report)}`,
    '',
    ...describeSetup(report),
    `  runs     ${count(result.walks)} of ${count(options.runs)}, at most ` +
      `${plural(options.depth, 'action')} each, seed ${options.seed}; ${seconds.toFixed(2)} s; ` +
      'not exhaustive',
    `  states   ${result.distinct.exact ? '' : 'at least '}${count(result.distinct.count)} ` +
      `distinct, ${plural(result.steps, 'step')}, longest run ${plural(result.longest, 'action')}`,
    `  actions  ${takenActions.map(([kind, actionCount]) => `${kind} ${count(actionCount)}`).join(', ') || 'none'}`,
    ...warningLines(report),
    `  again    ${formatReproduceCommand(report)}`,
    '',
    ...result.properties.map(
      (property) => `  ${property.name.padEnd(width)}  ${describePropertyResult(property)}`,
    ),
    ...(violation === undefined ? [] : ['', ...describeViolation(protocol, violation)]),
  ];
}

function describeViolation(
  protocol: Synod,
  { name, because, run, walk, foundLength }: WalkPropertyResult,
): string[] {
  const length = run!.transitions.length;
  return [
    `${name} is broken: ${because ?? ''}`,
    `  ${name}: ${propertyNamed(name)?.sentence ?? ''}`,
    length === 0
      ? '  in the initial state'
      : `  random run ${walk ?? '?'}, ${plural(length, 'action')} of its ` +
        `${foundLength ?? '?'} (a shortest run may be shorter):`,
    ...describeRun(protocol, run!).map((line) => `  ${line}`),
  ];
}
