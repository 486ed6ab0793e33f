/** The notes that introduce each view, and that explain a step in the cluster view. */
import { modelProfileOf } from '../../../model/profiles.js';
import type { ViewName } from '../lessons/lesson.js';
import type { Playback } from '../playback/playback.js';

const CLUSTER_NOTE =
  'Each box is a node with its state. A message in flight waits in front of its recipient.';
const TIMELINE_NOTE =
  'In the timeline, time runs downwards. Each node has a vertical line, and each arrow is a message.';
const SINGLE_DECREE_NOTE =
  'The table shows each acceptor\'s vote in each ballot. "open" means that it can still ' +
  'vote there, and "never" means that it has joined a higher ballot, by a promise or a vote.';
const LOG_NOTE =
  "The table shows each acceptor's latest vote in each slot. x2 is the command for slot 2, " +
  'and noop2 is a no-op for slot 2.';
const REGISTER_NOTE =
  'v0 is the initial value. Ballot 1 writes v1, ballot 2 writes v2, and so on. "v2 from v1" ' +
  'means that v2 is computed from v1.';

export function introductionOf(view: ViewName, { protocol }: Playback): string {
  if (view !== 'table') return view === 'timeline' ? TIMELINE_NOTE : CLUSTER_NOTE;
  if (modelProfileOf(protocol).allowsUpdates) return REGISTER_NOTE;
  return protocol.slots === undefined ? SINGLE_DECREE_NOTE : LOG_NOTE;
}

/** Defines the term that the step shows. */
export function explainStep({ rows, lanes, names }: Playback, cursor: number): string {
  const { shape, ballot, laneIndex, reply, isCause, violations } = rows[cursor - 1]!;
  if (isCause || violations.length > 0) return '';
  const node = lanes[laneIndex]!.id;
  const number = ballot === null ? '' : names.ballot(ballot);
  if (shape === 'prepare') return `${node} asks every acceptor for a promise in ballot ${number}.`;
  if (shape === 'accept') return `${node} proposes a value: it asks every acceptor for a vote.`;
  if (reply === undefined) return '';
  if (shape === 'refusal')
    return `${node} rejects (refuses) the request. This reply is also called a nack.`;
  if (shape === 'promise')
    return `A promise: ${node} joins ballot ${number} and will reject lower ballots. It also reports its highest vote.`;
  return shape === 'vote' ? `A vote: ${node} accepts the value and stores it with its ballot.` : '';
}
