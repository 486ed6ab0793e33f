/** Builds the scene for one step of a Paxos run or trace. */
import type { History } from '../../../model/history.js';
import { highestPromise, highestVote, maxBal } from '../../../model/history.js';
import type { Acceptor } from '../../../model/synod.js';
import type { Names, Vote } from '../../../model/types.js';
import { NO_BALLOT } from '../../../model/types.js';
import type { Lane, Playback } from '../playback/playback.js';
import { shortValueName } from '../run/config.js';
import { repliesAt, requestsAt, sendsRequest } from './paxos-messages.js';
import type { Scene, SceneFact, SceneGroup, SceneNode } from './scene.js';
import { markChanges } from './scene.js';

export interface SceneOptions {
  /** A trace shows only what each acceptor has sent, and a model run also what it stores. */
  readonly isTrace?: boolean;
  /** An acceptor whose promise would give away a lesson's answer. */
  readonly concealedAcceptor?: number | undefined;
}

interface StoredState {
  readonly promised?: number;
  readonly vote?: Vote | null;
  readonly votes?: readonly (Vote | null)[];
}

const listOrNone = (items: readonly string[]): string => items.join(', ') || 'none';

/** A mutant's state can have any shape. A missing field is inferred from the sent messages. */
function acceptorFacts({ state, history }: Acceptor, names: Names, isTrace: boolean): SceneFact[] {
  const stored = (isTrace ? {} : (state ?? {})) as StoredState;
  const sentPromise = isTrace ? highestPromise(history) : maxBal(history);
  const { promised = sentPromise, vote = highestVote(history), votes = [vote] } = stored;
  const voteTexts = votes
    .filter((cast) => cast !== null)
    .map(
      (cast, index, casts) =>
        shortValueName(cast, names) +
        (casts[index + 1]?.ballot === cast.ballot ? '' : ` in ballot ${names.ballot(cast.ballot)}`),
    );
  return [
    {
      label: isTrace ? 'has promised' : 'promise',
      text: promised === NO_BALLOT ? 'none' : `ballot ${names.ballot(promised)}`,
    },
    {
      label: isTrace ? 'has voted' : stored.votes === undefined ? 'vote' : 'votes',
      text: listOrNone(voteTexts),
    },
  ];
}

/** Describes the leader's latest ballot. Returns nothing if the node has not started one. */
function leaderFacts(playback: Playback, cursor: number, lane: number): SceneFact[] {
  const { rows, names } = playback;
  let step = cursor - 1;
  while (step >= 0 && !(rows[step]!.laneIndex === lane && sendsRequest(rows[step]!))) step--;
  if (step < 0) return [];
  const ballot = rows[step]!.ballot!;
  const { acceptors, accepts } = playback.clusterAt(cursor);
  const senders = (kind: keyof Pick<History, 'promises' | 'votes'>): string =>
    listOrNone(
      acceptors.flatMap(({ history }, acceptor) =>
        history[kind].some((reply) => reply.ballot === ballot) ? names.acceptor(acceptor) : [],
      ),
    );
  const proposals = accepts
    .filter((proposal) => proposal.ballot === ballot)
    .map((proposal) => shortValueName(proposal, names));
  const ballotText = names.ballot(ballot);
  return proposals.length === 0
    ? [
        { label: 'ballot', text: ballotText },
        { label: 'promises', text: senders('promises') },
      ]
    : [
        { label: 'ballot', text: `${ballotText}, for ${proposals.join(', ')}` },
        { label: 'voters', text: senders('votes') },
      ];
}

const IDLE_LEADER: readonly SceneFact[] = [
  { label: 'ballot', text: 'none' },
  { label: 'promises', text: 'none' },
];

function factsOf(
  playback: Playback,
  cursor: number,
  lane: number,
  { isTrace = false, concealedAcceptor }: SceneOptions,
): readonly SceneFact[] {
  const { lanes, names } = playback;
  const { role } = lanes[lane]!;
  const asLeader = leaderFacts(playback, cursor, lane);
  if (role === 'leader') return asLeader.length === 0 ? IDLE_LEADER : asLeader;
  if (role !== 'acceptor') {
    const latest = playback.rows
      .slice(0, cursor)
      .filter(({ laneIndex }) => laneIndex === lane)
      .at(-1);
    return [{ label: 'last event', text: latest?.actionText ?? 'none' }];
  }
  const acceptor = lanes.slice(0, lane).filter((other) => other.role === role).length;
  const facts = acceptorFacts(playback.clusterAt(cursor).acceptors[acceptor]!, names, isTrace);
  if (acceptor === concealedAcceptor) facts[0] = { label: 'promise', text: '?' };
  return [...facts, ...asLeader];
}

function nodeOf(
  playback: Playback,
  cursor: number,
  lane: number,
  options: SceneOptions,
): SceneNode {
  const { rows, lanes } = playback;
  const causeStep = rows.findIndex(
    (row, step) => step < cursor && row.isCause && (row.fault ?? row).laneIndex === lane,
  );
  // A trace is replayed forwards much faster than backwards, so the earlier step comes first.
  const previousFacts = factsOf(playback, Math.max(0, cursor - 1), lane, options);
  return {
    id: lanes[lane]!.id,
    facts: markChanges(previousFacts, factsOf(playback, cursor, lane, options)),
    isActive: rows[cursor - 1]?.laneIndex === lane && rows[cursor - 1]!.shape !== 'loss',
    fault: causeStep < 0 ? undefined : `wrong in step ${causeStep + 1}`,
  };
}

const GROUP_TITLES: Readonly<Record<Lane['role'], string>> = {
  client: 'Clients',
  leader: 'Leaders',
  acceptor: 'Acceptors',
  learner: 'Learners',
};

export function paxosSceneAt(playback: Playback, cursor: number, options: SceneOptions): Scene {
  const { lanes } = playback;
  const groups = Object.entries(GROUP_TITLES).map(([role, title]): SceneGroup => ({
    title,
    nodes: [...lanes.keys()]
      .filter((lane) => lanes[lane]!.role === role)
      .map((lane) => nodeOf(playback, cursor, lane, options)),
    hasMessagesBelow: role === 'leader',
    fillsRow: role === 'acceptor',
  }));
  return {
    groups: groups.filter(({ nodes }) => nodes.length > 0),
    messages: [...requestsAt(playback, cursor), ...repliesAt(playback, cursor)],
  };
}
