/**
 * Determines an acceptor's behaviour. It runs all short input sequences and learns the acceptor's
 * state machine. It then tests that machine against the acceptor with a conformance suite
 * (W-method) and random walks.
 */

import type { AcceptorAnswer, AcceptorSubject } from '../acceptor.js';
import { Alphabet, type InputWord } from '../alphabet.js';
import { copiesNeeded } from '../immediate-answers.js';
import { type CompleteSuite, generateCompleteSuite } from '../learn/complete-suite.js';
import type { Hypothesis } from '../learn/hypothesis.js';
import { agreesWithObservation, learnMachine } from '../learn/learn.js';
import { type MachineCheck, checkMachine } from '../learn/machine-check.js';
import {
  type WalkResult,
  findMalformedAnswer,
  findWalkMismatch,
  runWalks,
  generateWalks,
} from '../learn/random-walks.js';
import { Observations, isSameAnswer, answerKey } from '../observations.js';
import { restartProbes } from '../restart-plan.js';
import { type Review, hasSafetyViolation, reviewObservations } from '../review.js';
import { SequenceRunner } from '../runner.js';
import { restartSequences, enumerateSequences } from '../sequences.js';

export interface StudyOptions {
  readonly ballots: number;
  /** The number of values. For Multi-Paxos, this is the total over all slots. */
  readonly values: number;
  readonly slots?: number;
  /** All sequences of up to this many inputs are run. */
  readonly length: number;
  /** The length bound for sequences with a restart, when restarting requires a new process. */
  readonly restartLength: number;
  /**
   * The conformance suite detects any difference from the learned machine if the acceptor has at
   * most this many more states than that machine.
   */
  readonly extraStates: number;
  readonly walks: { readonly count: number; readonly length: number };
  readonly seed: number;
  /** Learns a machine even if the acceptor is already known to be unsafe. */
  readonly mustLearn?: boolean;
  /** Learning fails if the machine would need more states than this. */
  readonly mostStates?: number;
  /** Called with a description when each phase starts. */
  readonly progress?: (phase: string) => void;
}

/**
 * How the acceptor is restarted: by the `crash` command, by SIGKILL and a new process, or not at
 * all.
 */
export type RestartKind = 'crash' | 'kill' | 'none';

export interface AcceptorStudy {
  readonly alphabet: Alphabet;
  readonly observations: Observations;
  readonly review: Review;
  readonly restarts: RestartKind;
  /**
   * The number of input sequences in the exhaustive test. It includes all sequences of the
   * configured length, plus any sequences that were run separately to test restarts.
   */
  readonly sequences: number;
  readonly machine: Hypothesis | null;
  /** The reason why no machine was learned. */
  readonly failure?: string;
  /**
   * The result of checking the acceptor rules on the learned state machine. Null if no machine was
   * learned, or if an observed answer already violated a safety rule.
   */
  readonly machineCheck: MachineCheck | null;
  readonly walks: number;
  /** The test suite that compared the acceptor with the machine; null if no machine was learned. */
  readonly suite: CompleteSuite | null;
}

/**
 * Decides whether the results so far already show that the acceptor is unsafe, so that testing can
 * stop early.
 */
export type EarlyStopCheck = (partialStudy: AcceptorStudy) => Promise<boolean>;

/**
 * Tests the acceptor and learns its state machine. `canStopEarly` lets the caller skip the
 * remaining tests once the acceptor is known to be unsafe. It is called before the most thorough
 * conformance tests, and also before learning if restarts are slow. Throws DriverError.
 */
export async function studyAcceptor(
  subject: AcceptorSubject,
  options: StudyOptions,
  canStopEarly: EarlyStopCheck = () => Promise.resolve(false),
): Promise<AcceptorStudy> {
  // Use symmetry reduction on values only in single-slot tests. With several slots, values are
  // interchangeable only within a slot, which is not worth exploiting.
  const symmetricStudy = await new AcceptorLearner(
    subject,
    options,
    options.slots === undefined,
  ).study(canStopEarly);
  return symmetricStudy === 'values differ'
    ? ((await new AcceptorLearner(subject, options, false).study(canStopEarly)) as AcceptorStudy)
    : symmetricStudy;
}

/** Learning gives up, with an inconclusive verdict, after this many candidate state machines. */
const MAX_ROUNDS = 60;
/** Learning gives up after this many observations. */
const MAX_OBSERVATIONS = 400_000;
/** Learning gives up after this many process restarts, each of which takes 0.1 s or more. */
const MAX_PROCESSES = 200;
/**
 * The state limit for learning an acceptor that answers some messages only after they are resent.
 * Such an acceptor has many states, so learning gives up early and is retried with each message
 * resent immediately.
 */
const MAX_STATES_IF_RESEND_NEEDED = 40;
/**
 * The number of test sequences sent to the acceptor in one batch, before their answers are compared
 * with the learned state machine.
 */
const SUITE_BATCH_SIZE = 64;
/** The maximum number of sequences rerun to detect nondeterminism. */
const MAX_RERUN_SEQUENCES = 20_000;

/**
 * The failure reason for an acceptor with too many states to learn. Fewer ballots or values may
 * help.
 */
export const TOO_MANY_STATES = 'the acceptor has too many states within these bounds';

type LearningResult = Pick<
  AcceptorStudy,
  'machine' | 'machineCheck' | 'walks' | 'suite' | 'failure'
>;

const FAILURE_MESSAGES = {
  'too many states': TOO_MANY_STATES,
  'too many questions':
    `learning exceeded the limit of ${MAX_OBSERVATIONS} ` +
    `queries or ${MAX_PROCESSES} process restarts`,
  'no machine explains it': 'no state machine matches the observed answers',
} as const;

const NO_MACHINE = { machine: null, machineCheck: null, walks: 0, suite: null } as const;

/**
 * The learning result to use when the observed answers alone show the acceptor to be unsafe, so
 * that no machine is learned.
 */
export const OBSERVATIONS_ONLY = {
  ...NO_MACHINE,
  failure: 'the observed violation already proves that the acceptor is unsafe',
} as const;

class AcceptorLearner {
  private readonly restarts: RestartKind;
  private readonly alphabet: Alphabet;
  private readonly observations: Observations;
  private sequenceCount = 0;
  /** Input sequences for which an earlier candidate machine predicted the wrong answers. */
  private readonly counterexamples: InputWord[] = [];
  private walkResults: readonly WalkResult[] | undefined;
  private cachedReview: { readonly size: number; readonly review: Review } | undefined;
  /** Caches whether a safety rule was violated, and the number of observations at that time. */
  private safetyCache = { size: 0, isViolated: false };

  constructor(
    subject: AcceptorSubject,
    private readonly options: StudyOptions,
    private readonly areValuesSymmetric: boolean,
  ) {
    const { caps } = subject;
    const { ballots, values, slots } = options;
    // Restarts that need a new process are tested only with a single slot. With two slots, starting
    // a process for every learned state would take minutes.
    this.restarts =
      caps.crash === true
        ? 'crash'
        : caps.restart === true && slots === undefined
          ? 'kill'
          : 'none';
    this.alphabet = new Alphabet(
      {
        ballots,
        values,
        includesRestart: this.restarts !== 'none',
        includesPersist: caps.persist === true,
        ...(subject.profile.hasFastBallots && { fast: true }),
        ...(slots !== undefined && { slots, learns: caps.decided === true }),
      },
      subject.tokens.names,
    );
    this.observations = new Observations(
      this.alphabet,
      new SequenceRunner(subject, this.alphabet),
      areValuesSymmetric,
    );
  }

  async study(canStopEarly: EarlyStopCheck): Promise<AcceptorStudy | 'values differ'> {
    await this.runSequences();
    const { promiseCount, voteCount } = this.review();
    if (promiseCount + voteCount === 0)
      return this.toStudy({ ...NO_MACHINE, failure: 'the acceptor never promised or voted' });
    // Learning is slow when every restart needs a new process, so first try to show that the
    // acceptor is unsafe without learning its machine.
    if (this.restarts === 'kill' && this.options.mustLearn !== true && this.violatesSafety()) {
      const observedStudy = this.toStudy(OBSERVATIONS_ONLY);
      if (await canStopEarly(observedStudy)) return observedStudy;
    }
    const learningResult = await this.learn(false);
    if (learningResult === 'values differ') return learningResult;
    const partialStudy = this.toStudy(learningResult);
    if (
      learningResult.suite === null ||
      learningResult.suite.extraStates === this.options.extraStates ||
      (await canStopEarly(partialStudy))
    )
      return partialStudy;
    const thoroughResult = await this.learn(true);
    return thoroughResult === 'values differ' ? thoroughResult : this.toStudy(thoroughResult);
  }

  private toStudy(learningResult: LearningResult): AcceptorStudy {
    const { alphabet, observations, restarts, sequenceCount } = this;
    const nondeterminismFields =
      observations.nondeterminism === null
        ? {}
        : { machine: null, failure: 'the acceptor is nondeterministic' };
    return {
      alphabet,
      observations,
      restarts,
      sequences: sequenceCount,
      ...learningResult,
      ...nondeterminismFields,
      review: this.review(),
    };
  }

  private async runSequences(): Promise<void> {
    const { alphabet, areValuesSymmetric } = this;
    const { length, restartLength, progress } = this.options;
    progress?.(`running all sequences of ${length} inputs`);
    await this.queryAcceptor(
      enumerateSequences(alphabet, {
        length,
        useValueSymmetry: areValuesSymmetric,
        withoutRestarts: this.restarts === 'kill',
      }),
    );
    if (this.restarts !== 'kill') return;
    progress?.(
      `running sequences of ${restartLength} inputs with a restart, each in a new process`,
    );
    for (let sequenceLength = 3; sequenceLength <= restartLength; sequenceLength++)
      await this.queryAcceptor(
        restartSequences(alphabet, {
          length: sequenceLength,
          useValueSymmetry: areValuesSymmetric,
        }),
      );
    if (restartLength >= 3) await this.queryAcceptor(restartProbes(this.observations));
  }

  private async queryAcceptor(inputSequences: Iterable<InputWord>): Promise<void> {
    const wordList = [...inputSequences];
    await this.observations.queryAll(wordList);
    this.sequenceCount += wordList.length;
  }

  /**
   * Refines the learned state machine until the acceptor agrees with it on the conformance suite,
   * on the random walks, and on every sequence for which the machine violates a rule. If a safety
   * violation is already known, the suite skips the costly search for extra states, unless
   * `isThorough` is set.
   */
  private async learn(isThorough: boolean): Promise<LearningResult | 'values differ'> {
    const { observations, alphabet, options } = this;
    // Lower the state limit if the acceptor answers only after a message is resent. Skip this for
    // acceptors that delay replies until a disk write, because their silence does not mean that
    // they ignored the message.
    const maxStates =
      !alphabet.options.includesPersist && copiesNeeded(observations.root) > 1
        ? MAX_STATES_IF_RESEND_NEEDED
        : options.mostStates;
    for (let round = 1; ; round++) {
      if (round > MAX_ROUNDS || observations.size > MAX_OBSERVATIONS) {
        await this.detectNondeterminism();
        return {
          ...NO_MACHINE,
          failure:
            `${round - 1} candidate state machines failed to match the ` +
            `acceptor after ${observations.size} queries`,
        };
      }
      if (observations.nondeterminism !== null) return NO_MACHINE;
      options.progress?.('learning the state machine');
      const learningResult = await learnMachine(observations, {
        ...(maxStates !== undefined && { maxStates }),
        requiredWords: this.counterexamples,
        isBudgetExhausted: () =>
          observations.size > MAX_OBSERVATIONS ||
          observations.runner.processRestartCount > MAX_PROCESSES,
      });
      if ('failure' in learningResult) {
        const mayBeAsymmetric =
          this.areValuesSymmetric && learningResult.failure === 'no machine explains it';
        return mayBeAsymmetric
          ? 'values differ'
          : { ...NO_MACHINE, failure: FAILURE_MESSAGES[learningResult.failure] };
      }
      const { machine } = learningResult;
      const extraStates = isThorough || !this.violatesSafety() ? options.extraStates : 0;
      const suite = generateCompleteSuite(alphabet, machine, {
        extraStates,
        withoutRestarts: this.restarts === 'kill',
      });
      options.progress?.(
        `running ${suite.words.length} sequences to verify the ` +
          `learned ${machine.length}-state machine`,
      );
      if (!(await this.passesSuite(suite, machine))) continue;
      const walkResults = await this.runRandomWalks();
      const mismatch = findWalkMismatch(machine, walkResults);
      if (mismatch !== null) {
        if (await this.isValueAsymmetric(mismatch)) return 'values differ';
        this.recordFlakyWalk(machine, mismatch, walkResults);
        this.counterexamples.push(mismatch);
        continue;
      }
      await this.recheckMalformedAnswer(walkResults);
      const machineCheck = this.violatesSafety() ? null : checkMachine(alphabet, machine);
      const { size } = observations;
      for (const word of machineCheck?.violations.values() ?? []) await observations.query(word);
      if (observations.size === size)
        return { machine, machineCheck, walks: walkResults.length, suite };
    }
  }

  /** Runs the random walks once, when the first machine is available, and caches the results. */
  private async runRandomWalks(): Promise<readonly WalkResult[]> {
    if (this.walkResults === undefined) {
      const { walks, seed, progress } = this.options;
      progress?.(`running ${walks.count} random walks of ${walks.length} inputs`);
      this.walkResults = await runWalks(
        this.observations,
        generateWalks(this.alphabet, { ...walks, seed, withoutRestarts: this.restarts === 'kill' }),
      );
    }
    return this.walkResults;
  }

  /** Runs the suite, and returns false at the first sequence that the machine answers wrongly. */
  private async passesSuite(suite: CompleteSuite, machine: Hypothesis): Promise<boolean> {
    const { observations } = this;
    for (let batchStart = 0; batchStart < suite.words.length; batchStart += SUITE_BATCH_SIZE) {
      const words = suite.words.slice(batchStart, batchStart + SUITE_BATCH_SIZE);
      await observations.queryAll(words);
      const mismatch = words.find((word) => !agreesWithObservation(observations, machine, word));
      if (mismatch === undefined) continue;
      this.counterexamples.push(mismatch);
      return false;
    }
    return true;
  }

  /**
   * Reruns observed sequences to detect nondeterminism, because a single flaky answer can also
   * prevent learning.
   */
  private async detectNondeterminism(): Promise<void> {
    const { observations } = this;
    for (const { word, answers: firstAnswers } of observations.maximalSequences(
      MAX_RERUN_SEQUENCES,
    )) {
      const secondAnswers = await observations.runUncached(word);
      if (areSameAnswers(firstAnswers, secondAnswers)) continue;
      observations.nondeterminism ??= { word, firstAnswers, secondAnswers };
      return;
    }
  }

  /**
   * Records that the acceptor is nondeterministic if it answered a random walk differently from an
   * earlier or later run of the same inputs, and only that other run agrees with the learned state
   * machine.
   */
  private recordFlakyWalk(
    machine: Hypothesis,
    mismatch: InputWord,
    walkResults: readonly WalkResult[],
  ): void {
    const { observations } = this;
    const secondAnswers = observations.cachedAnswers(mismatch);
    const firstAnswers = walkResults
      .find(
        ({ word }) =>
          mismatch.every((index, position) => word[position] === index) &&
          word.length >= mismatch.length,
      )
      ?.answers.slice(0, mismatch.length);
    if (
      secondAnswers === null ||
      firstAnswers === undefined ||
      !agreesWithObservation(observations, machine, mismatch) ||
      areSameAnswers(firstAnswers, secondAnswers)
    )
      return;
    observations.nondeterminism ??= { word: mismatch, firstAnswers, secondAnswers };
  }

  /**
   * Reruns a walk prefix that got a malformed answer. If the answer repeats, it is checked like any
   * other observation; otherwise the acceptor is nondeterministic.
   */
  private async recheckMalformedAnswer(walkResults: readonly WalkResult[]): Promise<void> {
    const malformedWalk = findMalformedAnswer(this.alphabet, walkResults);
    if (malformedWalk === null) return;
    const { word, answers: firstAnswers } = malformedWalk;
    const secondAnswers = await this.observations.query(word);
    if (!isSameAnswer(firstAnswers.at(-1)!, secondAnswers.at(-1)!))
      this.observations.nondeterminism ??= { word, firstAnswers, secondAnswers };
  }

  /**
   * Returns true if the acceptor does not treat values symmetrically, that is, if permuting the
   * values in this input sequence changes its behaviour. Records nondeterminism if two runs of the
   * same sequence differ.
   */
  private async isValueAsymmetric(word: InputWord): Promise<boolean> {
    const { observations } = this;
    const storedAnswers = await observations.query(word);
    const [firstAnswers, secondAnswers] = [
      await observations.runUncached(word),
      await observations.runUncached(word),
    ];
    const isRepeatable = areSameAnswers(firstAnswers, secondAnswers);
    if (isRepeatable && areSameAnswers(storedAnswers, firstAnswers)) return false;
    if (isRepeatable && this.areValuesSymmetric) return true;
    observations.nondeterminism ??= {
      word,
      firstAnswers,
      secondAnswers: isRepeatable ? storedAnswers : secondAnswers,
    };
    return false;
  }

  /**
   * Returns true if an observed answer violates a safety rule. The result is cached, because every
   * learning round needs it.
   */
  private violatesSafety(): boolean {
    const { size } = this.observations;
    if (!this.safetyCache.isViolated && this.safetyCache.size !== size)
      this.safetyCache = {
        size,
        isViolated: hasSafetyViolation(reviewObservations(this.observations, false)),
      };
    return this.safetyCache.isViolated;
  }

  private review(): Review {
    const { size } = this.observations;
    if (this.cachedReview?.size !== size)
      this.cachedReview = { size, review: reviewObservations(this.observations) };
    return this.cachedReview.review;
  }
}

const areSameAnswers = (a: readonly AcceptorAnswer[], b: readonly AcceptorAnswer[]): boolean =>
  a.map(answerKey).join() === b.map(answerKey).join();
