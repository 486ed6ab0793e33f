/**
 * The types of the programs that are measured.
 *
 * Each peer has its own file in this folder: stateright, spin, rumur, tlc, limit (hand-written C)
 * and paxcheck. workloads.ts has the bounds that they explore, and tools.ts and files.ts help to
 * build them. A peer's model is either hand-packed or faithful to Paxos.tla.
 */
import type { Workload } from './workloads.js';

/**
 * A program's result: the number of distinct states (or of actions in the shortest counterexample),
 * and the depth as TLC reports it.
 */
export interface BenchAnswer {
  readonly count: number;
  readonly depth?: number;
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
  /** How the model is encoded and searched. Together with `who`, it is unique within a task. */
  readonly mode: string;
  /**
   * Generates and compiles the program in this empty folder, outside the timing. Throws ToolError.
   */
  readonly prepare: (folder: string) => Promise<Program>;
}

/** How a peer's model is written: packed by hand, or with every variable of Paxos.tla. */
export type ModelEncoding = 'packed' | 'faithful';

/** Another model checker. */
export interface Peer {
  readonly name: string;
  /** Returns what is not installed and how to get it, or undefined if the peer can run. */
  readonly findMissingTools: () => string | undefined;
  readonly version: () => string;
  /** Set if the peer's model also covers replicated logs and registers. */
  readonly supportsAllProtocols?: true;
  readonly contenders: (bounds: Workload, encoding: ModelEncoding) => readonly Contender[];
}
