/**
 * A log at some line as a small cluster of the model: who has what, and who may still lead. Ballots that are over are left out, for nothing more can be
 * chosen there, and what was chosen is in the longest chosen log.
 */
import type { AcceptorSet } from '../../../../model/quorum.js';
import { includesQuorum, setOf } from '../../../../model/quorum.js';
import type {
  Reign as PlainReign,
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
  /** In which somebody may still begin to lead. */
  readonly open: readonly Ballot[];
  readonly names: Names;
}

/** More ballots are not looked at together. */
export const MOST_BALLOTS = 12;

/** The acceptors that promised nothing above, or nothing up to there. */
const promisedBelow = ({ terms, nodes }: WholeBench, ballot: Ballot): AcceptorSet =>
  setOf(
    terms.acceptors.flatMap((id, at) =>
      (nodes.get(id)?.promised ?? NO_BALLOT) < ballot ? [at] : [],
    ),
  );

/** A quorum may still vote for more than is chosen there; or elect somebody there, and vote. */
function isUnderWay(bench: WholeBench, { ballot, log, promises, votes, chosen }: Reign): boolean {
  const { acceptors, quorums } = bench.terms;
  const may = promisedBelow(bench, ballot + 1);
  if (log === undefined) return promises.size > 0 && includesQuorum(quorums.phase2, may);
  return (
    mostOf(
      quorums.phase2,
      acceptors.map((id, at) => ((may >> at) & 1 ? Infinity : (votes.get(id) ?? 0))),
    ) > chosen
  );
}

/** Ballots that are not over, and that of the longest chosen log; `now`: that of the line. */
function reignsUnderWay(bench: WholeBench, now: Ballot | undefined): Reign[] {
  const known = [...bench.reigns.all];
  const led = known.filter(({ log }) => log !== undefined);
  const lowest = led
    .filter((reign) => isUnderWay(bench, reign))
    .reduce((least, { ballot }) => Math.min(least, ballot), Infinity);
  const chosen = bench.chosen.log.last.ballot;
  const isKept = (reign: Reign): boolean =>
    reign.ballot === now ||
    reign.ballot === chosen ||
    (reign.log === undefined ? isUnderWay(bench, reign) : reign.ballot >= lowest);
  return known
    .filter((reign) => (reign.log !== undefined || reign.promises.size > 0) && isKept(reign))
    .sort((one, other) => one.ballot - other.ballot);
}

/** Who asked for a ballot in vain so far, with what was reported to it. */
interface Candidate {
  readonly reign: Reign;
  /** Empty: not known, or of no matter. */
  readonly name: string;
  readonly heard: readonly Heard[];
}

function candidatesIn(reign: Reign): Candidate[] {
  const heard = [...reign.promises.values()];
  const names = new Set(heard.map(({ to }) => to).filter((to) => to !== '' && to !== reign.leader));
  // Given to anybody.
  if (names.size === 0 && reign.log === undefined) names.add('');
  return [...names].map((name) => ({
    reign,
    name: names.size > 1 || reign.log !== undefined ? name : '',
    heard: heard.filter(({ to }) => to === '' || to === name),
  }));
}

/** Logs with the leaders that tell them apart, and no others. */
function plainLogs(logs: readonly SharedLog[]): {
  readonly ballots: readonly Ballot[];
  readonly plain: (log: SharedLog, nameOf: (chapter: Chapter) => Ballot) => WholeLog;
} {
  const chapters = new Set(logs.flatMap(({ last }) => [last, last.below]));
  const tops = [...new Set(logs.map(({ last }) => last))];
  for (const [at, one] of tops.entries()) {
    for (const other of tops.slice(at + 1)) {
      const last = common(one, other);
      for (const top of [one, other])
        chapters.add(last).add(top === last ? last : atDepth(top, last.depth + 1));
    }
  }
  const kept = [...chapters]
    .filter(({ depth }) => depth > 0)
    .sort((one, other) => one.depth - other.depth);
  return {
    ballots: kept.map(({ ballot }) => ballot),
    plain: ({ last, length }, nameOf) => ({
      runs: kept
        .filter(
          (chapter) => chapter.depth <= last.depth && atDepth(last, chapter.depth) === chapter,
        )
        .map((chapter) => ({ ballot: nameOf(chapter), start: chapter.start })),
      length,
    }),
  };
}

/** Null where too much is under way at once. `now`: the ballot of the line. */
export function momentOf(bench: WholeBench, now: Ballot | undefined): Moment | null {
  const { terms, said } = bench;
  const reigns = reignsUnderWay(bench, now);
  if (reigns.length > MOST_BALLOTS) return null;
  const nodes = terms.acceptors.map((id) => bench.node(id));
  const led = reigns.flatMap(({ log }) => log ?? []);
  const twins = reigns.flatMap(({ twin }) => twin ?? []);
  const candidates = reigns.flatMap(candidatesIn);
  const { ballots, plain } = plainLogs([
    ...led,
    ...twins,
    said.log,
    ...nodes.map(({ log }) => log),
    ...candidates.flatMap(({ heard }) => heard.map(({ log }) => log)),
  ]);
  const all = [
    ...new Set([
      ...ballots,
      ...reigns.map(({ ballot }) => ballot),
      ...nodes.map(({ promised }) => promised),
    ]),
  ]
    .filter((ballot) => ballot !== NO_BALLOT)
    .sort((one, other) => one - other);
  // Every other number is left for ballots that the log does not name.
  const numberOf = (ballot: Ballot): Ballot => 2 * (all.indexOf(ballot) + 1);
  const numbered = (log: SharedLog): WholeLog =>
    plain(log, ({ ballot, twin }) => numberOf(ballot) + twin / 16);
  // Leaders of one ballot are told apart by a fraction (model/whole-log/cluster.ts).
  const asked = candidates.map((candidate, at) => ({
    ...candidate,
    leader: numberOf(candidate.reign.ballot) + (at + 3) / 64,
  }));
  const acceptors = nodes.map(({ promised, log, follows }, at) => ({
    promised: numberOf(promised),
    log: numbered(log),
    follows: terms.stamp === 'entry' || !all.includes(follows) ? NO_BALLOT : numberOf(follows),
    reports: asked.flatMap(({ leader, heard }): PlainReign[] =>
      heard
        .filter(({ node }) => node === terms.acceptors[at])
        .slice(-1)
        .map((one) => ({ ballot: leader, log: numbered(one.log) })),
    ),
    votes: reigns.flatMap(({ ballot, votes }) =>
      (votes.get(terms.acceptors[at]!) ?? 0) > 0
        ? [{ ballot: numberOf(ballot), upto: votes.get(terms.acceptors[at]!)! }]
        : [],
    ),
  }));
  const leaders = reigns.flatMap(({ ballot, log, twin }): PlainReign[] => [
    ...(log === undefined ? [] : [{ ballot: numberOf(ballot), log: numbered(log) }]),
    ...(twin === undefined ? [] : [{ ballot: numberOf(ballot) + 1 / 16, log: numbered(twin) }]),
  ]);
  return {
    rules: { stamp: terms.stamp, quorums: terms.quorums },
    state: { acceptors, leaders, believed: [numbered(said.log)] },
    open: [
      ...asked.map(({ leader }) => leader),
      ...unnamed(bench, all, reigns).map((at) => 2 * at + 1),
      2 * all.length + 2,
    ],
    names: namesOf(
      bench,
      all,
      new Map([
        ...reigns.flatMap(({ ballot, leader }) =>
          leader === undefined ? [] : [[numberOf(ballot), leader] as const],
        ),
        ...asked.map(({ leader, name }) => [leader, name] as const),
      ]),
    ),
  };
}

/** Below which ballots of the log there is room for one that it does not name, and a quorum to elect its leader. In Raft that is another leader of the same one. */
function unnamed(bench: WholeBench, all: readonly Ballot[], reigns: readonly Reign[]): number[] {
  const { header, quorums, stamp, tokenOf } = bench.terms;
  const isOpen = (ballot: Ballot, at: number): boolean =>
    reigns.some((reign) => reign.ballot === ballot && reign.log !== undefined) &&
    (stamp === 'entry' || hasRoom(header, tokenOf(all[at - 1] ?? NO_BALLOT), tokenOf(ballot)));
  return all.flatMap((ballot, at) =>
    isOpen(ballot, at) && includesQuorum(quorums.phase1, promisedBelow(bench, ballot)) ? [at] : [],
  );
}

/** `leaders`: who they are, where a ballot has several. */
function namesOf(
  { terms: { names, header, tokenOf } }: WholeBench,
  all: readonly Ballot[],
  leaders: ReadonlyMap<Ballot, string>,
): Names {
  const top = tokenOf(all.at(-1) ?? NO_BALLOT);
  const isNumber = header.ballots.kind === 'integer' && String(top ?? 0).length < 30;
  const ballot = (number: Ballot): string => {
    const place = ballotOf(number) / 2 - 1;
    if (place >= all.length)
      return isNumber ? String(BigInt(String(top ?? 0)) + BigInt(place - all.length + 1)) : 'new';
    const isTwin = number !== ballotOf(number);
    if (Number.isInteger(place))
      return `${names.ballot(all[place]!)}${isTwin && leaders.get(number) !== '' ? ` (${leaders.get(number) ?? 'another leader'})` : ''}`;
    const [below, above] = [all[Math.floor(place)], all[Math.ceil(place)]!];
    return hasRoom(header, tokenOf(below ?? NO_BALLOT), tokenOf(above))
      ? `new, below ${names.ballot(above)}`
      : `${names.ballot(above)} (another leader)`;
  };
  return { ...names, ballot: (number) => (number === NO_BALLOT ? 'none' : ballot(number)) };
}
