/**
 * Measures the test suites by mutation score: every detectable mutant must fail, and every
 * legitimate variant must pass. This file covers acceptors and formats the scores. roles.ts covers
 * leaders and learners, and main.ts is the command.
 */

import { MUTANTS } from '../../../model/mutants/mutants.js';
import {
  type AcceptorReport,
  type AcceptorModule,
  type DriveOptions,
  driveModule,
} from '../../../src/drive/drive.js';
import { ACCEPTOR_VARIANTS } from '../../subjects/legitimate.js';
import { mutantModule } from '../../subjects/mutant.js';
import { strictCounterAcceptor, RARE_BUG_ACCEPTORS } from '../../subjects/occasional.js';
import { ENCODING_ACCEPTORS } from '../../subjects/ordinary.js';
import { REGISTER_ACCEPTORS } from '../../subjects/registers/registers.js';

/**
 * The expected test outcome for an implementation.
 * - `unsafe`: a cluster of such nodes violates agreement or validity.
 * - `wrong`: it violates a rule and gets the verdict `deviates`.
 * - `nondeterministic`: it gives different answers to the same inputs.
 * - `legitimate`: it is safe and violates no safety rule.
 * - `hidden`: it has a bug that testing a single role cannot be expected to reveal.
 */
export type ExpectedOutcome = 'unsafe' | 'wrong' | 'nondeterministic' | 'legitimate' | 'hidden';

export interface AcceptorEntry {
  readonly id: string;
  readonly title: string;
  readonly expected: ExpectedOutcome;
  readonly module: () => AcceptorModule;
  readonly options?: DriveOptions;
}

/**
 * Prefixes an implementation's title with "difference N". spec/synod.md has a numbered table of the
 * ways in which correct implementations differ, and N is the entry that this implementation
 * demonstrates.
 */
export const titleOf = (title: string, difference?: number): string =>
  difference === undefined ? title : `difference ${difference}: ${title}`;

export const SUITES = ['acceptor', 'leader', 'learner'] as const;
export type SuiteName = (typeof SUITES)[number];

/**
 * The result for one implementation in any suite, in the format `paxcheck-mutation-score`
 * (spec/driver-protocol.md).
 */
export interface Score extends Omit<AcceptorEntry, 'module' | 'options'> {
  readonly suite: SuiteName;
  readonly verdict: AcceptorReport['verdict'];
  readonly nondeterministic: boolean;
  /**
   * The number of inputs in the shortest sequence that makes the implementation violate a rule. It is
   * null if no violation was found.
   */
  readonly sequence: number | null;
  /**
   * The number of steps in the counterexample in which a cluster chooses two values, or null if
   * none was found. For a leader or learner, the count excludes the initial inputs that make the
   * implementation violate a rule.
   */
  readonly cluster: number | null;
  /**
   * True if the model checker found a violation in the state machine that was inferred from the
   * implementation's answers.
   */
  readonly byMachine: boolean;
  readonly asExpected: boolean;
  /** The time taken to test this implementation, in seconds, if it was measured. */
  readonly seconds?: number;
}

/** The expected verdict and options for mutants that the default settings would miss. */
const SPECIAL_CASES: Readonly<
  Record<
    string,
    {
      readonly expected: ExpectedOutcome;
      readonly options?: DriveOptions;
      readonly ownStep?: 'persist';
    }
  >
> = {
  // Mutant A21 has a race condition that stays hidden if each message is handled atomically. The
  // race appears only if the test can delay the second half of a request, through the `persist`
  // command.
  A21: { expected: 'unsafe', ownStep: 'persist' },
  // The bug of mutant D6 shows only in sequences of more than 3 inputs.
  D6: { expected: 'unsafe', options: { length: 4 } },
};

/**
 * Limits on the number of states to model-check, for the acceptor variants whose state space is too
 * large. These variants get their expected verdict without a complete search.
 */
const STATE_LIMITS: Readonly<Record<string, DriveOptions>> = {
  H1: { maxStates: 120_000 },
  H3: { maxStates: 120_000 },
  H4: { maxStates: 20_000 },
  H8: { maxStates: 120_000 },
  H11: { maxStates: 120_000 },
};

/** Returns all acceptors to test, starting with the mutants that model known bugs. */
export function acceptorEntries(): AcceptorEntry[] {
  const catalogueEntries = MUTANTS.filter(({ machine }) => machine !== undefined).map(
    ({ id, title, role, breaks }): AcceptorEntry => {
      const { expected, options, ownStep } = SPECIAL_CASES[id] ?? {
        expected:
          role === 'legitimate'
            ? 'legitimate'
            : breaks === 'agreement' || breaks === 'validity'
              ? 'unsafe'
              : 'wrong',
      };
      return {
        id,
        title,
        expected,
        module: () => mutantModule(id, ownStep === undefined ? {} : { ownStep }),
        options: { ...STATE_LIMITS[id], ...options },
      };
    },
  );
  const variants = ACCEPTOR_VARIANTS.map(({ id, title, difference, module }): AcceptorEntry => ({
    id,
    title: titleOf(title, difference),
    expected: 'legitimate',
    module,
    options: { maxStates: 120_000 },
  }));
  // This acceptor compares only the counter of a (counter, leader) ballot. It violates the rule
  // promise-kept when two counters are equal, but it cannot cause an agreement violation.
  const counterTieEntry: AcceptorEntry = {
    id: 'counters-once',
    title: 'difference 5: compares only ballot counters, and promises each counter once',
    expected: 'wrong',
    module: strictCounterAcceptor,
  };
  const rareBugEntries = RARE_BUG_ACCEPTORS.map((subject): AcceptorEntry => ({
    ...subject,
    ...(subject.expected === 'nondeterministic' && { options: { length: 4 } }),
  }));
  return [
    ...catalogueEntries,
    ...rareBugEntries,
    ...ENCODING_ACCEPTORS,
    ...variants,
    counterTieEntry,
    ...REGISTER_ACCEPTORS,
  ];
}

function isAsExpected(
  expected: ExpectedOutcome,
  { verdict, nondeterministic, rules, symptom, deviations }: AcceptorReport,
): boolean {
  switch (expected) {
    case 'unsafe':
      return verdict === 'unsafe';
    case 'wrong':
      return verdict === 'deviates' && (symptom !== undefined || deviations.length > 0);
    case 'nondeterministic':
      return verdict === 'inconclusive' && nondeterministic !== undefined;
    case 'legitimate':
      return (
        verdict !== 'unsafe' &&
        nondeterministic === undefined &&
        !rules.some(({ severity, result }) => severity === 'safety' && result === 'broken')
      );
    case 'hidden':
      return verdict !== 'unsafe';
  }
}

/** Tests the acceptor and compares the report with the expected outcome. */
export async function scoreOf({
  id,
  title,
  expected,
  module,
  options,
}: AcceptorEntry): Promise<Score> {
  const report = await driveModule(module(), id, { length: 3, ...options });
  const { verdict, symptom, consequence, deviations, nondeterministic } = report;
  return {
    ...{ suite: 'acceptor' as const, id, title, expected, verdict },
    nondeterministic: nondeterministic !== undefined,
    sequence: symptom?.inputs.length ?? null,
    cluster: consequence?.actions ?? null,
    byMachine: consequence !== undefined || deviations.length > 0,
    asExpected: isAsExpected(expected, report),
  };
}

/**
 * Formats one line per suite: the mutants killed, those that survived, and the legitimate variants
 * that passed.
 */
export function describeSummary(scores: readonly Score[]): string[] {
  const rows = SUITES.map((suite) => scores.filter((score) => score.suite === suite))
    .filter((suiteScores) => suiteScores.length > 0)
    .map((suiteScores) => {
      const legitimateScores = suiteScores.filter(({ expected }) => expected === 'legitimate');
      const mutants = suiteScores.filter(
        ({ expected }) => expected !== 'legitimate' && expected !== 'hidden',
      );
      const survivingMutants = mutants.filter(({ asExpected }) => !asExpected);
      const passedVariants = legitimateScores.filter(({ asExpected }) => asExpected);
      return [
        suiteScores[0]!.suite,
        `${mutants.length - survivingMutants.length} of ${mutants.length}`,
        survivingMutants.map(({ id }) => id).join(' ') || 'none',
        `${passedVariants.length} of ${legitimateScores.length}`,
      ] as const;
    });
  const table = [['suite', 'killed', 'not killed', 'correct variants passed'] as const, ...rows];
  const width = (column: 0 | 1 | 2): number => Math.max(...table.map((row) => row[column].length));
  return table.map(
    ([suite, killed, survivingMutants, passedVariants]) =>
      `${suite.padEnd(width(0))}  ${killed.padEnd(width(1))}  ${survivingMutants.padEnd(width(2))}  ${passedVariants}`,
  );
}

const isKillable = ({ expected }: Score): boolean => expected === 'unsafe' || expected === 'wrong';

/** Formats the line that names the slowest implementation, if durations were measured. */
function describeSlowest(scores: readonly Score[]): string[] {
  const [slowestScore] = scores
    .filter(({ seconds }) => seconds !== undefined)
    .sort((a, b) => b.seconds! - a.seconds!);
  return slowestScore === undefined
    ? []
    : [
        'slowest to test:                       ' +
          `${slowestScore.id}, ${slowestScore.seconds!.toFixed(1)} s`,
      ];
}

/** Formats the table and totals of one suite. */
export function describeScores(scores: readonly Score[]): string[] {
  const width = Math.max(...scores.map(({ id }) => id.length));
  const formatCell = (value: number | null): string =>
    (value === null ? '-' : String(value)).padStart(8);
  const mutants = scores.filter(isKillable);
  const legitimateScores = scores.filter(({ expected }) => expected === 'legitimate');
  const formatRatio = (scoreGroup: readonly Score[], test: (score: Score) => boolean): string =>
    `${scoreGroup.filter(test).length} of ${scoreGroup.length}`;
  const suite = scores[0]?.suite;
  const machineLines =
    suite === 'acceptor'
      ? [
          'killed by model checking a cluster:    ' +
            formatRatio(mutants, ({ byMachine }) => byMachine),
        ]
      : [];
  return [
    `${suite} suite`,
    `${'id'.padEnd(width)} sequence cluster  verdict`,
    ...scores.map(
      ({ id, sequence, cluster, verdict, nondeterministic, asExpected, expected, title }) =>
        `${id.padEnd(width)} ${formatCell(sequence)}${formatCell(cluster)}  ` +
        (nondeterministic ? 'nondeterministic' : verdict) +
        `${asExpected ? '' : ` (EXPECTED: ${expected})`}: ${title}`,
    ),
    '',
    `killed by a sequence of inputs:        ${formatRatio(mutants, ({ sequence }) => sequence !== null)}`,
    ...machineLines,
    'killed by either method:               ' +
      formatRatio(mutants, ({ asExpected }) => asExpected),
    `legitimate variants that pass:         ${formatRatio(legitimateScores, ({ asExpected }) => asExpected)}`,
    ...describeSlowest(scores),
    ...scores
      .filter(({ asExpected }) => !asExpected)
      .map(
        ({ id, expected, verdict }) => `not as expected: ${id} is ${verdict}, expected ${expected}`,
      ),
  ];
}
