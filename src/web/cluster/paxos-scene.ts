/** Builds the scene for one step of a Paxos trace. */

import { type History, highestPromise, highestVote } from '../../../model/history.js';
import type { Acceptor } from '../../../model/synod.js';
import { type Names, NO_BALLOT } from '../../../model/types.js';
import type { Lane, Playback } from '../playback/playback.js';
import { shortValueName } from '../run/config.js';
import { repliesAt, requestsAt, sendsRequest } from './paxos-messages.js';
import {
  type Scene,
  type SceneFact,
  type SceneGroup,
  type SceneNode,
  markChanges,
} from './scene.js';

const listOrNone = (items: readonly string[]): string => items.join(', ') || 'none';

/** A trace shows only what an acceptor has sent. */
function acceptorFacts({ history }: Acceptor, names: Names): SceneFact[] {
  const [promised, vote] = [highestPromise(history), highestVote(history)];
  return [
    {
      label: 'has promised',
      text: promised === NO_BALLOT ? 'none' : `ballot ${names.ballot(promised)}`,
    },
    {
      label: 'has voted',
      text: vote ? `${shortValueName(vote, names)} in ballot ${names.ballot(vote.ballot)}` : 'none',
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

function factsOf(playback: Playback, cursor: number, lane: number): readonly SceneFact[] {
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
  const facts = acceptorFacts(playback.clusterAt(cursor).acceptors[acceptor]!, names);
  return [...facts, ...asLeader];
}

function nodeOf(playback: Playback, cursor: number, lane: number): SceneNode {
  const { rows, lanes } = playback;
  const causeStep = rows.findIndex(
    (row, step) => step < cursor && row.isCause && (row.fault ?? row).laneIndex === lane,
  );
  // A trace is replayed forwards much faster than backwards, so the earlier step comes first.
  const previousFacts = factsOf(playback, Math.max(0, cursor - 1), lane);
  return {
    id: lanes[lane]!.id,
    facts: markChanges(previousFacts, factsOf(playback, cursor, lane)),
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

export function paxosSceneAt(playback: Playback, cursor: number): Scene {
  const { lanes } = playback;
  const groups = Object.entries(GROUP_TITLES).map(([role, title]): SceneGroup => ({
    title,
    nodes: [...lanes.keys()]
      .filter((lane) => lanes[lane]!.role === role)
      .map((lane) => nodeOf(playback, cursor, lane)),
    hasMessagesBelow: role === 'leader',
    fillsRow: role === 'acceptor',
  }));
  return {
    groups: groups.filter(({ nodes }) => nodes.length > 0),
    messages: [...requestsAt(playback, cursor), ...repliesAt(playback, cursor)],
  };
}
