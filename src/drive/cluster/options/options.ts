import type { ShrinkTime } from './shrink-time.js';

/**
 * The bounds of the cluster suite. The defaults of `nodes`, `values`, `actions`, `proposals` and
 * `crashes` apply to the systematic search; simulated runs are bounded only by explicit values.
 */
export interface ClusterOptions {
  readonly nodes: number;
  /**
   * The number of distinct values that clients propose. The fault-free liveness phase proposes one
   * additional value.
   */
  readonly values: number;
  /**
   * The maximum number of schedule actions in one run, not counting the final liveness test. The
   * options `proposals` and `crashes` are the corresponding limits on client requests and crashes.
   */
  readonly actions: number;
  readonly proposals: number;
  readonly crashes: number;
  /**
   * The limit on crashes over the whole suite, which applies if each crash kills a process.
   * Reporting, shrinking and replaying a schedule may exceed this limit.
   */
  readonly kills: number;
  /**
   * The delay bound of the systematic search, that is, the maximum number of deviations from
   * in-order delivery in one run. The separate option `schedules` limits the number of runs of that
   * search.
   */
  readonly departures: number;
  readonly schedules: number;
  /** The number of simulated runs. */
  readonly runs: number;
  /**
   * The number of steps that a healed cluster is expected to need for a new request. A multiple of
   * it confirms that the cluster is stuck (liveness/phase.ts); 0 disables the phase.
   */
  readonly quietSteps: number;
  /**
   * The maximum number of runs spent on shrinking a failing schedule. Their steps are limited too,
   * and a value above the default raises that limit in proportion.
   */
  readonly shrinkRuns: number;
  /** The clock of `shrinkSeconds`, which all suites of a test share. Without it there is no limit. */
  readonly shrinkTime?: ShrinkTime | undefined;
  /**
   * The maximum number of states that the model checker may visit when it determines whether a rule
   * violation can break safety.
   */
  readonly maxStates?: number | undefined;
  readonly seed: number;
  /** If true, the search continues after a failure, and reports each distinct one. */
  readonly keepGoing: boolean;
  /** If true, the nodes are judged only by what they decide, apply and answer. */
  readonly outcomesOnly: boolean;
  /** Set if a layer of this paxcheck runs the nodes, which changes the defaults and the report. */
  readonly program?: { readonly buildWarnings: readonly string[] } | undefined;
  /** The ids of findings that do not end the search. */
  readonly knownFailures?: readonly string[] | undefined;
  /** Is told at once of each failure after which the search continues. */
  readonly notify?: ((text: string) => void) | undefined;
  /**
   * Returns true if the deadline has passed; the suite then reports what it has found. With
   * `timeShare`, returns true if that fraction of the time limit has passed. Called during runs too.
   */
  readonly isLate: (timeShare?: number) => boolean;
}

export const CLUSTER_DEFAULTS: ClusterOptions = {
  nodes: 3,
  values: 2,
  actions: 60,
  proposals: 3,
  crashes: 2,
  kills: 140,
  departures: 2,
  schedules: 1000,
  runs: 5000,
  quietSteps: 500,
  shrinkRuns: 5000,
  seed: 1,
  keepGoing: false,
  outcomesOnly: false,
  isLate: () => false,
};

/** The fewest runs of a default test: enough to find most of the planted bugs on which the simulator was tuned. */
export const MIN_RUNS = 600;

/** Returns true if the test tells failures apart, instead of looking only for the worst. */
export const reportsEachFailure = (options: Partial<ClusterOptions>): boolean =>
  options.keepGoing === true || (options.knownFailures ?? []).length > 0;

/** The share of `kills` for the systematic search. The simulator's policies divide the rest. */
export const SYSTEMATIC_KILL_SHARE = 0.5;

/** The bounds of simulated runs, as plain data. Each run draws whatever is not bounded here. */
export interface SimulationBounds extends Partial<
  Pick<ClusterOptions, 'values' | 'actions' | 'proposals' | 'crashes'>
> {
  readonly runs: number;
  /** The cluster sizes from which each run draws one. A repeated size is more likely. */
  readonly sizes: readonly number[];
  /** A further size, which even runs and a few others use. It is below the largest of `sizes`. */
  readonly evenSize?: number;
}

/** Returns the bounds of simulated runs for the options that the user has given explicitly. */
export const simulationBoundsFor = (
  { values, actions, proposals, crashes, runs, nodes }: Partial<ClusterOptions>,
  sizes: readonly number[] = [nodes ?? CLUSTER_DEFAULTS.nodes],
): SimulationBounds => ({
  runs: runs ?? CLUSTER_DEFAULTS.runs,
  sizes,
  ...(values !== undefined && { values }),
  ...(actions !== undefined && { actions }),
  ...(proposals !== undefined && { proposals }),
  ...(crashes !== undefined && { crashes }),
});

const VALUE_NAMES = ['x', 'y', 'z', 'u', 'v', 'w'];

/** Returns the client value with this index: x, y, z and so on. */
export const clientValueAt = (index: number): string => VALUE_NAMES[index] ?? `v${index}`;
