/** What an exploration of logs that are adopted as a whole says, in words and as JSON (spec/json.md). */
import { majorities } from '../../../model/quorum.js';
import type { Verdict } from '../../../model/rules/rules.js';
import type { WholeMutant } from '../../../model/whole-log/mutants.js';
import type { WholeAction, WholeBounds, WholeState } from '../../../model/whole-log/cluster.js';
import { PLAIN_NAMES } from '../../../model/words.js';
import { count, plural } from '../../base/base.js';
import type { ProtocolExploration, ProtocolRun } from '../../engine/protocol.js';
import { traceOfWholeRun } from '../../trace/from-whole-run.js';
import { numberedSteps } from '../text/run.js';
import { entries, stepsOfCost } from '../text/whole-run.js';

export interface WholeReport {
  readonly bounds: WholeBounds;
  readonly mutant: WholeMutant | undefined;
  readonly exploration: ProtocolExploration<WholeState, WholeAction>;
  readonly seconds: number;
}

const boundsText = ({ acceptors, ballots, length }: WholeBounds): string =>
  `${plural(acceptors, 'acceptor')}, ${plural(ballots, 'ballot')}, logs of ${entries(length)}`;

const lossOf = ({ exploration }: WholeReport): ProtocolRun<WholeState, WholeAction> | undefined =>
  exploration.properties.find(({ name }) => name === 'Agreement')!.run;

function statementOf(report: WholeReport): string {
  const {
    exploration: { complete, distinct },
    bounds,
  } = report;
  const loss = lossOf(report);
  if (loss !== undefined)
    return `a run of ${plural(loss.transitions.length, 'step')} chooses two logs that differ, within those bounds: ${boundsText(bounds)}`;
  if (!complete)
    return `the limit on states ended the search: ${count(distinct)} states within ${boundsText(bounds)} were seen, others were not`;
  return `chosen logs agree within those bounds: ${boundsText(bounds)}; every reachable state was seen, nothing is claimed beyond them`;
}

/** The run to two logs that differ, as the lines of a trace; undefined if there is none. */
export function wholeTraceOf(report: WholeReport): readonly object[] | undefined {
  const loss = lossOf(report);
  const {
    bounds: { stamp, acceptors },
    mutant,
  } = report;
  return (
    loss &&
    traceOfWholeRun(loss, {
      stamp,
      quorums: majorities(acceptors),
      id: `whole-log-${mutant?.id ?? 'reference'}`,
    })
  );
}

/** What is the same for every protocol. */
export const countsJson = (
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

export function wholeJson(report: WholeReport): object {
  const {
    bounds: { acceptors, ballots, length, stamp },
    mutant,
    exploration,
    seconds,
  } = report;
  const loss = lossOf(report);
  return {
    format: 'paxcheck-exploration',
    version: 1,
    verdict: exploration.verdict,
    statement: statementOf(report),
    protocol: 'whole-log',
    bounds: { acceptors, ballots, entries: length, stamp, quorums: 'majorities' },
    ...(mutant && { mutant: mutant.id }),
    merged: { acceptors: true, values: false },
    ...countsJson(exploration, seconds),
    ...(loss && {
      violation: {
        invariant: 'Agreement',
        length: loss.transitions.length,
        trace: wholeTraceOf(report),
      },
    }),
  };
}

export function describeWhole(
  report: WholeReport,
  paint: (verdict: Verdict) => string = (verdict) => verdict,
): string[] {
  const { bounds, mutant, exploration, seconds } = report;
  const { verdict, distinct, depth, transitions, properties } = exploration;
  const loss = lossOf(report);
  const outcome = (holds: boolean | null, kind: string): string =>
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
    loss === undefined
      ? []
      : numberedSteps(
          stepsOfCost({
            run: loss,
            rules: { ...bounds, quorums: majorities(bounds.acceptors) },
            names: PLAIN_NAMES,
          }),
        );
  return [
    `${paint(verdict)}: ${statementOf(report)}`,
    '',
    `  subject  ${mutant === undefined ? 'the reference' : `without ${mutant.id}: ${mutant.title}`}`,
    `  cluster  ${boundsText(bounds)}; quorums: majorities`,
    `  logs     ${bounds.stamp === 'entry' ? 'are of a ballot once they have an entry of it, as in Raft' : 'are of a ballot once they have all that its leader began with, as in Viewstamped Replication'}`,
    `  states   ${count(distinct)} distinct, depth ${depth}, ${count(transitions)} transitions, ${seconds.toFixed(2)} s; states counted up to renaming of acceptors`,
    '',
    ...properties.map(({ name, kind, holds }) => `  ${name.padEnd(9)}  ${outcome(holds, kind)}`),
    ...(loss === undefined
      ? []
      : [
          '',
          `Two logs are chosen that differ. A shortest run, ${plural(loss.transitions.length, 'step')}:`,
          ...steps.map((line) => `  ${line}`),
        ]),
  ];
}
