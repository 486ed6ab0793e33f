/**
 * Retests an acceptor with unusual ballots and values, such as large numbers and empty strings. It
 * reruns the input sequences that distinguish the states of the learned state machine. If the
 * answers change, the machine is learned again with those ballots and values.
 */
import type { Verdict } from '../../../../model/rules/rules.js';
import type { AcceptorSubject } from '../acceptor.js';
import type { InputWord } from '../alphabet.js';
import { Alphabet } from '../alphabet.js';
import { canonicalizeWord } from '../value-symmetry.js';
import { Observations, answerKey } from '../observations.js';
import type { AlternativeNaming } from '../alternative-namings.js';
import { alternativeNamings } from '../alternative-namings.js';
import { hasSafetyViolation, isSafetyRule, reviewObservations } from '../review.js';
import { SequenceRunner } from '../runner.js';
import { DriverError } from '../../adapter/error.js';
import { counterOf } from '../../adapter/module/token-text.js';
import type { TokenNaming } from '../../adapter/module/tokens.js';
import { generateCompleteSuite } from '../learn/complete-suite.js';
import type { Hypothesis } from '../learn/hypothesis.js';
import { runMachine } from '../learn/hypothesis.js';
import { acceptorVerdict } from './evidence.js';
import type { SuiteFindings, RenamingResult } from './findings.js';
import type { AcceptorStudy } from './study.js';
import { OBSERVATIONS_ONLY } from './study.js';

const VERDICT_RANK: Readonly<Record<Verdict, number>> = {
  conforms: 0,
  inconclusive: 0,
  deviates: 1,
  unsafe: 2,
};

/**
 * Limits on how often the acceptor's state machine is learned again with alternative ballots or
 * values. The limit `unsafe` applies if the new answers violate a safety rule, and the limit
 * `otherwise` if they only differ.
 */
const MAX_RELEARNINGS = { otherwise: 3, unsafe: 6 };

/**
 * The maximum number of test sequences per alternative set of ballots and values. There are about
 * thirty sets, so more sequences would take over a minute. If the full suite exceeds the limit, a
 * smaller one is used that does not test every transition.
 */
const MAX_SEQUENCES = 2_000;

/** After this many timeouts, larger ballots are not tested, because each timeout takes seconds. */
const MAX_TIMEOUTS = 2;

/**
 * An acceptor may reject ballots that do not fit in 31 bits without being reported as deviating.
 */
const MIN_OPTIONAL_BALLOT = 1n << 31n;

/**
 * Two ways to analyze the acceptor again with the ballots and values currently in use. Both throw
 * DriverError.
 */
export interface Reanalyzer {
  /** Learns the acceptor's machine again. */
  readonly relearn: () => Promise<SuiteFindings>;
  /** Uses only the existing observations, which is much faster than learning a machine. */
  readonly analyzeObservations: (study: AcceptorStudy) => Promise<SuiteFindings>;
}

/**
 * Retests the acceptor with alternative ballots and values, and returns the new findings if they
 * are worse than `baseline`. Throws DriverError.
 */
export async function retestWithOtherTokens(
  subject: AcceptorSubject,
  baseline: SuiteFindings,
  reanalyzer: Reanalyzer,
): Promise<SuiteFindings> {
  if (baseline.study.machine === null || acceptorVerdict(baseline) === 'unsafe') return baseline;
  return new TokenRetester(subject, baseline, baseline.study.machine, reanalyzer).run();
}

interface MutableRenamingResult extends RenamingResult {
  readonly testedBallotsAndValues: string[];
  readonly unsupportedTokens: string[];
  readonly namingsWithOtherAnswers: string[];
  readonly unsupportedSmallBallots: string[];
  lowestUnsupportedBallots: string | undefined;
}

class TokenRetester {
  private readonly renaming: MutableRenamingResult = {
    testedBallotsAndValues: [],
    unsupportedTokens: [],
    namingsWithOtherAnswers: [],
    unsupportedSmallBallots: [],
    lowestUnsupportedBallots: undefined,
  };
  private readonly testSequences: readonly InputWord[];
  private worstFindings: SuiteFindings;
  /**
   * Keys of the unexpected answers for which the state machine has already been learned again. If
   * other ballots or values produce the same answers, learning is not repeated.
   */
  private readonly relearnedAnswers = { otherwise: new Set<string>(), unsafe: new Set<string>() };
  private timeoutCount = 0;
  /**
   * The largest tested ballots with which the acceptor behaves exactly as it does with the default,
   * small ballots.
   */
  private largestSupportedBallots: AlternativeNaming | null = null;

  constructor(
    private readonly subject: AcceptorSubject,
    private readonly baselineFindings: SuiteFindings,
    private readonly machine: Hypothesis,
    private readonly reanalyzer: Reanalyzer,
  ) {
    const {
      alphabet,
      observations: { useValueSymmetry },
      restarts,
    } = baselineFindings.study;
    this.worstFindings = baselineFindings;
    const suiteWords = (extraStates: number): InputWord[] => {
      const { words } = generateCompleteSuite(alphabet, machine, {
        extraStates,
        withoutRestarts: restarts === 'kill',
      });
      return [
        ...new Map(
          words
            .map((word) => canonicalizeWord(alphabet, word, useValueSymmetry))
            .map((word) => [word.join(), word]),
        ).values(),
      ];
    };
    const transitionTests = suiteWords(0);
    this.testSequences = transitionTests.length > MAX_SEQUENCES ? suiteWords(-1) : transitionTests;
  }

  async run(): Promise<SuiteFindings> {
    const { subject, baselineFindings, renaming } = this;
    const { kind, ballots, values, naming } = subject.tokens;
    const tokenSets = alternativeNamings({
      kind,
      ballots,
      values,
      maxBallot: subject.maxBallot,
      valueKind: subject.valueKind,
    });
    for (const names of [
      ...tokenSets.filter(({ variedTokens }) => variedTokens === 'ballots'),
      null,
      ...tokenSets.filter(({ variedTokens }) => variedTokens === 'values'),
    ]) {
      if (names === null) {
        // If an acceptor stores ballots on disk with fewer bits than in memory, the bug shows only
        // with the largest ballots and after a restart.
        if (
          baselineFindings.study.restarts === 'kill' &&
          this.largestSupportedBallots !== null &&
          (await this.isUnsafeWith({ ...this.largestSupportedBallots, shouldTestRestarts: true }))
        )
          break;
      } else if (names.variedTokens === 'ballots' && this.timeoutCount >= MAX_TIMEOUTS)
        this.recordUnsupported(names, 'skipped, because the adapter timed out on smaller ballots');
      else if (await this.isUnsafeWith(names)) break;
    }
    subject.setNaming(this.worstFindings === baselineFindings ? naming : this.worstFindings.naming);
    return { ...this.worstFindings, renaming };
  }

  /**
   * Tests the acceptor with these ballots and values, and learns its machine again if the answers
   * differ. Returns true if the acceptor is unsafe.
   */
  private async isUnsafeWith(names: AlternativeNaming): Promise<boolean> {
    const { subject, renaming } = this;
    subject.setNaming(names);
    const tokensText = describeTokens(subject, names);
    this.baselineFindings.options.progress?.(`retesting with ${tokensText}`);
    let outcome: RetestResult['outcome'] = 'as before';
    try {
      const {
        outcome: comparisonOutcome,
        mismatchKey,
        observations,
      } = await this.compareWithMachine(names.shouldTestRestarts);
      outcome = comparisonOutcome;
      if (outcome === 'refused')
        this.recordUnsupported(names, 'even a new acceptor refuses some of them');
      else if (!renaming.testedBallotsAndValues.includes(tokensText))
        renaming.testedBallotsAndValues.push(tokensText);
      if (outcome === 'as before' && names.variedTokens === 'ballots')
        this.largestSupportedBallots = names;
      if (outcome === 'as before' || outcome === 'refused') return false;
      if (await this.ordersOwnersByName(names))
        renaming.namingsWithOtherAnswers.push(
          `${tokensText} (the acceptor orders ballot owners by name, not ` +
            'as listed in init, so leaders must do the same)',
        );
      else if (outcome === 'unsafe' && (await this.isProvenBy(observations))) return true;
      else if (this.shouldRelearn(outcome, mismatchKey))
        return await this.relearnAndCheckUnsafe(tokensText);
      else renaming.namingsWithOtherAnswers.push(tokensText);
    } catch (error) {
      // A later adapter failure must not hide a safety violation that was already observed.
      if (!(error instanceof DriverError) || outcome === 'unsafe') throw error;
      if (error.code === 'ADAPTER_TIMEOUT') this.timeoutCount++;
      this.recordUnsupported(names, error.message.split('\n')[0]!);
      await subject.restartAfterFailure();
    }
    return false;
  }

  /**
   * Returns true if the answers observed so far yield a cluster counterexample that the
   * implementation reproduces. The acceptor is then unsafe, and its state machine need not be
   * learned.
   */
  private async isProvenBy(observations: Observations): Promise<boolean> {
    const {
      baselineFindings: { study, options },
      reanalyzer,
    } = this;
    if (options.mustLearn === true) return false;
    const findings = await reanalyzer.analyzeObservations({
      ...study,
      ...OBSERVATIONS_ONLY,
      alphabet: observations.alphabet,
      observations,
      review: reviewObservations(observations),
      sequences: observations.runner.runCount,
    });
    if (findings.replay?.confirmed !== true) return false;
    this.worstFindings = findings;
    return true;
  }

  private shouldRelearn(outcome: 'otherwise' | 'unsafe', answers: string): boolean {
    const { [outcome]: seenAnswers } = this.relearnedAnswers;
    return (
      !seenAnswers.has(answers) &&
      seenAnswers.size < MAX_RELEARNINGS[outcome] &&
      seenAnswers.add(answers).size > 0
    );
  }

  /**
   * Learns the acceptor's machine again with the ballots and values currently in use. Returns true
   * if the acceptor is unsafe.
   */
  private async relearnAndCheckUnsafe(tokensText: string): Promise<boolean> {
    const findings = await this.reanalyzer.relearn();
    const verdict = acceptorVerdict(findings);
    if (
      VERDICT_RANK[verdict] > VERDICT_RANK[acceptorVerdict(this.worstFindings)] ||
      (verdict === 'inconclusive' && findings.cases.some(({ rule }) => isSafetyRule(rule)))
    )
      this.worstFindings = findings;
    else this.renaming.namingsWithOtherAnswers.push(tokensText);
    return verdict === 'unsafe';
  }

  private recordUnsupported(names: AlternativeNaming, reason: string): void {
    const text = `${describeTokens(this.subject, names)}: ${reason}`;
    const variesBallots = names.variedTokens === 'ballots';
    if (variesBallots)
      this.renaming.lowestUnsupportedBallots ??= describeTokens(this.subject, names);
    (variesBallots && counterOf(names.ballots.at(-1)!) < MIN_OPTIONAL_BALLOT
      ? this.renaming.unsupportedSmallBallots
      : this.renaming.unsupportedTokens
    ).push(text);
  }

  /**
   * For ballots that are (counter, owner) pairs: returns true if the acceptor's answers differ only
   * because it breaks ties between equal counters by owner name. Any tie-breaking order is valid as
   * long as all nodes use it.
   */
  private async ordersOwnersByName({
    variedTokens,
    ballots,
    values,
  }: AlternativeNaming): Promise<boolean> {
    const ballotsSortedByOwnerName = [...ballots].sort((a, b) =>
      counterOf(a) === counterOf(b) ? (String(a) < String(b) ? -1 : 1) : 0,
    );
    if (
      variedTokens === 'values' ||
      this.subject.tokens.kind === 'integer' ||
      ballotsSortedByOwnerName.join() === ballots.join()
    )
      return false;
    return this.matchesMachineWith({ ballots: ballotsSortedByOwnerName, values });
  }

  private async matchesMachineWith(naming: TokenNaming): Promise<boolean> {
    const originalNaming = this.subject.tokens.naming;
    this.subject.setNaming(naming);
    const result = await this.compareWithMachine(false);
    this.subject.setNaming(originalNaming);
    return result.outcome === 'as before';
  }

  /**
   * Runs the sequences that distinguish the learned machine's states and compares the acceptor's
   * answers with the machine's. With `shouldTestRestarts`, it also tests restarts that require
   * killing the process.
   */
  private async compareWithMachine(shouldTestRestarts: boolean): Promise<RetestResult> {
    const {
      subject,
      machine,
      baselineFindings: { study },
    } = this;
    const {
      alphabet,
      observations: { useValueSymmetry },
      restarts,
    } = study;
    const observations = new Observations(
      new Alphabet(alphabet.options, subject.tokens.names),
      new SequenceRunner(subject, alphabet),
      useValueSymmetry,
    );
    const mismatches: { readonly word: InputWord; readonly at: number }[] = [];
    const differingAnswers: string[] = [];
    const words = [
      ...this.testSequences,
      ...(restarts === 'kill' && shouldTestRestarts ? restartTests(study) : []),
    ];
    await observations.queryAll(words);
    for (const word of words) {
      const answers = await observations.query(word);
      const expectedAnswers = runMachine(machine, word)!.answers;
      const position = answers.findIndex(
        (answer, index) => answerKey(answer) !== answerKey(expectedAnswers[index]!),
      );
      if (position < 0) continue;
      mismatches.push({ word, at: position });
      differingAnswers.push(`${word.join()}:${answers.map(answerKey).join()}`);
    }
    const mismatchKey = differingAnswers.join(';');
    const toResult = (outcome: RetestResult['outcome']): RetestResult => ({
      outcome,
      mismatchKey,
      observations,
    });
    if (mismatches.length === 0) return toResult('as before');
    if (hasSafetyViolation(reviewObservations(observations))) return toResult('unsafe');
    for (const { word, at: position } of mismatches)
      if (!(await isRefused(observations, word[position]!))) return toResult('otherwise');
    return toResult('refused');
  }
}

/**
 * The result of comparing the acceptor's answers for alternative ballots or values with its learned
 * state machine. The outcome `refused` means that even a fresh acceptor rejects those ballots or
 * values. The outcome `unsafe` means that an answer violates a safety rule.
 */
interface RetestResult {
  readonly outcome: 'as before' | 'refused' | 'otherwise' | 'unsafe';
  /**
   * The input sequences whose answers differ from the learned state machine's, and those answers,
   * serialized as one string for deduplication.
   */
  readonly mismatchKey: string;
  readonly observations: Observations;
}

function describeTokens({ tokens }: AcceptorSubject, { variedTokens }: AlternativeNaming): string {
  const { names, ballots, values } = tokens;
  const [count, formatToken] =
    variedTokens === 'ballots'
      ? [ballots, (index: number) => names.ballot(index + 1)]
      : [values, names.value];
  return `${variedTokens} ${Array.from({ length: count }, (_, index) => formatToken(index)).join(', ')}`;
}

/**
 * Returns two restart tests: an accept below a promise made before the restart, and a prepare that
 * must report a vote cast before it.
 */
const restartTests = ({ alphabet }: AcceptorStudy): InputWord[] => {
  const restartInputIndex = alphabet.indexOfKind('restart');
  return [
    [alphabet.prepareIndex(2), restartInputIndex, alphabet.acceptIndex(1, 0)],
    [alphabet.acceptIndex(1, 0), restartInputIndex, alphabet.prepareIndex(2)],
  ];
};

/**
 * Returns true if a fresh acceptor also refuses the input, which means that it does not support
 * this ballot or value at all.
 */
async function isRefused(observations: Observations, index: number): Promise<boolean> {
  const [answer] = await observations.query([index]);
  return answer!.replies.every(({ kind }) => kind === 'nack');
}
