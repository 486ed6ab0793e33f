/**
 * Searches for a run that violates agreement from a given state, with all nodes behaving correctly
 * from then on.
 *
 * The search is breadth-first over macro steps: a quorum elects a leader, or a quorum or single
 * acceptor votes for a leader's full log. Each macro step is a sequence of ordinary model steps, so
 * every counterexample is a run of the model. States that satisfy the inductive invariant
 * `holdsInductiveInvariant` are pruned, and symmetric states are visited once. The search is incomplete: it skips
 * most partial votes and stops after a fixed number of states, so finding nothing proves nothing.
 * whole-log.test.ts checks the resulting verdict for each rule.
 */

import {
  type AcceptorSet,
  type Quorums,
  disjointQuorums,
  membersOf,
} from '../../../../model/quorum.js';
import type { Ballot } from '../../../../model/types.js';
import {
  type BallotLog,
  type WholeAction,
  type WholeLogAcceptor,
  type WholeLogRules,
  type WholeState,
  type WholeLogStep,
  append,
  ballotOfLeader,
  logEndOf,
  chosenLogs,
  lead,
  areLogsConsistent,
  promise,
  vote,
  votedLengthIn,
} from '../../../../model/whole-log/cluster.js';
import { holdsInductiveInvariant } from '../../../../model/whole-log/inductive-invariant.js';
import {
  type WholeLog,
  commonPrefixLength,
  isLogPrefixOf,
} from '../../../../model/whole-log/whole-log.js';
import type { ProtocolRun } from '../../../engine/general/protocol.js';
import {
  classesOf,
  quorumRolesOf,
  representativeQuorums,
} from '../../diagnosis/acceptor-classes.js';
import type { Candidacy, LeaderRights } from './reconstruction/configurations.js';

export type WholeLogRun = ProtocolRun<WholeState, WholeAction>;

/** An acceptor that the search has elected keeps the configuration that it was elected with. */
type SearchAcceptor = WholeLogAcceptor & { readonly candidacy?: Candidacy };

/** Describes the configurations of a cluster in which a membership change is under way. */
export interface Reconfiguration {
  readonly quorums: readonly Quorums[];
  /** For each acceptor, a key that is equal for acceptors with the same configuration. */
  readonly acceptorKeys: readonly string[];
  /** The rights of the trace's leaders, and the position of the last change in their logs. */
  readonly leaders: ReadonlyMap<
    Ballot,
    { readonly rights: LeaderRights; readonly lastChange: number }
  >;
  readonly candidaciesOf: (
    acceptor: number,
    log: WholeLog,
    chosenLength: number,
    previous: Candidacy | undefined,
  ) => readonly Candidacy[];
}

export interface SearchRules extends WholeLogRules {
  /** If present, each leader has its own quorums, and those of the rules do not apply. */
  readonly reconfiguration?: Reconfiguration;
}

/** Returns the logs that are chosen, or that some node considers chosen. */
const finalLogsOf = ({ quorums }: WholeLogRules, state: WholeState): WholeLog[] => [
  ...chosenLogs(state, quorums.phase2),
  ...(state.believed ?? []),
];

export const hasDisagreement = (rules: WholeLogRules, state: WholeState): boolean =>
  !areLogsConsistent(finalLogsOf(rules, state));

/** Serializes part of a state, with a configuration's index in place of its many quorums. */
const keyOf = ({ reconfiguration }: SearchRules, part: object): string =>
  reconfiguration === undefined
    ? JSON.stringify(part)
    : JSON.stringify(part, (name, value: unknown) =>
        name === 'quorums' ? reconfiguration.quorums.indexOf(value as Quorums) : value,
      );

function acceptorKeys(rules: SearchRules, { acceptors }: WholeState): string[] {
  const { reconfiguration } = rules;
  const roles = (reconfiguration?.quorums ?? [rules.quorums]).map((quorums) =>
    quorumRolesOf(quorums, acceptors.length),
  );
  return acceptors.map(
    (acceptor, index) =>
      `${roles.map((roleOf) => roleOf[index]!).join()} ` +
      `${reconfiguration?.acceptorKeys[index] ?? ''} ${keyOf(rules, acceptor)}`,
  );
}

/**
 * Returns true if the state satisfies the inductive invariant, which assumes one configuration
 * whose quorums intersect.
 */
export const isProvenSafe = (rules: SearchRules, state: WholeState): boolean =>
  rules.reconfiguration === undefined &&
  disjointQuorums(rules.quorums) === null &&
  holdsInductiveInvariant(
    rules,
    state,
    representativeQuorums(rules.quorums.phase1, classesOf(acceptorKeys(rules, state))),
  );

/**
 * Collects consecutive model steps, such as all steps of one leader election, so that the search
 * can treat them as a single step.
 */
class MacroStep {
  readonly steps: WholeLogStep[] = [];

  constructor(private readonly start: WholeState) {}

  get state(): WholeState {
    return this.steps.at(-1)?.next ?? this.start;
  }

  take(step: WholeLogStep | null): boolean {
    if (step !== null) this.steps.push(step);
    return step !== null;
  }

  leaderOf(ballot: Ballot): BallotLog {
    return this.state.leaders.find((leader) => leader.ballot === ballot)!;
  }

  /** Lets a leader append an entry if its log has no entry of its own ballot yet. */
  appendFirstEntry(ballot: Ballot): void {
    const leader = this.leaderOf(ballot);
    if (leader.log.runs.at(-1)!.start === leader.log.length) this.take(append(this.state, leader));
  }

  /** Lets the acceptors promise a ballot. Returns false if a rule forbids one of the promises. */
  collectPromises(ballot: Ballot, acceptors: readonly number[]): boolean {
    return acceptors.every(
      (index) =>
        this.state.acceptors[index]!.reports.some((report) => report.ballot === ballot) ||
        this.take(promise(this.state, index, ballot)),
    );
  }

  /**
   * Lets the voters accept the leader's log, up to `maxLength` entries. Returns false if a rule
   * forbids one of the votes.
   */
  collectVotes(
    rules: WholeLogRules,
    ballot: Ballot,
    voters: readonly number[],
    maxLength = Infinity,
  ): boolean {
    const leader = this.leaderOf(ballot);
    const upto = Math.min(leader.log.length, maxLength);
    return voters.every(
      (index) =>
        votedLengthIn(this.state.acceptors[index]!, ballot) >= upto ||
        this.take(vote(rules, this.state, index, leader, upto)),
    );
  }
}

/** Returns the ways in which a quorum promises the ballot and its leader adopts the best log. */
function electionsOf(
  rules: WholeLogRules,
  start: WholeState,
  ballot: Ballot,
  classes: readonly AcceptorSet[],
): MacroStep[] {
  return representativeQuorums(rules.quorums.phase1, classes)
    .map(membersOf)
    .flatMap((quorum) => {
      const election = new MacroStep(start);
      const isElected =
        election.collectPromises(ballot, quorum) &&
        quorum.some((source) => election.take(lead(rules, election.state, ballot, quorum, source)));
      if (!isElected) return [];
      election.appendFirstEntry(ballot);
      return [election];
    });
}

/** Returns the step of an election, after which the leader and its node have the given configuration. */
function withCandidacy(
  step: WholeLogStep | null,
  candidate: number,
  candidacy: Candidacy,
): WholeLogStep | null {
  if (step === null) return null;
  const { action, next } = step;
  const acceptors = next.acceptors.map((acceptor, index): SearchAcceptor =>
    index === candidate ? { ...acceptor, candidacy } : acceptor,
  );
  const leaders = next.leaders.map((leader) =>
    leader.ballot === action.ballot ? { ...leader, quorums: candidacy.quorums } : leader,
  );
  return { action, next: { ...next, acceptors, leaders } };
}

/**
 * Returns the ways in which an acceptor is elected with its own log, by a quorum of a configuration
 * that it may use. The quorum votes at once, because no invariant prunes this search.
 */
function electionsDuringChange(
  rules: SearchRules,
  start: WholeState,
  ballot: Ballot,
  classes: readonly AcceptorSet[],
): MacroStep[] {
  const finalLogs = finalLogsOf(rules, start);
  return classes.flatMap((members) => {
    const candidate = membersOf(members)[0]!;
    const acceptor: SearchAcceptor = start.acceptors[candidate]!;
    const log = acceptor.reports.find((report) => report.ballot === ballot)?.log ?? acceptor.log;
    const chosenLength = Math.max(0, ...finalLogs.map((other) => commonPrefixLength(log, other)));
    const candidacies = rules.reconfiguration!.candidaciesOf(
      candidate,
      log,
      chosenLength,
      acceptor.candidacy,
    );
    return candidacies.flatMap((candidacy) =>
      representativeQuorums(candidacy.quorums.phase1, classes)
        .map(membersOf)
        .filter((quorum) => quorum.includes(candidate))
        .flatMap((quorum) => {
          const election = new MacroStep(start);
          if (!election.collectPromises(ballot, quorum)) return [];
          const step = lead(rules, election.state, ballot, quorum, candidate);
          if (!election.take(withCandidacy(step, candidate, candidacy))) return [];
          election.appendFirstEntry(ballot);
          return election.collectVotes(rules, ballot, quorum) ? [election] : [];
        }),
    );
  });
}

/**
 * Returns the lengths of the shorter logs that conflict with a leader's log and yet end in its
 * ballot. Such a log wins an election only against votes for no more entries.
 */
const rivalLengthsOf = ({ stamp }: WholeLogRules, state: WholeState, leader: BallotLog): number[] =>
  state.acceptors
    .map(({ log }) => log)
    .filter(
      (log) =>
        log.length < leader.log.length &&
        logEndOf(log, stamp).ballot === ballotOfLeader(leader.ballot) &&
        !isLogPrefixOf(log, leader.log),
    )
    .map(({ length }) => length);

/** Returns the ways in which a quorum or a single acceptor votes for a leader's log. */
function votingRoundsOf(
  rules: SearchRules,
  start: WholeState,
  leader: BallotLog,
  classes: readonly AcceptorSet[],
): MacroStep[] {
  const { ballot, log, quorums = rules.quorums } = leader;
  const { rights = 'append', lastChange = 0 } = rules.reconfiguration?.leaders.get(ballot) ?? {};
  if (rights === 'none') return [];
  const partialLengths = [
    ...rivalLengthsOf(rules, start, leader),
    ...(lastChange > 0 && lastChange < log.length ? [lastChange] : []),
  ];
  const variants = [
    { appends: false, maxLength: Infinity },
    ...(rights === 'append' ? [{ appends: true, maxLength: Infinity }] : []),
    ...partialLengths.map((maxLength) => ({ appends: false, maxLength })),
  ];
  const singleAcceptors = start.acceptors.map((_, index) => 1 << index);
  return representativeQuorums([...quorums.phase2, ...singleAcceptors], classes)
    .map(membersOf)
    .flatMap((voters) =>
      variants.flatMap(({ appends, maxLength }) => {
        const round = new MacroStep(start);
        if (appends) round.take(append(start, leader));
        else if (rights === 'append') round.appendFirstEntry(ballot);
        return round.collectVotes(rules, ballot, voters, maxLength) ? [round] : [];
      }),
    );
}

/**
 * Returns all macro steps (elections and rounds of votes) that are possible in a state. `ballots`
 * lists the ballots in which a node may still become leader.
 */
function macroStepsFrom(
  rules: SearchRules,
  state: WholeState,
  ballots: readonly Ballot[],
): WholeLogStep[][] {
  const classes = classesOf(acceptorKeys(rules, state));
  const elect = rules.reconfiguration === undefined ? electionsOf : electionsDuringChange;
  return [
    ...state.leaders.flatMap((leader) => votingRoundsOf(rules, state, leader, classes)),
    ...ballots
      .filter((ballot) => !state.leaders.some((leader) => leader.ballot === ballot))
      .flatMap((ballot) => elect(rules, state, ballot, classes)),
  ]
    .map(({ steps }) => steps)
    .filter((steps) => steps.length > 0);
}

/** Returns a key that is equal for states that differ only by swapping interchangeable acceptors. */
const stateKey = (rules: SearchRules, state: WholeState): string =>
  `${acceptorKeys(rules, state).sort().join()} ${keyOf(rules, state.leaders)}`;

/**
 * Returns a run that ends with two conflicting chosen logs, or undefined if none is found within
 * `maxMacroSteps`.
 */
export function findDisagreement(
  rules: SearchRules,
  start: WholeState,
  ballots: readonly Ballot[],
  maxMacroSteps: number,
  isPastDeadline: () => boolean = () => false,
): WholeLogRun | undefined {
  const visitedKeys = new Set([stateKey(rules, start)]);
  const frontier: WholeLogRun[] = [{ start, transitions: [] }];
  let macroStepCount = 0;
  for (const { transitions } of frontier) {
    const state = transitions.at(-1)?.next ?? start;
    // No sequence of correct steps leads from a state that satisfies the invariant to a violation.
    // The test is expensive, so it waits until the state is expanded.
    if (isProvenSafe(rules, state)) continue;
    for (const steps of macroStepsFrom(rules, state, ballots)) {
      const { next } = steps.at(-1)!;
      const key = stateKey(rules, next);
      if (visitedKeys.has(key)) continue;
      visitedKeys.add(key);
      const run = { start, transitions: [...transitions, ...steps] };
      if (hasDisagreement(rules, next)) return run;
      if (++macroStepCount >= maxMacroSteps || isPastDeadline()) return undefined;
      frontier.push(run);
    }
  }
  return undefined;
}
