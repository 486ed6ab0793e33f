/**
 * Runs input sequences on a leader or learner, each on a new instance, and caches the outcomes in a
 * prefix tree. Different answers to the same prefix are recorded as nondeterminism.
 */

import { cachedJson } from './scenario.js';
import type { NodePlacement, RoleInput, RoleOutcome, RoleSubject } from './subject.js';

/** Evidence of nondeterminism: two different answers to the same inputs. */
export interface RoleNondeterminism {
  readonly inputs: readonly RoleInput[];
  readonly firstOutcome: RoleOutcome;
  readonly secondOutcome: RoleOutcome;
}

const isSameOutcome = (cachedOutcome: RoleOutcome, newOutcome: RoleOutcome): boolean =>
  cachedOutcome === newOutcome || cachedJson(cachedOutcome) === JSON.stringify(newOutcome);

/** A node of the prefix tree, with the cached outcome of its last input. */
class OutcomeNode {
  outcome: RoleOutcome | undefined;
  private children: Map<string, OutcomeNode> | undefined;

  childFor(input: RoleInput): OutcomeNode {
    const inputKey = cachedJson(input);
    let child = this.children?.get(inputKey);
    if (child === undefined)
      (this.children ??= new Map()).set(inputKey, (child = new OutcomeNode()));
    return child;
  }
}

export class ScenarioRunner {
  /** The number of input sequences that were run from the start. */
  sequenceCount = 0;
  nondeterminism: RoleNondeterminism | undefined;
  readonly skipCounts = new Map<string, number>();
  /** The number of distinct sequences with a cached outcome. */
  size = 0;
  private readonly root = new OutcomeNode();
  /** Pipelined sequences whose answers have not been read yet, in the order sent. */
  private readonly pipelinedSequences = new Map<OutcomeNode, readonly RoleInput[]>();
  private currentInputs: readonly RoleInput[] | undefined;

  constructor(
    private readonly subject: RoleSubject,
    private readonly placement: NodePlacement,
  ) {}

  /**
   * Returns the implementation's response to the last of these inputs. It uses the cache if
   * possible, then tries to continue the running instance, and otherwise runs the sequence from the
   * start.
   */
  async outcome(inputs: readonly RoleInput[]): Promise<RoleOutcome> {
    const path = this.pathOf(inputs);
    const lastNode = path.at(-1);
    if (lastNode?.outcome === undefined) await this.drainPipeline(lastNode);
    if (lastNode?.outcome !== undefined) return lastNode.outcome;
    const { currentInputs } = this;
    const continuesCurrentRun =
      currentInputs?.length === inputs.length - 1 &&
      currentInputs.every((input, index) => input === inputs[index]);
    if (!continuesCurrentRun) await this.startFresh(inputs);
    // If the implementation fails while handling these inputs, its instance must not be reused for
    // the next sequence.
    this.currentInputs = undefined;
    let outcome: RoleOutcome = { out: [] };
    for (
      let position = continuesCurrentRun ? inputs.length - 1 : 0;
      position < inputs.length;
      position++
    )
      outcome = await this.sendInput(inputs, position, path[position]!);
    this.currentInputs = inputs;
    return outcome;
  }

  /**
   * Sends the uncached input sequences ahead, so that the implementation works while earlier
   * answers are checked. Returns false if the implementation does not support pipelining. Call
   * `drainPipeline` before another runner uses the implementation.
   */
  pipeline(sequences: readonly (readonly RoleInput[])[]): boolean {
    if (!sequences.every((inputs) => this.subject.canPipeline(inputs))) return false;
    const newSequences: (readonly RoleInput[])[] = [];
    for (const inputs of sequences) {
      const lastNode = this.pathOf(inputs).at(-1)!;
      if (lastNode.outcome !== undefined || this.pipelinedSequences.has(lastNode)) continue;
      this.pipelinedSequences.set(lastNode, inputs);
      newSequences.push(inputs);
    }
    if (newSequences.length > 0) this.subject.pipeline(this.placement, newSequences);
    return true;
  }

  /** Reads the answers to pipelined sequences, up to `target` or to the end. */
  async drainPipeline(target?: OutcomeNode): Promise<void> {
    try {
      for (const [lastNode, inputs] of this.pipelinedSequences) {
        this.pipelinedSequences.delete(lastNode);
        await this.rerun(inputs);
        if (lastNode === target) return;
      }
    } catch (error) {
      this.pipelinedSequences.clear();
      throw error;
    }
  }

  /** Call this when another runner has replaced the running instance. */
  forgetInstance(): void {
    this.currentInputs = undefined;
  }

  /** Runs the whole sequence on a new instance, even if it is cached. */
  async rerun(inputs: readonly RoleInput[]): Promise<void> {
    await this.startFresh(inputs);
    for (const [position, node] of this.pathOf(inputs).entries())
      await this.sendInput(inputs, position, node);
  }

  private async startFresh(upcomingInputs: readonly RoleInput[]): Promise<void> {
    this.sequenceCount++;
    this.currentInputs = undefined;
    await this.subject.startFresh(this.placement, upcomingInputs);
  }

  /** Returns the tree node of each prefix of the inputs. */
  private pathOf(inputs: readonly RoleInput[]): OutcomeNode[] {
    let node = this.root;
    return inputs.map((input) => (node = node.childFor(input)));
  }

  private async sendInput(
    inputs: readonly RoleInput[],
    position: number,
    node: OutcomeNode,
  ): Promise<RoleOutcome> {
    const outcome = await this.subject.sendInput(inputs[position]!);
    const { outcome: cachedOutcome } = node;
    if (cachedOutcome !== undefined) {
      if (!isSameOutcome(cachedOutcome, outcome))
        this.nondeterminism ??= {
          inputs: inputs.slice(0, position + 1),
          firstOutcome: cachedOutcome,
          secondOutcome: outcome,
        };
      return cachedOutcome;
    }
    node.outcome = outcome;
    this.size++;
    if (outcome.skipped !== undefined)
      this.skipCounts.set(outcome.skipped, (this.skipCounts.get(outcome.skipped) ?? 0) + 1);
    return outcome;
  }
}
