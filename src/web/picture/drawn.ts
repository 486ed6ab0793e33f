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

/** Of a compound ballot, prefers its round, then all its parts, and then its rank. */
export function drawnBallot(ballot: Ballot, { names, protocol }: Naming): string {
  const ballots = Array.from({ length: protocol.ballots }, (_, index) => index + 1);
  const partsOf = (one: Ballot): string =>
    (names.ballot(one).match(/[\p{L}\d]+/gu) ?? []).join('.');
  const fits = (labels: string[]): boolean =>
    new Set(labels).size === labels.length &&
    labels.every(({ length }) => length > 0 && length <= MAX_BALLOT_LENGTH);
  const labels = [ballots.map((one) => ballotLabel(one, names)), ballots.map(partsOf)].find(fits);
  return labels?.[ballot - 1] ?? `#${ballot}`;
}

export const drawnVote = (vote: Vote, naming: Naming): DrawnVote => ({
  label: valueLabel(vote, naming.names),
  colour: valueColour(vote, naming.names),
  ballot: drawnBallot(vote.ballot, naming),
});

/** Keeps the part of a long name in which it first differs from its peers, or else numbers it. */
export function drawnName(name: string, peers: readonly string[], length: number): string {
  if (name.length <= length) return name;
  const kept = length - 1;
  const isTelling = (start: number): boolean =>
    new Set(peers.map((peer) => peer.slice(start, start + kept))).size === peers.length;
  const start = Array.from(name, (_, index) => index).find(isTelling);
  if (start === undefined) return `#${peers.indexOf(name) + 1}`;
  const part = name.slice(start, start + kept);
  return start === 0 ? `${part}…` : `…${part}`;
}
