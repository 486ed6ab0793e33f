/**
 * The types of the programs that the benchmark measures. A peer is another model checker that
 * paxcheck is compared with.
 *
 * Each program has its own file in this folder: stateright and paxcheck. workloads.ts has the
 * bounds that the programs explore, and tools.ts and files.ts help to build the programs. A peer's
 * model either packs its state into bits by hand or keeps every variable of Paxos.tla. models/ and
 * node-models.ts have the custom models, which measure paxcheck's general engine.
 */

import type { PeerModel } from './models/workloads.js';
import type { Workload } from './workloads.js';

/**
 * A program's result: the number of distinct states (or of actions in the shortest counterexample),
 * and the depth as TLC reports it.
 */
export interface BenchAnswer {
  readonly count: number;
  readonly depth?: number;
  /** True if the search merges states, so that the task's count is only an upper bound. */
  readonly isReduced?: boolean;
  /** The number of threads that paxcheck used. Other programs omit it. */
  readonly threads?: number;
}

/** A compiled program that is ready to run. */
export interface Program {
  readonly command: string;
  readonly args: readonly string[];
  /** The exit code of a successful run. Default: 0. */
  readonly exitCode?: number;
  /** Parses the output. Returns undefined unless it shows a complete search without errors. */
  readonly parseOutput: (output: string) => BenchAnswer | undefined;
}

export interface Contender {
  /** The name of the program, as it appears in results files. */
  readonly who: string;
  /**
   * How the model is encoded and searched. The pair of program name (`who`) and mode is unique
   * within a task.
   */
  readonly mode: string;
  /** The expected answer, if the program checks another model than the task's. */
  readonly right?: BenchAnswer;
  /**
   * Generates and compiles the program in the given empty folder. This step is not timed. Throws
   * ToolError if a build tool fails.
   */
  readonly prepare: (folder: string) => Promise<Program>;
}

/**
 * How the Paxos model for another model checker is written: with its state packed into bits by
 * hand, or with every variable of Paxos.tla.
 */
export type ModelEncoding = 'packed' | 'faithful';

/** Another model checker that paxcheck is benchmarked against. */
export interface Peer {
  readonly name: string;
  /**
   * Returns a message that names the missing tools and how to install them, or undefined if the
   * model checker can run.
   */
  readonly findMissingTools: () => string | undefined;
  readonly version: () => string;
  /** True if this model checker's Paxos model also covers replicated logs and registers. */
  readonly supportsAllProtocols?: true;
  readonly contenders: (bounds: Workload, encoding: ModelEncoding) => readonly Contender[];
  /** Present if the custom models have been written for this model checker too. */
  readonly modelContenders?: (size: PeerModel) => readonly Contender[];
}
