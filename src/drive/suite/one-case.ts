/** One sequence of inputs, as reports write it, given to a subject once more: `prepare(2); accept(1, x); crash and restart`. */
import { say } from '../../../model/history.js';
import { ruleNamed } from '../../../model/rules/rules.js';
import type { Verdict } from '../../../model/rules/rules.js';
import type { Value } from '../../../model/words.js';
import { DriverError } from '../adapter/error.js';
import { counterOf, oneAbove } from '../module/token-text.js';
import type { BallotKind, Naming } from '../module/tokens.js';
import { pairAt } from '../module/tokens.js';
import type { Input } from '../acceptor/alphabet.js';
import { Alphabet } from '../acceptor/alphabet.js';
import type { NamedInputs } from './inputs-text.js';
import type { Broken } from '../acceptor/judge.js';
import { NEW_ACCEPTOR, SENSELESS, brokenBy, judge, sent, unfounded } from '../acceptor/judge.js';
import { isSafety } from '../acceptor/review.js';
import type { Exchange, Judging } from '../acceptor/in-slots.js';
import { partsOf } from '../acceptor/in-slots.js';
import type { Answer, Subject } from '../acceptor/acceptor.js';
import { showStep } from '../acceptor/wording.js';

/** What came of one input. */
export interface CaseStep {
  /** The input and the answer, in words. */
  readonly step: string;
  readonly broken: readonly Pick<Broken, 'rule' | 'formula' | 'numbers'>[];
}

/** Format `paxcheck-drive-case`, version 1. */
export interface CaseReport {
  readonly format: 'paxcheck-drive-case';
  readonly version: 1;
  readonly implementation: Subject['implementation'];
  /** Of this sequence alone: `unsafe` is for clusters, so that a broken rule is `deviates` or worse. */
  readonly verdict: Exclude<Verdict, 'unsafe'>;
  /** A rule is broken that agreement may depend on. */
  readonly breaksSafety: boolean;
  readonly steps: readonly CaseStep[];
  /** Where a rule is broken and none of safety: a further input whose answer breaks one, if there is any. */
  readonly next?: CaseStep;
}

/** So many further inputs are tried. */
const MOST_NEXT = 50;

/** The same for a subject with ballots of this kind: integers stand for pairs by their place in the order. Null for pairs where it has integers. */
function namingFor(kind: BallotKind, { ballots, values }: Naming): Naming | null {
  if (ballots.every((ballot) => Array.isArray(ballot) === (kind === 'pair')))
    return { ballots, values };
  return kind === 'integer'
    ? null
    : { ballots: ballots.map((ballot) => pairAt(Number(ballot))), values };
}

/** What the subject cannot be given of these. */
export const notOffered = (
  { caps, isLog }: Subject,
  { inputs, slots = 1 }: NamedInputs,
): string[] => [
  ...(slots > 1 && !isLog ? ['slots'] : []),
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
    ? ['restart']
    : []),
  ...(inputs.some(({ kind }) => kind === 'persist') && caps.persist !== true ? ['persist'] : []),
];

/** Gives a new acceptor these inputs, and judges every answer. Throws DriverError. */
export async function runInputs(
  subject: Subject,
  { inputs, slots = 1, ...named }: NamedInputs,
): Promise<CaseReport> {
  const given = namingFor(subject.tokens.kind, named);
  if (given === null)
    throw new DriverError(
      'ADAPTER_ERROR',
      "the adapter's ballots are integers, and no pairs",
      {},
      'write prepare(2), or let hello ask for pairs',
    );
  if (slots > 1) subject.spread(slots);
  subject.call(withOneAbove(subject, given));
  const { steps, isTold } = await give(subject, inputs);
  const rules = rulesIn(steps);
  const next =
    rules.length > 0 && !rules.some(isSafety) ? await nextBreach(subject, inputs) : undefined;
  return {
    ...{ format: 'paxcheck-drive-case', version: 1, implementation: subject.implementation },
    verdict: rules.length > 0 ? 'deviates' : isTold ? 'conforms' : 'inconclusive',
    breaksSafety: next !== undefined || rules.some(isSafety),
    steps,
    ...(next && { next }),
  };
}

const rulesIn = (steps: readonly CaseStep[]): string[] =>
  steps.flatMap(({ broken }) => broken.map(({ rule }) => rule));

/** With a ballot above all that were named, if the subject takes one. */
function withOneAbove({ maxBallot }: Subject, { ballots, values }: Naming): Naming {
  const above = ballots.length === 0 ? null : oneAbove(ballots.at(-1)!);
  return {
    ballots: above === null || counterOf(above) > maxBallot ? ballots : [...ballots, above],
    values,
  };
}

/** Gives the inputs to a new acceptor. */
async function give(
  subject: Subject,
  inputs: readonly Input[],
): Promise<{ readonly steps: CaseStep[]; readonly isTold: boolean }> {
  const { names, values, naming } = subject.tokens;
  const slots = values / naming.values.length || 1;
  const chosen: Value[] = [];
  await subject.fresh(inputs);
  let context = NEW_ACCEPTOR;
  const steps: CaseStep[] = [];
  let isTold = false;
  for (const input of inputs) {
    const answer = await subject.give(input);
    const judged = judge(context, input, answer, { values, names, slots });
    if (input.kind === 'decided' && input.upto === undefined) chosen.push(input.value);
    const broken = [
      ...(answer.told === undefined
        ? judged.broken
        : besideDecisions(sent(context, input), answer.told, { values, names, slots })),
      ...(answer.told?.decisions ?? []).flatMap(({ value }) => unfounded(value, chosen, names)),
    ];
    ({ context } = judged);
    isTold ||= answer.skipped === undefined;
    steps.push({
      step: showStep(input, answer, names),
      broken: broken.map(({ rule, formula, numbers }) => ({ rule, formula, numbers })),
    });
  }
  return { steps, isTold };
}

/** A promise has to tell of every slot whose decision does not come with it. */
const besideDecisions = (
  before: Exchange,
  { decisions, replies: all }: NonNullable<Answer['told']>,
  judging: Judging,
): Broken[] =>
  partsOf(judging, before, all).flatMap(({ slot, context, replies, names }) =>
    replies.flatMap((reply, at) =>
      reply.kind === 'promise' && decisions.some((one) => one.slot === slot)
        ? []
        : brokenBy(
            { ...context, history: replies.slice(0, at).reduce(say, context.history) },
            reply,
            names,
          ),
    ),
  );

/** What is harmless by itself may be the first half of what is not: the same again, each time with one more input. */
async function nextBreach(
  subject: Subject,
  inputs: readonly Input[],
): Promise<CaseStep | undefined> {
  const { ballots, values } = subject.tokens;
  const carries = (input: Input): boolean =>
    input.kind !== 'accept' ||
    inputs.every(
      (other) =>
        other.kind !== 'accept' || other.ballot !== input.ballot || other.value === input.value,
    );
  const highestFirst = new Alphabet({ ballots, values, restart: false, persist: false }).inputs
    .filter(carries)
    .sort((one, other) => ('ballot' in one && 'ballot' in other ? other.ballot - one.ballot : 0));
  for (const input of highestFirst.slice(0, MOST_NEXT)) {
    const more: Input[] = subject.caps.persist === true ? [input, { kind: 'persist' }] : [input];
    const { steps } = await give(subject, [...inputs, ...more]);
    const found = steps.slice(inputs.length).find((step) => rulesIn([step]).some(isSafety));
    if (found !== undefined) return found;
  }
  return undefined;
}

/** The same for people. */
export function describeCaseReport({ steps, breaksSafety, verdict, next }: CaseReport): string[] {
  const rules = [...new Set(rulesIn(steps))];
  const lines = ({ step, broken }: CaseStep, number: number): string[] => [
    `${String(number).padStart(3)}. ${step}`,
    ...broken.flatMap(({ rule, formula, numbers }) => [
      `     breaks ${rule}${rule === SENSELESS ? '' : `: ${ruleNamed(rule).sentence}`}`,
      `       must hold ${formula}`,
      `       here      ${numbers}`,
    ]),
  ];
  const cost = breaksSafety
    ? 'a cluster may lose agreement: drive without --inputs looks for such a run'
    : 'no rule that agreement needs is, by these inputs or one more; drive without --inputs judges the acceptor as a whole';
  return [
    ...steps.flatMap((step, at) => lines(step, at + 1)),
    ...(next === undefined ? [] : ['with one more input', ...lines(next, steps.length + 1)]),
    verdict === 'inconclusive'
      ? 'nothing was given to the implementation'
      : rules.length === 0
        ? 'no rule is broken in this sequence; nothing is claimed of others'
        : `broken: ${[...rules, ...(next ? rulesIn([next]) : [])].join(', ')}; ${cost}`,
  ];
}
