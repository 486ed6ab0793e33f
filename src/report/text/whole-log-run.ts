/** Describes a run of the Raft-style (whole-log) model as text, with one line per step. */

import type { Names } from '../../../model/types.js';
import {
  type WholeAction,
  type WholeLogRules,
  type WholeState,
  chosenLogIn,
  chosenLogs,
} from '../../../model/whole-log/cluster.js';
import {
  type WholeLog,
  arePrefixRelated,
  ballotOfEntry,
  commonPrefixLength,
  formatLogEnd,
} from '../../../model/whole-log/whole-log.js';
import { count } from '../../base/base.js';
import type { ProtocolRun } from '../../engine/general/protocol.js';
import type { StepDescription } from './run.js';

interface WholeLogRun {
  readonly run: ProtocolRun<WholeState, WholeAction>;
  readonly rules: WholeLogRules;
  readonly names: Names;
  /** The acceptors that restart with a shorter log before the run's first step. */
  readonly restarts?: readonly { readonly acceptor: number; readonly length: number }[];
}

export const formatEntryCount = (length: number): string =>
  length === 1 ? '1 entry' : `${count(length)} entries`;

/**
 * Describes each step of a run of the Raft-style (whole-log) model, together with the log entries
 * that the step causes to be chosen.
 */
export function describeWholeLogSteps({
  run: { start, transitions },
  rules,
  names,
  restarts = [],
}: WholeLogRun): StepDescription[] {
  const describeLogEnd = ({ runs, length }: WholeLog): string =>
    length === 0
      ? 'is empty'
      : `has ${formatLogEnd({ ballot: ballotOfEntry({ runs, length }, length), length }, names)}`;
  const restartSteps = restarts.map(({ acceptor, length }) => ({
    text:
      `${names.acceptor(acceptor)} restarts with ${formatEntryCount(length)}; ` +
      'it had not voted for the later ones',
    outcomes: [],
  }));
  const steps = transitions.map(({ action, next }, index): StepDescription => {
    const stateBefore = transitions[index - 1]?.next ?? start;
    const ballot = names.ballot(action.ballot);
    const leader = next.leaders.find((candidate) => candidate.ballot === action.ballot);
    switch (action.kind) {
      case 'promise':
        return {
          text:
            `${names.acceptor(action.acceptor)} promises ballot ${ballot}; its log ` +
            describeLogEnd(stateBefore.acceptors[action.acceptor]!.log),
          outcomes: [],
        };
      case 'lead':
        return {
          text:
            `the leader of ballot ${ballot} has promises from ` +
            `${action.quorum.map(names.acceptor).join(', ')} and adopts the log of ` +
            names.acceptor(action.from),
          outcomes: [],
        };
      case 'append':
        return {
          text: `the leader of ballot ${ballot} appends entry ${leader!.log.length}`,
          outcomes: [],
        };
      case 'vote': {
        const [chosenLogBefore, chosenLogAfter] = [stateBefore, next].map((state) =>
          chosenLogIn(state, action.ballot, rules.quorums.phase2),
        ) as [WholeLog, WholeLog];
        const decidedLogs = [...chosenLogs(next, rules.quorums.phase2), ...(next.believed ?? [])];
        const conflictingLog = decidedLogs.find(
          (candidate) => !arePrefixRelated(candidate, chosenLogAfter),
        );
        const conflictSuffix =
          conflictingLog === undefined
            ? ''
            : `, but a different entry ${commonPrefixLength(conflictingLog, chosenLogAfter) + 1} was chosen earlier`;
        return {
          text: `${names.acceptor(action.acceptor)} votes in ballot ${ballot} for ${formatEntryCount(action.upto)}`,
          outcomes:
            chosenLogAfter.length > chosenLogBefore.length
              ? [
                  `${formatEntryCount(chosenLogAfter.length)} ` +
                    `${chosenLogAfter.length === 1 ? 'is' : 'are'} chosen in ballot ` +
                    `${ballot}${conflictSuffix}`,
                ]
              : [],
        };
      }
    }
  });
  return [...restartSteps, ...steps];
}
