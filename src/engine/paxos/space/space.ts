/**
 * The state space of a protocol in packed form: its tables, and the conversions between clusters
 * and packed states.
 */

import type { StepInvariant } from '../../../../model/properties/properties.js';
import { type Action, type Cluster, type Synod, initialCluster } from '../../../../model/synod.js';
import { LimitError } from '../../../base/base.js';
import type { TaskListener } from '../../search-limits.js';
import { type MachineTable, addsOneMessage, tabulateMachine } from './acceptor-table.js';
import {
  type Blocks,
  blockOf,
  buildBlocks,
  MAX_PROPOSAL_BITS,
  firstEntry,
  rowOffsetInBlock,
  maxBlockSizes,
} from './blocks.js';
import { type InputAlphabet, buildInputAlphabet, hasSingleValueBallots } from './inputs.js';
import { type StateLayout, buildStateLayout, packState, unpackState } from './layout.js';
import { LeaderTable } from './leader-table.js';
import { withVerifiedQuorums } from './quorum-symmetry.js';
import {
  type AppliedReductions,
  withAllPrepares,
  hasReferenceLearner,
  canSendPreparesFirst,
  createReduction,
} from './reduce.js';
import { type Symmetry, Canonicalizer } from './symmetry.js';

export interface StateSpace {
  readonly protocol: Synod;
  readonly inputs: InputAlphabet;
  readonly tables: readonly MachineTable[];
  readonly canonicalizer: Canonicalizer;
  readonly blocks: Blocks;
  readonly layout: StateLayout;
  readonly leader: LeaderTable;
  readonly stepInvariants: readonly StepInvariant[];
  /**
   * Whether every state-changing step adds exactly one message. If so, all paths to a state have
   * the same length, so breadth-first search can find a state again only within the same level.
   */
  readonly addsOneMessagePerStep: boolean;
  /** The state in which counterexamples start. */
  readonly start: TabulatedState;
  /**
   * The state in which the exploration starts. It equals `start`, unless the reduction that sends
   * all prepare messages first applies.
   */
  readonly searchStart: TabulatedState;
  /** The reductions that were applied, or null if none was requested. */
  readonly appliedReductions: AppliedReductions | null;
}

/**
 * A cluster state, stored as a bit mask of the sent leader messages and, for each acceptor, the
 * index of its local state in its transition table.
 */
export interface TabulatedState {
  readonly sentMessages: number;
  readonly rows: Int32Array;
}

const hasFixedQuorums = ({ quorums }: Synod): boolean =>
  quorums.fast === undefined && quorums.inForce === undefined;

/** Returns whether a reduced search can skip steps, as far as is known before tabulation. */
export const allowsStepReduction = (
  protocol: Synod,
  inputs: InputAlphabet = buildInputAlphabet(protocol),
): boolean =>
  hasFixedQuorums(protocol) &&
  hasReferenceLearner(protocol) &&
  inputs.learnInputMask === 0 &&
  inputs.proposals.length <= MAX_PROPOSAL_BITS;

/**
 * Builds the state space. Computes one transition table for each distinct acceptor implementation,
 * starting from `startCluster`. Throws LimitError if the bounds are too large.
 */
export function buildStateSpace(
  declaredProtocol: Synod,
  symmetry: Symmetry,
  stepInvariants: readonly StepInvariant[],
  startCluster: Cluster = initialCluster(declaredProtocol),
  shouldReduce = false,
  onProgress?: TaskListener,
): StateSpace {
  const protocol = withVerifiedQuorums(declaredProtocol);
  const inputs = buildInputAlphabet(protocol);
  const tableByMachine = new Map(
    protocol.machines.map((machine) => [machine, null as MachineTable | null]),
  );
  for (const machine of tableByMachine.keys())
    tableByMachine.set(
      machine,
      tabulateMachine(machine, protocol, inputs, stepInvariants, startCluster, onProgress),
    );
  const tables = protocol.machines.map((machine) => tableByMachine.get(machine)!);
  const start = encodeCluster({ inputs, tables }, startCluster);
  if (start === null)
    throw new LimitError(
      'START_NOT_REACHABLE',
      'The start state is unreachable for these acceptors within these bounds.',
      'Use more ballots or values.',
    );
  const canonicalizer = new Canonicalizer(protocol, inputs, tables, symmetry);
  const startRows = Array.from(start.rows, (row, acceptor) =>
    canonicalizer.permutedStatesOf(acceptor, row),
  );
  const isReducible = shouldReduce && hasFixedQuorums(protocol);
  const sendsPreparesFirst = isReducible && canSendPreparesFirst(protocol);
  const reduction =
    isReducible &&
    allowsStepReduction(protocol, inputs) &&
    !tables.some(({ hasOutOfBoundsVotes }) => hasOutOfBoundsVotes)
      ? createReduction(protocol, inputs, sendsPreparesFirst)
      : null;
  const blocks = buildBlocks({
    tables,
    inputs,
    canonicalizer,
    startRows,
    oneValuePerBallot: hasSingleValueBallots(protocol, startCluster.accepts),
    onProgress,
    ...(reduction && { reduction }),
  });
  const appliedReductions = shouldReduce
    ? { prepares: sendsPreparesFirst, steps: reduction !== null && blocks.proposalMask !== 0 }
    : null;
  const searchStart = sendsPreparesFirst
    ? encodeCluster({ inputs, tables }, withAllPrepares(protocol, startCluster))!
    : start;
  const layout = buildStateLayout(inputs.ballots + inputs.proposals.length, maxBlockSizes(blocks));
  const addsOneMessagePerStep =
    blocks.representatives === null &&
    [...new Set(tables)].every((table) => addsOneMessage(table, inputs));
  return {
    protocol,
    inputs,
    tables,
    stepInvariants,
    start,
    searchStart,
    appliedReductions,
    canonicalizer,
    blocks,
    layout,
    addsOneMessagePerStep,
    leader: new LeaderTable(protocol, tables, blocks),
  };
}

/**
 * Converts a bit mask of sent messages and the acceptors' transition-table rows to the model's
 * cluster state.
 */
export function decodeCluster(
  { inputs, tables }: Pick<StateSpace, 'inputs' | 'tables'>,
  sentMessages: number,
  rows: Int32Array,
): Cluster {
  return {
    prepares: Array.from({ length: inputs.ballots }, (_, index) => index + 1).filter(
      (ballot) => (sentMessages >>> (ballot - 1)) & 1,
    ),
    accepts: inputs.proposals.filter((_, bit) => (sentMessages >>> (inputs.ballots + bit)) & 1),
    acceptors: tables.map((table, acceptor) => table.rows[rows[acceptor]!]!),
  };
}

/**
 * Converts the model's cluster state to a message mask and transition-table rows. Returns null if
 * an acceptor's state is not in its table.
 */
export function encodeCluster(
  { inputs, tables }: Pick<StateSpace, 'inputs' | 'tables'>,
  cluster: Cluster,
): TabulatedState | null {
  const prepares = cluster.prepares.reduce((mask, ballot) => mask | (1 << (ballot - 1)), 0);
  const sentMessages = cluster.accepts.reduce(
    (mask, { ballot, value }) =>
      mask | (1 << (inputs.ballots + (ballot - 1) * inputs.values + value)),
    prepares,
  );
  const rows = Int32Array.from(cluster.acceptors, (acceptor, index) =>
    tables[index]!.findStateIndex(acceptor),
  );
  return rows.every((row) => row >= 0) ? { sentMessages, rows } : null;
}

/**
 * Returns the canonical packed form of the state, or null if an acceptor's local state cannot occur
 * with the state's proposals.
 */
export function canonicalKeyOf(
  { layout, canonicalizer, blocks, inputs }: StateSpace,
  { sentMessages, rows }: TabulatedState,
): Uint32Array | null {
  const canonicalRows = rows.slice();
  const canonicalMessages = canonicalizer.canonicalize(sentMessages, canonicalRows);
  const block = blockOf(blocks, canonicalMessages >>> inputs.ballots);
  const rowOffsets = canonicalRows.map((row, acceptor) =>
    block < 0 ? -1 : rowOffsetInBlock(blocks, acceptor, block, row),
  );
  if (rowOffsets.includes(-1)) return null;
  // Sort the acceptors again, because replacing their states with representatives of equivalence
  // classes can change their order.
  if (blocks.representatives !== null) canonicalizer.sort(rowOffsets);
  const key = new Uint32Array(layout.words);
  packState(layout, canonicalMessages, rowOffsets, key);
  return key;
}

/**
 * Unpacks the state at `offset` into a mask of sent messages and one transition-table row per
 * acceptor.
 */
export function stateFromKey(
  { layout, blocks, inputs }: StateSpace,
  words: Uint32Array,
  offset = 0,
): TabulatedState {
  const rowOffsets = new Int32Array(blocks.machineIdOf.length);
  const sentMessages = unpackState(layout, words, offset, rowOffsets);
  const block = blockOf(blocks, sentMessages >>> inputs.ballots);
  return {
    sentMessages,
    rows: rowOffsets.map(
      (rowOffset, acceptor) =>
        blocks.originalStateIndices[firstEntry(blocks, acceptor, block) + rowOffset]!,
    ),
  };
}

/** Returns the action in which this acceptor receives this input. */
export const inputAction = ({ inputs }: StateSpace, acceptor: number, input: number): Action =>
  ({ ...inputs.actions[input]!, acceptor }) as Action;
