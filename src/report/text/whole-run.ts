/** A run of logs that are adopted as a whole in words, one line a step. */
import type { WholeAction, WholeRules, WholeState } from '../../../model/whole-log/cluster.js';
import { chosenIn, chosenLogs } from '../../../model/whole-log/cluster.js';
import type { WholeLog } from '../../../model/whole-log/whole.js';
import { agree, ballotOfEntry, inCommon, showEnd } from '../../../model/whole-log/whole.js';
import type { Names } from '../../../model/words.js';
import { count } from '../../base/base.js';
import type { ProtocolRun } from '../../engine/protocol.js';
import type { StepText } from './run.js';

interface Run {
  readonly run: ProtocolRun<WholeState, WholeAction>;
  readonly rules: WholeRules;
  readonly names: Names;
}

export const entries = (length: number): string =>
  length === 1 ? '1 entry' : `${count(length)} entries`;

/** What each step does, and what it makes chosen. */
export function stepsOfCost({ run: { start, transitions }, rules, names }: Run): StepText[] {
  const last = ({ runs, length }: WholeLog): string =>
    length === 0
      ? 'is empty'
      : `has ${showEnd({ ballot: ballotOfEntry({ runs, length }, length), length }, names)}`;
  return transitions.map(({ action, next }, at) => {
    const before = transitions[at - 1]?.next ?? start;
    const ballot = names.ballot(action.ballot);
    const leader = next.leaders.find((each) => each.ballot === action.ballot);
    switch (action.kind) {
      case 'promise':
        return {
          text: `${names.acceptor(action.acceptor)} promises ballot ${ballot}, its log ${last(before.acceptors[action.acceptor]!.log)}`,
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
        const [old, now] = [before, next].map((state) =>
          chosenIn(state, action.ballot, rules.quorums.phase2),
        ) as [WholeLog, WholeLog];
        const others = [...chosenLogs(next, rules.quorums.phase2), ...(next.believed ?? [])];
        const other = others.find((each) => !agree(each, now));
        const differs =
          other === undefined
            ? ''
            : `, and entry ${inCommon(other, now) + 1} was chosen before with another content`;
        return {
          text: `${names.acceptor(action.acceptor)} votes in ballot ${ballot} for ${entries(action.upto)}`,
          news:
            now.length > old.length
              ? [
                  `${entries(now.length)} ${now.length === 1 ? 'is' : 'are'} chosen in ballot ${ballot}${differs}`,
                ]
              : [],
        };
      }
    }
  });
}
