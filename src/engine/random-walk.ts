/**
 * Seeded random walks, for bounds too large to explore exhaustively. They use the same tables and
 * property checks as the search. Each violation is replayed and shortened in the model (see
 * random-walk.slow.test.ts). Random walks can find violations but never prove their absence.
 */
import { safetyPropertyNames, propertiesOf } from '../../model/properties/invariants.js';
import type { Property, StepInvariant } from '../../model/properties/properties.js';
import type { Action, Synod } from '../../model/synod.js';
import { initialCluster } from '../../model/synod.js';
import { adaptToProtocol, propertiesToCheck } from './invariants/selection.js';
import type { StateCheck } from './invariants/invariants.js';
import { ALWAYS_HOLDS, createStateCheck } from './invariants/invariants.js';
import type { StepVisitor } from './space/successors.js';
import { forEachStep, leaderAction } from './space/successors.js';
import { lowestBit } from './space/inputs.js';
import { toCheckedForm } from './invariants/outgoing-steps.js';
import { describeViolation, withViolatingStep } from './engine.js';
import { buildStateLayout, packState } from './space/layout.js';
import type { Run } from './counterexample/run.js';
import type { RandomNumbers } from '../base/random.js';
import { randomBelow, randomNumbers } from '../base/random.js';
import { replayActions } from './counterexample/run.js';
import type { ActionCounts, StopReason } from './bfs/search.js';
import type { StateSpace } from './space/space.js';
import { shortenCounterexample } from './counterexample/shorten.js';
import { inputAction, buildStateSpace } from './space/space.js';
import { StateTable } from './bfs/visited.js';
import { reorderForReading } from './counterexample/reorder.js';
import { walkInModel } from './model-walk.js';
import type { WalkOptions, RawWalkResult } from './walk-types.js';

export type { WalkOptions };

export interface WalkPropertyResult {
  readonly name: string;
  readonly kind: Property['kind'];
  /**
   * False if a random walk violated the property. True if it is a reachability property and a walk
   * satisfied it. Otherwise null (unknown).
   */
  readonly holds: boolean | null;
  /**
   * The shortened counterexample. No action can be removed from it, but a shorter one may exist.
   */
  readonly run?: Run;
  readonly because?: string;
  /** The 1-based number of the random walk that produced the counterexample or witness. */
  readonly walk?: number;
  /**
   * The number of actions in the counterexample or witness as the random walk found it, before it
   * was shortened.
   */
  readonly foundLength?: number;
}

export interface WalkResult extends Omit<RawWalkResult, 'timesTaken' | 'firstFindings'> {
  /**
   * `unsafe` if a safety property was violated, else `inconclusive`: random walks prove nothing.
   */
  readonly verdict: 'unsafe' | 'inconclusive';
  readonly actions: ActionCounts;
  /**
   * The number of distinct actions that can change a state. `never` lists those that no walk took.
   */
  readonly kinds: number;
  readonly never: readonly Action[];
  readonly properties: readonly WalkPropertyResult[];
}

/**
 * Runs random walks, choosing uniformly among the state-changing steps. Throws LimitError if the
 * bounds are too large for the engine.
 */
export function walk(protocol: Synod, options: WalkOptions): WalkResult {
  const checkedProperties = propertiesToCheck(
    protocol,
    adaptToProtocol(protocol, options.properties ?? propertiesOf(protocol)),
  );
  const checkedForms = checkedProperties.map((property) => toCheckedForm(protocol, property));
  const { timesTaken, firstFindings, ...counts } = isTooLargeToTabulate(protocol)
    ? walkInModel(protocol, checkedForms, options)
    : new RandomWalker(protocol, checkedForms, options).runAllWalks();
  const actions: ActionCounts = { prepare: 0, promise: 0, accept: 0, vote: 0, crash: 0, act: 0 };
  for (const [{ kind }, times] of timesTaken) actions[kind] = (actions[kind] ?? 0) + times;
  const properties = checkedProperties.map((property, index) =>
    buildPropertyResult(protocol, firstFindings.get(checkedForms[index]!), property),
  );
  const isUnsafe = properties.some(
    ({ name, holds }) => holds === false && safetyPropertyNames(protocol).includes(name),
  );
  return {
    verdict: isUnsafe ? 'unsafe' : 'inconclusive',
    ...counts,
    actions,
    kinds: timesTaken.size,
    never: [...timesTaken.keys()].filter((action) => timesTaken.get(action) === 0),
    properties,
  };
}

/**
 * Returns whether a replicated log has so many acceptor states that tabulating them takes seconds.
 */
const isTooLargeToTabulate = ({ slots, ballots, values }: Synod): boolean =>
  slots !== undefined && (values / slots + 1) ** (slots * ballots) * 2 ** ballots > 50_000;

/** The number of steps between two checks for interruption. */
const INTERRUPT_CHECK_STEPS = 1024;
const MAX_REORDERED_ACTIONS = 500;
class RandomWalker implements StepVisitor {
  walkCount = 0;
  stepCount = 0;
  longestWalkLength = 0;
  readonly space: StateSpace;
  readonly firstFindings = new Map<
    Property,
    { readonly walk: number; readonly actions: readonly Action[] }
  >();
  /**
   * The distinct states that the random walks have visited. At most `maxDistinctStates` states are
   * stored.
   */
  readonly visitedStates: StateTable;
  readonly maxDistinctStates: number;
  private readonly layout: ReturnType<typeof buildStateLayout>;
  private readonly key: Uint32Array;
  private readonly newStateIndices = new Int32Array(1);
  /**
   * How often each action was taken, indexed by action code. The codes number the messages that
   * leaders can send, followed by the inputs of each acceptor in turn.
   */
  readonly actionCountsByCode: Float64Array;
  /** The codes of the actions that can change a state. */
  readonly stateChangingCodes: readonly number[];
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
  private hasEnded = false;
  stopReason: StopReason | null = null;

  constructor(
    protocol: Synod,
    private readonly properties: readonly Property[],
    private readonly options: WalkOptions,
  ) {
    const steps = this.properties.filter(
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
    this.stateChangingCodes = Array.from({ length: codeCount }, (_, code) => code).filter((code) =>
      this.canChangeState(code),
    );
    this.layout = buildStateLayout(
      this.sentBitCount,
      tables.map(({ rows }) => rows.length),
    );
    this.maxDistinctStates = options.maxDistinct ?? 2_000_000;
    this.visitedStates = new StateTable(this.layout.words, false);
    this.key = new Uint32Array(this.layout.words);
    this.pendingStateChecks = this.properties
      .flatMap((property) =>
        property.kind === 'step'
          ? []
          : [{ property, check: createStateCheck(this.space, property) }],
      )
      .filter(({ check }) => check !== ALWAYS_HOLDS);
    this.pendingStepChecks = steps.map((property, index) => ({ property, bit: 1 << index }));
  }

  runAllWalks(): RawWalkResult {
    while (this.shouldContinue() && !this.hasEnded && this.walkCount < this.options.runs)
      this.walkOnce(randomNumbers(this.options.seed, ++this.walkCount));
    const {
      walkCount,
      stepCount,
      longestWalkLength,
      stopReason,
      firstFindings,
      visitedStates,
      maxDistinctStates,
    } = this;
    return {
      walks: walkCount,
      steps: stepCount,
      longest: longestWalkLength,
      limit: stopReason,
      firstFindings,
      distinct: { count: visitedStates.size, exact: visitedStates.size < maxDistinctStates },
      timesTaken: new Map(
        this.stateChangingCodes.map((code) => [
          this.decodeAction(code),
          this.actionCountsByCode[code]!,
        ]),
      ),
    };
  }

  private walkOnce(random: RandomNumbers): void {
    this.sentMessages = this.space.start.sentMessages;
    this.acceptorStateIndices.set(this.space.start.rows);
    this.path.length = 0;
    this.checkState();
    while (!this.hasEnded && this.path.length < this.options.depth) {
      this.checkSteps();
      this.enabledStepCount = 0;
      forEachStep(this.space, this.sentMessages, this.acceptorStateIndices, this);
      if (this.enabledStepCount === 0) return;
      this.step(randomBelow(random, this.enabledStepCount));
      this.checkState();
      if (this.stepCount % INTERRUPT_CHECK_STEPS === 0 && !this.shouldContinue()) return;
    }
  }

  onLeaderStep(bit: number): void {
    this.enabledActionCodes[this.enabledStepCount++] = bit;
  }

  onAcceptorStep(acceptor: number, input: number, row: number): void {
    this.nextAcceptorStates[this.enabledStepCount] = row;
    this.enabledActionCodes[this.enabledStepCount++] =
      this.sentBitCount + acceptor * this.inputCount + input;
  }

  private step(choice: number): void {
    const code = this.enabledActionCodes[choice]!;
    if (code < this.sentBitCount) this.sentMessages |= 1 << code;
    else
      this.acceptorStateIndices[Math.floor((code - this.sentBitCount) / this.inputCount)] =
        this.nextAcceptorStates[choice]!;
    this.actionCountsByCode[code]!++;
    this.path.push(code);
    this.stepCount++;
    this.longestWalkLength = Math.max(this.longestWalkLength, this.path.length);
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
        this.recordFinding(property, this.path);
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
            this.recordFinding(property, [
              ...this.path,
              this.sentBitCount + acceptor * this.inputCount + input,
            ]);
        this.pendingStepChecks = this.pendingStepChecks.filter(
          ({ property }) => !this.firstFindings.has(property),
        );
      }
    }
  }

  private recordFinding(property: Property, path: readonly number[]): void {
    this.firstFindings.set(property, {
      walk: this.walkCount,
      actions: path.map((code) => this.decodeAction(code)),
    });
    if (
      safetyPropertyNames(this.space.protocol).includes(property.name) &&
      this.options.exhaust !== true
    )
      this.hasEnded = true;
  }

  private shouldContinue(): boolean {
    this.stopReason ??= this.options.interrupted?.() ?? null;
    this.options.progress?.({
      walks: this.walkCount,
      steps: this.stepCount,
      distinct: this.visitedStates.size,
    });
    return this.stopReason === null;
  }

  decodeAction(code: number): Action {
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

function buildPropertyResult(
  protocol: Synod,
  finding: { readonly walk: number; readonly actions: readonly Action[] } | undefined,
  property: Property,
): WalkPropertyResult {
  const { name, kind } = property;
  if (finding === undefined) return { name, kind, holds: null };
  const start = initialCluster(protocol);
  const actions = withViolatingStep(
    protocol,
    replayActions({ protocol }, start, finding.actions),
    property,
  ).transitions.map(({ action }) => action);
  const location = { walk: finding.walk, foundLength: actions.length };
  if (property.kind === 'possibility') return { name, kind, holds: true, ...location };
  const shortenedRun = replayActions(
    { protocol },
    start,
    shortenCounterexample(protocol, start, actions, property),
  );
  // Reorder only short runs for readability. Reordering thousands of actions would take longer than
  // finding them, and a run of that length is unreadable anyway.
  const run =
    shortenedRun.transitions.length <= MAX_REORDERED_ACTIONS
      ? reorderForReading(protocol, shortenedRun)
      : shortenedRun;
  return {
    name,
    kind,
    holds: false,
    run,
    because: describeViolation(protocol, property, run),
    ...location,
  };
}
