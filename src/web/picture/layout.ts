/** Places the picture's nodes in rows, and each message on a free part of its wire. Lengths are in em. */

import { LABEL_SHARE, REMARK_SHARE } from '../diagram/dimensions.js';
import type { Envelope } from './envelopes.js';
import type { KeyEntry } from './key.js';
import type { LeaderFigure, Picture } from './picture.js';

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
  /** The width that each acceptor has. */
  readonly column: number;
  readonly captionWidth: number;
  /** In the order of the leaders. */
  readonly captions: readonly Box[];
  readonly key: Box;
  readonly nodes: ReadonlyMap<string, Box>;
  readonly spots: ReadonlyMap<Envelope, Spot>;
}

const COLUMNS_SHARE = 1 - LABEL_SHARE - REMARK_SHARE;
const [MAX_DISC, NAME_HEIGHT, BADGE_OVERHANG] = [4.2, 1.5, 0.5];
const [CLIENT_HEIGHT, COMPACT_CLIENT_HEIGHT, CLIENT_WIRE] = [2.8, 4, 3.2];
const CLIENT_WIDTH = 16;
const [CAPTION_GAP, WORDY_CAPTION_WIDTH, MAX_CAPTION_WIDTH, CAPTION_LINE] = [0.9, 5, 13, 1.2];
/** What a leader and its caption like to have of the width, and the wires of the height. */
const [LEADER_WIDTH, WIRE_HEIGHT] = [16, 10];
const [BARRIER_HEIGHT, KEY_WIDTH, KEY_LINE] = [1.5, 9, 1.15];
const [CHARACTER_WIDTH, PILL_PADDING] = [0.55, 2.6];

/** How far along its wire a message likes to be. */
const PLACES = { waiting: 0.74, sent: 0.45, replied: 0.72 };
const FRACTIONS = Array.from({ length: 41 }, (_, index) => 0.1 + index / 50);

function overlapOf(a: Box, b: Box): number {
  const across = (a.width + b.width) / 2 - Math.abs(a.x - b.x);
  const down = (a.height + b.height) / 2 - Math.abs(a.y - b.y);
  return Math.max(0, across) * Math.max(0, down);
}

const leaderSpacingOf = ({ leaders }: Picture, width: number): number =>
  Math.min(Math.max(0.3, LEADER_WIDTH / width), 0.92 / Math.max(2, leaders.length));

/** Leaders stand lower if there is room, so that their captions stay clear of the wires. */
function captionRiseOf({ clients, acceptors }: Picture, { height }: Field, disc: number): number {
  if (clients.length > 0) return BADGE_OVERHANG;
  const usualHeight = (Math.floor(acceptors.length / 2) + 4) * CAPTION_LINE;
  const room = height - NAME_HEIGHT - 2 * disc - WIRE_HEIGHT;
  return Math.max(BADGE_OVERHANG, Math.min(room, usualHeight - disc));
}

/** Estimates the size of a caption whose lines wrap at `maxWidth`. */
function captionSizeOf(
  { promises, proposal, progress, health }: LeaderFigure,
  maxWidth: number,
  isCompact: boolean,
): Pick<Box, 'width' | 'height'> {
  if (health !== 'up') return { width: 'crashed'.length * CHARACTER_WIDTH, height: CAPTION_LINE };
  if (progress === undefined) return { width: 0, height: 0 };
  const pips = progress.received + progress.missing + progress.rejections;
  const count = 1.05 * pips + (isCompact ? 0 : (progress.replies.length + 1) * CHARACTER_WIDTH);
  const rows = promises.map(({ name, reports, note }) => {
    const texts = [name, note, ...reports.map(({ label, ballot }) => ` ${label} in ${ballot}`)];
    return 0.85 * CHARACTER_WIDTH * texts.join(' ').length + 0.6;
  });
  const proposed = (proposal?.label.length ?? 0) * CHARACTER_WIDTH;
  const others = isCompact
    ? [count + proposed + 0.5]
    : proposal
      ? [5, 5.3 + proposed, count]
      : [count];
  const widths = [...rows, ...others];
  const lines = widths.reduce((sum, width) => sum + Math.ceil(width / maxWidth), 0);
  return { width: Math.min(maxWidth, Math.max(...widths)), height: lines * CAPTION_LINE };
}

function placeNodes(picture: Picture, field: Field, disc: number): Map<string, Box> {
  const { clients, leaders, acceptors } = picture;
  const { width, height } = field;
  const nodes = new Map<string, Box>();
  const addRow = (row: readonly { id: string }[], y: number, spacing: number): void =>
    row.forEach(({ id }, index) => {
      const share = LABEL_SHARE + COLUMNS_SHARE / 2 + (index - (row.length - 1) / 2) * spacing;
      nodes.set(id, { x: share * width, y, width: disc, height: disc });
    });
  const leaderSpacing = leaderSpacingOf(picture, width);
  const clientHeight = leaderSpacing * width < CLIENT_WIDTH ? COMPACT_CLIENT_HEIGHT : CLIENT_HEIGHT;
  const top = clients.length > 0 ? clientHeight + CLIENT_WIRE : captionRiseOf(picture, field, disc);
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
  const { status, delivery, isNew, text, shortText = '' } = envelope;
  const ofRequest = isNew ? PLACES.sent : PLACES.waiting;
  const ofReply = status === 'delivered' ? PLACES.replied : 0.5;
  const best = delivery === undefined ? ofReply : ofRequest;
  const dotWidth = Math.max(field.target, 0.75 * shortText.length * CHARACTER_WIDTH + 0.7);
  const width = isDot ? dotWidth : text.length * CHARACTER_WIDTH + PILL_PADDING;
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
  // Beside a request that a question names, they do not.
  const hasNamed = envelopes.some(({ isNamed }) => isNamed);
  const isSpare = (envelope: Envelope): boolean =>
    !envelope.isNamed &&
    envelopes.find(({ isCurrent, text }) => isCurrent && text === envelope.text) !== envelope;
  const rankOf = (envelope: Envelope): number =>
    envelope.isNamed ? -1 : !envelope.isCurrent ? 1 : isSpare(envelope) ? 2 : 0;
  for (const envelope of [...envelopes].sort((a, b) => rankOf(a) - rankOf(b))) {
    const [from, to] = [nodes.get(envelope.from)!, nodes.get(envelope.to)!];
    const mayHaveLabel = !isSpare(envelope) || (envelope.isCurrent && !hasNamed);
    const pills = mayHaveLabel ? candidatesFor(envelope, from, to, field, false) : [];
    const dots = candidatesFor(envelope, from, to, field, true);
    const candidates = isSpare(envelope) ? [...pills.slice(0, FRACTIONS.length), ...dots] : pills;
    const spot =
      candidates.find(isFree) ??
      candidates.reduce((best, other) => (crowdingAt(other) < crowdingAt(best) ? other : best));
    const oldest = envelopes.find(({ isCurrent, isNamed }) => !isCurrent && !isNamed);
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

export function layOut(picture: Picture, field: Field, entries: readonly KeyEntry[] = []): Layout {
  const { leaders, acceptors, envelopes } = picture;
  const column = (field.width * COLUMNS_SHARE) / acceptors.length;
  const disc = Math.min(MAX_DISC, 0.8 * column, field.height / 4.6, field.width / 10);
  const nodes = placeNodes(picture, field, disc);
  const lastX = Math.max(0, ...leaders.map(({ id }) => nodes.get(id)!.x));
  const betweenLeaders =
    leaders.length > 1 ? field.width * leaderSpacingOf(picture, field.width) : Infinity;
  const room = Math.min(betweenLeaders - 0.3, field.width - lastX + disc / 2) - disc - CAPTION_GAP;
  const captionWidth = Math.min(MAX_CAPTION_WIDTH, room);
  const rise = captionRiseOf(picture, field, disc);
  const isCompact = room < WORDY_CAPTION_WIDTH + acceptors.length;
  const captions = leaders.map((leader): Box => {
    const { x, y } = nodes.get(leader.id)!;
    const { width, height } = captionSizeOf(leader, captionWidth, isCompact);
    const top = y - disc / 2 - Math.min(rise, (height - disc) / (height > disc ? 1 : 2));
    return { x: x + disc / 2 + CAPTION_GAP + width / 2, y: top + height / 2, width, height };
  });
  const figures = [...leaders, ...acceptors].flatMap((figure): Box[] => {
    const { x, y } = nodes.get(figure.id)!;
    const side = disc + BADGE_OVERHANG;
    const inwards = ('votes' in figure ? -1 : 1) * (disc / 2 + BADGE_OVERHANG + BARRIER_HEIGHT / 2);
    return [
      { x: x + BADGE_OVERHANG / 2, y: y - BADGE_OVERHANG / 2, width: side, height: side },
      ...(figure.isCut ? [{ x, y: y + inwards, width: side, height: BARRIER_HEIGHT }] : []),
    ];
  });
  const [width, height] = [
    Math.min(KEY_WIDTH, REMARK_SHARE * field.width - BADGE_OVERHANG),
    entries.length * KEY_LINE,
  ];
  const key = { x: field.width - width / 2, y: field.height - height / 2, width, height };
  const taken = [...picture.clients.map(({ id }) => nodes.get(id)!), ...figures, ...captions, key];
  const spots = placeEnvelopes(envelopes, nodes, taken, field);
  return { isCompact, disc, column, captionWidth, captions, key, nodes, spots };
}
