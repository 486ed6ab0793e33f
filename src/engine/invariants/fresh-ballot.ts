/**
 * FreshBallotDecides on the tables: the highest ballot is run alone with each live set of acceptors. What comes of it
 * depends on little of a row, so few questions are asked; `invariants.test.ts` holds them against the definition.
 */
import { liveSets } from '../../../model/properties/possibility.js';
import { includesQuorum, membersOf } from '../../../model/quorum.js';
import { slotsOf } from '../../../model/slots.js';
import type { Inputs } from '../space/inputs.js';
import { slotMask } from '../space/inputs.js';
import type { Space } from '../space/space.js';
import { valuesChosen } from './masks.js';

/** Nothing was sent in the highest ballot. */
export const isFresh = ({ ballots, values }: Inputs, sent: number): boolean =>
  (sent & ((1 << (ballots - 1)) | (((1 << values) - 1) << (ballots + (ballots - 1) * values)))) ===
  0;

/** True if the ballot is used, or chooses a value with every live set. */
export function freshBallotDecides(space: Space): (sent: number, rows: Int32Array) => boolean {
  const { protocol, inputs, tables, leader } = space;
  const { ballots, values } = inputs;
  const slots = slotsOf(inputs).map((slot) => slotMask(inputs, slot));
  const prepare = 1 << (ballots - 1);
  const live = liveSets(protocol).map((set) => Int32Array.from(membersOf(set)));
  const act = inputs.actions.findIndex((action) => action.kind === 'act');
  const width = inputs.actions.length;
  const step = (a: number, row: number, input: number): number => {
    const { next } = tables[a]!;
    return act < 0
      ? next[row * width + input]!
      : next[next[next[row * width + act]! * width + input]! * width + act]!;
  };
  const opened = new Int32Array(tables.length);
  /** Whether the acceptor in this row votes for the value in this ballot. */
  const votes = (a: number, row: number, value: number): number => {
    const bit = (ballots - 1) * values + value;
    return (tables[a]!.votes[step(a, row, ballots + bit)]! >>> bit) & 1;
  };
  /** Values that were chosen before, where that is enough: in a log acceptors may have trimmed them. */
  const known = protocol.slots === undefined ? () => 0 : valuesChosen(space);
  const decides = (rows: Int32Array, alive: Int32Array): boolean => {
    opened.set(rows);
    for (const a of alive) opened[a] = step(a, rows[a]!, ballots - 1);
    const allowed = leader.allowed(ballots, prepare, opened);
    let chosen = known(rows);
    for (let value = 0; value < values; value++) {
      if (!((allowed >> value) & 1)) continue;
      let voters = 0;
      for (const a of alive) voters |= votes(a, opened[a]!, value) << a;
      if (includesQuorum(protocol.quorums.phase2, voters)) chosen |= 1 << value;
    }
    return slots.every((slot) => (chosen & slot) !== 0);
  };
  /** All that matters of a row: what its leader hears from it, now and after the prepare, and what it votes for then. */
  const kinds = new Map<string, number>();
  const kindOf = tables.map(({ rows }) => new Int32Array(rows.length).fill(-1));
  const kindFor = (a: number, row: number): number => {
    const after = step(a, row, ballots - 1);
    const text = [
      leader.heard(ballots, a, row),
      leader.heard(ballots, a, after),
      protocol.slots === undefined ? 0 : tables[a]!.votes[row]!,
      ...Array.from({ length: values }, (_, value) => votes(a, after, value)),
    ].join();
    if (!kinds.has(text)) kinds.set(text, kinds.size);
    return kinds.get(text)!;
  };
  /** More kinds than this, one for each acceptor, would not make a number that is exact. */
  const most = Math.floor(2 ** (52 / tables.length));
  const answers = new Map<number, boolean>();
  const isAnswered = (rows: Int32Array): boolean => live.every((alive) => decides(rows, alive));
  return (sent, rows) => {
    if (!isFresh(inputs, sent)) return true;
    let key = 0;
    for (let a = 0; a < rows.length; a++) {
      let kind = kindOf[a]![rows[a]!]!;
      if (kind < 0) kind = kindOf[a]![rows[a]!] = kindFor(a, rows[a]!);
      if (kind >= most) return isAnswered(rows);
      key = key * most + kind;
    }
    let answer = answers.get(key);
    if (answer === undefined) answers.set(key, (answer = isAnswered(rows)));
    return answer;
  };
}
