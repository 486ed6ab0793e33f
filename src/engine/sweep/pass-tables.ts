/** What a pass over a sheet looks up: what the rows of its acceptors do, and where messages of leaders lead. */
import { firstEntry } from '../space/blocks.js';
import { lowestBit } from '../space/inputs.js';
import type { Lifts } from '../space/lifts.js';
import type { Sheet } from './sheet.js';
import type { Sheets } from './sheets.js';
import { leapsFrom } from './sheets.js';
import type { Space } from '../space/space.js';
import type { Watch } from '../invariants/watch.js';

/** Of the whole sweep. */
export interface PassSources {
  readonly space: Space;
  readonly sheets: Sheets;
  readonly lifts: Lifts;
  /** For each kind of acceptor: row of the table -> messages said. */
  readonly said: readonly Int32Array[];
  /** For each kind of acceptor room for what its rows are met (see RowFacts). */
  readonly met: readonly Float64Array[];
}

/** What is counted, for each length of runs. */
export interface LevelTally {
  readonly states: Float64Array;
  /** By input, then prepare and accept. */
  readonly counts: Float64Array;
  readonly degrees: Float64Array;
}

/** What a sweep gives to its passes. */
export interface PassMeans extends PassSources {
  readonly watch: Watch;
  readonly tally: LevelTally;
  /** Marks states of a sheet as reached: those from number `to` on that are set in the first `words` words of `states`. */
  readonly reach: (sheet: Sheet, to: number, states: Uint32Array, words: number) => void;
}

/** Where a message of a leader leads. */
export interface Leap {
  readonly sheet: Sheet;
  /** For each seat: row here -> row there. */
  readonly rows: readonly Int32Array[];
  /** For each seat and row the term there, seat by seat, -1 where a row leads nowhere; null if rows may come out of order. */
  readonly terms: Int32Array | null;
}

export interface Proposals {
  readonly ballot: number;
  /** By value; null where it was proposed. */
  readonly ways: readonly (Leap | null)[];
}

/** For each row of a kind of acceptor. */
export interface RowFacts {
  readonly entry: Int32Array;
  readonly said: Int32Array;
  /** As in the blocks. */
  readonly votes: Int32Array;
  readonly settled: Int32Array;
  /** Inputs that break a step invariant. */
  readonly broken: Int32Array;
  /** Where its steps begin; they end where those of the next row begin. */
  readonly from: Int32Array;
  /** For each step the row after it. */
  readonly to: Int32Array;
  /** For each step its input. */
  readonly input: Int32Array;
  /** To be counted: for each length of runs and row how often an acceptor in it was met. Zeros before and after: the sheets use the same memory, one after the other. */
  readonly met: Float64Array;
}

/** For each kind of acceptor what its rows do; `lengths`: how many lengths of runs there are. */
export const factsOf = (sources: PassSources, sheet: Sheet, lengths: number): RowFacts[] =>
  sheet.places.map((_, kind) => factsOfKind(sources, sheet, kind, lengths));

function factsOfKind(
  { space, said, met }: PassSources,
  { places, numbers, sent, block }: Sheet,
  kind: number,
  lengths: number,
): RowFacts {
  const { blocks, inputs } = space;
  const available = sent | inputs.spontaneous;
  const width = inputs.actions.length;
  const first = firstEntry(blocks, blocks.kindOf.indexOf(kind), block);
  const entry = places[kind]!.map((place) => first + place);
  const [from, to, input] = [new Int32Array(entry.length + 1), [] as number[], [] as number[]];
  for (const [row, at] of entry.entries()) {
    from[row] = input.length;
    for (let open = blocks.changes[at]! & available; open !== 0; open &= open - 1) {
      input.push(lowestBit(open));
      to.push(numbers[kind]![blocks.next[at * width + lowestBit(open)]!]!);
    }
  }
  from[entry.length] = input.length;
  return {
    entry,
    said: entry.map((at) => said[kind]![blocks.row[at]!]!),
    votes: entry.map((at) => blocks.votes[at]!),
    settled: entry.map((at) => blocks.settled[at]!),
    broken: entry.map((at) => blocks.broken[at]! & available),
    from,
    to: Int32Array.from(to),
    input: Int32Array.from(input),
    met: met[kind]!.subarray(0, lengths * entry.length),
  };
}

/** Where messages of leaders lead from this sheet. */
export function waysFrom(
  { space, lifts, sheets }: PassSources,
  from: Sheet,
): { readonly prepares: Leap[]; readonly proposals: Proposals[] } {
  const { ballots, values } = space.inputs;
  const leaps = leapsFrom(space, lifts, from.sent)!;
  const ways = leaps.map(({ sent, places }): Leap => {
    const sheet = sheets.bySent.get(sent)!;
    const rows = Array.from(sheets.seats.acceptor, (acceptor, seat) => {
      const kind = sheets.seats.kind[seat]!;
      return from.places[kind]!.map(
        (place) => sheet.numbers[kind]![places === null ? place : places[acceptor]![place]!] ?? -1,
      );
    });
    return { sheet, rows, terms: rows.every(isInOrder) ? termsOf(from, sheet, rows) : null };
  });
  const wayOf = (proposal: number): Leap | null =>
    ways[leaps.findIndex(({ bit }) => bit === ballots + proposal)] ?? null;
  const proposals = Array.from({ length: ballots }, (_, index) => ({
    ballot: index + 1,
    ways: Array.from({ length: values }, (_, value) => wayOf(index * values + value)),
  }));
  return {
    prepares: ways.filter((_, way) => leaps[way]!.bit < ballots),
    proposals: proposals.filter((each) => each.ways.some((way) => way !== null)),
  };
}

function termsOf(
  { widest: here }: Sheet,
  { terms, widest }: Sheet,
  rows: readonly Int32Array[],
): Int32Array {
  const result = new Int32Array(rows.length * here);
  for (const [seat, map] of rows.entries())
    map.forEach(
      (there, row) => (result[seat * here + row] = there < 0 ? -1 : terms[seat * widest + there]!),
    );
  return result;
}

/** No row comes before one that was before it; those that lead nowhere do not count. */
const isInOrder = (rows: Int32Array): boolean =>
  rows.filter((row) => row >= 0).every((row, at, others) => at === 0 || row > others[at - 1]!);
