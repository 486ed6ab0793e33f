/** Places the picture's nodes in rows, and each message on a free part of its wire. Lengths are in em. */

import { LABEL_SHARE, REMARK_SHARE } from '../diagram/dimensions.js';
import type { Envelope } from './envelopes.js';
import type { Picture } from './picture.js';

export interface Field {
  readonly width: number;
  readonly height: number;
  /** The side of the smallest target that a finger can hit. */
  readonly target: number;
}

/** A rectangle, by its centre. */
export interface Box {
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
}

export interface Spot extends Box {
  readonly isDot: boolean;
}

export interface Layout {
  /** True if a leader's caption has no room for words. */
  readonly isCompact: boolean;
  readonly disc: number;
  readonly nodes: ReadonlyMap<string, Box>;
  readonly spots: ReadonlyMap<Envelope, Spot>;
}

const COLUMNS_SHARE = 1 - LABEL_SHARE - REMARK_SHARE;
const [MAX_DISC, NAME_HEIGHT, BADGE_OVERHANG] = [4.2, 1.5, 0.5];
const [CLIENT_HEIGHT, COMPACT_CLIENT_HEIGHT, CLIENT_WIRE] = [2.8, 4, 3.2];
const CLIENT_WIDTH = 16;
const [CAPTION_WIDTH, COMPACT_CAPTION_WIDTH, COMPACT_CAPTION_HEIGHT] = [9, 3.8, 4];
const [CHARACTER_WIDTH, PILL_PADDING] = [0.55, 2.6];

/** How far along its wire a message likes to be. */
const PLACES = { waiting: 0.74, sent: 0.45, replied: 0.72 };
const FRACTIONS = Array.from({ length: 41 }, (_, index) => 0.1 + index / 50);

function overlapOf(a: Box, b: Box): number {
  const across = (a.width + b.width) / 2 - Math.abs(a.x - b.x);
  const down = (a.height + b.height) / 2 - Math.abs(a.y - b.y);
  return Math.max(0, across) * Math.max(0, down);
}

const leaderSpacingOf = ({ leaders }: Picture): number => Math.min(0.3, 0.92 / leaders.length);

function placeNodes(picture: Picture, { width, height }: Field, disc: number): Map<string, Box> {
  const { clients, leaders, acceptors } = picture;
  const nodes = new Map<string, Box>();
  const addRow = (row: readonly { id: string }[], y: number, spacing: number): void =>
    row.forEach(({ id }, index) => {
      const share = LABEL_SHARE + COLUMNS_SHARE / 2 + (index - (row.length - 1) / 2) * spacing;
      nodes.set(id, { x: share * width, y, width: disc, height: disc });
    });
  const leaderSpacing = leaderSpacingOf(picture);
  const clientHeight = leaderSpacing * width < CLIENT_WIDTH ? COMPACT_CLIENT_HEIGHT : CLIENT_HEIGHT;
  const top = clients.length > 0 ? clientHeight + CLIENT_WIRE : BADGE_OVERHANG;
  addRow(leaders, top + disc / 2, leaderSpacing);
  addRow(acceptors, height - NAME_HEIGHT - disc / 2, COLUMNS_SHARE / acceptors.length);
  for (const client of clients) {
    const columns = client.leaders.flatMap((id) => nodes.get(id)?.x ?? []);
    const x = columns.reduce((sum, column) => sum + column) / columns.length;
    const clientWidth = Math.min(2 * x, leaderSpacing * width * client.leaders.length) - 0.3;
    nodes.set(client.id, { x, y: clientHeight / 2, width: clientWidth, height: clientHeight });
  }
  return nodes;
}

/** Lists the places on and beside a wire, the best first. */
function candidatesFor(
  envelope: Envelope,
  from: Box,
  to: Box,
  field: Field,
  isDot: boolean,
): Spot[] {
  const { status, delivery, isNew, text } = envelope;
  const ofRequest = isNew ? PLACES.sent : PLACES.waiting;
  const ofReply = status === 'delivered' ? PLACES.replied : 0.5;
  const best = delivery === undefined ? ofReply : ofRequest;
  const width = isDot ? field.target : text.length * CHARACTER_WIDTH + PILL_PADDING;
  const fractions = [...FRACTIONS].sort((a, b) => Math.abs(a - best) - Math.abs(b - best));
  return [0, -0.5, 0.5, -1, 1].flatMap((sideways) =>
    fractions.map((fraction) => {
      const x = from.x + fraction * (to.x - from.x) + sideways * field.target;
      return {
        x: Math.max(width / 2, Math.min(field.width - width / 2, x)),
        y: from.y + fraction * (to.y - from.y),
        width,
        height: field.target,
        isDot,
      };
    }),
  );
}

/** Leaves out the oldest dots if there is no room for all. They stay in the acceptors' menus. */
function placeEnvelopes(
  envelopes: readonly Envelope[],
  nodes: ReadonlyMap<string, Box>,
  obstacles: readonly Box[],
  field: Field,
): Map<Envelope, Spot> {
  const spots = new Map<Envelope, Spot>();
  const taken = [...obstacles];
  const crowdingAt = (spot: Box): number =>
    taken.reduce((sum, box) => sum + overlapOf(spot, box), 0);
  const isFree = (spot: Box): boolean => crowdingAt(spot) === 0;
  // Of a broadcast, one request must keep its label. The others do if there is room on their wires.
  const isSpare = (envelope: Envelope): boolean =>
    envelopes.find(({ isCurrent, text }) => isCurrent && text === envelope.text) !== envelope;
  const rankOf = (envelope: Envelope): number =>
    !envelope.isCurrent ? 1 : isSpare(envelope) ? 2 : 0;
  for (const envelope of [...envelopes].sort((a, b) => rankOf(a) - rankOf(b))) {
    const [from, to] = [nodes.get(envelope.from)!, nodes.get(envelope.to)!];
    const pills = envelope.isCurrent ? candidatesFor(envelope, from, to, field, false) : [];
    const dots = candidatesFor(envelope, from, to, field, true);
    const candidates = isSpare(envelope) ? [...pills.slice(0, FRACTIONS.length), ...dots] : pills;
    const spot =
      candidates.find(isFree) ??
      candidates.reduce((best, other) => (crowdingAt(other) < crowdingAt(best) ? other : best));
    const oldest = envelopes.find(({ isCurrent }) => !isCurrent);
    if (spot.isDot && !isFree(spot) && oldest !== undefined)
      return placeEnvelopes(
        envelopes.filter((other) => other !== oldest),
        nodes,
        obstacles,
        field,
      );
    if (envelope.status === 'arriving') spots.set(envelope, { ...spot, x: to.x, y: to.y });
    else {
      spots.set(envelope, spot);
      taken.push(spot);
    }
  }
  return spots;
}

export function layOut(picture: Picture, field: Field): Layout {
  const { leaders, acceptors, envelopes } = picture;
  const column = (field.width * COLUMNS_SHARE) / acceptors.length;
  const disc = Math.min(MAX_DISC, 0.8 * column, field.height / 4.6, field.width / 10);
  const nodes = placeNodes(picture, field, disc);
  const isCompact = field.width * leaderSpacingOf(picture) < disc + CAPTION_WIDTH;
  const caption = isCompact ? COMPACT_CAPTION_WIDTH : CAPTION_WIDTH;
  const taken = [...nodes].map(([id, box]): Box => {
    if (picture.clients.some((client) => client.id === id)) return box;
    const isLeader = leaders.some((leader) => leader.id === id);
    const right = isLeader ? caption : BADGE_OVERHANG;
    const below = isLeader && isCompact ? Math.max(0, COMPACT_CAPTION_HEIGHT - disc) : 0;
    return {
      x: box.x + right / 2,
      y: box.y + (below - BADGE_OVERHANG) / 2,
      width: box.width + right,
      height: box.height + BADGE_OVERHANG + below,
    };
  });
  return { isCompact, disc, nodes, spots: placeEnvelopes(envelopes, nodes, taken, field) };
}
