/**
 * The state space of a protocol in packed form: its tables, and the conversions between clusters
 * and packed states.
 */
import type { StepInvariant } from '../../../model/properties/properties.js';
import type { Action, Cluster, Synod } from '../../../model/synod.js';
import { initialCluster } from '../../../model/synod.js';
import type { Blocks } from './blocks.js';
import { blockOf, blocksOf, firstEntry, placeOf, placesOf } from './blocks.js';
import { LeaderTable } from './leader-table.js';
import type { Inputs } from './inputs.js';
import { inputsOf, keepsToOneValue } from './inputs.js';
import type { Layout } from './layout.js';
import { layoutOf, pack, unpack } from './layout.js';
import { LimitError } from '../../base/base.js';
import type { Symmetry } from './symmetry.js';
import { Canonical } from './symmetry.js';
import type { Reduced } from './reduce.js';
import { allPrepared, knowsLearner, prepareTakesNothing, reductionOf } from './reduce.js';
import type { MachineTable } from './acceptor-table.js';
import { addsOneMessage, tabulate } from './acceptor-table.js';

export interface Space {
  readonly protocol: Synod;
  readonly inputs: Inputs;
  readonly tables: readonly MachineTable[];
  readonly canonical: Canonical;
  readonly blocks: Blocks;
  readonly layout: Layout;
  readonly leader: LeaderTable;
  readonly steps: readonly StepInvariant[];
  /**
   * Whether every state-changing step adds exactly one message. Then all paths to a state have the
   * same length, so a state can recur only within its own level.
   */
  readonly graded: boolean;
  /** The state in which counterexamples start. */
  readonly start: Place;
  /**
   * The state in which the exploration starts: `start`, with all prepares sent if that reduction
   * applies.
   */
  readonly searchStart: Place;
  /** The reductions that were applied, or null if none was requested. */
  readonly reduced: Reduced | null;
}

/** A cluster state as a mask of sent leader messages and one table row per acceptor. */
export interface Place {
  readonly sent: number;
  readonly rows: Int32Array;
}

/**
 * Builds the state space. Each distinct machine is tabulated once, from `startCluster` on. Throws
 * LimitError if the bounds are too large.
 */
export function spaceOf(
  protocol: Synod,
  symmetry: Symmetry,
  stepInvariants: readonly StepInvariant[],
  startCluster: Cluster = initialCluster(protocol),
  shouldReduce = false,
): Space {
  const inputs = inputsOf(protocol);
  const tableByMachine = new Map(
    protocol.machines.map((machine) => [machine, null as MachineTable | null]),
  );
  for (const machine of tableByMachine.keys())
    tableByMachine.set(machine, tabulate(machine, protocol, inputs, stepInvariants, startCluster));
  const tables = protocol.machines.map((machine) => tableByMachine.get(machine)!);
  const start = encode({ inputs, tables }, startCluster);
  if (start === null)
    throw new LimitError(
      'START_NOT_REACHABLE',
      'the state to start from cannot be reached by these acceptors within these bounds',
      'raise the number of ballots or values',
    );
  const canonical = new Canonical(protocol, inputs, tables, symmetry);
  const startRows = Array.from(start.rows, (row, acceptor) => canonical.imagesOf(acceptor, row));
  const isReducible =
    shouldReduce && protocol.quorums.fast === undefined && protocol.quorums.inForce === undefined;
  const sendsPreparesFirst = isReducible && prepareTakesNothing(protocol);
  const reduction =
    isReducible &&
    inputs.learn === 0 &&
    knowsLearner(protocol) &&
    !tables.some(({ strays }) => strays)
      ? reductionOf(protocol, inputs, sendsPreparesFirst)
      : null;
  const blocks = blocksOf({
    tables,
    inputs,
    canonical,
    starts: startRows,
    oneValuePerBallot: keepsToOneValue(protocol, startCluster.accepts),
    ...(reduction && { reduction }),
  });
  const reduced = shouldReduce
    ? { prepares: sendsPreparesFirst, steps: reduction !== null && blocks.mask !== 0 }
    : null;
  const searchStart = sendsPreparesFirst
    ? encode({ inputs, tables }, allPrepared(protocol, startCluster))!
    : start;
  const layout = layoutOf(inputs.ballots + inputs.proposals.length, placesOf(blocks));
  const graded =
    blocks.merged === null && [...new Set(tables)].every((table) => addsOneMessage(table, inputs));
  return {
    protocol,
    inputs,
    tables,
    steps: stepInvariants,
    start,
    searchStart,
    reduced,
    canonical,
    blocks,
    layout,
    graded,
    leader: new LeaderTable(protocol, tables, blocks),
  };
}

/** Converts a mask of sent messages and the acceptors' rows to a cluster. */
export function decode(
  { inputs, tables }: Pick<Space, 'inputs' | 'tables'>,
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

/** Converts a cluster to its tabulated form, or returns null if an acceptor is not in its table. */
export function encode(
  { inputs, tables }: Pick<Space, 'inputs' | 'tables'>,
  cluster: Cluster,
): Place | null {
  const prepares = cluster.prepares.reduce((mask, ballot) => mask | (1 << (ballot - 1)), 0);
  const sentMessages = cluster.accepts.reduce(
    (mask, { ballot, value }) =>
      mask | (1 << (inputs.ballots + (ballot - 1) * inputs.values + value)),
    prepares,
  );
  const rows = Int32Array.from(cluster.acceptors, (acceptor, index) =>
    tables[index]!.find(acceptor),
  );
  return rows.every((row) => row >= 0) ? { sent: sentMessages, rows } : null;
}

/**
 * Returns the canonical packed form of the state, or null if its rows cannot occur with its
 * proposals.
 */
export function keyOf(
  { layout, canonical, blocks, inputs }: Space,
  { sent: sentMessages, rows }: Place,
): Uint32Array | null {
  const canonicalRows = rows.slice();
  const canonicalMessages = canonical.apply(sentMessages, canonicalRows);
  const block = blockOf(blocks, canonicalMessages >>> inputs.ballots);
  const rowOffsets = canonicalRows.map((row, acceptor) =>
    block < 0 ? -1 : placeOf(blocks, acceptor, block, row),
  );
  if (rowOffsets.includes(-1)) return null;
  // Sorted rows can have representatives that are not sorted.
  if (blocks.merged !== null) canonical.sort(rowOffsets);
  const key = new Uint32Array(layout.words);
  pack(layout, canonicalMessages, rowOffsets, key);
  return key;
}

/** Converts the packed state at `offset` to its tabulated form. */
export function placeAt({ layout, blocks, inputs }: Space, words: Uint32Array, offset = 0): Place {
  const rowOffsets = new Int32Array(blocks.kindOf.length);
  const sentMessages = unpack(layout, words, offset, rowOffsets);
  const block = blockOf(blocks, sentMessages >>> inputs.ballots);
  return {
    sent: sentMessages,
    rows: rowOffsets.map(
      (rowOffset, acceptor) => blocks.row[firstEntry(blocks, acceptor, block) + rowOffset]!,
    ),
  };
}

/** Returns the action in which this acceptor receives this input. */
export const actionOf = ({ inputs }: Space, acceptor: number, input: number): Action =>
  ({ ...inputs.actions[input]!, acceptor }) as Action;
