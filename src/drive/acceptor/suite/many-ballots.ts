/**
 * Finds bugs that need more ballots than the exhaustive sequences use: a vote lost after many
 * ballots, or a rule violation that affects agreement only in the fourth ballot.
 */

import { randomBelow, randomSequence } from '../../../base/random.js';
import type { BallotToken } from '../../../trace/wire/wire.js';
import { defaultNaming } from '../../adapter/module/tokens.js';
import type { AcceptorSubject } from '../acceptor.js';
import { type InputWord, Alphabet } from '../alphabet.js';
import { type ViolationCase, type ObservedSequence, reproduceCase } from '../case.js';
import { findSafetyViolation, withAllAcceptorsFaulty } from '../impact.js';
import { findViolatingPrefix, runWalks } from '../learn/random-walks.js';
import { Observations } from '../observations.js';
import { replayRun } from '../replay.js';
import { isSafetyRule, reviewObservations } from '../review.js';
import { SequenceRunner } from '../runner.js';
import { acceptorVerdict } from './evidence.js';
import {
  type SuiteFindings,
  type SuiteOptions,
  BALLOTS_TO_LOSE_VALUE,
  RISING_BALLOT_TESTS,
} from './findings.js';
import { buildLostVoteCounterexample } from './lost-vote.js';

/**
 * Retests the acceptor with more ballots, and returns the new findings if they are worse than
 * `baseline`. `relearn` learns the acceptor's state machine again, with the ballots and values
 * currently configured. Throws DriverError.
 */
export async function withManyBallots(
  baseline: SuiteFindings,
  relearn: (options: Partial<SuiteOptions>) => Promise<SuiteFindings>,
): Promise<SuiteFindings> {
  const { subject, study, cases, naming, options } = baseline;
  if (
    study.machine === null ||
    acceptorVerdict(baseline) === 'unsafe' ||
    subject.maxBallot < RISING_BALLOT_TESTS.ballots
  )
    return baseline;
  const hasSafetyViolation = cases.some(({ rule }) => isSafetyRule(rule));
  if (hasSafetyViolation && options.ballots >= BALLOTS_TO_LOSE_VALUE) return baseline;
  const violation = hasSafetyViolation ? null : await findViolatingSequence(subject, options);
  const { ballots: ballotTokens } = defaultNaming(
    subject.tokens.kind,
    RISING_BALLOT_TESTS.ballots,
    options.values,
  );
  const findings: SuiteFindings = hasSafetyViolation
    ? baseline
    : { ...baseline, risingBallotCase: violation?.observedCase.violationCase ?? null };
  // Usually only the order of ballots matters, in which case the lowest ballots reproduce the bug.
  for (const ballots of hasSafetyViolation
    ? [ballotTokens.slice(0, BALLOTS_TO_LOSE_VALUE)]
    : ballotSetsToTry(violation, ballotTokens)) {
    subject.setNaming({ ...naming, ballots });
    const retestFindings = await relearn({
      ballots: BALLOTS_TO_LOSE_VALUE,
      length: Math.max(3, Math.min(BALLOTS_TO_LOSE_VALUE, violation?.word.length ?? 0)),
      extraStates: 0,
    });
    if (acceptorVerdict(retestFindings) === 'unsafe') return retestFindings;
  }
  const counterexample =
    violation === null || subject.profile.hasMutableValue
      ? null
      : await confirmLostVote(subject, violation);
  subject.setNaming(naming);
  return { ...findings, ...counterexample };
}

/**
 * Builds a counterexample in which two values are chosen, starting from an input sequence on which
 * the acceptor forgets a vote. Returns null unless three instances of the real implementation
 * reproduce the counterexample.
 */
async function confirmLostVote(
  subject: AcceptorSubject,
  { observations, observedCase }: ViolatingSequence,
): Promise<Pick<SuiteFindings, 'cluster' | 'replay' | 'counterexampleAlphabet'> | null> {
  const { alphabet } = observations;
  const cluster = buildLostVoteCounterexample(alphabet, observedCase);
  const run = cluster === null ? undefined : findSafetyViolation(cluster)?.run;
  if (cluster === null || run === undefined) return null;
  subject.setNaming(defaultNaming(subject.tokens.kind, alphabet.ballots, alphabet.values));
  const replay = await replayRun(observations, run, [...cluster.protocol.machines.keys()]);
  return replay.confirmed
    ? { cluster: withAllAcceptorsFaulty(cluster), replay, counterexampleAlphabet: alphabet }
    : null;
}

/**
 * Returns the sets of ballots to use when model-checking whether a rule violation can lead to
 * disagreement. The first set has the lowest ballots, and the second has the ballots of the
 * violating input sequence. Returns an empty list if that sequence has too many ballots to
 * model-check.
 */
function ballotSetsToTry(
  violation: ViolatingSequence | null,
  ballotTokens: readonly BallotToken[],
): BallotToken[][] {
  if (violation === null || violation.ballots.length > BALLOTS_TO_LOSE_VALUE) return [];
  const higherBallots = ballotTokens.slice(violation.ballots.at(-1));
  return [
    ballotTokens.slice(0, BALLOTS_TO_LOSE_VALUE),
    [...violation.ballots.map((rank) => ballotTokens[rank - 1]!), ...higherBallots].slice(
      0,
      BALLOTS_TO_LOSE_VALUE,
    ),
  ].filter((ballots) => ballots.length === BALLOTS_TO_LOSE_VALUE);
}

interface ViolatingSequence {
  readonly word: InputWord;
  /** The ballots that occur in the sequence, in ascending order. */
  readonly ballots: readonly number[];
  readonly observations: Observations;
  readonly observedCase: ObservedSequence & { readonly violationCase: ViolationCase };
}

/**
 * Runs long sequences of rising ballots, and returns a minimized sequence whose last answer
 * violates a safety rule, or null.
 */
async function findViolatingSequence(
  subject: AcceptorSubject,
  { values, seed, progress, laterViolations }: SuiteOptions,
): Promise<ViolatingSequence | null> {
  const {
    caps,
    tokens: { kind },
  } = subject;
  progress?.(`running sequences of ${RISING_BALLOT_TESTS.ballots} rising ballots`);
  subject.setNaming(defaultNaming(kind, RISING_BALLOT_TESTS.ballots, values));
  const alphabet = new Alphabet(
    {
      ballots: RISING_BALLOT_TESTS.ballots,
      values,
      includesRestart: caps.crash === true,
      includesPersist: caps.persist === true,
    },
    subject.tokens.names,
  );
  const observations = new Observations(alphabet, new SequenceRunner(subject, alphabet), false);
  const violatingPrefix = async (word: InputWord): Promise<InputWord | null> =>
    findViolatingPrefix(alphabet, await runWalks(observations, [word]), isSafetyRule)?.word ?? null;
  for (const sequence of generateRisingBallotSequences(alphabet, seed)) {
    let word = await violatingPrefix(sequence);
    if (word === null) continue;
    for (let position = word.length - 2; position >= 0; position--)
      word = (await violatingPrefix(word.filter((_, index) => index !== position))) ?? word;
    await observations.query(word);
    const safetyViolation = [...reviewObservations(observations).violations.values()].find(
      ({ violation }) => isSafetyRule(violation.rule),
    );
    const observedCase = safetyViolation && (await reproduceCase(observations, safetyViolation));
    if (observedCase == null || laterViolations?.record(observedCase.violationCase) === 'known')
      continue;
    const usedBallots = word.flatMap((index) => {
      const input = alphabet.inputAt(index);
      return 'ballot' in input ? [input.ballot] : [];
    });
    return {
      word,
      ballots: [...new Set(usedBallots)].sort((a, b) => a - b),
      observations,
      observedCase,
    };
  }
  return null;
}

/**
 * Generates input sequences with rising ballots. Every ballot gets a prepare. The first ballot and
 * some randomly chosen others also get an accept, and the acceptor restarts occasionally.
 */
function generateRisingBallotSequences(alphabet: Alphabet, seed: number): InputWord[] {
  const random = randomSequence(seed);
  const [restartInputIndex, persistInputIndex] = [
    alphabet.indexOfKind('restart'),
    alphabet.indexOfKind('persist'),
  ];
  return RISING_BALLOT_TESTS.votesPerTenBallots.flatMap((votesPerTenBallots) =>
    Array.from({ length: RISING_BALLOT_TESTS.sequencesPerRate }, () =>
      Array.from({ length: alphabet.ballots }, (_, index) => index + 1).flatMap((ballot) => {
        const vote =
          ballot === 1 || randomBelow(random, 10) < votesPerTenBallots
            ? [alphabet.acceptIndex(ballot, randomBelow(random, alphabet.values))]
            : [];
        const inputs = [alphabet.prepareIndex(ballot), ...vote].flatMap((input) =>
          persistInputIndex < 0 ? [input] : [input, persistInputIndex],
        );
        return restartInputIndex >= 0 && randomBelow(random, 10) === 0
          ? [...inputs, restartInputIndex]
          : inputs;
      }),
    ),
  );
}
