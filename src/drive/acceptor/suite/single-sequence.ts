/**
 * Reruns one input sequence on an acceptor. The sequence uses the notation of reports: `prepare(2);
 * accept(1, x); crash and restart`.
 */

import { addReply } from '../../../../model/history.js';
import type { Verdict } from '../../../../model/rules/rules.js';
import type { Value } from '../../../../model/types.js';
import { formatDetail, formatHeadline } from '../../../report/text/drive-layout.js';
import { explainFormula } from '../../../report/text/formula.js';
import { toReportLine } from '../../../report/text/terminal.js';
import { DriverError } from '../../adapter/error.js';
import { counterOf, incrementCounter } from '../../adapter/module/token-text.js';
import { type BallotKind, type TokenNaming, pairBallotAt } from '../../adapter/module/tokens.js';
import type { Capability } from '../../terms.js';
import { type Impact, verdictRowFor } from '../../verdict.js';
import type { AcceptorAnswer, AcceptorSubject } from '../acceptor.js';
import { type Input, Alphabet, isFastBallotAccept } from '../alphabet.js';
import {
  type AcceptorViolation,
  INITIAL_ACCEPTOR_CONTEXT,
  findReplyViolations,
  checkAnswer,
  recordInput,
  checkDecisionIsChosen,
} from '../check-answer.js';
import { formatAcceptorStep } from '../format.js';
import { ruleSentence } from '../report/report-text.js';
import { isSafetyRule } from '../review.js';
import { type AcceptorHistory, type CheckingBounds, projectOntoSlots } from '../slot-projection.js';
import type { NamedInputs } from './parse-inputs.js';

/** The outcome of one input. */
export interface CaseStep {
  /** The input and its answer, formatted as text. */
  readonly step: string;
  readonly broken: readonly Pick<AcceptorViolation, 'rule' | 'formula' | 'numbers'>[];
}

/** The result of running one input sequence (format `paxcheck-drive-case`, version 1). */
export interface CaseReport {
  readonly format: 'paxcheck-drive-case';
  readonly version: 1;
  readonly implementation: AcceptorSubject['implementation'];
  /**
   * The verdict for this input sequence only. A rule violation gives `deviates` even if the
   * acceptor is in fact unsafe, because the verdict `unsafe` requires a counterexample in a whole
   * cluster.
   */
  readonly verdict: Verdict;
  /** True if the acceptor violates a rule that agreement may depend on. */
  readonly breaksSafety: boolean;
  readonly steps: readonly CaseStep[];
  /**
   * If the sequence violates only non-safety rules: one additional input whose answer violates a
   * safety rule, if one was found.
   */
  readonly next?: CaseStep;
  /** Why a correct cluster cannot send the inputs up to the first violation, if it cannot. */
  readonly impossibility?: string;
}

/** The maximum number of additional inputs tried when looking for a safety violation. */
const MAX_FOLLOW_UP_INPUTS = 50;

/**
 * Converts the user's ballots to the acceptor's ballot type. If the acceptor uses (counter, owner)
 * pairs, the integer n denotes the n-th pair. Returns null if the user gave pairs but the acceptor
 * uses integers.
 */
function convertNaming(kind: BallotKind, { ballots, values }: TokenNaming): TokenNaming | null {
  if (ballots.every((ballot) => Array.isArray(ballot) === (kind === 'pair')))
    return { ballots, values };
  return kind === 'integer'
    ? null
    : { ballots: ballots.map((ballot) => pairBallotAt(Number(ballot))), values };
}

/** Returns the capabilities that the inputs need and the adapter lacks. */
export const missingCapabilities = (
  { caps, profile }: AcceptorSubject,
  { inputs, slots = 1 }: NamedInputs,
): (Capability | 'slots')[] => [
  ...(slots > 1 && !profile.hasSlots ? ['slots' as const] : []),
  ...inputs
    .flatMap((input) =>
      input.kind === 'decided'
        ? [input.upto ?? ('decided' as const)]
        : 'from' in input
          ? ['from' as const]
          : [],
    )
    .filter((name) => caps[name] !== true),
  ...(inputs.some(({ kind }) => kind === 'restart') && caps.crash !== true && caps.restart !== true
    ? ['restart' as const]
    : []),
  ...(inputs.some(({ kind }) => kind === 'persist') && caps.persist !== true
    ? ['persist' as const]
    : []),
];

/** Sends the inputs to a fresh acceptor and checks every answer. Throws DriverError. */
export async function runInputs(
  subject: AcceptorSubject,
  { inputs, slots = 1, ...inputNaming }: NamedInputs,
): Promise<CaseReport> {
  const convertedNaming = convertNaming(subject.tokens.kind, inputNaming);
  if (convertedNaming === null)
    throw new DriverError(
      'ADAPTER_ERROR',
      `The ${subject.terms.noun} uses integer ballots, but --inputs contains ballot pairs`,
      {},
      'Write integer ballots, as in prepare(2), or ' +
        `${subject.terms.declare('ballots', '{"kind": "pair"}')}.`,
    );
  if (slots > 1) subject.setSlotCount(slots);
  subject.setNaming(withHigherBallot(subject, convertedNaming));
  const { steps, wasDelivered } = await runAndCheck(subject, inputs);
  const rules = violatedRules(steps);
  const firstViolation = steps.findIndex(({ broken }) => broken.length > 0);
  const impossibility = findImpossibility(subject, inputs.slice(0, firstViolation + 1));
  const followUpViolation =
    rules.length > 0 && !rules.some(isSafetyRule)
      ? await findFollowUpViolation(subject, inputs)
      : undefined;
  const { name, verdict } = verdictRowFor({
    impacts: violatedRules(followUpViolation ? [...steps, followUpViolation] : steps).map(
      (rule): Impact => (isSafetyRule(rule) ? 'not-searched' : 'harmless'),
    ),
    gaps: impossibility === undefined ? [] : [impossibility],
    tested: wasDelivered || rules.length > 0,
  });
  return {
    ...{ format: 'paxcheck-drive-case', version: 1, implementation: subject.implementation },
    verdict,
    breaksSafety: name === 'single-sequence',
    steps,
    ...(followUpViolation && { next: followUpViolation }),
    ...(impossibility !== undefined && { impossibility }),
  };
}

/** The rules assume a correct cluster, so a correct acceptor may violate them on other inputs. */
function findImpossibility(
  { tokens, maxBallot, profile }: AcceptorSubject,
  inputs: readonly Input[],
): string | undefined {
  const { names } = tokens;
  const slotIn = (value: Value): number => Math.floor(value / tokens.naming.values.length);
  const accepts = inputs.flatMap((input) =>
    input.kind === 'accept' && !(profile.hasFastBallots && isFastBallotAccept(input)) ? input : [],
  );
  const conflict = accepts.find((a) =>
    accepts.some(
      (b) => a.ballot === b.ballot && a.value !== b.value && slotIn(a.value) === slotIn(b.value),
    ),
  );
  if (conflict)
    return `no correct leader proposes two values in ballot ${names.ballot(conflict.ballot)}`;
  return inputs.some(
    (input) => 'ballot' in input && counterOf(tokens.ballot(input.ballot)) > maxBallot,
  )
    ? `the acceptor supports only the ballots up to ${maxBallot} (ballots.max)`
    : undefined;
}

const violatedRules = (steps: readonly CaseStep[]): string[] =>
  steps.flatMap(({ broken: violations }) => violations.map(({ rule }) => rule));

/**
 * Adds a ballot that is higher than all ballots in the user's input sequence, unless it would
 * exceed the acceptor's maximum ballot.
 */
function withHigherBallot(
  { maxBallot }: AcceptorSubject,
  { ballots, values }: TokenNaming,
): TokenNaming {
  const higherBallot = ballots.length === 0 ? null : incrementCounter(ballots.at(-1)!);
  return {
    ballots:
      higherBallot === null || counterOf(higherBallot) > maxBallot
        ? ballots
        : [...ballots, higherBallot],
    values,
  };
}

/** Sends the inputs to a fresh acceptor and returns the rule violations of each step. */
async function runAndCheck(
  subject: AcceptorSubject,
  inputs: readonly Input[],
): Promise<{ readonly steps: CaseStep[]; readonly wasDelivered: boolean }> {
  const { names, values, naming } = subject.tokens;
  const slots = values / naming.values.length || 1;
  const chosenValues: Value[] = [];
  await subject.startFresh(inputs);
  let context = INITIAL_ACCEPTOR_CONTEXT;
  const steps: CaseStep[] = [];
  let wasDelivered = false;
  for (const input of inputs) {
    const answer = await subject.sendInput(input);
    const stepResult = checkAnswer(context, input, answer, { values, names, slots });
    if (input.kind === 'decided' && input.upto === undefined) chosenValues.push(input.value);
    const violations = [
      ...(answer.reportedDecisions === undefined
        ? stepResult.violations
        : checkRepliesWithDecisions(recordInput(context, input), answer.reportedDecisions, {
            values,
            names,
            slots,
          })),
      ...(answer.reportedDecisions?.decisions ?? []).flatMap(({ value }) =>
        checkDecisionIsChosen(value, chosenValues, names),
      ),
    ];
    ({ context } = stepResult);
    wasDelivered ||= answer.skipped === undefined;
    steps.push({
      step: formatAcceptorStep(input, answer, names),
      broken: violations.map(({ rule, formula, numbers }) => ({ rule, formula, numbers })),
    });
  }
  return { steps, wasDelivered };
}

/**
 * Checks an answer in which the acceptor reports some slots as already decided. Its promise need
 * not report votes for those slots, but must report its votes for all other slots.
 */
const checkRepliesWithDecisions = (
  exchange: AcceptorHistory,
  { decisions, replies: allReplies }: NonNullable<AcceptorAnswer['reportedDecisions']>,
  checkOptions: CheckingBounds,
): AcceptorViolation[] =>
  projectOntoSlots(checkOptions, exchange, allReplies).flatMap(
    ({ slot, context, replies, names }) =>
      replies.flatMap((reply, index) =>
        reply.kind === 'promise' && decisions.some((decision) => decision.slot === slot)
          ? []
          : findReplyViolations(
              { ...context, history: replies.slice(0, index).reduce(addReply, context.history) },
              reply,
              names,
            ),
      ),
  );

/**
 * Reruns the input sequence once for each input that could follow it, because a harmless-looking
 * rule violation may lead to a safety violation one step later.
 */
async function findFollowUpViolation(
  subject: AcceptorSubject,
  inputs: readonly Input[],
): Promise<CaseStep | undefined> {
  const { ballots, values } = subject.tokens;
  const isLegalNext = (input: Input): boolean =>
    input.kind !== 'accept' ||
    inputs.every(
      (otherInput) =>
        otherInput.kind !== 'accept' ||
        otherInput.ballot !== input.ballot ||
        otherInput.value === input.value,
    );
  const inputsByDescendingBallot = new Alphabet({
    ballots,
    values,
    includesRestart: false,
    includesPersist: false,
  }).inputs
    .filter(isLegalNext)
    .sort((input, otherInput) =>
      'ballot' in input && 'ballot' in otherInput ? otherInput.ballot - input.ballot : 0,
    );
  for (const input of inputsByDescendingBallot.slice(0, MAX_FOLLOW_UP_INPUTS)) {
    const followUpInputs: Input[] =
      subject.caps.persist === true ? [input, { kind: 'persist' }] : [input];
    const { steps } = await runAndCheck(subject, [...inputs, ...followUpInputs]);
    const violatingStep = steps
      .slice(inputs.length)
      .find((step) => violatedRules([step]).some(isSafetyRule));
    if (violatingStep !== undefined) return violatingStep;
  }
  return undefined;
}

function summarizeCase({ steps, breaksSafety, verdict, next, impossibility }: CaseReport): string {
  if (impossibility !== undefined)
    return `the violation may not be the acceptor's fault: ${impossibility}`;
  if (verdict === 'inconclusive') return 'nothing was tested: the acceptor skipped every input';
  const rules = [...new Set(violatedRules(next ? [...steps, next] : steps))];
  if (rules.length === 0) return 'no violations in this sequence';
  return (
    `this sequence violates ${rules.join(', ')}; ` +
    (breaksSafety ? 'safety is at risk' : 'no safety rule is violated, even with one more input')
  );
}

/** Formats the result of a single sequence as lines of text. */
export function describeCaseReport(report: CaseReport): string[] {
  const { steps, next: followUpViolation } = report;
  const formatStep = ({ step, broken: violations }: CaseStep, stepNumber: number): string[] => [
    `${String(stepNumber).padStart(3)}. ${step}`,
    ...violations.flatMap(({ rule, formula, numbers }) => [
      `     ${formatDetail(['Violates', rule])}`,
      `     ${formatDetail(['Rule', ruleSentence(rule)])}`,
      `     ${formatDetail(['Requires', explainFormula(formula)])}`,
      `     ${formatDetail(['Details', numbers])}`,
    ]),
  ];
  const body = [
    '',
    ...steps.flatMap((step, index) => formatStep(step, index + 1)),
    ...(followUpViolation === undefined
      ? []
      : ['With one more input:', ...formatStep(followUpViolation, steps.length + 1)]),
    '',
    'This verdict covers only this sequence, and is never "unsafe". To model-check a cluster, omit --inputs.',
  ];
  return [
    formatHeadline({ ...report, summary: summarizeCase(report) }, {}),
    ...body.map(toReportLine),
  ];
}
