/** Runs inputs on a subject, each sequence from a new node on; the same beginning must be answered in the same way. */
import { textOf } from './story.js';
import type { Place, RoleInput, RoleOutcome, RoleSubject } from './subject.js';

/** The same inputs, answered in two ways. */
export interface Disagreement {
  readonly inputs: readonly RoleInput[];
  readonly first: RoleOutcome;
  readonly second: RoleOutcome;
}

const sameOutcome = (known: RoleOutcome, other: RoleOutcome): boolean =>
  known === other || textOf(known) === JSON.stringify(other);

/** What is known of the sequences that begin with the same inputs. */
class Known {
  outcome: RoleOutcome | undefined;
  private next: Map<string, Known> | undefined;

  after(input: RoleInput): Known {
    const text = textOf(input);
    let known = this.next?.get(text);
    if (known === undefined) (this.next ??= new Map()).set(text, (known = new Known()));
    return known;
  }
}

export class Runner {
  /** Sequences of inputs that were run from the start. */
  sequences = 0;
  disagreement: Disagreement | undefined;
  readonly skipped = new Map<string, number>();
  /** Inputs with a known outcome. */
  size = 0;
  private readonly known = new Known();
  /** Sent, and not answered as far as is known here; in their order. */
  private readonly foreseen = new Map<Known, readonly RoleInput[]>();
  private now: readonly RoleInput[] | undefined;

  constructor(
    private readonly subject: RoleSubject,
    private readonly place: Place,
  ) {}

  /** What the last of the inputs came to. The beginning is that of a node that was run before, or has been answered. */
  async outcome(inputs: readonly RoleInput[]): Promise<RoleOutcome> {
    const path = this.pathOf(inputs);
    const last = path.at(-1);
    if (last?.outcome === undefined) await this.catchUp(last);
    if (last?.outcome !== undefined) return last.outcome;
    const { now } = this;
    const goesOn =
      now?.length === inputs.length - 1 && now.every((input, index) => input === inputs[index]);
    if (!goesOn) await this.begin(inputs);
    // Should the subject fail, nobody goes on from there.
    this.now = undefined;
    let outcome: RoleOutcome = { out: [] };
    for (let at = goesOn ? inputs.length - 1 : 0; at < inputs.length; at++)
      outcome = await this.give(inputs, at, path[at]!);
    this.now = inputs;
    return outcome;
  }

  /**
   * Sends those that are new together, if the subject takes them so: it answers while the first are judged, and nobody waits for the other
   * after each. Before another runner has the subject, `catchUp` must be called.
   */
  foresee(sequences: readonly (readonly RoleInput[])[]): boolean {
    if (!sequences.every((inputs) => this.subject.canForesee(inputs))) return false;
    const sent: (readonly RoleInput[])[] = [];
    for (const inputs of sequences) {
      const last = this.pathOf(inputs).at(-1)!;
      if (last.outcome !== undefined || this.foreseen.has(last)) continue;
      this.foreseen.set(last, inputs);
      sent.push(inputs);
    }
    if (sent.length > 0) this.subject.foresee(this.place, sent);
    return true;
  }

  /** Takes the answers to what was foreseen, up to this sequence. */
  async catchUp(wanted?: Known): Promise<void> {
    try {
      for (const [last, inputs] of this.foreseen) {
        this.foreseen.delete(last);
        await this.again(inputs);
        if (last === wanted) return;
      }
    } catch (error) {
      this.foreseen.clear();
      throw error;
    }
  }

  /** Runs all of it once more. */
  async again(inputs: readonly RoleInput[]): Promise<void> {
    await this.begin(inputs);
    for (const [at, known] of this.pathOf(inputs).entries()) await this.give(inputs, at, known);
  }

  private async begin(coming: readonly RoleInput[]): Promise<void> {
    this.sequences++;
    this.now = undefined;
    await this.subject.fresh(this.place, coming);
  }

  /** For each input what is known of the sequence that ends with it. */
  private pathOf(inputs: readonly RoleInput[]): Known[] {
    let at = this.known;
    return inputs.map((input) => (at = at.after(input)));
  }

  private async give(
    inputs: readonly RoleInput[],
    at: number,
    sequence: Known,
  ): Promise<RoleOutcome> {
    const outcome = await this.subject.give(inputs[at]!);
    const { outcome: known } = sequence;
    if (known !== undefined) {
      if (!sameOutcome(known, outcome))
        this.disagreement ??= { inputs: inputs.slice(0, at + 1), first: known, second: outcome };
      return known;
    }
    sequence.outcome = outcome;
    this.size++;
    if (outcome.skipped !== undefined)
      this.skipped.set(outcome.skipped, (this.skipped.get(outcome.skipped) ?? 0) + 1);
    return outcome;
  }
}
