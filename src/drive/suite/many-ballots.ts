/**
 * Finds bugs that need more ballots than the exhaustive sequences use: a vote lost after many
 * ballots, or a rule violation that affects agreement only in the fourth ballot.
 */
import type { BallotToken } from '../../trace/wire/wire.js';
import { below, randomSequence } from '../../base/random.js';
import type { Subject } from '../acceptor/acceptor.js';
import type { Word } from '../acceptor/alphabet.js';
import { Alphabet } from '../acceptor/alphabet.js';
import type { Case, Seen } from '../acceptor/case.js';
import { showCase } from '../acceptor/case.js';
import { brokenConsensus, playedByAll } from '../acceptor/cost.js';
import { costOfLostVote } from './lost-vote.js';
import { Observations } from '../acceptor/observations.js';
import { replayRun } from '../acceptor/replay.js';
import { isSafety, review } from '../acceptor/review.js';
import { Runner } from '../acceptor/runner.js';
import { breaking, walk } from '../learn/random-walks.js';
import { plainNaming } from '../module/tokens.js';
import { verdictOf } from './verdict.js';
import type { Findings, SuiteOptions } from './findings.js';
import { ENOUGH, HISTORY } from './findings.js';

/**
 * Retests with more ballots, and returns those findings if they are worse than `baseline`.
 * `relearn` learns the acceptor with its current ballot and value tokens. Throws DriverError.
 */
export async function withManyBallots(
  baseline: Findings,
  relearn: (options: Partial<SuiteOptions>) => Promise<Findings>,
): Promise<Findings> {
  const { subject, study, cases, naming, options } = baseline;
  if (
    study.machine === null ||
    verdictOf(baseline) === 'unsafe' ||
    subject.maxBallot < HISTORY.ballots
  )
    return baseline;
  const hasSafetyViolation = cases.some(({ rule }) => isSafety(rule));
  if (hasSafetyViolation && options.ballots >= ENOUGH) return baseline;
  const violation = hasSafetyViolation ? null : await findViolatingSequence(subject, options);
  const { ballots: ballotTokens } = plainNaming(
    subject.tokens.kind,
    HISTORY.ballots,
    options.values,
  );
  const findings: Findings = hasSafetyViolation
    ? baseline
    : { ...baseline, history: violation?.seen.shown ?? null };
  // Usually only the order of ballots matters, in which case the lowest ballots reproduce the bug.
  for (const ballots of hasSafetyViolation
    ? [ballotTokens.slice(0, ENOUGH)]
    : ballotSetsToTry(violation, ballotTokens)) {
    subject.call({ ...naming, ballots });
    const retestFindings = await relearn({
      ballots: ENOUGH,
      length: Math.max(3, Math.min(ENOUGH, violation?.word.length ?? 0)),
      extraStates: 0,
    });
    if (verdictOf(retestFindings) === 'unsafe') return retestFindings;
  }
  const counterexample =
    violation === null || subject.isRegister ? null : await confirmLostVote(subject, violation);
  subject.call(naming);
  return { ...findings, ...counterexample };
}

/**
 * Builds a run that chooses two values from the violating sequence. Returns null unless three real
 * acceptors reproduce it.
 */
async function confirmLostVote(
  subject: Subject,
  { observations, seen }: ViolatingSequence,
): Promise<Pick<Findings, 'cluster' | 'replay' | 'inRun'> | null> {
  const { alphabet } = observations;
  const cluster = costOfLostVote(alphabet, seen);
  const run = cluster === null ? undefined : brokenConsensus(cluster)?.run;
  if (cluster === null || run === undefined) return null;
  subject.call(plainNaming(subject.tokens.kind, alphabet.ballots, alphabet.values));
  const replay = await replayRun(observations, run, [...cluster.protocol.machines.keys()]);
  return replay.confirmed ? { cluster: playedByAll(cluster), replay, inRun: alphabet } : null;
}

/**
 * Returns the ballot sets with which to search for a safety impact: first the lowest ballots, then
 * those of the violating sequence. Returns none if the sequence needs too many ballots.
 */
function ballotSetsToTry(
  violation: ViolatingSequence | null,
  ballotTokens: readonly BallotToken[],
): BallotToken[][] {
  if (violation === null || violation.ballots.length > ENOUGH) return [];
  const higherBallots = ballotTokens.slice(violation.ballots.at(-1));
  return [
    ballotTokens.slice(0, ENOUGH),
    [...violation.ballots.map((rank) => ballotTokens[rank - 1]!), ...higherBallots].slice(
      0,
      ENOUGH,
    ),
  ].filter((ballots) => ballots.length === ENOUGH);
}

interface ViolatingSequence {
  readonly word: Word;
  /** The ballots that occur in the sequence, in ascending order. */
  readonly ballots: readonly number[];
  readonly observations: Observations;
  readonly seen: Seen & { readonly shown: Case };
}

/**
 * Runs long sequences of rising ballots, and returns a minimized sequence whose last answer
 * violates a safety rule, or null.
 */
async function findViolatingSequence(
  subject: Subject,
  { values, seed, progress }: SuiteOptions,
): Promise<ViolatingSequence | null> {
  const {
    caps,
    tokens: { kind },
  } = subject;
  progress?.(`running histories of ${HISTORY.ballots} ballots`);
  subject.call(plainNaming(kind, HISTORY.ballots, values));
  const alphabet = new Alphabet(
    {
      ballots: HISTORY.ballots,
      values,
      restart: caps.crash === true,
      persist: caps.persist === true,
    },
    subject.tokens.names,
  );
  const observations = new Observations(alphabet, new Runner(subject, alphabet), false);
  const violatingPrefix = async (word: Word): Promise<Word | null> =>
    breaking(alphabet, await walk(observations, [word]), isSafety)?.word ?? null;
  for (const sequence of generateRisingBallotSequences(alphabet, seed)) {
    let word = await violatingPrefix(sequence);
    if (word === null) continue;
    for (let position = word.length - 2; position >= 0; position--)
      word = (await violatingPrefix(word.filter((_, index) => index !== position))) ?? word;
    await observations.ask(word);
    const safetyViolation = [...review(observations).breaches.values()].find(({ broken }) =>
      isSafety(broken.rule),
    );
    const seen = safetyViolation && (await showCase(observations, safetyViolation));
    if (seen == null) continue;
    const usedBallots = word.flatMap((index) => {
      const input = alphabet.input(index);
      return 'ballot' in input ? [input.ballot] : [];
    });
    return {
      word,
      ballots: [...new Set(usedBallots)].sort((a, b) => a - b),
      observations,
      seen,
    };
  }
  return null;
}

/**
 * Generates sequences of rising ballots. Every ballot gets a prepare, the first and some random
 * others get an accept, and the acceptor restarts occasionally.
 */
function generateRisingBallotSequences(alphabet: Alphabet, seed: number): Word[] {
  const random = randomSequence(seed);
  const [restart, persist] = [alphabet.own('restart'), alphabet.own('persist')];
  return HISTORY.votes.flatMap((votesPerTenBallots) =>
    Array.from({ length: HISTORY.each }, () =>
      Array.from({ length: alphabet.ballots }, (_, index) => index + 1).flatMap((ballot) => {
        const vote =
          ballot === 1 || below(random, 10) < votesPerTenBallots
            ? [alphabet.accept(ballot, below(random, alphabet.values))]
            : [];
        const inputs = [alphabet.prepare(ballot), ...vote].flatMap((input) =>
          persist < 0 ? [input] : [input, persist],
        );
        return restart >= 0 && below(random, 10) === 0 ? [...inputs, restart] : inputs;
      }),
    ),
  );
}
