/** What needs more ballots than all sequences have: an acceptor that loses a vote after many of them, or whose mistake costs agreement in the fourth only. */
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
import { verdictOf } from './compose-report.js';
import type { Findings, SuiteOptions } from './findings.js';
import { ENOUGH, HISTORY } from './findings.js';

/** `known`, or what more ballots show if that is worse. `find` learns the subject as it is called now. Throws DriverError. */
export async function withManyBallots(
  known: Findings,
  find: (options: Partial<SuiteOptions>) => Promise<Findings>,
): Promise<Findings> {
  const { subject, study, cases, naming, options } = known;
  if (
    study.machine === null ||
    verdictOf(known) === 'unsafe' ||
    subject.maxBallot < HISTORY.ballots
  )
    return known;
  const isBroken = cases.some(({ rule }) => isSafety(rule));
  if (isBroken && options.ballots >= ENOUGH) return known;
  const wrong = isBroken ? null : await wrongHistory(subject, options);
  const { ballots: all } = plainNaming(subject.tokens.kind, HISTORY.ballots, options.values);
  const found: Findings = isBroken ? known : { ...known, history: wrong?.seen.shown ?? null };
  // It is mostly the order of ballots that counts; then there is no need for others than the lowest.
  for (const ballots of isBroken ? [all.slice(0, ENOUGH)] : ballotsOf(wrong, all)) {
    subject.call({ ...naming, ballots });
    const more = await find({
      ballots: ENOUGH,
      length: Math.max(3, Math.min(ENOUGH, wrong?.word.length ?? 0)),
      extraStates: 0,
    });
    if (verdictOf(more) === 'unsafe') return more;
  }
  const proof = wrong === null || subject.isRegister ? null : await proofOf(subject, wrong);
  subject.call(naming);
  return { ...found, ...proof };
}

/** A run to two chosen values in as many ballots, if three acceptors like this one do it. */
async function proofOf(
  subject: Subject,
  { observations, seen }: WrongHistory,
): Promise<Pick<Findings, 'cluster' | 'replay' | 'inRun'> | null> {
  const { alphabet } = observations;
  const cluster = costOfLostVote(alphabet, seen);
  const run = cluster === null ? undefined : brokenConsensus(cluster)?.run;
  if (cluster === null || run === undefined) return null;
  subject.call(plainNaming(subject.tokens.kind, alphabet.ballots, alphabet.values));
  const replay = await replayRun(observations, run, [...cluster.protocol.machines.keys()]);
  return replay.confirmed ? { cluster: playedByAll(cluster), replay, inRun: alphabet } : null;
}

/** With which ballots to look for what the history costs: the lowest, then its own; none if it needs too many. */
function ballotsOf(wrong: WrongHistory | null, all: readonly BallotToken[]): BallotToken[][] {
  if (wrong === null || wrong.ballots.length > ENOUGH) return [];
  const above = all.slice(wrong.ballots.at(-1));
  return [
    all.slice(0, ENOUGH),
    [...wrong.ballots.map((rank) => all[rank - 1]!), ...above].slice(0, ENOUGH),
  ].filter((ballots) => ballots.length === ENOUGH);
}

interface WrongHistory {
  readonly word: Word;
  /** Those that it has, lowest first. */
  readonly ballots: readonly number[];
  readonly observations: Observations;
  readonly seen: Seen & { readonly shown: Case };
}

/** The shortest part of a long history at whose end a rule of safety is broken; null if none is. */
async function wrongHistory(
  subject: Subject,
  { values, seed, progress }: SuiteOptions,
): Promise<WrongHistory | null> {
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
  const brokenIn = async (word: Word): Promise<Word | null> =>
    breaking(alphabet, await walk(observations, [word]), isSafety)?.word ?? null;
  for (const history of historiesOf(alphabet, seed)) {
    let word = await brokenIn(history);
    if (word === null) continue;
    for (let at = word.length - 2; at >= 0; at--)
      word = (await brokenIn(word.filter((_, index) => index !== at))) ?? word;
    await observations.ask(word);
    const breach = [...review(observations).breaches.values()].find(({ broken }) =>
      isSafety(broken.rule),
    );
    const seen = breach && (await showCase(observations, breach));
    if (seen == null) continue;
    const used = word.flatMap((index) => {
      const input = alphabet.input(index);
      return 'ballot' in input ? [input.ballot] : [];
    });
    return {
      word,
      ballots: [...new Set(used)].sort((one, other) => one - other),
      observations,
      seen,
    };
  }
  return null;
}

/** Ballots come one after the other: in each something is promised, and in the first and some others voted for; now and then the acceptor restarts. */
function historiesOf(alphabet: Alphabet, seed: number): Word[] {
  const random = randomSequence(seed);
  const [restart, persist] = [alphabet.own('restart'), alphabet.own('persist')];
  return HISTORY.votes.flatMap((votes) =>
    Array.from({ length: HISTORY.each }, () =>
      Array.from({ length: alphabet.ballots }, (_, index) => index + 1).flatMap((ballot) => {
        const vote =
          ballot === 1 || below(random, 10) < votes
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
