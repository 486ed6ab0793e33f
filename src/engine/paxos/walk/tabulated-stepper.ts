/** A stepper that uses the same tables and property checks as the exhaustive search. */

import type { Property, StepInvariant } from '../../../../model/properties/properties.js';
import type { Action, Synod } from '../../../../model/synod.js';
import { type RandomNumbers, randomBelow } from '../../../base/random.js';
import { StateTable } from '../bfs/visited.js';
import { type StateCheck, ALWAYS_HOLDS, createStateCheck } from '../invariants/invariants.js';
import { lowestBit } from '../space/inputs.js';
import { buildStateLayout, packState } from '../space/layout.js';
import { type StateSpace, buildStateSpace, inputAction } from '../space/space.js';
import { type StepVisitor, forEachStep, leaderAction } from '../space/successors.js';
import { SynodStepper } from './synod-stepper.js';

const MAX_DISTINCT_STATES = 2_000_000;

export class TabulatedStepper extends SynodStepper implements StepVisitor {
  readonly visitedStates: StateTable;
  private readonly space: StateSpace;
  private readonly layout: ReturnType<typeof buildStateLayout>;
  private readonly key: Uint32Array;
  private readonly newStateIndices = new Int32Array(1);
  /**
   * How often each action was taken, indexed by action code. The codes number the messages that
   * leaders can send, followed by the inputs of each acceptor in turn.
   */
  private readonly actionCountsByCode: Float64Array;
  private pendingStateChecks: { readonly property: Property; readonly check: StateCheck }[];
  private pendingStepChecks: { readonly property: Property; readonly bit: number }[];
  private sentMessages = 0;
  private readonly acceptorStateIndices: Int32Array;
  private readonly path: number[] = [];
  /** The number of state-changing steps that are enabled in the current state. */
  private enabledStepCount = 0;
  private readonly enabledActionCodes: Int32Array;
  private readonly nextAcceptorStates: Int32Array;
  private readonly sentBitCount: number;
  private readonly inputCount: number;

  constructor(
    protocol: Synod,
    properties: readonly Property[],
    maxDistinctStates = MAX_DISTINCT_STATES,
  ) {
    super(protocol, maxDistinctStates);
    const steps = properties.filter(
      (property): property is StepInvariant => property.kind === 'step',
    );
    this.space = buildStateSpace(protocol, 'none', steps);
    const { inputs, tables, start } = this.space;
    this.acceptorStateIndices = start.rows.slice();
    this.sentBitCount = inputs.ballots + inputs.proposals.length;
    this.inputCount = inputs.actions.length;
    const codeCount = this.sentBitCount + tables.length * this.inputCount;
    [this.enabledActionCodes, this.nextAcceptorStates, this.actionCountsByCode] = [
      new Int32Array(codeCount),
      new Int32Array(codeCount),
      new Float64Array(codeCount),
    ];
    this.layout = buildStateLayout(
      this.sentBitCount,
      tables.map(({ rows }) => rows.length),
    );
    this.visitedStates = new StateTable(this.layout.words, false);
    this.key = new Uint32Array(this.layout.words);
    this.pendingStateChecks = properties
      .flatMap((property) =>
        property.kind === 'step'
          ? []
          : [{ property, check: createStateCheck(this.space, property) }],
      )
      .filter(({ check }) => check !== ALWAYS_HOLDS);
    this.pendingStepChecks = steps.map((property, index) => ({ property, bit: 1 << index }));
  }

  start(walk: number): void {
    this.walk = walk;
    this.sentMessages = this.space.start.sentMessages;
    this.acceptorStateIndices.set(this.space.start.rows);
    this.path.length = 0;
    this.checkState();
  }

  step(random: RandomNumbers): boolean {
    this.checkSteps();
    this.enabledStepCount = 0;
    forEachStep(this.space, this.sentMessages, this.acceptorStateIndices, this);
    if (this.enabledStepCount === 0) return false;
    this.takeEnabledStep(randomBelow(random, this.enabledStepCount));
    this.checkState();
    return true;
  }

  countActions(): ReadonlyMap<Action, number> {
    return new Map(
      [...this.actionCountsByCode.entries()]
        .filter(([code]) => this.canChangeState(code))
        .map(([code, times]) => [this.decodeAction(code), times]),
    );
  }

  onLeaderStep(bit: number): void {
    this.enabledActionCodes[this.enabledStepCount++] = bit;
  }

  onAcceptorStep(acceptor: number, input: number, row: number): void {
    this.nextAcceptorStates[this.enabledStepCount] = row;
    this.enabledActionCodes[this.enabledStepCount++] =
      this.sentBitCount + acceptor * this.inputCount + input;
  }

  private takeEnabledStep(choice: number): void {
    const code = this.enabledActionCodes[choice]!;
    if (code < this.sentBitCount) this.sentMessages |= 1 << code;
    else
      this.acceptorStateIndices[Math.floor((code - this.sentBitCount) / this.inputCount)] =
        this.nextAcceptorStates[choice]!;
    this.actionCountsByCode[code]!++;
    this.path.push(code);
  }

  /** Checks the properties in the current state, unless a walk has already visited that state. */
  private checkState(): void {
    packState(this.layout, this.sentMessages, this.acceptorStateIndices, this.key);
    if (
      this.visitedStates.size >= this.maxDistinctStates
        ? this.visitedStates.tagOf(this.key) !== 0
        : this.visitedStates.addAll(this.key, 1, 1, this.newStateIndices) === 0
    )
      return;
    for (const { property, check } of this.pendingStateChecks)
      if (check(this.sentMessages, this.acceptorStateIndices) === (property.kind === 'possibility'))
        this.recordPath(property, this.path);
    this.pendingStateChecks = this.pendingStateChecks.filter(
      ({ property }) => !this.firstFindings.has(property),
    );
  }

  /**
   * Checks the step invariants on all enabled steps, including those that do not change the state.
   */
  private checkSteps(): void {
    if (this.pendingStepChecks.length === 0) return;
    const {
      tables,
      inputs: { spontaneousInputMask },
    } = this.space;
    for (let acceptor = 0; acceptor < tables.length; acceptor++) {
      for (
        let inputs =
          tables[acceptor]!.violatingInputs[this.acceptorStateIndices[acceptor]!]! &
          (this.sentMessages | spontaneousInputMask);
        inputs !== 0;
        inputs &= inputs - 1
      ) {
        const input = lowestBit(inputs);
        const violatedMask =
          tables[acceptor]!.stepViolations[
            this.acceptorStateIndices[acceptor]! * this.inputCount + input
          ]!;
        for (const { property, bit } of this.pendingStepChecks)
          if ((violatedMask & bit) !== 0)
            this.recordPath(property, [
              ...this.path,
              this.sentBitCount + acceptor * this.inputCount + input,
            ]);
        this.pendingStepChecks = this.pendingStepChecks.filter(
          ({ property }) => !this.firstFindings.has(property),
        );
      }
    }
  }

  private recordPath(property: Property, path: readonly number[]): void {
    this.recordFinding(
      property,
      path.map((code) => this.decodeAction(code)),
    );
  }

  private decodeAction(code: number): Action {
    const acceptorCode = code - this.sentBitCount;
    return acceptorCode < 0
      ? leaderAction(this.space, code)
      : inputAction(
          this.space,
          Math.floor(acceptorCode / this.inputCount),
          acceptorCode % this.inputCount,
        );
  }

  private canChangeState(code: number): boolean {
    const acceptorCode = code - this.sentBitCount;
    return (
      acceptorCode < 0 ||
      this.space.tables[Math.floor(acceptorCode / this.inputCount)]!.stateChangingInputs.some(
        (mask) => ((mask >>> (acceptorCode % this.inputCount)) & 1) === 1,
      )
    );
  }
}
