/**
 * Active learning of an acceptor's machine (L# of Vaandrager, Garhewal, Rot, Wißmann 2022; L* with its table replaced by
 * the tree of observations). What was observed anyway, all sequences up to a length, is the oracle that the machine must
 * agree with; long random walks look beyond that length.
 *
 * In this folder hypothesis.ts builds the machine, with apartness.ts; complete-suite.ts, identifiers.ts and random-walks.ts look for
 * what it does not explain; machine.ts makes an acceptor of the model of it, machine-check.ts holds it to the rules. machine-file.ts,
 * machine-dot.ts, difference.ts and dialect.ts tell of it.
 */
import type { Word } from '../acceptor/alphabet.js';
import type { Care, Hypothesis } from './hypothesis.js';
import { buildHypothesis, counterexample, follow } from './hypothesis.js';
import type { Observations } from '../acceptor/observations.js';
import { keyOf } from '../acceptor/observations.js';

export interface LearnOptions {
  /** More states than this, and the acceptor is not learned. Default: 400. */
  readonly maxStates?: number;
  /** Sequences, whatever their values are called, that the machine must explain besides those in the tree. */
  readonly mustExplain?: readonly Word[];
  /** True when no more may be asked. Default: never. */
  readonly isSpent?: () => boolean;
}

/** The machine, or why there is none. */
export type Learned =
  | { readonly machine: Hypothesis }
  | { readonly failure: 'too many states' | 'too many questions' | 'no machine explains it' };

/** Learns a machine that agrees with every observation; asks the subject where they do not suffice. */
export async function learn(
  observations: Observations,
  { maxStates = 400, mustExplain = [], isSpent = () => false }: LearnOptions = {},
): Promise<Learned> {
  const cares: Care[] = ['quick', 'careful', 'separate'];
  for (;;) {
    const known = observations.size;
    const machine = await buildHypothesis(observations, { maxStates, care: cares[0]!, isSpent });
    if (machine === null) return { failure: isSpent() ? 'too many questions' : 'too many states' };
    const wrong =
      counterexample(observations, machine) ??
      mustExplain.find((word) => !explains(observations, machine, word)) ??
      null;
    if (wrong === null) return { machine };
    await refine(observations, machine, wrong);
    // What was asked while building may tell states apart that were taken for one before.
    if (observations.size > known) continue;
    cares.shift();
    if (cares.length === 0) return { failure: 'no machine explains it' };
  }
}

/** True if the machine answers the word as the subject did; also if nobody has asked it. */
export function explains(observations: Observations, machine: Hypothesis, word: Word): boolean {
  const known = observations.known(word);
  const own = follow(machine, word);
  return (
    known === null || (own !== null && own.answers.map(keyOf).join() === known.map(keyOf).join())
  );
}

/** Asks what the states on the way of the counterexample answer to the rest of it: one of them must be two (Rivest, Schapire 1993). */
async function refine(observations: Observations, machine: Hypothesis, wrong: Word): Promise<void> {
  const path = follow(machine, wrong.slice(0, -1));
  for (const [at, state] of (path?.states ?? []).entries()) {
    const word = [...machine[state]!.access, ...wrong.slice(at)];
    if (observations.alphabet.carriedBy(word) !== null) await observations.ask(word);
  }
}
