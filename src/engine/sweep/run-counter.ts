/** Counts the states of the lines of a sheet by the length of runs, and the steps out of them. */
import { numbersIn } from './bits.js';
import { lowestBit } from '../space/inputs.js';
import type { Line } from './line.js';
import type { Offer, Offers } from './offers.js';
import type { PassMeans, RowFacts } from './pass-tables.js';
import { MAX_DEGREE } from '../bfs/part.js';
import type { Shape } from './line-shapes.js';

const degreeAt = (length: number, degree: number): number =>
  length * (MAX_DEGREE + 1) + Math.min(degree, MAX_DEGREE);

export class Counter {
  /** Of a level: one for each input, then prepares and proposals. */
  private readonly columns: number;

  /** `sent`: messages of leaders, but for those in the first state. */
  constructor(
    private readonly means: PassMeans,
    private readonly facts: readonly RowFacts[],
    private readonly offers: Offers | null,
    private readonly prepares: number,
    private readonly sent: number,
  ) {
    this.columns = means.space.inputs.actions.length + 2;
  }

  /** Counts what does not follow from the shape alone: the steps of the other seats, proposals, and all steps out of each state. */
  count(line: Line, shape: Shape, offer: Offer | null): void {
    const {
      facts,
      means: {
        tally: { degrees },
      },
    } = this;
    const { lines, said, states, steps } = shape;
    const others = this.sent + line.said;
    const taken = this.prepares + line.steps;
    lines[line.said]!++;
    for (let seat = 1; seat < facts.length; seat++) {
      const { met, entry } = facts[seat]!;
      for (
        let more = 0, at = (others + said) * entry.length + line.row[seat]!;
        more < states.length;
        more++, at += entry.length
      )
        met[at]! += states[more]!;
    }
    for (let at = 0; at < steps.length; at += 3)
      degrees[degreeAt(others + steps[at]!, taken + steps[at + 1]!)]! += steps[at + 2]!;
    if (offer !== null) this.countProposals(others, taken, shape, offer);
  }

  /** Counts proposals, and the states from which there are any once more: as those with more steps. */
  private countProposals(
    others: number,
    taken: number,
    { rows, first }: Shape,
    offer: Offer,
  ): void {
    const {
      columns,
      means: {
        tally: { counts, degrees },
      },
    } = this;
    const { said, from } = this.facts[0]!;
    const heard = this.offers!.fromFirst;
    for (let word = 0; word < rows.length; word++) {
      for (
        let rest = rows[word]! & offer.rows[(first >>> 5) + word]!;
        rest !== 0;
        rest &= rest - 1
      ) {
        const row = first + word * 32 + lowestBit(rest);
        const length = others + said[row]!;
        const degree = taken + from[row + 1]! - from[row]!;
        const proposals = offer.proposals[heard[row]!]!;
        counts[(length + 1) * columns - 1]! += proposals;
        degrees[degreeAt(length, degree)]!--;
        degrees[degreeAt(length, degree + proposals)]!++;
      }
    }
  }

  /** Adds up what follows from how often shapes and rows were met. To be called once, at the end. */
  end(shapes: readonly Shape[]): void {
    const {
      columns,
      means: { tally },
    } = this;
    const { said: saidIn, met: metFirst } = this.facts[0]!;
    for (const { lines, rows, first, said, states } of shapes) {
      const list = numbersIn(rows);
      for (let others = 0; others < lines.length; others++) {
        const times = lines[others]!;
        if (times === 0) continue;
        for (let more = 0; more < states.length; more++) {
          const number = states[more]!;
          const length = this.sent + others + said + more;
          tally.states[length]! += times * number;
          tally.counts[(length + 1) * columns - 2]! += times * number * this.prepares;
        }
        for (const bit of list)
          metFirst[(this.sent + others + saidIn[first + bit]!) * saidIn.length + first + bit]! +=
            times;
      }
    }
    for (const { from, input, met, said } of new Set(this.facts)) {
      for (let at = 0; at < met.length; at++) {
        const times = met[at]!;
        if (times === 0) continue;
        const row = at % said.length;
        const base = ((at - row) / said.length) * columns;
        for (let step = from[row]!; step < from[row + 1]!; step++)
          tally.counts[base + input[step]!]! += times;
      }
      met.fill(0);
    }
  }
}
