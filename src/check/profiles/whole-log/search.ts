/**
 * Looks for a way to lose agreement if everybody keeps the rules from some state on. It takes whole strides: a quorum elects a leader, or votes for
 * all that a leader has. So it finds what there is in few strides, and each step of them is one of the model.
 */
import { membersOf } from '../../../../model/quorum.js';
import type { Ballot } from '../../../../model/words.js';
import type {
  Reign,
  WholeAction,
  WholeRules,
  WholeState,
  WholeStep,
} from '../../../../model/whole-log/cluster.js';
import {
  append,
  chosenLogs,
  lead,
  logsOfOneLine,
  promise,
  vote,
  votedIn,
} from '../../../../model/whole-log/cluster.js';
import { isSecure } from '../../../../model/whole-log/secure.js';
import type { ProtocolRun } from '../../../engine/protocol.js';

export type WholeRun = ProtocolRun<WholeState, WholeAction>;

export const disagrees = ({ quorums }: WholeRules, state: WholeState): boolean =>
  !logsOfOneLine([...chosenLogs(state, quorums.phase2), ...(state.believed ?? [])]);

/** Takes steps one after the other; null if one of them is forbidden. */
class Stride {
  readonly steps: WholeStep[] = [];

  constructor(private readonly start: WholeState) {}

  get state(): WholeState {
    return this.steps.at(-1)?.next ?? this.start;
  }

  take(step: WholeStep | null): boolean {
    if (step !== null) this.steps.push(step);
    return step !== null;
  }

  /** It has an entry of its own, that others cannot have, or one more. */
  leaderOf(ballot: Ballot, writes: boolean): Reign {
    const find = (): Reign => this.state.leaders.find((leader) => leader.ballot === ballot)!;
    const { log } = find();
    if (writes || log.runs.at(-1)!.start === log.length) this.take(append(this.state, find()));
    return find();
  }
}

/** These acceptors promise the ballot, and its leader goes on from the highest log that they report. */
function elect(
  rules: WholeRules,
  start: WholeState,
  ballot: Ballot,
  quorum: readonly number[],
): WholeStep[] | null {
  const stride = new Stride(start);
  const isHeard = (at: number): boolean =>
    stride.state.acceptors[at]!.reports.some((report) => report.ballot === ballot);
  if (!quorum.every((at) => isHeard(at) || stride.take(promise(stride.state, at, ballot))))
    return null;
  if (!quorum.some((from) => stride.take(lead(rules, stride.state, ballot, quorum, from))))
    return null;
  stride.leaderOf(ballot, false);
  return stride.steps;
}

/** These acceptors vote for all that the leader has, or writes. */
function choose(
  rules: WholeRules,
  start: WholeState,
  ballot: Ballot,
  voters: readonly number[],
  writes: boolean,
): WholeStep[] | null {
  const stride = new Stride(start);
  const leader = stride.leaderOf(ballot, writes);
  const isDone = (at: number): boolean =>
    votedIn(stride.state.acceptors[at]!, ballot) >= leader.log.length;
  return voters.every(
    (at) => isDone(at) || stride.take(vote(rules, stride.state, at, leader, leader.log.length)),
  )
    ? stride.steps
    : null;
}

/** `ballots`: in which somebody may still begin to lead. */
function stridesFrom(
  rules: WholeRules,
  state: WholeState,
  ballots: readonly Ballot[],
): WholeStep[][] {
  const isLed = (ballot: Ballot): boolean =>
    state.leaders.some((leader) => leader.ballot === ballot);
  const elections = ballots
    .filter((ballot) => !isLed(ballot))
    .flatMap((ballot) =>
      rules.quorums.phase1.map((quorum) => elect(rules, state, ballot, membersOf(quorum))),
    );
  const chosen = state.leaders.flatMap(({ ballot }) =>
    [...rules.quorums.phase2.map(membersOf), ...state.acceptors.map((_, at) => [at])].flatMap(
      (voters) => [
        choose(rules, state, ballot, voters, false),
        choose(rules, state, ballot, voters, true),
      ],
    ),
  );
  return [...chosen, ...elections].filter(
    (steps) => steps !== null && steps.length > 0,
  ) as WholeStep[][];
}

/** Equal for states that differ in the names of acceptors only, where quorums do not tell them apart. */
function keyOf({ acceptors, leaders }: WholeState, isSymmetric: boolean): string {
  const each = acceptors.map((acceptor) => JSON.stringify(acceptor));
  return `${(isSymmetric ? each.sort() : each).join()} ${JSON.stringify(leaders)}`;
}

/** A run to two chosen logs, if there is one in few strides; undefined: none was found. `most`: so many strides are looked at. */
export function findDisagreement(
  rules: WholeRules,
  start: WholeState,
  ballots: readonly Ballot[],
  most: number,
  isLate: () => boolean = () => false,
): WholeRun | undefined {
  const isSymmetric = rules.quorums.symmetric;
  const seen = new Set([keyOf(start, isSymmetric)]);
  const open: WholeRun[] = [{ start, transitions: [] }];
  let strides = 0;
  for (const { transitions } of open) {
    for (const steps of stridesFrom(rules, transitions.at(-1)?.next ?? start, ballots)) {
      const { next } = steps.at(-1)!;
      const key = keyOf(next, isSymmetric);
      if (seen.has(key)) continue;
      seen.add(key);
      const run = { start, transitions: [...transitions, ...steps] };
      if (disagrees(rules, next)) return run;
      if (++strides >= most || isLate()) return undefined;
      // From there nothing can go wrong.
      if (!isSecure(rules, next)) open.push(run);
    }
  }
  return undefined;
}
