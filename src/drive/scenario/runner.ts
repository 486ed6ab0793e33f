/**
 * Runs input sequences on a leader or learner, each on a new instance, and caches the outcomes in a
 * prefix tree. Different answers to the same prefix are recorded as nondeterminism.
 */
import { textOf } from './story.js';
import type { Place, RoleInput, RoleOutcome, RoleSubject } from './subject.js';

/** Evidence of nondeterminism: two different answers to the same inputs. */
export interface Disagreement {
  readonly inputs: readonly RoleInput[];
  readonly first: RoleOutcome;
  readonly second: RoleOutcome;
}

const isSameOutcome = (cachedOutcome: RoleOutcome, other: RoleOutcome): boolean =>
  cachedOutcome === other || textOf(cachedOutcome) === JSON.stringify(other);

/** A node of the prefix tree, with the cached outcome of its last input. */
class OutcomeNode {
  outcome: RoleOutcome | undefined;
  private next: Map<string, OutcomeNode> | undefined;

  after(input: RoleInput): OutcomeNode {
    const inputKey = textOf(input);
    let child = this.next?.get(inputKey);
    if (child === undefined) (this.next ??= new Map()).set(inputKey, (child = new OutcomeNode()));
    return child;
  }
}

export class Runner {
  /** The number of input sequences that were run from the start. */
  sequences = 0;
  disagreement: Disagreement | undefined;
  readonly skipped = new Map<string, number>();
  /** The number of distinct sequences with a cached outcome. */
  size = 0;
  private readonly known = new OutcomeNode();
  /** Pipelined sequences whose answers have not been read yet, in the order sent. */
  private readonly foreseen = new Map<OutcomeNode, readonly RoleInput[]>();
  private now: readonly RoleInput[] | undefined;

  constructor(
    private readonly subject: RoleSubject,
    private readonly place: Place,
  ) {}

  /**
   * Returns the outcome of the last input, from the cache, by continuing the running instance or by
   * running the sequence from the start.
   */
  async outcome(inputs: readonly RoleInput[]): Promise<RoleOutcome> {
    const path = this.pathOf(inputs);
    const lastNode = path.at(-1);
    if (lastNode?.outcome === undefined) await this.catchUp(lastNode);
    if (lastNode?.outcome !== undefined) return lastNode.outcome;
    const { now } = this;
    const continuesCurrentRun =
      now?.length === inputs.length - 1 && now.every((input, index) => input === inputs[index]);
    if (!continuesCurrentRun) await this.begin(inputs);
    // If the implementation fails below, the instance must not be continued.
    this.now = undefined;
    let outcome: RoleOutcome = { out: [] };
    for (
      let position = continuesCurrentRun ? inputs.length - 1 : 0;
      position < inputs.length;
      position++
    )
      outcome = await this.give(inputs, position, path[position]!);
    this.now = inputs;
    return outcome;
  }

  /**
   * Pipelines the uncached sequences, so that the implementation works while earlier answers are
   * checked. Returns false if it does not support that. Call `drainPipeline` before another runner
   * uses the implementation.
   */
  foresee(sequences: readonly (readonly RoleInput[])[]): boolean {
    if (!sequences.every((inputs) => this.subject.canForesee(inputs))) return false;
    const newSequences: (readonly RoleInput[])[] = [];
    for (const inputs of sequences) {
      const lastNode = this.pathOf(inputs).at(-1)!;
      if (lastNode.outcome !== undefined || this.foreseen.has(lastNode)) continue;
      this.foreseen.set(lastNode, inputs);
      newSequences.push(inputs);
    }
    if (newSequences.length > 0) this.subject.foresee(this.place, newSequences);
    return true;
  }

  /** Reads the answers to pipelined sequences, up to `target` or to the end. */
  async catchUp(target?: OutcomeNode): Promise<void> {
    try {
      for (const [lastNode, inputs] of this.foreseen) {
        this.foreseen.delete(lastNode);
        await this.again(inputs);
        if (lastNode === target) return;
      }
    } catch (error) {
      this.foreseen.clear();
      throw error;
    }
  }

  /** Runs the whole sequence on a new instance, even if it is cached. */
  async again(inputs: readonly RoleInput[]): Promise<void> {
    await this.begin(inputs);
    for (const [position, node] of this.pathOf(inputs).entries())
      await this.give(inputs, position, node);
  }

  private async begin(upcomingInputs: readonly RoleInput[]): Promise<void> {
    this.sequences++;
    this.now = undefined;
    await this.subject.fresh(this.place, upcomingInputs);
  }

  /** Returns the tree node of each prefix of the inputs. */
  private pathOf(inputs: readonly RoleInput[]): OutcomeNode[] {
    let node = this.known;
    return inputs.map((input) => (node = node.after(input)));
  }

  private async give(
    inputs: readonly RoleInput[],
    position: number,
    node: OutcomeNode,
  ): Promise<RoleOutcome> {
    const outcome = await this.subject.give(inputs[position]!);
    const { outcome: cachedOutcome } = node;
    if (cachedOutcome !== undefined) {
      if (!isSameOutcome(cachedOutcome, outcome))
        this.disagreement ??= {
          inputs: inputs.slice(0, position + 1),
          first: cachedOutcome,
          second: outcome,
        };
      return cachedOutcome;
    }
    node.outcome = outcome;
    this.size++;
    if (outcome.skipped !== undefined)
      this.skipped.set(outcome.skipped, (this.skipped.get(outcome.skipped) ?? 0) + 1);
    return outcome;
  }
}
