/** Selects the messages that best stand for each protocol step. */

import type { RoleGuess, Roles } from './roles.js';
import { type MessageShape, type SampleLine, textOf } from './shapes.js';
import { type StepKind, CONFIDENCE } from './vocabulary.js';

export interface Candidate {
  readonly shape: MessageShape;
  readonly kind: StepKind;
  readonly isReceived: boolean;
  readonly roles: Roles;
  /** The pattern of the text to remove from the value. */
  readonly strip?: string | undefined;
}

const STEP_KINDS: readonly StepKind[] = ['prepare', 'promise', 'accept', 'accepted', 'decided'];
/** An event is useless without its slot, so a labelled slot outweighs all other evidence. */
const SLOT_BONUS = 10;

export const isPhaseOne = (kind: StepKind): boolean => kind === 'prepare' || kind === 'promise';

/** A line that starts with addresses or pointers usually comes from the network layer. */
function scoreOf(candidate: Candidate): number {
  const startsWithNoise = candidate.shape.variables[0]?.type === 'noise';
  return Math.max(0, evidenceOf(candidate) - (startsWithNoise ? 0.5 : 0));
}

function evidenceOf({ kind, roles: { ballot, slot, value } }: Candidate): number {
  if (isPhaseOne(kind)) return ballot?.confidence ?? 0;
  const slotConfidence = slot?.confidence ?? 0;
  const bonus = slotConfidence > CONFIDENCE.unlabelled ? SLOT_BONUS : 0;
  const score = bonus + slotConfidence + (ballot?.confidence ?? 0);
  return score === 0 && kind === 'decided' && value !== undefined ? 1 : score;
}

function bestOf(candidates: readonly Candidate[]): Candidate[] {
  const bestScore = candidates.reduce((best, candidate) => Math.max(best, scoreOf(candidate)), 1);
  return candidates.filter((candidate) => scoreOf(candidate) === bestScore);
}

/** Some systems say that an acceptor "accepts" a ballot when it promises it. Such lines lack a slot. */
export function withSlotlessVotesAsPromises(
  candidates: readonly Candidate[],
): readonly Candidate[] {
  const sent = candidates.filter(({ isReceived }) => !isReceived);
  if (
    sent.some(({ kind, roles }) => kind === 'promise' && roles.ballot !== undefined) ||
    !sent.some(({ kind, roles }) => kind === 'accepted' && roles.slot !== undefined)
  )
    return candidates;
  return candidates.map((candidate) =>
    candidate.kind === 'accepted' && (candidate.roles.slot ?? candidate.roles.value) === undefined
      ? { ...candidate, kind: 'promise' }
      : candidate,
  );
}

/** Integers cannot be ordered among UUIDs, so a system with UUID ballots has no integer ballots. */
function withComparableBallots(candidates: readonly Candidate[]): readonly Candidate[] {
  const typeOf = ({ roles }: Candidate): string | undefined => roles.ballot?.variable.type;
  return candidates.some((candidate) => typeOf(candidate) === 'timeuuid')
    ? candidates.filter((candidate) => (typeOf(candidate) ?? 'timeuuid') === 'timeuuid')
    : candidates;
}

/** An acceptor's "accept" is its vote, unless it logs its votes in other words. */
function withoutAcceptRequests(candidates: readonly Candidate[]): readonly Candidate[] {
  const votes = candidates.filter(({ kind, isReceived }) => kind === 'accepted' && !isReceived);
  const requests = votes.filter(({ shape }) => shape.step!.keyword === 'accept');
  return requests.length < votes.length
    ? candidates.filter((candidate) => !requests.includes(candidate))
    : candidates;
}

/** In `round=1 proposer=3`, the owner is a part of the ballot, provided that every step names it. */
function withCommonOwners(steps: readonly Candidate[]): readonly Candidate[] {
  const isCommon = steps.every(({ kind, roles: { ballot, owner } }) =>
    ballot === undefined
      ? kind === 'decided'
      : ballot.variable.type === 'int' && owner !== undefined,
  );
  return steps.map((step) => {
    const { owner: _, ...roles } = step.roles;
    return isCommon && 'ballot' in roles ? step : { ...step, roles };
  });
}

/** Identifies the node, ballot, slot and key of one of the candidate's lines. */
const instanceOf = ({ roles: { ballot, slot, key } }: Candidate, line: SampleLine): string =>
  [line.node, ...[ballot, slot, key].map((role) => role && textOf(line, role.variable))].join();

/** What a leader "proposes" before it prepares or is promised the ballot is only its wish. */
function withoutWishes(candidates: readonly Candidate[]): readonly Candidate[] {
  const firstPositions = (steps: readonly Candidate[]): Map<string, number> =>
    new Map(
      steps
        .filter(
          ({ kind, isReceived, roles }) => isReceived === (kind === 'promise') && 'ballot' in roles,
        )
        .flatMap((step) =>
          step.shape.lines.map((line) => [instanceOf(step, line), line.position] as const),
        )
        .sort((a, b) => b[1] - a[1]),
    );
  const prepared = firstPositions(candidates.filter(({ kind }) => isPhaseOne(kind)));
  const isWish = (step: Candidate): boolean => {
    const compared = [...firstPositions([step])].filter(([instance]) => prepared.has(instance));
    return (
      compared.length > 0 &&
      compared.every(([instance, position]) => position < prepared.get(instance)!)
    );
  };
  return candidates.filter((step) => step.kind !== 'accept' || !isWish(step));
}

/** A "proposal" is also a wish if, in some ballot, the acceptors vote only for other values. */
export function withoutOverruledWishes(steps: readonly Candidate[]): Candidate[] {
  const proposalsOf = ({ shape, roles, strip = '' }: Candidate): [string, string][] =>
    shape.lines.flatMap((line) => {
      const [ballot, value, ...place] = (['ballot', 'value', 'owner', 'slot', 'key'] as const).map(
        (role) => roles[role] && textOf(line, roles[role].variable),
      );
      if (ballot === undefined || value === undefined) return [];
      return [[[ballot, ...place].join(), value.replace(new RegExp(strip, 'g'), '')]];
    });
  const votes = steps.filter(({ kind }) => kind === 'accepted').flatMap(proposalsOf);
  const isOverruled = (step: Candidate): boolean =>
    Map.groupBy(proposalsOf(step), ([instance]) => instance)
      .entries()
      .some(([instance, proposals]) => {
        const voted = votes.filter(([other]) => other === instance);
        return voted.length > 0 && !voted.some(([, a]) => proposals.some(([, b]) => a === b));
      });
  return steps.filter(
    (step) => !step.shape.step!.keyword.startsWith('propos') || !isOverruled(step),
  );
}

/** Returns the promises and votes if they seem to be one node's, but repeat as a quorum's would. */
export function mergedAnswersOf(steps: readonly Candidate[]): Candidate[] {
  const answers = steps.filter(({ kind }) => kind === 'promise' || kind === 'accepted');
  const nodes = new Set(answers.flatMap(({ shape }) => shape.lines.map(({ node }) => node)));
  const repeats = (step: Candidate): boolean =>
    new Set(step.shape.lines.map((line) => instanceOf(step, line))).size < step.shape.lines.length;
  return nodes.size === 1 && answers.some(repeats) ? answers : [];
}

/** A received message is the sender's action, except that a node learns a value by receiving it. */
export function selectSteps(all: readonly Candidate[]): readonly Candidate[] {
  const candidates = withComparableBallots(withoutAcceptRequests(withoutWishes(all)));
  const steps = STEP_KINDS.flatMap((kind) =>
    (kind === 'decided' ? [false, true] : [false]).flatMap((isReceived) =>
      bestOf(candidates.filter((other) => other.kind === kind && other.isReceived === isReceived)),
    ),
  );
  // If the decisions name only their ballot, add those whose value other steps must confirm.
  const decisions = steps.filter(({ kind }) => kind === 'decided');
  if (decisions.every(({ roles }) => (roles.value ?? roles.slot) === undefined))
    steps.push(
      ...bestOf(
        candidates.filter(
          ({ kind, roles }) => kind === 'decided' && roles.value?.needsMatch === true,
        ),
      ),
    );
  return withCommonOwners(steps);
}

export const isCaptured = (guess: RoleGuess | undefined): boolean =>
  guess?.variable.tokenIndex !== undefined;

/** A field that makes some records of one message refusals or receipts. */
const OUTCOME_FIELD =
  /(?:^|\.)(?:ok|success|granted|promised|accepted|status|result|dir|direction)$/;
export const isMixed = ({ shape }: Candidate): boolean =>
  shape.variables.some(
    ({ label, tokenIndex, values }) =>
      tokenIndex === undefined &&
      OUTCOME_FIELD.test(label) &&
      values.values().some((text) => /^(?:false|in|rx|re?cv|receiv|rej|nack|fail)/i.test(text)),
  );
