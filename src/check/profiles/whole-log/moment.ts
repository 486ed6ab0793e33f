/**
 * Builds a small model state from the checker's state at one line: each node's log, and the ballots
 * that may still get a leader. Finished ballots are left out, because nothing more can be chosen in
 * them and the longest chosen log contains what they chose.
 */
import type { AcceptorSet } from '../../../../model/quorum.js';
import { includesQuorum, setOf } from '../../../../model/quorum.js';
import type {
  Reign as ModelLeader,
  WholeRules,
  WholeState,
} from '../../../../model/whole-log/cluster.js';
import { ballotOf, mostOf } from '../../../../model/whole-log/cluster.js';
import type { WholeLog } from '../../../../model/whole-log/whole.js';
import type { Ballot, Names } from '../../../../model/words.js';
import { NO_BALLOT } from '../../../../model/words.js';
import { hasRoom } from '../../diagnosis/unseen-ballots.js';
import type { WholeBench } from './bench.js';
import type { Heard, Reign } from './reigns.js';
import type { Chapter, SharedLog } from './shared-log.js';
import { atDepth, common } from './shared-log.js';

export interface Moment {
  readonly rules: WholeRules;
  readonly state: WholeState;
  /** The ballots in which a node may still become leader. */
  readonly open: readonly Ballot[];
  readonly names: Names;
}

/** The maximum number of active ballots in a snapshot. */
export const MOST_BALLOTS = 12;

/** Returns the acceptors whose promise is below `ballot`. */
const promisedBelow = ({ terms, nodes }: WholeBench, ballot: Ballot): AcceptorSet =>
  setOf(
    terms.acceptors.flatMap((id, index) =>
      (nodes.get(id)?.promised ?? NO_BALLOT) < ballot ? [index] : [],
    ),
  );

/**
 * Returns true if a quorum may still choose further entries in the ballot, or elect a leader in it
 * and vote.
 */
function isBallotActive(
  checkerState: WholeBench,
  { ballot, log, promises, votes, chosen }: Reign,
): boolean {
  const { acceptors, quorums } = checkerState.terms;
  const possibleVoters = promisedBelow(checkerState, ballot + 1);
  if (log === undefined) return promises.size > 0 && includesQuorum(quorums.phase2, possibleVoters);
  return (
    mostOf(
      quorums.phase2,
      acceptors.map((id, index) =>
        (possibleVoters >> index) & 1 ? Infinity : (votes.get(id) ?? 0),
      ),
    ) > chosen
  );
}

/**
 * Returns the active ballots, the ballot of the longest chosen log, and that of the current event.
 */
function selectActiveBallots(checkerState: WholeBench, currentBallot: Ballot | undefined): Reign[] {
  const ballotStates = [...checkerState.reigns.all];
  const ledBallots = ballotStates.filter(({ log }) => log !== undefined);
  const lowest = ledBallots
    .filter((ballotState) => isBallotActive(checkerState, ballotState))
    .reduce((minimum, { ballot }) => Math.min(minimum, ballot), Infinity);
  const chosen = checkerState.chosen.log.last.ballot;
  const isKept = (ballotState: Reign): boolean =>
    ballotState.ballot === currentBallot ||
    ballotState.ballot === chosen ||
    (ballotState.log === undefined
      ? isBallotActive(checkerState, ballotState)
      : ballotState.ballot >= lowest);
  return ballotStates
    .filter(
      (ballotState) =>
        (ballotState.log !== undefined || ballotState.promises.size > 0) && isKept(ballotState),
    )
    .sort((a, b) => a.ballot - b.ballot);
}

/** A node that has received promises for a ballot without leading it. */
interface LeaderCandidate {
  readonly reign: Reign;
  /** The node's id, or the empty string if it is unknown or irrelevant. */
  readonly name: string;
  readonly heard: readonly Heard[];
}

function candidatesIn(ballotState: Reign): LeaderCandidate[] {
  const promises = [...ballotState.promises.values()];
  const names = new Set(
    promises.map(({ to }) => to).filter((to) => to !== '' && to !== ballotState.leader),
  );
  // The promises name no leader, so any node may use them.
  if (names.size === 0 && ballotState.log === undefined) names.add('');
  return [...names].map((name): LeaderCandidate => ({
    reign: ballotState,
    name: names.size > 1 || ballotState.log !== undefined ? name : '',
    heard: promises.filter(({ to }) => to === '' || to === name),
  }));
}

/** Converts shared logs to model logs that keep only the segments which distinguish them. */
function simplifyLogs(logs: readonly SharedLog[]): {
  readonly ballots: readonly Ballot[];
  readonly plain: (log: SharedLog, nameOf: (segment: Chapter) => Ballot) => WholeLog;
} {
  const segments = new Set(logs.flatMap(({ last }) => [last, last.below]));
  const lastSegments = [...new Set(logs.map(({ last }) => last))];
  for (const [index, a] of lastSegments.entries()) {
    for (const b of lastSegments.slice(index + 1)) {
      const last = common(a, b);
      for (const topSegment of [a, b])
        segments.add(last).add(topSegment === last ? last : atDepth(topSegment, last.depth + 1));
    }
  }
  const keptSegments = [...segments]
    .filter(({ depth }) => depth > 0)
    .sort((a, b) => a.depth - b.depth);
  return {
    ballots: keptSegments.map(({ ballot }) => ballot),
    plain: ({ last, length }, nameOf) => ({
      runs: keptSegments
        .filter(
          (segment) => segment.depth <= last.depth && atDepth(last, segment.depth) === segment,
        )
        .map((segment) => ({ ballot: nameOf(segment), start: segment.start })),
      length,
    }),
  };
}

/**
 * Returns the snapshot, or null if too many ballots are active. `currentBallot` is the ballot of
 * the current event.
 */
export function momentOf(
  checkerState: WholeBench,
  currentBallot: Ballot | undefined,
): Moment | null {
  const { terms, said } = checkerState;
  const activeBallots = selectActiveBallots(checkerState, currentBallot);
  if (activeBallots.length > MOST_BALLOTS) return null;
  const nodes = terms.acceptors.map((id) => checkerState.node(id));
  const leaderLogs = activeBallots.flatMap(({ log }) => log ?? []);
  const rivalLogs = activeBallots.flatMap(({ twin }) => twin ?? []);
  const candidates = activeBallots.flatMap(candidatesIn);
  const { ballots, plain } = simplifyLogs([
    ...leaderLogs,
    ...rivalLogs,
    said.log,
    ...nodes.map(({ log }) => log),
    ...candidates.flatMap(({ heard: promises }) => promises.map(({ log }) => log)),
  ]);
  const allBallots = [
    ...new Set([
      ...ballots,
      ...activeBallots.map(({ ballot }) => ballot),
      ...nodes.map(({ promised }) => promised),
    ]),
  ]
    .filter((ballot) => ballot !== NO_BALLOT)
    .sort((a, b) => a - b);
  // Odd numbers are left free for ballots that the trace does not name.
  const numberOf = (ballot: Ballot): Ballot => 2 * (allBallots.indexOf(ballot) + 1);
  const toNumberedLog = (log: SharedLog): WholeLog =>
    plain(log, ({ ballot, twin }) => numberOf(ballot) + twin / 16);
  // Several leaders of one ballot are distinguished by a fraction, as in
  // model/whole-log/cluster.ts.
  const numberedCandidates = candidates.map((candidate, index) => ({
    ...candidate,
    leader: numberOf(candidate.reign.ballot) + (index + 3) / 64,
  }));
  const acceptors = nodes.map(({ promised, log, follows }, index) => ({
    promised: numberOf(promised),
    log: toNumberedLog(log),
    follows:
      terms.stamp === 'entry' || !allBallots.includes(follows) ? NO_BALLOT : numberOf(follows),
    reports: numberedCandidates.flatMap(({ leader, heard: promises }): ModelLeader[] =>
      promises
        .filter(({ node }) => node === terms.acceptors[index])
        .slice(-1)
        .map((report) => ({ ballot: leader, log: toNumberedLog(report.log) })),
    ),
    votes: activeBallots.flatMap(({ ballot, votes }) =>
      (votes.get(terms.acceptors[index]!) ?? 0) > 0
        ? [{ ballot: numberOf(ballot), upto: votes.get(terms.acceptors[index]!)! }]
        : [],
    ),
  }));
  const leaders = activeBallots.flatMap(({ ballot, log, twin }): ModelLeader[] => [
    ...(log === undefined ? [] : [{ ballot: numberOf(ballot), log: toNumberedLog(log) }]),
    ...(twin === undefined
      ? []
      : [{ ballot: numberOf(ballot) + 1 / 16, log: toNumberedLog(twin) }]),
  ]);
  return {
    rules: { stamp: terms.stamp, quorums: terms.quorums },
    state: { acceptors, leaders, believed: [toNumberedLog(said.log)] },
    open: [
      ...numberedCandidates.map(({ leader }) => leader),
      ...findUnnamedBallotGaps(checkerState, allBallots, activeBallots).map(
        (index) => 2 * index + 1,
      ),
      2 * allBallots.length + 2,
    ],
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

/**
 * Returns the indices of the ballots below which an unnamed ballot fits and a quorum could elect
 * its leader. In Raft this can be a second leader of an existing term.
 */
function findUnnamedBallotGaps(
  checkerState: WholeBench,
  allBallots: readonly Ballot[],
  activeBallots: readonly Reign[],
): number[] {
  const { header, quorums, stamp, tokenOf } = checkerState.terms;
  const isOpen = (ballot: Ballot, index: number): boolean =>
    activeBallots.some(
      (ballotState) => ballotState.ballot === ballot && ballotState.log !== undefined,
    ) &&
    (stamp === 'entry' ||
      hasRoom(header, tokenOf(allBallots[index - 1] ?? NO_BALLOT), tokenOf(ballot)));
  return allBallots.flatMap((ballot, index) =>
    isOpen(ballot, index) && includesQuorum(quorums.phase1, promisedBelow(checkerState, ballot))
      ? [index]
      : [],
  );
}

/**
 * Returns display names for the snapshot's ballot numbers. `leaders` names the leaders of ballots
 * that have several.
 */
function namesOf(
  { terms: { names, header, tokenOf } }: WholeBench,
  allBallots: readonly Ballot[],
  leaders: ReadonlyMap<Ballot, string>,
): Names {
  const top = tokenOf(allBallots.at(-1) ?? NO_BALLOT);
  const isNumber = header.ballots.kind === 'integer' && String(top ?? 0).length < 30;
  const ballot = (number: Ballot): string => {
    const position = ballotOf(number) / 2 - 1;
    if (position >= allBallots.length)
      return isNumber
        ? String(BigInt(String(top ?? 0)) + BigInt(position - allBallots.length + 1))
        : 'new';
    const isRival = number !== ballotOf(number);
    if (Number.isInteger(position))
      return `${names.ballot(allBallots[position]!)}${isRival && leaders.get(number) !== '' ? ` (${leaders.get(number) ?? 'another leader'})` : ''}`;
    const [below, above] = [allBallots[Math.floor(position)], allBallots[Math.ceil(position)]!];
    return hasRoom(header, tokenOf(below ?? NO_BALLOT), tokenOf(above))
      ? `new, below ${names.ballot(above)}`
      : `${names.ballot(above)} (another leader)`;
  };
  return { ...names, ballot: (number) => (number === NO_BALLOT ? 'none' : ballot(number)) };
}
