/**
 * Formats the result of model-checking the whole-log protocol, in which a new leader adopts an
 * entire log as in Raft. The output is text or JSON (see docs/reference/json.md).
 */
import { majorities } from '../../../model/quorum.js';
import type { Verdict } from '../../../model/rules/rules.js';
import type { WholeLogMutant } from '../../../model/whole-log/mutants.js';
import type { WholeAction, WholeBounds, WholeState } from '../../../model/whole-log/cluster.js';
import { PLAIN_NAMES } from '../../../model/types.js';
import { count, plural } from '../../base/base.js';
import type { ProtocolExploration, ProtocolRun } from '../../engine/protocol.js';
import { traceOfWholeLogRun } from '../../trace/from-whole-log-run.js';
import { formatNumberedSteps } from '../text/run.js';
import { formatEntryCount, describeWholeLogSteps } from '../text/whole-log-run.js';

export interface WholeLogReport {
  readonly bounds: WholeBounds;
  readonly mutant: WholeLogMutant | undefined;
  readonly exploration: ProtocolExploration<WholeState, WholeAction>;
  readonly seconds: number;
}

const formatBounds = ({ acceptors, ballots, length }: WholeBounds): string =>
  `${plural(acceptors, 'acceptor')}, ${plural(ballots, 'ballot')}, logs of ${formatEntryCount(length)}`;

const agreementCounterexample = ({
  exploration,
}: WholeLogReport): ProtocolRun<WholeState, WholeAction> | undefined =>
  exploration.properties.find(({ name }) => name === 'Agreement')!.run;

function describeVerdict(report: WholeLogReport): string {
  const {
    exploration: { complete, distinct },
    bounds,
  } = report;
  const counterexample = agreementCounterexample(report);
  if (counterexample !== undefined)
    return (
      `a run of ${plural(counterexample.transitions.length, 'step')} chooses two logs ` +
      `that differ, within those bounds: ${formatBounds(bounds)}`
    );
  if (!complete)
    return (
      `the limit on states ended the search: ${count(distinct)} states within ` +
      `${formatBounds(bounds)} were seen, others were not`
    );
  return (
    `chosen logs agree within those bounds: ${formatBounds(bounds)}; every ` +
    'reachable state was seen, nothing is claimed beyond them'
  );
}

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
    statement: describeVerdict(report),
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

export function describeWholeLogExploration(
  report: WholeLogReport,
  paint: (verdict: Verdict) => string = (verdict) => verdict,
): string[] {
  const { bounds, mutant, exploration, seconds } = report;
  const { verdict, distinct, depth, transitions, properties } = exploration;
  const counterexample = agreementCounterexample(report);
  const describePropertyResult = (holds: boolean | null, kind: string): string =>
    holds === null
      ? 'not known'
      : kind === 'possibility'
        ? holds
          ? 'possible'
          : 'impossible'
        : holds
          ? 'holds'
          : 'broken';
  const steps =
    counterexample === undefined
      ? []
      : formatNumberedSteps(
          describeWholeLogSteps({
            run: counterexample,
            rules: { ...bounds, quorums: majorities(bounds.acceptors) },
            names: PLAIN_NAMES,
          }),
        );
  return [
    `${paint(verdict)}: ${describeVerdict(report)}`,
    '',
    `  subject  ${mutant === undefined ? 'the reference' : `without ${mutant.id}: ${mutant.title}`}`,
    `  cluster  ${formatBounds(bounds)}; quorums: majorities`,
    '  logs     ' +
      (bounds.stamp === 'entry'
        ? 'are of a ballot once they have an entry of it, as in Raft'
        : 'are of a ballot once they have all that its leader began with, as in Viewstamped Replication'),
    `  states   ${count(distinct)} distinct, depth ${depth}, ${count(transitions)} ` +
      `transitions, ${seconds.toFixed(2)} s; states counted up to renaming of acceptors`,
    '',
    ...properties.map(
      ({ name, kind, holds }) => `  ${name.padEnd(9)}  ${describePropertyResult(holds, kind)}`,
    ),
    ...(counterexample === undefined
      ? []
      : [
          '',
          `Two logs are chosen that differ. A shortest run, ${plural(counterexample.transitions.length, 'step')}:`,
          ...steps.map((line) => `  ${line}`),
        ]),
  ];
}
