/** Describes a run of the whole-log model, with one line per step. */
import type { WholeAction, WholeRules, WholeState } from '../../../model/whole-log/cluster.js';
import { chosenIn, chosenLogs } from '../../../model/whole-log/cluster.js';
import type { WholeLog } from '../../../model/whole-log/whole.js';
import { agree, ballotOfEntry, inCommon, showEnd } from '../../../model/whole-log/whole.js';
import type { Names } from '../../../model/words.js';
import { count } from '../../base/base.js';
import type { ProtocolRun } from '../../engine/protocol.js';
import type { StepText } from './run.js';

interface WholeLogRun {
  readonly run: ProtocolRun<WholeState, WholeAction>;
  readonly rules: WholeRules;
  readonly names: Names;
}

export const entries = (length: number): string =>
  length === 1 ? '1 entry' : `${count(length)} entries`;

/** Describes each step of a whole-log run, with the entries that become chosen as a result. */
export function stepsOfCost({
  run: { start, transitions },
  rules,
  names,
}: WholeLogRun): StepText[] {
  const describeLogEnd = ({ runs, length }: WholeLog): string =>
    length === 0
      ? 'is empty'
      : `has ${showEnd({ ballot: ballotOfEntry({ runs, length }, length), length }, names)}`;
  return transitions.map(({ action, next }, index): StepText => {
    const before = transitions[index - 1]?.next ?? start;
    const ballot = names.ballot(action.ballot);
    const leader = next.leaders.find((candidate) => candidate.ballot === action.ballot);
    switch (action.kind) {
      case 'promise':
        return {
          text: `${names.acceptor(action.acceptor)} promises ballot ${ballot}, its log ${describeLogEnd(before.acceptors[action.acceptor]!.log)}`,
          news: [],
        };
      case 'lead':
        return {
          text: `the leader of ballot ${ballot} begins, promised by ${action.quorum.map(names.acceptor).join(', ')}, with the log of ${names.acceptor(action.from)}`,
          news: [],
        };
      case 'append':
        return {
          text: `the leader of ballot ${ballot} writes entry ${leader!.log.length}`,
          news: [],
        };
      case 'vote': {
        const [chosenBefore, chosenAfter] = [before, next].map((state) =>
          chosenIn(state, action.ballot, rules.quorums.phase2),
        ) as [WholeLog, WholeLog];
        const decidedLogs = [...chosenLogs(next, rules.quorums.phase2), ...(next.believed ?? [])];
        const conflictingLog = decidedLogs.find((candidate) => !agree(candidate, chosenAfter));
        const conflictSuffix =
          conflictingLog === undefined
            ? ''
            : `, and entry ${inCommon(conflictingLog, chosenAfter) + 1} was chosen before with another content`;
        return {
          text: `${names.acceptor(action.acceptor)} votes in ballot ${ballot} for ${entries(action.upto)}`,
          news:
            chosenAfter.length > chosenBefore.length
              ? [
                  `${entries(chosenAfter.length)} ${chosenAfter.length === 1 ? 'is' : 'are'} chosen in ballot ${ballot}${conflictSuffix}`,
                ]
              : [],
        };
      }
    }
  });
}
