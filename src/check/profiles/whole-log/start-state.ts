/**
 * Builds a small model state from the checker's state at one trace line, as the starting point of a
 * counterexample search. It holds each node's replicated log and the ballots that may still get a
 * leader. Ballots in which nothing more can be chosen are left out, because the longest chosen log
 * already contains their entries.
 */

import { type AcceptorSet, type Quorums, includesQuorum, setOf } from '../../../../model/quorum.js';
import { type Ballot, type Names, NO_BALLOT } from '../../../../model/types.js';
import {
  type BallotLog as ModelLeader,
  type WholeState,
  ballotOfLeader,
  candidateLeaderId,
  longestQuorumPrefix,
  rivalLeaderId,
} from '../../../../model/whole-log/cluster.js';
import type { WholeLog } from '../../../../model/whole-log/whole-log.js';
import type { BallotToken, TraceEvent } from '../../../trace/wire/wire.js';
import { hasBallotBetween } from '../../diagnosis/unseen-ballots.js';
import type { ReceivedPromise, BallotState } from './ballot-states.js';
import { ConfigurationsInUse } from './reconstruction/configurations.js';
import { claimedLogOf, durableLogOf } from './reconstruction/logs.js';
import type { Reconfiguration, SearchRules } from './search.js';
import {
  type LogSegment,
  type SharedLog,
  ancestorAtDepth,
  lastCommonSegment,
} from './shared-log.js';
import type { WholeLogCheckerState } from './state.js';

export interface StartState {
  readonly rules: SearchRules;
  readonly state: WholeState;
  /** The ballots in which a node may still become leader. */
  readonly openBallots: readonly Ballot[];
  /** The acceptors whose logs end in entries that a crash may remove, with the length that stays. */
  readonly possibleRestarts: readonly Restart[];
  readonly names: Names;
}

export interface Restart {
  readonly acceptor: number;
  readonly length: number;
}

/** Returns the acceptors whose highest promised ballot is below `ballot`. */
const promisedBelow = ({ symbols, nodes }: WholeLogCheckerState, ballot: Ballot): AcceptorSet =>
  setOf(
    symbols.acceptors.flatMap((id, index) =>
      (nodes.get(id)?.promisedBallot ?? NO_BALLOT) < ballot ? [index] : [],
    ),
  );

/**
 * Returns true if a quorum may still choose further entries in the ballot, or elect a leader in it
 * and vote.
 */
function isBallotActive(checkerState: WholeLogCheckerState, ballotState: BallotState): boolean {
  const { ballot, log, promises, votes, chosenLength } = ballotState;
  const {
    membership,
    symbols: { acceptors },
  } = checkerState;
  const possibleVoters = promisedBelow(checkerState, ballot + 1);
  if (log === undefined)
    return (
      promises.size > 0 &&
      acceptors.some((id) => includesQuorum(membership.quorumsAt(id).phase2, possibleVoters))
    );
  return (
    longestQuorumPrefix(
      membership.quorumsOf(ballotState).phase2,
      acceptors.map((id, index) =>
        (possibleVoters >> index) & 1 ? Infinity : (votes.get(id) ?? 0),
      ),
    ) > chosenLength
  );
}

/**
 * Returns the ballots to include in the model state: those in which entries can still be chosen,
 * the ballot of the longest chosen log, and the current event's ballot.
 */
function selectActiveBallots(
  checkerState: WholeLogCheckerState,
  currentBallot: Ballot | undefined,
): BallotState[] {
  const ballotStates = [...checkerState.ballots.all];
  const ledBallots = ballotStates.filter(({ log }) => log !== undefined);
  const lowestActiveBallot = ledBallots
    .filter((ballotState) => isBallotActive(checkerState, ballotState))
    .reduce((lowestSoFar, { ballot }) => Math.min(lowestSoFar, ballot), Infinity);
  const chosenBallot = checkerState.chosen.log.last.ballot;
  const isInStartState = (ballotState: BallotState): boolean =>
    ballotState.ballot === currentBallot ||
    ballotState.ballot === chosenBallot ||
    (ballotState.log === undefined
      ? isBallotActive(checkerState, ballotState)
      : ballotState.ballot >= lowestActiveBallot);
  return ballotStates
    .filter(
      (ballotState) =>
        (ballotState.log !== undefined || ballotState.promises.size > 0) &&
        isInStartState(ballotState),
    )
    .sort((a, b) => a.ballot - b.ballot);
}

/** A node that has received promises for a ballot without leading it. */
interface LeaderCandidate {
  readonly ballotState: BallotState;
  /** The node's id, or the empty string if it is unknown or irrelevant. */
  readonly name: string;
  readonly promises: readonly ReceivedPromise[];
}

function leaderCandidatesOf(ballotState: BallotState): LeaderCandidate[] {
  const promises = [...ballotState.promises.values()];
  const names = new Set(
    promises.map(({ to }) => to).filter((to) => to !== '' && to !== ballotState.leader),
  );
  // If no promise names its recipient, any node may use the promises to become leader.
  if (names.size === 0 && ballotState.log === undefined) names.add('');
  return [...names].map((name): LeaderCandidate => ({
    ballotState,
    name: names.size > 1 || ballotState.log !== undefined ? name : '',
    promises: promises.filter(({ to }) => to === '' || to === name),
  }));
}

/** Converts shared logs to model logs that keep only the segments which distinguish them. */
function simplifyLogs(logs: readonly SharedLog[]): {
  readonly ballots: readonly Ballot[];
  readonly toModelLog: (log: SharedLog, nameOf: (segment: LogSegment) => Ballot) => WholeLog;
} {
  const segments = new Set(
    logs.flatMap(({ last: lastSegment }) => [lastSegment, lastSegment.parent]),
  );
  const lastSegments = [...new Set(logs.map(({ last: lastSegment }) => lastSegment))];
  for (const [index, a] of lastSegments.entries()) {
    for (const b of lastSegments.slice(index + 1)) {
      const lastSegment = lastCommonSegment(a, b);
      for (const topSegment of [a, b])
        segments
          .add(lastSegment)
          .add(
            topSegment === lastSegment
              ? lastSegment
              : ancestorAtDepth(topSegment, lastSegment.depth + 1),
          );
    }
  }
  const keptSegments = [...segments]
    .filter(({ depth }) => depth > 0)
    .sort((a, b) => a.depth - b.depth);
  return {
    ballots: keptSegments.map(({ ballot }) => ballot),
    toModelLog: ({ last: lastSegment, length }, nameOf) => ({
      runs: keptSegments
        .filter(
          (segment) =>
            segment.depth <= lastSegment.depth &&
            ancestorAtDepth(lastSegment, segment.depth) === segment,
        )
        .map((segment) => ({ ballot: nameOf(segment), start: segment.start })),
      length,
    }),
  };
}

/**
 * Builds the model state from which the counterexample search starts. Returns null if more than
 * `maxBallots` ballots are active.
 */
export function buildStartState(
  checkerState: WholeLogCheckerState,
  event: TraceEvent | undefined,
  maxBallots: number,
): StartState | null {
  const { symbols, membership, chosen, claimedChosenLog } = checkerState;
  const { ballot: currentBallot } = (event ?? {}) as { readonly ballot?: BallotToken };
  const activeBallots = selectActiveBallots(
    checkerState,
    currentBallot === undefined ? undefined : symbols.rankOf(currentBallot),
  );
  if (activeBallots.length > maxBallots) return null;
  const nodes = symbols.acceptors.map((id) => checkerState.node(id));
  const leaderLogs = activeBallots.flatMap(({ log }) => log ?? []);
  const rivalLogs = activeBallots.flatMap(({ secondLeaderLog }) => secondLeaderLog ?? []);
  const candidates = activeBallots.flatMap(leaderCandidatesOf);
  const believedLogs = [
    claimedChosenLog.log,
    // The quorum that chose these entries may be one of an earlier configuration.
    ...(membership.isUsed ? [chosen.log] : []),
    ...(event?.kind === 'chosen' || event?.kind === 'decided'
      ? [claimedLogOf(checkerState, event)]
      : []),
  ];
  const { ballots, toModelLog } = simplifyLogs([
    ...leaderLogs,
    ...rivalLogs,
    ...believedLogs,
    ...nodes.map(({ log }) => log),
    ...candidates.flatMap(({ promises }) => promises.map(({ log }) => log)),
  ]);
  const allBallots = [
    ...new Set([
      ...ballots,
      ...activeBallots.map(({ ballot }) => ballot),
      ...nodes.map(({ promisedBallot }) => promisedBallot),
    ]),
  ]
    .filter((ballot) => ballot !== NO_BALLOT)
    .sort((a, b) => a - b);
  // The trace's ballots get even numbers, which leaves the odd numbers for ballots that the trace
  // does not mention.
  const numberOf = (ballot: Ballot): Ballot => 2 * (allBallots.indexOf(ballot) + 1);
  const segmentsByRun = new Map<string, LogSegment>();
  const toNumberedLog = (log: SharedLog): WholeLog =>
    toModelLog(log, (segment) => {
      const ballot = rivalLeaderId(numberOf(segment.ballot), segment.rivalIndex);
      segmentsByRun.set(runKey({ ballot, start: segment.start }), segment);
      return ballot;
    });
  const configurations = new ConfigurationsInUse(checkerState, activeBallots);
  const numberedCandidates = candidates.map((candidate, index) => ({
    ...candidate,
    leader: candidateLeaderId(numberOf(candidate.ballotState.ballot), index),
  }));
  const acceptors = nodes.map(({ promisedBallot, log, followedBallot }, index) => ({
    promised: numberOf(promisedBallot),
    log: toNumberedLog(log),
    follows:
      symbols.stamp === 'entry' || !allBallots.includes(followedBallot)
        ? NO_BALLOT
        : numberOf(followedBallot),
    reports: numberedCandidates.flatMap(({ leader, promises }): ModelLeader[] =>
      promises
        .filter(({ node }) => node === symbols.acceptors[index])
        .slice(-1)
        .map((report) => ({ ballot: leader, log: toNumberedLog(report.log) })),
    ),
    votes: activeBallots.flatMap(({ ballot, votes }) =>
      (votes.get(symbols.acceptors[index]!) ?? 0) > 0
        ? [{ ballot: numberOf(ballot), upto: votes.get(symbols.acceptors[index]!)! }]
        : [],
    ),
  }));
  const leaders = activeBallots.flatMap((ballotState) =>
    [ballotState.log, ballotState.secondLeaderLog].flatMap((log, rivalIndex): ModelLeader[] =>
      log === undefined
        ? []
        : [
            {
              ballot: rivalLeaderId(numberOf(ballotState.ballot), rivalIndex),
              log: toNumberedLog(log),
              ...(!configurations.isStable && {
                quorums: configurations.leadershipOf(ballotState).quorums,
              }),
            },
          ],
    ),
  );
  const traceBallots = [
    ...numberedCandidates.map(({ leader }) => leader),
    ...findUnnamedBallotGaps(checkerState, allBallots, activeBallots, configurations.quorums).map(
      (index) => 2 * index + 1,
    ),
  ];
  const newBallot = 2 * allBallots.length + 2;
  // During a change, the old and the new configuration may each elect a leader. The configuration
  // after a stop-sign must use higher ballots than the one before it.
  // Before the first event, a disagreement also needs two new leaders.
  const openBallots =
    configurations.isStable && event !== undefined
      ? [...traceBallots, newBallot]
      : [...(membership.activation === 'stop-sign' ? [] : traceBallots), newBallot, newBallot + 2];
  return {
    rules: {
      stamp: symbols.stamp,
      quorums: configurations.quorums[0]!,
      ...(!configurations.isStable && {
        reconfiguration: reconfigurationOf(
          checkerState,
          configurations,
          new Map(activeBallots.map((ballotState) => [numberOf(ballotState.ballot), ballotState])),
          segmentsByRun,
        ),
      }),
    },
    state: { acceptors, leaders, believed: believedLogs.map(toNumberedLog) },
    possibleRestarts: symbols.acceptors
      .map((id, acceptor) => ({ acceptor, length: durableLogOf(checkerState, id).length }))
      .filter(({ acceptor, length }) => length < nodes[acceptor]!.log.length),
    openBallots,
    names: namesOf(
      checkerState,
      allBallots,
      new Map([
        ...activeBallots.flatMap(({ ballot, leader }) =>
          leader === undefined ? [] : [[numberOf(ballot), leader] as const],
        ),
        ...numberedCandidates.map(({ leader, name }) => [leader, name] as const),
      ]),
    ),
  };
}

const runKey = ({ ballot, start }: WholeLog['runs'][number]): string => `${ballot} ${start}`;

/** Translates the configurations in use to the start state's ballot numbers, acceptors and logs. */
function reconfigurationOf(
  { logs, membership, symbols }: WholeLogCheckerState,
  configurations: ConfigurationsInUse,
  ballotStates: ReadonlyMap<Ballot, BallotState>,
  segmentsByRun: ReadonlyMap<string, LogSegment>,
): Reconfiguration {
  // The entries that the search's own leaders append are no changes, so they can be left out.
  const traceLogOf = ({ runs, length }: WholeLog): SharedLog =>
    runs.reduce((log, run, index) => {
      const segment = segmentsByRun.get(runKey(run));
      return segment === undefined
        ? log
        : { last: segment, length: runs[index + 1]?.start ?? length };
    }, logs.emptyLog);
  return {
    quorums: configurations.quorums,
    acceptorKeys: symbols.acceptors.map((id) => {
      const { voters, appliedUpto, line } = membership.adoptionOf(id);
      return `${configurations.quorums.indexOf(voters.quorums)} ${appliedUpto} ${line > 0}`;
    }),
    leaders: new Map(
      [...ballotStates]
        .filter(([, { log }]) => log !== undefined)
        .map(([ballot, ballotState]) => [
          ballot,
          {
            rights: configurations.leadershipOf(ballotState).rights,
            lastChange: membership.changes.lastIn(ballotState.log!)?.from ?? 0,
          },
        ]),
    ),
    candidaciesOf: (acceptor, log, chosenLength, previous) =>
      configurations.candidaciesOf(
        symbols.acceptors[acceptor]!,
        traceLogOf(log),
        chosenLength,
        previous,
      ),
  };
}

/**
 * Finds the gaps between the trace's ballots where a further ballot could exist and still get a
 * quorum of promises. Each gap is returned as the index in `allBallots` of the ballot just above
 * it. In Raft, the further ballot may stand for a second leader of an existing term.
 */
function findUnnamedBallotGaps(
  checkerState: WholeLogCheckerState,
  allBallots: readonly Ballot[],
  activeBallots: readonly BallotState[],
  quorumsInUse: readonly Quorums[],
): number[] {
  const { header, stamp, tokenOf } = checkerState.symbols;
  const isOpen = (ballot: Ballot, index: number): boolean =>
    activeBallots.some(
      (ballotState) => ballotState.ballot === ballot && ballotState.log !== undefined,
    ) &&
    (stamp === 'entry' ||
      hasBallotBetween(header, tokenOf(allBallots[index - 1] ?? NO_BALLOT), tokenOf(ballot)));
  return allBallots.flatMap((ballot, index) =>
    isOpen(ballot, index) &&
    quorumsInUse.some(({ phase1 }) => includesQuorum(phase1, promisedBelow(checkerState, ballot)))
      ? [index]
      : [],
  );
}

/**
 * Returns display names for the state's ballot numbers. `leaders` names the leaders of ballots
 * that have several.
 */
function namesOf(
  { symbols: { names, header, tokenOf } }: WholeLogCheckerState,
  allBallots: readonly Ballot[],
  leaders: ReadonlyMap<Ballot, string>,
): Names {
  const highestToken = tokenOf(allBallots.at(-1) ?? NO_BALLOT);
  const hasIntegerBallots =
    header.ballots.kind === 'integer' && String(highestToken ?? 0).length < 30;
  const ballot = (ballotNumber: Ballot): string => {
    const position = ballotOfLeader(ballotNumber) / 2 - 1;
    if (position >= allBallots.length)
      return hasIntegerBallots
        ? String(BigInt(String(highestToken ?? 0)) + BigInt(position - allBallots.length + 1))
        : 'new';
    const isRival = ballotNumber !== ballotOfLeader(ballotNumber);
    if (Number.isInteger(position))
      return (
        names.ballot(allBallots[position]!) +
        (isRival && leaders.get(ballotNumber) !== ''
          ? ` (${leaders.get(ballotNumber) ?? 'another leader'})`
          : '')
      );
    const [lowerBallot, higherBallot] = [
      allBallots[Math.floor(position)],
      allBallots[Math.ceil(position)]!,
    ];
    return hasBallotBetween(header, tokenOf(lowerBallot ?? NO_BALLOT), tokenOf(higherBallot))
      ? `new, below ${names.ballot(higherBallot)}`
      : `${names.ballot(higherBallot)} (another leader)`;
  };
  return {
    ...names,
    ballot: (ballotNumber) => (ballotNumber === NO_BALLOT ? 'none' : ballot(ballotNumber)),
  };
}
