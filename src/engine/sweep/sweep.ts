/**
 * Exploration without a search: sheet by sheet (see sheet.ts), each in one pass from its lowest state to its highest.
 * A step of an acceptor leads to a higher state of the same sheet, a message of a leader to a later sheet; so when the pass
 * comes to a state it is known whether it can be reached, and nothing waits anywhere. The breadth-first search is the
 * twin: `sweep.test.ts` wants the same states, steps, levels and findings from both.
 */
import { ONE, setBits } from './bits.js';
import { firstEntry } from '../space/blocks.js';
import { bitsIn } from '../space/inputs.js';
import { unpack } from '../space/layout.js';
import type { Front } from './stripes.js';
import { Lifts } from '../space/lifts.js';
import type { LevelTally, PassMeans } from './pass-tables.js';
import { Pass } from './pass.js';
import { MAX_DEGREE } from '../bfs/part.js';
import type { Explored, Finding, Glimpse, Progress, SearchGoal } from '../bfs/search.js';
import { added } from '../bfs/search.js';
import type { Sheet } from './sheet.js';
import { messagesOf } from './sheet.js';
import type { Sheets } from './sheets.js';
import type { Space } from '../space/space.js';
import { Watch, isAfter } from '../invariants/watch.js';

/** How those who sweep together share the work: every sheet is taken once, or in stripes, and a layer begins when the one before it is done. */
export interface Team {
  /** The next sheet of the layer that nobody has taken, or that has stripes left. */
  readonly take: (layer: number) => Sheet | null;
  /** How the sheet is shared out; null if it is taken whole. */
  readonly frontOf: (layer: number, sheet: Sheet) => Front | null;
  /** Tells that a sheet of the layer that was taken is done, or a stripe. */
  readonly finish: (layer: number) => void;
  /** Whether all of the layer is done; waits a while for that. */
  readonly isDone: (layer: number) => boolean;
  /** What all of them together have met so far, if this one has met so many states, and they take so much memory. */
  readonly total: (states: number, bytes: number) => Met;
  /** The shortest run that ends the exploration, as far as anybody knows; this one knows of one of this length, or of none: Infinity. */
  readonly bound: (length: number) => number;
  /** Whether the sheet has a state; if not, it is taken whole. */
  readonly isReached: (sheet: Sheet) => boolean;
  /** Marks a state of a later layer as reached. */
  readonly reach: PassMeans['reach'];
}

export type Met = Pick<Progress, 'states' | 'bytes'>;

function alone({ layers }: Sheets): Team {
  const sheets = layers.map((layer) => layer.values());
  return {
    take: (layer) => sheets[layer]!.next().value ?? null,
    frontOf: () => null,
    finish: () => undefined,
    isDone: () => true,
    total: (states, bytes) => ({ states, bytes }),
    bound: (length) => length,
    isReached: ({ bits }) => bits !== null,
    reach,
  };
}

/** What one of the team has counted and found. */
export interface SweepPart extends LevelTally {
  readonly found: ReadonlyMap<number, { readonly length: number; readonly key: Uint32Array }>;
  readonly bytes: number;
  /** States. */
  readonly met: number;
}

/** How long a pass takes, more or less: the larger the sheet, the fewer of its states are reached. */
const workOf = ({ size }: Sheet): number => Math.sqrt(size);

/** The work that comes before each sheet, and all of it. */
function planned({ layers }: Sheets): {
  readonly before: ReadonlyMap<Sheet, number>;
  readonly work: number;
} {
  const before = new Map<Sheet, number>();
  let work = 0;
  for (const sheet of layers.flat()) {
    before.set(sheet, work);
    work += workOf(sheet);
  }
  return { before, work };
}

/** Marks states as reached; a sheet gets its words when the first state of it is. */
function reach(sheet: Sheet, to: number, states: Uint32Array, words: number): void {
  sheet.bits ??= new Uint32Array(sheet.words);
  setBits(sheet.bits, to, states, words);
}

export class Sweep {
  private bytes = 0;
  private states = 0;
  private readonly watch: Watch;
  private readonly said: readonly Int32Array[];
  private readonly tally: LevelTally;
  private readonly startLength: number;

  constructor(
    private readonly space: Space,
    private readonly goal: SearchGoal,
    private readonly sheets: Sheets,
  ) {
    this.watch = new Watch(space, goal.properties);
    this.said = messagesOf(space);
    this.startLength = this.lengthOf(sheets.first, sheets.start);
    const levels = sheets.longest - this.startLength + 2;
    this.tally = {
      states: new Float64Array(levels),
      counts: new Float64Array(levels * this.width),
      degrees: new Float64Array(levels * (MAX_DEGREE + 1)),
    };
  }

  private get width(): number {
    return this.space.inputs.actions.length + 2;
  }

  /** Goes over the sheets that nobody else takes; yields how far it is, now and then. */
  *run(team: Team = alone(this.sheets)): Generator<Progress, SweepPart> {
    const { space, sheets, said, watch, tally } = this;
    const met = said.map(() => new Float64Array(tally.states.length * sheets.widest));
    const means = {
      space,
      sheets,
      said,
      met,
      watch,
      tally,
      reach: team.reach,
      lifts: new Lifts(space.blocks, space.inputs, space.canonical),
    };
    team.reach(sheets.first, this.indexOf(sheets.first, sheets.start), ONE, 1);
    const { before, work } = planned(sheets);
    for (const number of sheets.layers.keys()) {
      for (let sheet = team.take(number); sheet !== null; sheet = team.take(number)) {
        const front = team.frontOf(number, sheet);
        if (team.isReached(sheet)) {
          const pass = new Pass(means, sheet, this.startLength);
          const isBefore = before.get(sheet)!;
          const told = (): Progress => ({
            ...team.total(this.states, this.bytes + pass.bytes),
            done: (isBefore + pass.done * workOf(sheet)) / work,
          });
          for (const _ of front === null
            ? this.whole(pass, team)
            : this.striped(pass, team, front, number))
            yield told();
          pass.finish();
          this.bytes += pass.bytes;
        }
        if (front === null) team.finish(number);
      }
      const next = sheets.layers[number + 1]?.[0];
      while (!team.isDone(number))
        yield {
          ...team.total(this.states, this.bytes),
          done: next === undefined ? 1 : before.get(next)! / work,
        };
    }
    return this.part;
  }

  /** What it has counted and found so far. */
  get part(): SweepPart {
    const { watch, tally, bytes, states: met } = this;
    return {
      ...tally,
      found: new Map(
        [...watch.found].map(([index, key]) => [index, { length: watch.lengths[index]!, key }]),
      ),
      bytes,
      met,
    };
  }

  private *whole(pass: Pass, team: Team): Generator<undefined, void> {
    pass.enterAll();
    yield* this.through(pass, team);
  }

  /** Takes stripes of the sheet as long as there are any. */
  private *striped(
    pass: Pass,
    team: Team,
    front: Front,
    layer: number,
  ): Generator<undefined, void> {
    const before = pass.stripesBefore();
    for (let stripe = front.take(); stripe >= 0; stripe = front.take()) {
      const width = pass.widthOf(stripe);
      for (let row = 0; row < width;) {
        const open = Math.min(width, front.openTo(stripe, before[stripe]!, row));
        // Where threads take turns, this is the chance of the others to go too far.
        yield;
        if (open <= row) continue;
        pass.enter(stripe, row, open);
        yield* this.through(pass, team);
        row = open;
      }
      front.close(stripe);
      team.finish(layer);
    }
  }

  /** Goes over what was entered, and gives control back now and then. */
  private *through(pass: Pass, team: Team): Generator<undefined, void> {
    for (;;) {
      this.states += pass.goOn(team.bound(this.stopAt));
      if (pass.isThrough) return;
      yield;
    }
  }

  /** What was found when it was interrupted: every run is one, but there may be shorter ones. */
  glimpse(parts: readonly SweepPart[]): Glimpse {
    const findings = [...shortest(parts)].map(([index, { length, key }]): Finding => ({
      property: this.goal.properties[index]!.name,
      length,
      key,
    }));
    return {
      findings,
      met: parts.reduce((sum, { met }) => sum + met, 0),
      among: (keys, level) => this.among(keys, level),
    };
  }

  /** What came of it all: if consensus is broken, what a search that ends there would have seen. */
  sum(parts: readonly SweepPart[]): Explored {
    const found = shortest(parts);
    const { properties, stopAt } = this.goal;
    const last = Math.min(
      ...[...found].map(([index, { length }]) =>
        stopAt?.(properties[index]!.name) ? length : Infinity,
      ),
    );
    const all = addUp(parts);
    // Every level up to the last has a state.
    const levels = [...all.states.subarray(0, Math.min(all.states.length, last + 1))].filter(
      (states) => states > 0,
    );
    const findings = [...found]
      .filter(([, { length }]) => length <= last)
      .sort(
        ([one, { length }], [other, { length: otherLength }]) =>
          length - otherLength || one - other,
      )
      .map(([index, { length, key }]): Finding => ({
        property: properties[index]!.name,
        length,
        key,
      }));
    const complete = last === Infinity;
    const upTo = (numbers: Float64Array, width: number): Float64Array =>
      perColumn(numbers.subarray(0, Math.min(numbers.length, last * width)), width);
    return {
      result: {
        distinct: levels.reduce((sum, states) => sum + states, 0),
        levels,
        findings,
        complete,
        limit: null,
        exploredLength: levels.length - 1,
        frontier: complete ? 0 : levels.at(-1)!,
        bytes: parts.reduce((sum, { bytes }) => sum + bytes, 0),
      },
      tallies: [
        { counts: upTo(all.counts, this.width), degrees: upTo(all.degrees, MAX_DEGREE + 1) },
      ],
      among: (keys, level) => this.among(keys, level),
    };
  }

  /** The shortest run that ends the exploration, as far as is known here. */
  private get stopAt(): number {
    const { properties, stopAt } = this.goal;
    return properties.reduce(
      (least, { name }, index) =>
        stopAt?.(name) ? Math.min(least, this.watch.lengths[index]!) : least,
      Infinity,
    );
  }

  /** The number of the state with these rows, by acceptor. */
  private indexOf({ terms, widest }: Sheet, rows: Int32Array): number {
    const sorted = rows.slice();
    this.space.canonical.sort(sorted);
    return Array.from(
      this.sheets.seats.acceptor,
      (acceptor, seat) => terms[seat * widest + sorted[acceptor]!]!,
    ).reduce((sum, term) => sum + term, 0);
  }

  /** Messages sent and said in the state with these rows, by acceptor. */
  private lengthOf({ sent, block, places }: Sheet, rows: Int32Array): number {
    const { blocks } = this.space;
    return rows.reduce((sum, row, acceptor) => {
      const kind = blocks.kindOf[acceptor]!;
      return (
        sum +
        this.said[kind]![blocks.row[firstEntry(blocks, acceptor, block) + places[kind]![row]!]!]!
      );
    }, bitsIn(sent));
  }

  private among(keys: readonly Uint32Array[], level: number): Uint32Array[] {
    const { blocks, layout } = this.space;
    const places = new Int32Array(blocks.kindOf.length);
    return keys.filter((key) => {
      const sheet = this.sheets.bySent.get(unpack(layout, key, 0, places));
      if (sheet === undefined) return false;
      const rows = places.map(
        (place, acceptor) => sheet.numbers[blocks.kindOf[acceptor]!]![place]!,
      );
      return (
        !rows.includes(-1) &&
        sheet.has(this.indexOf(sheet, rows)) &&
        this.lengthOf(sheet, rows) - this.startLength === level
      );
    });
  }
}

/** For each property the finding with the shortest runs; of several the largest state. */
function shortest(parts: readonly SweepPart[]): SweepPart['found'] {
  const best = new Map<number, { readonly length: number; readonly key: Uint32Array }>();
  for (const [index, finding] of parts.flatMap(({ found }) => [...found])) {
    const known = best.get(index);
    if (
      known === undefined ||
      finding.length < known.length ||
      (finding.length === known.length && isAfter(finding.key, 0, known.key))
    )
      best.set(index, finding);
  }
  return best;
}

function addUp(parts: readonly LevelTally[]): LevelTally {
  const all = (of: (tally: LevelTally) => Float64Array): Float64Array => added(parts.map(of));
  return {
    states: all(({ states }) => states),
    counts: all(({ counts }) => counts),
    degrees: all(({ degrees }) => degrees),
  };
}

function perColumn(numbers: Float64Array, width: number): Float64Array {
  const sums = new Float64Array(width);
  numbers.forEach((number, at) => (sums[at % width]! += number));
  return sums;
}
