/**
 * Formats the result of model-checking the whole-log protocol, in which a new leader adopts an
 * entire log as in Raft. The output is text or JSON (see docs/reference/json.md).
 */
import { majorities } from '../../../model/quorum.js';
import type { WholeLogMutant } from '../../../model/whole-log/mutants.js';
import type { WholeAction, WholeBounds, WholeState } from '../../../model/whole-log/cluster.js';
import { PLAIN_NAMES } from '../../../model/types.js';
import { count, plural } from '../../base/base.js';
import type { ProtocolExploration, ProtocolRun } from '../../engine/protocol.js';
import { traceOfWholeLogRun } from '../../trace/from-whole-log-run.js';
import { indent } from '../text/lines.js';
import { COMPLETE_SEARCH_TEXT, LIMIT_DESCRIPTIONS } from './explore-report.js';
import { fieldLines, headlineLines, modelName, mutantLines, propertyTableLines } from './layout.js';
import type { ExploreTextOptions } from './violation-text.js';
import { counterexampleCommandLines } from './violation-text.js';
import { formatNumberedSteps } from '../text/run.js';
import { formatEntryCount, describeWholeLogSteps } from '../text/whole-log-run.js';

export interface WholeLogReport {
  readonly bounds: WholeBounds;
  readonly mutant: WholeLogMutant | undefined;
  readonly exploration: ProtocolExploration<WholeState, WholeAction>;
  readonly seconds: number;
}

const formatBounds = ({ acceptors, ballots, length }: WholeBounds): string =>
  `${plural(acceptors, 'acceptor')}, ${plural(ballots, 'ballot')}, replicated logs of up to ${formatEntryCount(length)}`;

const agreementCounterexample = ({
  exploration,
}: WholeLogReport): ProtocolRun<WholeState, WholeAction> | undefined =>
  exploration.properties.find(({ name }) => name === 'Agreement')!.run;

function describeOutcome(report: WholeLogReport): string {
  if (agreementCounterexample(report) !== undefined) return 'two conflicting logs are chosen';
  return report.exploration.complete
    ? 'chosen logs agree within these bounds'
    : LIMIT_DESCRIPTIONS.states;
}

/**
 * Returns the lines on the extent of a search. The reports for the whole-log model and for the
 * state machine replica model both use them.
 */
export const searchLines = (
  { distinct, depth, transitions, complete, verdict }: ProtocolExploration<unknown, unknown>,
  seconds: number,
  verbose = false,
): string[] => [
  ...fieldLines(
    'Checked',
    `${count(distinct)} states. ` +
      (complete
        ? COMPLETE_SEARCH_TEXT
        : verdict === 'unsafe'
          ? 'The search stopped early.'
          : 'More states remain. Raise --max-states to check them.'),
  ),
  ...(verbose
    ? fieldLines(
        'Graph',
        `depth ${depth}, ${plural(transitions, 'transition')}, ${seconds.toFixed(2)} s`,
      )
    : []),
];

/** Returns the agreement counterexample as trace lines, or undefined if there is none. */
export function wholeLogCounterexampleTrace(report: WholeLogReport): readonly object[] | undefined {
  const counterexample = agreementCounterexample(report);
  const {
    bounds: { stamp, acceptors },
    mutant,
  } = report;
  return (
    counterexample &&
    traceOfWholeLogRun(counterexample, {
      stamp,
      quorums: majorities(acceptors),
      id: `whole-log-${mutant?.id ?? 'reference'}`,
    })
  );
}

/**
 * Returns the JSON fields that hold the state counts and invariant results. The reports for the
 * Raft-style (whole-log) model and for the state machine replica model both use these fields.
 */
export const explorationCountsJson = (
  { distinct, depth, transitions, complete, properties }: ProtocolExploration<unknown, unknown>,
  seconds: number,
): object => ({
  distinct,
  depth,
  transitions,
  complete,
  limit: complete ? null : 'states',
  seconds,
  invariants: properties.map(({ name, kind, holds, run }) => ({
    name,
    kind,
    holds,
    ...(run && { length: run.transitions.length }),
  })),
});

export function wholeLogJson(report: WholeLogReport): object {
  const {
    bounds: { acceptors, ballots, length, stamp },
    mutant,
    exploration,
    seconds,
  } = report;
  const counterexample = agreementCounterexample(report);
  return {
    format: 'paxcheck-exploration',
    version: 1,
    verdict: exploration.verdict,
    statement: `${describeOutcome(report)} (${formatBounds(report.bounds)})`,
    protocol: 'whole-log',
    bounds: { acceptors, ballots, entries: length, stamp, quorums: 'majorities' },
    ...(mutant && { mutant: mutant.id }),
    merged: { acceptors: true, values: false },
    ...explorationCountsJson(exploration, seconds),
    ...(counterexample && {
      violation: {
        invariant: 'Agreement',
        length: counterexample.transitions.length,
        trace: wholeLogCounterexampleTrace(report),
      },
    }),
  };
}

const STAMP_DESCRIPTIONS = {
  entry: "A log's ballot is the ballot of its last entry, as in Raft.",
  history:
    "A log takes a leader's ballot once it contains that leader's whole initial log, as in Viewstamped Replication.",
} as const;

function describePropertyResult({ holds, kind }: { holds: boolean | null; kind: string }): string {
  if (holds === null) return 'unknown';
  if (kind === 'possibility') return holds ? 'reachable' : 'unreachable';
  return holds ? 'holds' : 'violated';
}

function counterexampleLines(
  bounds: WholeBounds,
  run: ProtocolRun<WholeState, WholeAction>,
): string[] {
  const rules = { ...bounds, quorums: majorities(bounds.acceptors) };
  return [
    ...fieldLines('Violated', 'Agreement. Of any two chosen logs, one is a prefix of the other.'),
    '',
    `Shortest counterexample, ${plural(run.transitions.length, 'step')}:`,
    ...indent(formatNumberedSteps(describeWholeLogSteps({ run, rules, names: PLAIN_NAMES }))),
    '',
  ];
}

export function describeWholeLogExploration(
  report: WholeLogReport,
  options: ExploreTextOptions,
): string[] {
  const { bounds, mutant, exploration, seconds } = report;
  const counterexample = agreementCounterexample(report);
  return [
    ...headlineLines(
      exploration.verdict,
      `${modelName(mutant)}: ${describeOutcome(report)}`,
      options.paint,
    ),
    ...fieldLines('Bounds', `${formatBounds(bounds)}; quorums: majorities`),
    ...fieldLines(
      'Model',
      `${STAMP_DESCRIPTIONS[bounds.stamp]} Symmetry reduction merges acceptors.`,
    ),
    ...mutantLines(mutant),
    ...(counterexample === undefined ? [] : counterexampleLines(bounds, counterexample)),
    ...searchLines(exploration, seconds, options.verbose),
    ...(counterexample === undefined ? [] : counterexampleCommandLines(options)),
    ...(options.verbose === true || exploration.verdict === 'deviates'
      ? propertyTableLines(exploration.properties, describePropertyResult)
      : []),
  ];
}
