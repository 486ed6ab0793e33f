/** Shortens ballots, votes and names to what fits in the picture, without making two look alike. */

import type { Ballot, Vote } from '../../../model/types.js';
import { ballotLabel, valueColour, valueLabel } from '../diagram/labels.js';
import type { Playback } from '../playback/playback.js';

type Naming = Pick<Playback, 'names' | 'protocol'>;

/** A vote or a proposal. */
export interface DrawnVote {
  readonly label: string;
  readonly colour: string;
  readonly ballot: string;
}

const MAX_BALLOT_LENGTH = 4;

const isDistinct = (texts: readonly string[]): boolean => new Set(texts).size === texts.length;

const isShort = ({ length }: string): boolean => length > 0 && length <= MAX_BALLOT_LENGTH;

/** Of a long ballot, prefers its round, then all its parts, and then its rank, as in `#2`. */
export function drawnBallot(ballot: Ballot, { names, protocol }: Naming): string {
  if (isShort(names.ballot(ballot))) return names.ballot(ballot);
  const texts = Array.from({ length: protocol.ballots }, (_, index) => names.ballot(index + 1));
  const rounds = texts.map((text, index) => (isShort(text) ? text : ballotLabel(index + 1, names)));
  const parts = texts.map((text) =>
    isShort(text) ? text : (text.match(/[\p{L}\d]+/gu) ?? []).join('.'),
  );
  const labels = [rounds, parts].find((all) => isDistinct(all) && all.every(isShort));
  return labels?.[ballot - 1] ?? `#${ballot}`;
}

export const drawnVote = (vote: Vote, naming: Naming): DrawnVote => ({
  label: valueLabel(vote, naming.names),
  colour: valueColour(vote, naming.names),
  ballot: drawnBallot(vote.ballot, naming),
});

/** Returns each name without the words with which all of them begin or end. */
function coresOf(names: readonly string[]): string[] {
  const lists = names.map((name): string[] => name.match(/\p{L}+|\d+|[^]/gu) ?? []);
  for (const end of [0, -1])
    while (lists.every((words) => words.length > 1 && words.at(end) === lists[0]!.at(end)))
      for (const words of lists) words.splice(end, 1);
  return lists.map((words) => words.join(''));
}

/** Keeps of a long name what tells it from its peers, or else numbers it. */
export function drawnName(name: string, peers: readonly string[], length: number): string {
  if (peers.every((peer) => peer.length <= length)) return name;
  const cores = peers.length > 1 ? coresOf(peers) : peers;
  const start = (core: string, index: number): string => {
    if (core.length > length) return `${core.slice(0, length - 1)}…`;
    return core.length < length && !peers[index]!.startsWith(core) ? `…${core}` : core;
  };
  const end = (core: string): string =>
    core.length > length ? `…${core.slice(1 - length)}` : core;
  const index = peers.indexOf(name);
  return [cores.map(start), cores.map(end)].find(isDistinct)?.[index] ?? `#${index + 1}`;
}
