/**
 * Tabulates an acceptor. Within the bounds, an acceptor is a finite state machine, so it is run
 * once on every input that can reach it and its transitions are stored in flat arrays. A row is a
 * local state together with the acceptor's message history. Afterwards the engine never calls the
 * acceptor again, whether it is the reference, a mutant or a learned implementation.
 */

import type { AcceptorMachine } from '../../../../model/acceptor.js';
import { type History, cannotVoteAt, messagesIn } from '../../../../model/history.js';
import { propertyNamed } from '../../../../model/properties/invariants.js';
import type { StateInvariant, StepInvariant } from '../../../../model/properties/properties.js';
import { historyIn, slotsOf } from '../../../../model/slots.js';
import type { Acceptor, Action, Cluster, Synod, Transition } from '../../../../model/synod.js';
import { type Reply, type Value, type Vote, sameVote } from '../../../../model/types.js';
import { memoizeByKey } from '../../../base/memoize.js';
import { type TaskListener, ITEMS_PER_REPORT } from '../../search-limits.js';
import { type InputAlphabet, lowestBit, slotMask } from './inputs.js';
import { PairMap, RowInterner } from './rows.js';

/**
 * The transition table of one acceptor implementation, with one row per local state. Arrays over
 * states and inputs are indexed by row * inputCount + input.
 */
export interface MachineTable {
  readonly rows: readonly Acceptor[];
  /**
   * Returns the index of this acceptor state in `rows`, or -1 if the transition table does not
   * contain the state.
   */
  readonly findStateIndex: (row: Acceptor) => number;
  /**
   * Maps each acceptor state (table row) to the state with its values permuted, or to -1 if the
   * permuted state is not in the table.
   */
  readonly permuteValues: (permutation: readonly Value[]) => Int32Array;
  /**
   * The acceptor's next state (table row) for each state and input, or `rows.length` if no run
   * delivers that input in that state.
   */
  readonly transitionTargets: Int32Array;
  /** One bit mask per acceptor state. Bit i is set if input i changes the state. */
  readonly stateChangingInputs: Uint32Array;
  /**
   * One bit mask per acceptor state and input. Bit k is set if the step violates step invariant k.
   */
  readonly stepViolations: Uint32Array;
  /**
   * One bit mask per acceptor state. Bit i is set if receiving input i violates any step invariant.
   */
  readonly violatingInputs: Uint32Array;
  /**
   * One bit mask per acceptor state. The bit of proposal (b, v) is set if the acceptor voted for
   * value v in ballot b.
   */
  readonly votes: Uint32Array;
  /**
   * One bit mask per acceptor state. The bit of proposal (b, v) is set if the acceptor voted for v
   * in ballot b or can no longer vote in b. We then say that the acceptor has "settled" (b, v): it
   * cannot help to choose another value in b.
   */
  readonly settled: Uint32Array;
  /**
   * Returns one flag per acceptor state: 1 if the invariant TypeOK holds in it. TypeOK concerns
   * only one acceptor at a time.
   */
  readonly typeOkByRow: () => Uint8Array;
  /**
   * Whether any acceptor state has a vote whose ballot or value is outside the model's bounds. The
   * bit masks cannot represent such a vote.
   */
  readonly hasOutOfBoundsVotes: boolean;
}

/**
 * The number of input sets that are explored at once, one per bit of a 32-bit word. Each input set
 * ("environment") holds the inputs that an acceptor can receive within a single run.
 */
const ENVIRONMENTS_PER_PASS = 32;

/**
 * Finds all reachable states of an acceptor, in every environment. An environment is the set of
 * inputs that one run can contain: one value per ballot, or all values if leaders can propose
 * several in a ballot.
 */
function findReachableRows(
  rows: RowInterner,
  machine: AcceptorMachine,
  protocol: Synod,
  inputs: InputAlphabet,
  startCluster: Cluster,
  onProgress?: TaskListener,
): void {
  const startRows = new Set(
    startCluster.acceptors
      .filter((_, acceptor) => protocol.machines[acceptor] === machine)
      .map((acceptor) => rows.idOf(acceptor)),
  );
  const environments = inputs.possibleInputSets(protocol, startCluster.accepts);
  for (let firstIndex = 0; firstIndex < environments.length; firstIndex += ENVIRONMENTS_PER_PASS)
    findRowsInEnvironments(
      rows,
      [...startRows],
      environments.slice(firstIndex, firstIndex + ENVIRONMENTS_PER_PASS),
      inputs.actions.length,
      onProgress,
    );
}

function findRowsInEnvironments(
  rows: RowInterner,
  startRows: readonly number[],
  environments: readonly number[],
  inputCount: number,
  onProgress?: TaskListener,
): void {
  /**
   * For each acceptor input, the bit mask of the environments (possible sets of inputs) that
   * contain the input.
   */
  const environmentsByInput = Array.from({ length: inputCount }, (_, input) =>
    environments.reduce(
      (mask, environment, bit) => mask | (((environment >>> input) & 1) << bit),
      0,
    ),
  );
  /**
   * For each acceptor state, the bit mask of the environments (possible sets of inputs) in which
   * the state is reachable. `pendingMasks` holds the environments in which the state has not been
   * expanded yet.
   */
  const reachedMasks: number[] = [];
  const pendingMasks: number[] = [];
  const queue = [...startRows];
  for (const start of startRows) reachedMasks[start] = pendingMasks[start] = -1;
  for (const row of queue) {
    if (row % ITEMS_PER_REPORT === 0)
      onProgress?.({ task: 'finding acceptor states', doneCount: rows.acceptorStates.length });
    const pendingMask = pendingMasks[row]!;
    pendingMasks[row] = 0;
    // Inputs are tried in descending order, which determines how acceptor states are numbered.
    // Among equally short counterexamples the engine picks the largest state, and this numbering
    // makes that choice favour runs in ballot order.
    for (let input = inputCount - 1; input >= 0; input--) {
      const enabledMask = pendingMask & environmentsByInput[input]!;
      if (enabledMask === 0) continue;
      const nextRow = rows.step(row, input);
      const newEnvironmentMask = enabledMask & ~(reachedMasks[nextRow] ?? 0);
      if (newEnvironmentMask === 0) continue;
      reachedMasks[nextRow] = (reachedMasks[nextRow] ?? 0) | newEnvironmentMask;
      if ((pendingMasks[nextRow] ?? 0) === 0) queue.push(nextRow);
      pendingMasks[nextRow] = (pendingMasks[nextRow] ?? 0) | newEnvironmentMask;
    }
  }
}

/**
 * Builds the acceptor's transition table, with one row for each local state reachable from
 * `startCluster`. Throws LimitError if there are too many states.
 */
export function tabulateMachine(
  machine: AcceptorMachine,
  protocol: Synod,
  inputs: InputAlphabet,
  stepInvariants: readonly StepInvariant[],
  startCluster: Cluster,
  onProgress?: TaskListener,
): MachineTable {
  const rows = new RowInterner(machine, protocol, inputs);
  findReachableRows(rows, machine, protocol, inputs, startCluster, onProgress);
  const rowCount = rows.acceptorStates.length;
  const inputCount = inputs.actions.length;
  const isTypeOk = createTypeOkCheck(protocol);
  const table: MachineTable = {
    rows: rows.acceptorStates,
    findStateIndex: (acceptor: Acceptor) => rows.find(acceptor),
    permuteValues: (permutation: readonly Value[]) => rows.permuteValues(permutation),
    transitionTargets: new Int32Array(rowCount * inputCount),
    stateChangingInputs: new Uint32Array(rowCount),
    stepViolations: new Uint32Array(rowCount * inputCount),
    violatingInputs: new Uint32Array(rowCount),
    votes: new Uint32Array(rowCount),
    settled: new Uint32Array(rowCount),
    typeOkByRow: () =>
      Uint8Array.from(rows.acceptorStates, ({ history }) => (isTypeOk(history) ? 1 : 0)),
    hasOutOfBoundsVotes: rows.acceptorStates.some(({ history }) =>
      history.votes.some((vote) => proposalMaskOf(inputs, vote) === 0),
    ),
  };
  const violationsOf = createStepViolationLookup(rows, stepInvariants);
  const voteMasksOf = createVoteMasks(inputs);
  for (let row = 0; row < rowCount; row++) {
    if (row % ITEMS_PER_REPORT === 0)
      onProgress?.({ task: 'tabulating acceptor states', doneCount: row, totalCount: rowCount });
    fillRow(table, row, inputs, rows, violationsOf);
    ({ votes: table.votes[row], settled: table.settled[row] } = voteMasksOf(
      rows.acceptorStates[row]!.history,
    ));
  }
  return table;
}

const createTypeOkCheck = (protocol: Synod): ((history: History) => boolean) => {
  const { holds } = propertyNamed('TypeOK') as StateInvariant;
  return memoizeByKey((history) =>
    holds(protocol, { prepares: [], accepts: [], acceptors: [{ state: null, history }] }),
  );
};

/**
 * Returns a memoized function that computes two bit masks from an acceptor's message history.
 * `votes` has the proposals that it voted for, and `settled` adds those that it can no longer vote
 * for.
 */
function createVoteMasks(
  inputs: InputAlphabet,
): (history: History) => { readonly votes: number; readonly settled: number } {
  const slots = slotsOf(inputs);
  const slotMasks = slots.map((slot) => slotMask(inputs, slot));
  return memoizeByKey((history) => {
    const votes = history.votes.reduce((mask, vote) => mask | proposalMaskOf(inputs, vote), 0);
    let settledProposals = votes;
    for (const slot of slots) {
      const slotHistory = inputs.slots === 1 ? history : historyIn(inputs, history, slot);
      for (let ballot = 1; ballot <= inputs.ballots; ballot++)
        if (cannotVoteAt(slotHistory, ballot))
          settledProposals |= slotMasks[slot]! << ((ballot - 1) * inputs.values);
    }
    return { votes, settled: settledProposals };
  });
}

/** Returns the bit mask of the proposal that the vote is for, or 0 if it is outside the bounds. */
function proposalMaskOf({ proposals, values }: InputAlphabet, vote: Vote): number {
  const bit = (vote.ballot - 1) * values + vote.value;
  return sameVote(vote, proposals[bit] ?? null) ? 1 << bit : 0;
}

/**
 * Returns a factory for objects that throw when one of `hiddenProperties` is read. A step invariant
 * that reads such a property then fails instead of giving a wrong answer.
 */
function createPartialFactory<T extends object>(
  ...hiddenProperties: readonly (keyof T & string)[]
): (visibleFields: Partial<T>) => T {
  const throwingGetter = (name: string) => ({
    get(): never {
      throw new Error(
        'A step invariant can read only the replies of the acceptor and its earlier replies, ' +
          `not "${name}". Write a state invariant instead.`,
      );
    },
  });
  const prototype: unknown = Object.defineProperties(
    {},
    Object.fromEntries(hiddenProperties.map((name) => [name, throwingGetter(name)])),
  );
  return (visibleFields) =>
    Object.assign(Object.create(prototype as object) as object, visibleFields) as T;
}

const partialCluster = createPartialFactory<Cluster>('prepares', 'accepts');
const partialAcceptor = createPartialFactory<Acceptor>('state');
const partialTransition = createPartialFactory<Transition>('next');
const partialAction = createPartialFactory<Action & { acceptor: number }>('kind');

/**
 * Returns a function that maps an acceptor state and an input to the bit mask of the step
 * invariants that the step violates. A step invariant may read only the replies and the acceptor's
 * message history, not its local state or the rest of the cluster.
 */
function createStepViolationLookup(
  rows: RowInterner,
  stepInvariants: readonly StepInvariant[],
): (row: number, input: number) => number {
  const cache = new PairMap();
  const createPartialCluster = memoizeByKey((history: History) =>
    partialCluster({ acceptors: [partialAcceptor({ history })] }),
  );
  const createPartialTransition = memoizeByKey((replies: readonly Reply[]) =>
    partialTransition({ action: partialAction({ acceptor: 0 }), replies }),
  );
  const computeViolations = (history: History, replies: readonly Reply[]): number => {
    const stateBefore = createPartialCluster(history);
    const transition = createPartialTransition(replies);
    return stepInvariants.reduce(
      (mask, invariant, index) =>
        invariant.holds(stateBefore, transition) ? mask : mask | (1 << index),
      0,
    );
  };
  if (stepInvariants.length === 0) return () => 0;
  return (row, input) => {
    const replyId = rows.replyIdOf(row, input);
    const replies = rows.repliesOf(replyId);
    if (replies.length === 0) return 0;
    const historyId = rows.historyIdOf(row);
    return (
      cache.get(replyId, historyId) ??
      cache.set(replyId, historyId, computeViolations(rows.acceptorStates[row]!.history, replies))
    );
  };
}

function fillRow(
  table: MachineTable,
  row: number,
  inputs: InputAlphabet,
  rows: RowInterner,
  violationsOf: (row: number, input: number) => number,
): void {
  const inputCount = inputs.actions.length;
  for (let input = 0; input < inputCount; input++) {
    const nextRow = rows.transitionTargets[row * inputCount + input]!;
    if (nextRow === -1) {
      // No run delivers this input to an acceptor in this state, so store an out-of-range marker.
      table.transitionTargets[row * inputCount + input] = table.rows.length;
      continue;
    }
    const violationMask = violationsOf(row, input);
    table.transitionTargets[row * inputCount + input] = nextRow;
    table.stepViolations[row * inputCount + input] = violationMask;
    if (nextRow !== row) table.stateChangingInputs[row]! |= 1 << input;
    if (violationMask !== 0) table.violatingInputs[row]! |= 1 << input;
  }
}

/**
 * Returns whether every step that changes the acceptor's state adds exactly one message to its
 * history.
 */
export function addsOneMessage(
  { rows, transitionTargets, stateChangingInputs }: MachineTable,
  { actions, slots }: InputAlphabet,
): boolean {
  const messageCounts = rows.map(({ history }) => messagesIn(history, slots));
  return messageCounts.every((messageCount, row) => {
    for (
      let pendingInputs = stateChangingInputs[row]!;
      pendingInputs !== 0;
      pendingInputs &= pendingInputs - 1
    ) {
      const nextRow = transitionTargets[row * actions.length + lowestBit(pendingInputs)]!;
      if (nextRow < rows.length && messageCounts[nextRow] !== messageCount + 1) return false;
    }
    return true;
  });
}
