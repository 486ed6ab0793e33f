/**
 * Proves from logged lines that a Multi-Paxos or whole-log run is faulty. It shares no code with the
 * checker, uses only each node's own order, and never reasons from an absent line.
 *
 * The checker must report the pairs in contradictions.ts as violations. For the further proofs
 * here, it only must not say `conforms`.
 */

import { isContradictory, reportedBallot, valuesDiffer } from '../contradictions.js';
import { profileOf } from '../profiles.js';
import { type Run, type RunEvent, isDecision } from '../run.js';

type Events = readonly RunEvent[];
type Proofs = Readonly<Record<string, (run: Run) => boolean>>;

const ofKind = ({ events }: Run, ...kinds: readonly string[]): Events =>
  events.filter(({ kind }) => kinds.includes(kind));

/** Groups the events that have all the fields by the values of those fields. */
function groupsOf(events: Events, ...fields: readonly (keyof RunEvent)[]): Events[] {
  const groups = new Map<string, RunEvent[]>();
  for (const event of events) {
    const values = fields.map((field) => event[field]);
    if (values.includes(undefined)) continue;
    const key = JSON.stringify(values);
    const group = groups.get(key) ?? [];
    group.push(event);
    groups.set(key, group);
  }
  return [...groups.values()];
}

const differIn = (groups: readonly Events[], field: keyof RunEvent): boolean =>
  groups.some((group) => groupsOf(group, field).length > 1);

const somePairIn = (
  groups: readonly Events[],
  test: (earlier: RunEvent, later: RunEvent) => boolean,
): boolean =>
  groups.some((group) =>
    group.some((earlier, index) => group.slice(index + 1).some((later) => test(earlier, later))),
  );

/** Returns the size of a majority, or Infinity if the quorums are others or can change. */
function majorityOf(run: Run): number {
  const { activation, quorums, nodes } = run.header;
  const isFixed = activation === undefined && ofKind(run, 'configure').length === 0;
  if (!isFixed || quorums?.kind !== 'majority') return Infinity;
  return Math.floor(nodes.filter(({ roles }) => roles.includes('acceptor')).length / 2) + 1;
}

const nodeCountOf = (events: Events): number => new Set(events.map(({ at }) => at)).size;

function contradictsChosenValue(run: Run): boolean {
  const majority = majorityOf(run);
  const mustAgree = (event: RunEvent, choice: RunEvent): boolean =>
    isDecision(event) || event.kind === 'applied' || event.ballot! > choice.ballot!;
  const events = ofKind(run, 'accept', 'accepted', 'chosen', 'decided', 'applied');
  const choosingVotes = groupsOf(ofKind(run, 'accepted'), 'slot', 'ballot', 'value')
    .filter((votes) => nodeCountOf(votes) >= majority)
    .map(([vote]) => vote!);
  return [...choosingVotes, ...ofKind(run, 'chosen')].some((choice) =>
    events.some((event) => valuesDiffer(event, choice) && mustAgree(event, choice)),
  );
}

/**
 * Every majority includes a voter of a chosen value, who reports no lower vote afterwards. Reporting
 * none proves nothing, because an acceptor may trim a decided slot silently.
 */
function promisesDenyChoice(run: Run): boolean {
  const [promises, majority] = [ofKind(run, 'promise'), majorityOf(run)];
  const denies = (promise: RunEvent, { ballot = Infinity, slot }: RunEvent): boolean => {
    const reported = reportedBallot(promise, slot);
    return promise.ballot! > ballot && reported > 0 && reported < ballot;
  };
  return ofKind(run, 'chosen').some(
    (chosen) => nodeCountOf(promises.filter((promise) => denies(promise, chosen))) >= majority,
  );
}

/** The first `length` entries of a ballot's leader are chosen. */
interface Commit {
  readonly ballot: number;
  readonly length: number;
  /** Whether the leader is known to have appended the last of them itself. */
  readonly endsInOwnEntry: boolean;
}

const longestOf = (events: Events): number => Math.max(0, ...events.map(({ upto }) => upto!));

/** Returns each ballot's longest commit, which its leader claimed or a majority voted for. */
function commitsOf(run: Run): Commit[] {
  const majority = majorityOf(run);
  return groupsOf(ofKind(run, 'accept', 'accepted', 'chosen'), 'ballot').map((events) => {
    const ballotRun = { ...run, events };
    const maxInherited = ofKind(ballotRun, 'accept')[0]?.upto ?? Infinity;
    const votedLengths = groupsOf(ofKind(ballotRun, 'accepted'), 'at').map(longestOf);
    const voted = votedLengths.sort((a, b) => b - a)[majority - 1] ?? 0;
    // In Raft, copies of an earlier leader's entries choose nothing.
    const doVotesChoose = run.header.stamp === 'history' || voted > maxInherited;
    const length = Math.max(longestOf(ofKind(ballotRun, 'chosen')), doVotesChoose ? voted : 0);
    return { ballot: events[0]!.ballot!, length, endsInOwnEntry: length > maxInherited };
  });
}

/** Returns true if a promise or proposal of a higher ballot shows a log without the commit. */
function lacksCommit({ ballot, upto = Infinity, last }: RunEvent, commit: Commit): boolean {
  if (ballot! <= commit.ballot) return false;
  if (upto < commit.length) return true;
  if (typeof last !== 'object') return false;
  const [lastBallot, length] = last;
  return length < commit.length || (commit.endsInOwnEntry && lastBallot < commit.ballot);
}

/** Every majority includes a voter of a commit, who keeps its entries for ever. */
function promisesDenyCommit(run: Run): boolean {
  const [promises, majority] = [ofKind(run, 'promise'), majorityOf(run)];
  return commitsOf(run).some(
    (commit) => nodeCountOf(promises.filter((each) => lacksCommit(each, commit))) >= majority,
  );
}

function leaderLacksCommit(run: Run): boolean {
  const proposals = ofKind(run, 'accept');
  // A Raft leader keeps the log that it reported to itself.
  const ownPromises = ofKind(run, 'promise').filter(
    ({ at, ballot }) =>
      run.header.stamp === 'entry' &&
      proposals.some((proposal) => proposal.at === at && proposal.ballot === ballot),
  );
  const logs = [...proposals, ...groupsOf(ownPromises, 'ballot').map(([first]) => first!)];
  return commitsOf(run).some((commit) => logs.some((log) => lacksCommit(log, commit)));
}

function losesVotedEntries(vote: RunEvent, { ballot, promised, last, log }: RunEvent): boolean {
  if (vote.kind !== 'accepted' || (ballot ?? promised) !== vote.ballot) return false;
  const length = log === undefined ? last : (log.at(-1)?.[1] ?? 0);
  return typeof length === 'number' && length < vote.upto!;
}

/** Comparing all pairs of a long run is slow, and only those of one acceptor or slot add a proof. */
function hasContradictingPair(run: Run): boolean {
  const acceptors = groupsOf(ofKind(run, 'promise', 'accepted', 'restart'), 'at');
  const groups = [...acceptors, ...groupsOf(run.events, 'slot')];
  // Only the whole run shows that a late vote is the copy of a chosen value.
  return groups.some((events) => isContradictory({ ...run, events })) && isContradictory(run);
}

const COMMON_PROOFS: Proofs = {
  'snapshots differ': (run) => differIn(groupsOf(ofKind(run, 'snapshot'), 'upto'), 'value'),
  'a request is executed twice': (run) => differIn(groupsOf(ofKind(run, 'executed'), 'op'), 'slot'),
  'two lines contradict each other': hasContradictingPair,
};

const MULTI_PROOFS: Proofs = {
  'a chosen value is contradicted': contradictsChosenValue,
  'promises deny a choice': promisesDenyChoice,
  ...COMMON_PROOFS,
};

const WHOLE_LOG_PROOFS: Proofs = {
  'a ballot has two leaders': (run) => differIn(groupsOf(ofKind(run, 'accept'), 'ballot'), 'at'),
  'a ballot is promised twice': (run) =>
    differIn(groupsOf(ofKind(run, 'promise'), 'at', 'ballot'), 'to'),
  'promises decrease': (run) =>
    somePairIn(groupsOf(ofKind(run, 'promise'), 'at'), (a, b) => b.ballot! < a.ballot!),
  'a leader drops entries': (run) =>
    somePairIn(groupsOf(ofKind(run, 'accept'), 'at', 'ballot'), (a, b) => b.upto! < a.upto!),
  'a voter drops entries': (run) =>
    somePairIn(groupsOf(ofKind(run, 'accepted', 'restart'), 'at'), losesVotedEntries),
  'a leader lacks a commit': leaderLacksCommit,
  'promises deny a commit': promisesDenyCommit,
  ...COMMON_PROOFS,
};

/** Names a fault that the lines prove, whatever else is missing. */
export function provenFaultOf(run: Run): string | undefined {
  const proofs = profileOf(run.header).decides === 'prefixes' ? WHOLE_LOG_PROOFS : MULTI_PROOFS;
  return Object.entries(proofs).find(([, proves]) => proves(run))?.[0];
}
