/** Evaluates the properties of a node model on rows of view ids, once for each set of values read. */
import type { Cluster } from '../../../model/nodes/cluster.js';
import type { ClusterState } from '../../../model/nodes/exchanges.js';
import type { NodeAction } from '../../../model/nodes/types.js';
import type { ProtocolProperty } from '../../../model/protocol.js';
import { randomBelow, randomSequence } from '../../base/random.js';
import { evaluate } from '../general/properties.js';
import type { Argument, CallLog, RecordedCall } from './orders/recorded-call.js';
import { ReadTree } from './read-tree.js';
import type { NumberedInputs } from './read-tree.js';
import type { ValueIds } from './values.js';
import { INBOX, LOCAL } from './views.js';
import type { Views } from './views.js';

export type ClusterProperty = ProtocolProperty<ClusterState, NodeAction<unknown>>;

/**
 * An input is a part of the candidate, a part of the source, or the action. Its bits are, from the
 * lowest: the kind of part (two bits), `OF_SOURCE`, and the column in the row.
 */
const LOCAL_INPUT = 0;
const INBOX_INPUT = 1;
const CRASHES_INPUT = 2;
const ACTION_INPUT = 3;
const KIND_MASK = 3;
const OF_SOURCE = 4;
const COLUMN_SHIFT = 3;

/** Beyond this number, the evaluations that are kept for `recordedCalls` are a random sample. */
const MAX_KEPT_EVALUATIONS = 1 << 16;

interface Evaluation {
  readonly propertyIndex: number;
  /** Absent unless the property is a step invariant. */
  readonly source: readonly number[] | undefined;
  readonly candidate: readonly number[];
  readonly move: number;
  readonly reads: readonly number[];
  readonly answer: boolean;
}

/** Returns a function that makes a new object whose fields call these getters. */
function objectMaker(getters: readonly (readonly [string, () => unknown])[]): () => unknown {
  const descriptors = Object.fromEntries(
    getters.map(([key, get]) => [key, { get, enumerable: true }]),
  );
  return () => Object.defineProperties({}, descriptors);
}

export class MemoisedProperties implements NumberedInputs, CallLog {
  private readonly trees: ReadTree[];
  private readonly makeSource: () => ClusterState;
  private readonly makeCandidate: () => ClusterState;
  private readonly reads = new Set<number>();
  private move = 0;
  /** Replaces the values of inputs while a recorded evaluation is repeated. */
  private substitutes: ReadonlyMap<number, unknown> | undefined;
  private readonly evaluations: Evaluation[] = [];
  private evaluationCount = 0;
  private readonly random = randomSequence(1);

  /** `source` and `candidate` are the frontier's rows, which it overwrites in place. */
  constructor(
    cluster: Cluster,
    private readonly properties: readonly ClusterProperty[],
    private readonly views: Views,
    private readonly source: Int32Array,
    private readonly candidate: Int32Array,
  ) {
    this.trees = properties.map(({ name }) => new ReadTree(name, this));
    this.makeSource = this.stateMaker(cluster, OF_SOURCE);
    this.makeCandidate = this.stateMaker(cluster, 0);
  }

  get bytes(): number {
    return this.trees.reduce((sum, tree) => sum + tree.bytes, 0);
  }

  /** Evaluates a property on the candidate, which `move` has reached from the source. */
  holds(propertyIndex: number, move: number): boolean {
    this.move = move;
    return this.trees[propertyIndex]!.lookUp() ?? this.learn(propertyIndex);
  }

  valueIdOf(input: number): number {
    const kind = input & KIND_MASK;
    if (kind === ACTION_INPUT) return this.move;
    const cell = ((input & OF_SOURCE) === 0 ? this.candidate : this.source)[input >> COLUMN_SHIFT]!;
    if (kind === CRASHES_INPUT) return cell;
    return this.views.table.items[cell + (kind === LOCAL_INPUT ? LOCAL : INBOX)]!;
  }

  get isSample(): boolean {
    return this.evaluationCount > this.evaluations.length;
  }

  /** The calls overwrite the source and the candidate, so the search must have ended. */
  *recordedCalls(): Generator<RecordedCall> {
    for (const evaluation of this.evaluations) {
      const { propertyIndex, reads, answer } = evaluation;
      const property = this.properties[propertyIndex]!;
      this.restore(evaluation);
      const args = reads.map((input) => this.argumentOf(input));
      yield {
        subject: `Property ${property.name}`,
        args,
        hasSameResult: (values) => {
          this.restore(evaluation);
          this.substitutes = new Map(reads.map((input, index) => [input, values[index]]));
          try {
            return this.evaluate(property) === answer;
          } finally {
            this.substitutes = undefined;
          }
        },
      };
    }
  }

  private restore({ source = [], candidate, move }: Evaluation): void {
    this.source.set(source);
    this.candidate.set(candidate);
    this.move = move;
  }

  private argumentOf(input: number): Argument {
    const { inboxes, actions } = this.views;
    const id = this.valueIdOf(input);
    const kind = input & KIND_MASK;
    if (kind === LOCAL_INPUT) return this.localsOf(input).argumentOf(id);
    if (kind === INBOX_INPUT) return inboxes.argumentOf(id);
    if (kind === ACTION_INPUT) return inboxes.actionArgumentOf(actions.get(id)!);
    return { parts: [], assemble: () => id };
  }

  private evaluate(property: ClusterProperty): boolean {
    this.reads.clear();
    const readAction = () => this.read(ACTION_INPUT) as NodeAction<unknown>;
    const next = this.makeCandidate();
    return evaluate(property, property.kind === 'step' ? this.makeSource() : next, {
      get action() {
        return readAction();
      },
      next,
    });
  }

  private learn(propertyIndex: number): boolean {
    const property = this.properties[propertyIndex]!;
    const answer = this.evaluate(property);
    const culprit = `Property ${property.name}`;
    for (const input of this.reads) {
      const kind = input & KIND_MASK;
      if (kind === LOCAL_INPUT) this.localsOf(input).assertIntact(this.valueIdOf(input), culprit);
      if (kind === INBOX_INPUT) this.views.inboxes.assertIntact(this.valueIdOf(input), culprit);
    }
    this.trees[propertyIndex]!.record(this.reads, answer);
    this.keep(propertyIndex, answer);
    return answer;
  }

  /** Reservoir sampling: each evaluation is kept with the same probability. */
  private keep(propertyIndex: number, answer: boolean): void {
    const count = ++this.evaluationCount;
    const place = count <= MAX_KEPT_EVALUATIONS ? count - 1 : randomBelow(this.random, count);
    if (place >= MAX_KEPT_EVALUATIONS) return;
    const isStepInvariant = this.properties[propertyIndex]!.kind === 'step';
    this.evaluations[place] = {
      propertyIndex,
      source: isStepInvariant ? Array.from(this.source) : undefined,
      candidate: Array.from(this.candidate),
      move: this.move,
      reads: [...this.reads],
      answer,
    };
  }

  private localsOf(input: number): ValueIds<unknown> {
    return this.views.locals[input >> COLUMN_SHIFT]!;
  }

  private read(input: number): unknown {
    if (this.substitutes?.has(input) === true) return this.substitutes.get(input);
    this.reads.add(input);
    const id = this.valueIdOf(input);
    const kind = input & KIND_MASK;
    if (kind === LOCAL_INPUT) return this.localsOf(input).values[id];
    if (kind === INBOX_INPUT) return this.views.inboxes.lend(id);
    return kind === ACTION_INPUT ? this.views.actions.get(id) : id;
  }

  /**
   * Returns a function that makes a state whose parts record that they are read. Each state is a new
   * object, because a property may cache results by the identity of its argument.
   */
  private stateMaker({ groups, nodes }: Cluster, row: number): () => ClusterState {
    const reader = (column: number, kind: number) => () =>
      this.read((column << COLUMN_SHIFT) | row | kind);
    const recordMaker = (kind: number, group?: string) =>
      objectMaker(
        nodes.flatMap((node, column) =>
          group === undefined || node.group === group
            ? [[node.name, reader(column, kind)] as const]
            : [],
        ),
      );
    const makeNodes = objectMaker(groups.map((group) => [group, recordMaker(LOCAL_INPUT, group)]));
    return objectMaker([
      ['nodes', makeNodes],
      ['inboxes', recordMaker(INBOX_INPUT)],
      ['crashes', reader(nodes.length, CRASHES_INPUT)],
    ]) as () => ClusterState;
  }
}
