/**
 * The state spaces that the benchmark explores, with the state counts that TLC and other tools
 * agree on.
 */

/**
 * A cluster to explore. Symmetry `full` counts states up to permutations of acceptors and values.
 */
export interface Workload {
  readonly acceptors: number;
  readonly ballots: number;
  /**
   * The number of slots of a replicated log, each with `values` values. Absent for single-decree
   * Paxos.
   */
  readonly slots?: number;
  /** Set for a register, in which case `values` is ignored. */
  readonly isRegister?: true;
  readonly values: number;
  readonly symmetry: 'none' | 'full';
  /** The expected number of distinct states. */
  readonly states: number;
  /** The speed goal for paxcheck, as a fraction of the time of the fastest other model checker. */
  readonly goal?: number;
}

const workload = (
  acceptors: number,
  ballots: number,
  symmetry: Workload['symmetry'],
  states: number,
  goal?: number,
): Workload => ({ acceptors, ballots, values: 2, symmetry, states, ...(goal && { goal }) });

export const STANDARD_WORKLOADS: readonly Workload[] = [
  workload(4, 3, 'none', 2_135_473, 0.5),
  workload(3, 4, 'none', 8_220_065, 0.25),
  workload(3, 4, 'full', 710_709, 1),
  workload(5, 3, 'full', 2_088_565, 0.4),
  { ...workload(3, 3, 'full', 12_049_737, 0.5), slots: 2 },
  { ...workload(3, 4, 'none', 3_480_673, 1), isRegister: true },
  { ...workload(5, 3, 'full', 1_988_593, 1), isRegister: true },
];

/**
 * Workloads for paxcheck only, because no other model checker finishes them in ordinary amounts of
 * memory.
 */
export const LARGE_WORKLOADS: readonly Workload[] = [
  workload(3, 5, 'full', 29_730_227),
  workload(5, 4, 'full', 1_001_028_437),
];

/**
 * A workload long enough to show the gain from a second thread. The other model checkers would take
 * minutes on it.
 */
export const THREADING_WORKLOAD: Workload = {
  ...workload(5, 3, 'none', 196_430_945),
  isRegister: true,
};

/**
 * Workloads that take seconds, to check that every model checker is installed and counts states
 * correctly.
 */
export const QUICK_WORKLOADS: readonly Workload[] = [
  workload(3, 3, 'none', 185_369),
  workload(3, 3, 'full', 17_153),
  { ...workload(3, 2, 'full', 30_261), slots: 2 },
  { ...workload(3, 3, 'none', 78_425), isRegister: true },
];

/**
 * Returns the workload's id in results files, such as `A4-B3-V2-none`, `A3-B3-S2-V2-full`
 * (replicated log) or `A3-B4-register-none`.
 */
export const workloadId = ({
  acceptors,
  ballots,
  slots,
  isRegister,
  values,
  symmetry,
}: Workload): string =>
  `A${acceptors}-B${ballots}-${slots === undefined ? '' : `S${slots}-`}` +
  `${isRegister ? 'register' : `V${values}`}-${symmetry}`;

/**
 * Returns the expected depth as TLC reports it. In the deepest state, every message has been sent
 * once.
 */
export const expectedDepth = ({ acceptors, ballots, slots = 1 }: Workload): number =>
  (1 + slots) * ballots * (acceptors + 1) + 1;

/**
 * The number of actions in the shortest agreement violation of mutant A1, an acceptor that does not
 * raise its promise when it votes.
 */
export const A1_ACTIONS = 17;
