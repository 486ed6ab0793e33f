/** Says what the picture of a model run shows at one moment: its nodes, and the messages between them. */

import { highestVote, maxBal } from '../../../model/history.js';
import { includesQuorum, membersOf, setOf } from '../../../model/quorum.js';
import { type Vote, NO_BALLOT } from '../../../model/types.js';
import type { SceneNode } from '../cluster/scene.js';
import type { Playback } from '../playback/playback.js';
import { leaderName, leaderOf, shortValueName } from '../run/config.js';
import { nodeNameOf } from '../run/origin.js';
import type { Delivery } from '../run/run-action.js';
import type { Run } from '../run/run.js';
import { acceptorsDownAfter, cutNodesAfter, leadersDownAfter } from '../run/traffic.js';
import { type PromiseLine, describePromises, lineOf } from './caption.js';
import { type DrawnVote, drawnBallot, drawnVote } from './drawn.js';
import { type Envelope, envelopesAt } from './envelopes.js';
import type { Moment } from './moment.js';
import {
  type Client,
  type Participants,
  clientMessages,
  clientsAt,
  learnersAt,
} from './participants.js';
import { type HeldPromise, promisesAt } from './promises.js';

export interface Figure {
  readonly id: string;
  /** Unlike the id, it is the same for the two roles of one node. */
  readonly name: string;
  /** `crashed` lasts for the step in which an acceptor crashes and restarts. */
  readonly health: 'up' | 'crashed' | 'down';
  /** True while its links are cut. */
  readonly isCut: boolean;
  /** The ballot that it leads or has promised, or ''. */
  readonly ballot: string;
  /** Its state in words, for screen readers. */
  readonly description: string;
  readonly isFaulty: boolean;
}

export interface Progress {
  readonly replies: 'promises' | 'votes';
  readonly received: number;
  readonly missing: number;
  readonly rejections: number;
}

export interface LeaderFigure extends Figure {
  readonly promises: readonly PromiseLine[];
  readonly proposal?: DrawnVote | undefined;
  readonly progress?: Progress;
}

export interface AcceptorFigure extends Figure {
  readonly votes: readonly DrawnVote[];
}

export interface Picture {
  readonly clients: readonly Client[];
  readonly leaders: readonly LeaderFigure[];
  readonly acceptors: readonly AcceptorFigure[];
  readonly learners: readonly SceneNode[];
  readonly envelopes: readonly Envelope[];
}

export interface PictureSource {
  readonly run: Run;
  /** Without what a lesson still hides. */
  readonly playback: Playback;
  readonly participants: Participants;
  /** Set in a lesson, which leaves out the leaders that never act in its run. */
  readonly hidesIdleLeaders: boolean;
  /** An acceptor whose promise would give away a lesson's answer. */
  readonly concealedAcceptor?: number | undefined;
  /** The waiting request that a question names. It has its label while it is in flight. */
  readonly namedRequest?: Delivery | undefined;
  /** Hides how many replies a leader lacks, its quorum, and the report that it used. */
  readonly concealsProgress?: boolean | undefined;
}

interface StoredState {
  readonly promised?: number;
  readonly vote?: Vote | null;
  readonly votes?: readonly (Vote | null)[];
}

const isFaultyAt = ({ rows }: Playback, lane: number, step: number): boolean =>
  rows.slice(0, step).some(({ fault }) => fault?.laneIndex === lane);

/** A faulty acceptor can vote below the vote that it keeps. Both show until its next step. */
function unstoredVoteOf(rows: Playback['rows'], lane: number, kept: readonly Vote[]): Vote[] {
  const reply = rows.filter(({ laneIndex }) => laneIndex === lane).at(-1)?.reply;
  if (reply?.value === undefined || kept.length === 0) return [];
  const { ballot, value } = reply;
  return kept.every((vote) => vote.ballot > ballot) ? [{ ballot, value }] : [];
}

/** A mutant's state can have any shape. A missing field is inferred from the sent messages. */
function acceptorAt(source: PictureSource, acceptor: number, step: number): AcceptorFigure {
  const { run, playback, concealedAcceptor } = source;
  const { names, rows } = playback;
  const { state, history } = playback.clusterAt(step).acceptors[acceptor]!;
  const stored = (state ?? {}) as StoredState;
  const { promised = maxBal(history), vote = highestVote(history) } = stored;
  const kept = (stored.votes ?? [vote]).filter((cast) => cast !== null);
  const lane = run.config.leaders + acceptor;
  const votes = [...kept, ...unstoredVoteOf(rows.slice(0, step), lane, kept)];
  const hasCrashed = rows[step - 1]?.shape === 'crash' && rows[step - 1]!.laneIndex === lane;
  const isDown = acceptorsDownAfter(run.actions.slice(0, step)).has(acceptor);
  const promiseAs = (text: string): string =>
    acceptor === concealedAcceptor ? '?' : promised === NO_BALLOT ? '' : text;
  const voteTexts = votes.map(
    (cast) => `${shortValueName(cast, names)} in ballot ${names.ballot(cast.ballot)}`,
  );
  return {
    id: names.acceptor(acceptor),
    name: names.acceptor(acceptor),
    ballot: promiseAs(drawnBallot(promised, playback)),
    votes: votes.map((cast) => drawnVote(cast, playback)),
    isCut: cutNodesAfter(run.actions.slice(0, step)).acceptors.has(acceptor),
    health: isDown ? 'down' : hasCrashed ? 'crashed' : 'up',
    isFaulty: isFaultyAt(playback, lane, step),
    description: `promise: ${promiseAs(names.ballot(promised)) || 'none'}, vote: ${voteTexts.join(', ') || 'none'}`,
  };
}

/** Counts the replies of the first `step` steps to a ballot's prepare, or else to its proposal. */
function progressAt(
  { run, playback, concealsProgress }: PictureSource,
  ballot: number,
  proposal: Vote | undefined,
  step: number,
): Progress {
  const { protocol, rows } = playback;
  const senders = playback.clusterAt(step).acceptors.flatMap(({ history }, acceptor) => {
    const hasReplied = proposal
      ? history.votes.some((vote) => vote.ballot === ballot && vote.value === proposal.value)
      : history.promises.some((promise) => promise.ballot === ballot);
    return hasReplied ? [acceptor] : [];
  });
  const quorums = proposal ? protocol.quorums.phase2 : protocol.quorums.phase1;
  const smallestQuorum = Math.min(...quorums.map((quorum) => membersOf(quorum).length));
  const refusers = rows
    .slice(0, step)
    .filter((row) => row.shape === 'refusal' && row.ballot === ballot)
    .filter(({ value }) => value === (proposal?.value ?? null))
    .map(({ laneIndex }) => laneIndex - run.config.leaders)
    .filter((acceptor) => !senders.includes(acceptor));
  const hasQuorum = includesQuorum(quorums, setOf(senders));
  return {
    replies: proposal ? 'votes' : 'promises',
    received: senders.length,
    missing: hasQuorum || concealsProgress ? 0 : Math.max(1, smallestQuorum - senders.length),
    rejections: hasQuorum ? 0 : new Set(refusers).size,
  };
}

const withoutUse = (promise: HeldPromise): HeldPromise => ({
  ...promise,
  isInQuorum: false,
  reports: promise.reports.map(({ ballot, value }) => ({ ballot, value })),
});

function leaderAt(source: PictureSource, leader: number, moment: Moment): LeaderFigure {
  const { run, playback, concealsProgress } = source;
  const { names } = playback;
  const { prepares, accepts } = playback.clusterAt(moment.leaderStep);
  const actions = run.actions.slice(0, moment.leaderStep);
  const isDown = leadersDownAfter(actions).has(leader);
  const figure = {
    id: leaderName(run.config, leader),
    name: nodeNameOf(leaderName(run.config, leader)),
    health: isDown ? ('down' as const) : ('up' as const),
    isCut: cutNodesAfter(actions).leaders.has(leader),
    isFaulty: isFaultyAt(playback, leader, moment.leaderStep),
  };
  const ballot = Math.max(
    NO_BALLOT,
    ...[...prepares, ...accepts.map((proposal) => proposal.ballot)].filter(
      (begun) => leaderOf(run.config, begun) === leader,
    ),
  );
  if (ballot === NO_BALLOT)
    return { ...figure, ballot: '', promises: [], description: 'ballot: none' };
  const ballotFact = `ballot: ${names.ballot(ballot)}`;
  const leading = { ...figure, ballot: drawnBallot(ballot, playback) };
  if (isDown) return { ...leading, promises: [], description: ballotFact };
  // Of several proposals, as in a replicated log, the latest to be sent or voted on is shown.
  const touched = actions.filter((action) => action.kind === 'accept' || action.kind === 'vote');
  const proposal = [...accepts, ...touched].filter((sent) => sent.ballot === ballot).at(-1);
  const progress = progressAt(source, ballot, proposal, moment.leaderStep);
  const promises = promisesAt(playback, ballot, proposal, moment.leaderStep).map((promise) =>
    concealsProgress ? withoutUse(promise) : promise,
  );
  const facts = [
    ballotFact,
    ...describePromises(promises, playback),
    ...(proposal ? [`proposes ${shortValueName(proposal, names)}`] : []),
    `${progress.replies}: ${progress.received}`,
    ...(concealsProgress ? [] : [`missing: ${progress.missing}`]),
    `rejections: ${progress.rejections}`,
  ];
  return {
    ...leading,
    promises: promises.map((promise) => lineOf(promise, playback)),
    proposal: proposal && drawnVote(proposal, playback),
    progress,
    description: facts.join(', '),
  };
}

export function pictureAt(source: PictureSource, moment: Moment): Picture {
  const { run, participants, hidesIdleLeaders } = source;
  const { config } = run;
  const isUsed = (leader: number): boolean =>
    participants.playback.rows.some(({ laneIndex }) => laneIndex === leader);
  const leaders = Array.from({ length: config.leaders }, (_, leader) => leader)
    .filter((leader) => !hidesIdleLeaders || isUsed(leader))
    .map((leader) => leaderAt(source, leader, moment));
  const ofClients = moment.phase === 'done' ? clientMessages(participants, moment.step) : [];
  return {
    clients: clientsAt(participants, moment.leaderStep).filter((client) =>
      leaders.some(({ id }) => client.leaders.includes(id)),
    ),
    leaders,
    acceptors: Array.from({ length: config.acceptors }, (_, acceptor) =>
      acceptorAt(source, acceptor, moment.acceptorStep),
    ),
    learners: learnersAt(participants, moment.leaderStep),
    envelopes: [
      ...envelopesAt(run, moment, source.namedRequest),
      ...ofClients.map((message) => ({
        ...message,
        id: `${message.from} ${message.to}`,
        isCurrent: true,
        isNew: true,
      })),
    ],
  };
}
