/** What the acceptor suite would ask, counted without a subject: as if the acceptor were the reference. Format `paxcheck-suite`, version 1. */
import { referenceAcceptor } from '../../../model/acceptor.js';
import { count } from '../../base/base.js';
import type { Carried, Word } from '../acceptor/alphabet.js';
import { Alphabet, NOTHING_CARRIED } from '../acceptor/alphabet.js';
import { completeSuite } from '../learn/complete-suite.js';
import { canonical } from '../acceptor/exchange.js';
import { tempted } from '../acceptor/tempted.js';
import type { Hypothesis } from '../learn/hypothesis.js';
import { follow } from '../learn/hypothesis.js';
import { NEW_ACCEPTOR, judge } from '../acceptor/judge.js';
import { sequences } from '../acceptor/sequences.js';
import { tabulate } from '../learn/tabulate.js';

export interface PlanOptions {
  readonly ballots: number;
  readonly values: number;
  readonly length: number;
  readonly extraStates: number;
  readonly restarts: boolean;
}

/** Sequences, up to the names of the values. */
export interface Coverage {
  readonly sequences: number;
  /** By their length, from 1 on. */
  readonly byLength: readonly number[];
  /** Those with a restart. */
  readonly withRestart: number;
  /** States of the reference's machine that they reach, and moves that they take. */
  readonly states: number;
  readonly transitions: number;
  /** For each rule the inputs that tempt to break it; beginnings that sequences share count once. */
  readonly tempted: Readonly<Record<string, number>>;
}

export interface SuitePlan extends PlanOptions {
  readonly format: 'paxcheck-suite';
  readonly version: 1;
  readonly role: 'acceptor';
  /** Of the reference, within the bounds. */
  readonly reference: { readonly states: number; readonly transitions: number };
  /** All sequences of the length. */
  readonly all: Coverage;
  /** The suite that is complete for the states of the reference and so many more. */
  readonly complete: Coverage & { readonly cover: number };
}

export function planSuite(options: PlanOptions): SuitePlan {
  const { ballots, values, length, extraStates, restarts } = options;
  const alphabet = new Alphabet({ ballots, values, restart: restarts, persist: false });
  const machine = tabulate(referenceAcceptor, alphabet);
  const suite = completeSuite(alphabet, machine, { extraStates, withoutRestarts: false });
  const words = [
    ...new Map(
      suite.words.map((word) => canonical(alphabet, word, true)).map((word) => [word.join(), word]),
    ).values(),
  ];
  return {
    ...{
      format: 'paxcheck-suite',
      version: 1,
      role: 'acceptor',
      ballots,
      values,
      length,
      extraStates,
      restarts,
    },
    reference: { states: machine.length, transitions: possible(alphabet, machine) },
    all: coverage(alphabet, machine, [...sequences(alphabet, { length, exchange: true })]),
    complete: { ...coverage(alphabet, machine, words), cover: suite.cover.length },
  };
}

/** The values in every order. */
const orders = (values: readonly number[]): number[][] =>
  values.length === 0
    ? [[]]
    : values.flatMap((first) =>
        orders(values.filter((value) => value !== first)).map((rest) => [first, ...rest]),
      );

const renamed = (alphabet: Alphabet, word: Word, values: readonly number[]): Word =>
  word.map((index) => {
    const input = alphabet.input(index);
    return input.kind === 'accept' ? alphabet.accept(input.ballot, values[input.value]!) : index;
  });

/** Moves that some sequence of a correct cluster takes. */
function possible(alphabet: Alphabet, machine: Hypothesis): number {
  const places: { readonly state: number; readonly carried: Carried }[] = [
    { state: 0, carried: NOTHING_CARRIED },
  ];
  const seen = new Set(['0/0']);
  const taken = new Set<string>();
  for (const { state, carried } of places) {
    for (const [index, { to }] of machine[state]!.moves) {
      const after = alphabet.carry(carried, index);
      if (after === null) continue;
      taken.add(`${state}/${index}`);
      if (seen.has(`${to}/${after}`)) continue;
      seen.add(`${to}/${after}`);
      places.push({ state: to, carried: after });
    }
  }
  return taken.size;
}

function coverage(alphabet: Alphabet, machine: Hypothesis, words: readonly Word[]): Coverage {
  const byLength: number[] = [];
  const states = new Set([0]);
  const transitions = new Set<string>();
  const names = orders(Array.from({ length: alphabet.values }, (_, value) => value));
  for (const word of words) {
    byLength[word.length - 1] = (byLength[word.length - 1] ?? 0) + 1;
    // One sequence stands for all that differ from it in the names of the values.
    for (const named of names.map((values) => renamed(alphabet, word, values))) {
      const path = follow(machine, named)!;
      for (const [at, index] of named.entries()) {
        transitions.add(`${path.states[at]!}/${index}`);
        states.add(path.states[at + 1]!);
      }
    }
  }
  return {
    sequences: words.length,
    byLength: Array.from({ length: byLength.length }, (_, at) => byLength[at] ?? 0),
    withRestart: words.filter((word) => word.some((index) => alphabet.isRestart(index))).length,
    states: states.size,
    transitions: transitions.size,
    tempted: temptations(alphabet, machine, words),
  };
}

function temptations(
  alphabet: Alphabet,
  machine: Hypothesis,
  words: readonly Word[],
): Record<string, number> {
  const counts = new Map<string, number>();
  const seen = new Set<string>();
  for (const word of words) {
    const { answers } = follow(machine, word)!;
    let context = NEW_ACCEPTOR;
    for (const [at, index] of word.entries()) {
      const key = word.slice(0, at + 1).join();
      const input = alphabet.input(index);
      if (!seen.has(key))
        for (const rule of tempted(alphabet, context, input))
          counts.set(rule, (counts.get(rule) ?? 0) + 1);
      seen.add(key);
      ({ context } = judge(context, input, answers[at]!, alphabet));
    }
  }
  return Object.fromEntries([...counts].sort(([one], [other]) => (one < other ? -1 : 1)));
}

/** The plan for people. */
export function describePlan({
  ballots,
  values,
  length,
  extraStates,
  restarts,
  reference,
  all,
  complete,
}: SuitePlan): string[] {
  const part = (
    title: string,
    { sequences, byLength, withRestart, states, transitions, tempted: rules }: Coverage,
  ): string[] => [
    '',
    title,
    `  sequences    ${count(sequences)}: ${byLength.flatMap((some, at) => (some === 0 ? [] : [`${count(some)} of ${at + 1}`])).join(', ')} inputs; ${count(withRestart)} with a restart`,
    `  reference    ${states} of ${reference.states} states, ${transitions} of ${reference.transitions} transitions`,
    ...Object.entries(rules).map(
      ([rule, times]) => `  ${rule.padEnd(29)} tempted ${count(times)} times`,
    ),
  ];
  return [
    `acceptor suite: ${ballots} ballots, ${values} values, ${restarts ? 'with' : 'without'} restarts; sequences that differ in the names of the values count once, and beginnings of others do not count`,
    ...part(`all sequences of ${length} inputs`, all),
    ...part(
      `complete for the reference's ${reference.states} states and ${extraStates} more (state cover: ${complete.cover})`,
      complete,
    ),
    '',
    'What is run depends on the acceptor: drive makes the second part for the machine that it learned of it.',
  ];
}
