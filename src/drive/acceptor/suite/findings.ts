/**
 * The options of the acceptor suite, and the results that it collects before computing a verdict.
 */

import type { TokenNaming } from '../../adapter/module/tokens.js';
import { SEARCH_DEFAULTS } from '../../defaults.js';
import type { AcceptorSubject } from '../acceptor.js';
import type { Alphabet } from '../alphabet.js';
import type { ViolationCase } from '../case.js';
import { type ImpactSearchResult, CLUSTER_SIZE } from '../impact.js';
import type { ReplayResult } from '../replay.js';
import type { LaterViolations } from './later-violations.js';
import type { AcceptorStudy, StudyOptions } from './study.js';

export interface SuiteOptions extends StudyOptions {
  /** The state limit for model-checking the cluster. */
  readonly maxStates: number;
  /**
   * The size of the model-checked cluster. `faulty` of its acceptors behave like the one under
   * test, and the rest are reference acceptors.
   */
  readonly acceptors: number;
  readonly faulty: number;
  /** The ids of rules whose violations do not end the test. */
  readonly knownFailures?: readonly string[];
  /** Set while the suite goes on past known failures. No cluster is then model-checked. */
  readonly laterViolations?: LaterViolations;
}

export const SUITE_DEFAULTS: SuiteOptions = {
  ballots: 3,
  values: 2,
  length: 4,
  restartLength: 3,
  extraStates: 1,
  walks: { count: 50, length: 24 },
  ...SEARCH_DEFAULTS,
  acceptors: CLUSTER_SIZE,
  faulty: CLUSTER_SIZE,
};

/**
 * Parameters of the long test sequences in which ballots steadily increase. `ballots` is the number
 * of ballots per sequence. Each entry of `votesPerTenBallots` is a rate at which ballots get an
 * accept message, and `sequencesPerRate` sequences are generated for each rate.
 */
export const RISING_BALLOT_TESTS = {
  ballots: 30,
  votesPerTenBallots: [0, 1, 5, 9],
  sequencesPerRate: 6,
} as const;

/**
 * The number of ballots needed for a counterexample in which a leader adopts an outdated vote and
 * so overwrites a chosen value.
 */
export const BALLOTS_TO_LOSE_VALUE = 4;

/** All results from which the acceptor report is built. */
export interface SuiteFindings {
  readonly subject: AcceptorSubject;
  readonly options: SuiteOptions;
  readonly study: AcceptorStudy;
  /** The violating sequences, shortest first. Safety violations come first among equal lengths. */
  readonly cases: readonly ViolationCase[];
  /**
   * The result of model-checking a cluster whose acceptors follow the learned state machine. If no
   * machine was learned, the cluster consists of correct acceptors plus one that replays the
   * observed answers.
   */
  readonly cluster: ImpactSearchResult | null;
  /**
   * The result of replaying the cluster counterexample on the implementation; null if there is no
   * counterexample.
   */
  readonly replay: ReplayResult | null;
  /** The concrete ballots and values that were sent to the acceptor, in their wire form. */
  readonly naming: TokenNaming;
  /**
   * The result of retesting with unusual ballots and values, such as large numbers and empty
   * strings; null if that test did not run.
   */
  readonly renaming: RenamingResult | null;
  /**
   * A long input sequence with increasing ballots on which the acceptor violates a safety rule.
   * Null if no such sequence was found, and undefined if this test did not run.
   */
  readonly risingBallotCase?: ViolationCase | null;
  /**
   * The set of inputs that the cluster counterexample uses, if it differs from the inputs used to
   * learn the acceptor's state machine.
   */
  readonly counterexampleAlphabet?: Alphabet;
  /**
   * True if the acceptor can temporarily refuse all tested ballots, but still accepts higher
   * ballots. Its lack of progress within the tested ballots is then not reported as a failure.
   */
  readonly needsHigherBallots: boolean;
  /**
   * The results of a first attempt at testing an acceptor that delays its replies and has too many
   * states to learn. If this field is set, the verdict comes from a second attempt that forced
   * immediate replies, by completing each disk write at once or by resending each message.
   */
  readonly delayedReplyStudy?: AcceptorStudy;
}

/**
 * The results of retesting an acceptor with unusual ballots and values, such as large numbers and
 * empty strings.
 */
export interface RenamingResult {
  /** Descriptions of the alternative ballots and values that were tested. */
  readonly testedBallotsAndValues: readonly string[];
  /**
   * Descriptions of the ballots and values that the acceptor refused or that made the adapter fail,
   * each with the reason.
   */
  readonly unsupportedTokens: readonly string[];
  /** Descriptions of rejected ballots that are small enough for a real cluster to reach. */
  readonly unsupportedSmallBallots: readonly string[];
  /** Describes the lowest set of ballots that the acceptor does not fully support. */
  readonly lowestUnsupportedBallots: string | undefined;
  /**
   * Descriptions of the alternative ballots and values that change the acceptor's answers without
   * causing additional rule violations.
   */
  readonly namingsWithOtherAnswers: readonly string[];
}
