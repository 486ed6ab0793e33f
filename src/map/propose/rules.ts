/** Drafts a map rule for each message that stands for a protocol step. */

import { compilePattern } from '../syntax/patterns.js';
import { type BallotLayout, partLabelsOf, splitByBallots } from './ballot-layout.js';
import {
  type Candidate,
  isCaptured,
  isMixed,
  isPhaseOne,
  mergedAnswersOf,
  selectSteps,
  withSlotlessVotesAsPromises,
  withoutOverruledWishes,
} from './candidates.js';
import { shortestPattern } from './message-pattern.js';
import { type RoleGuess, type Roles, RoleGuesser, labelledValuesOf } from './roles.js';
import type { MessageShape } from './shapes.js';
import { DRAFT_PATTERNS } from './tokens.js';
import { withTrimmedValues } from './value-tails.js';
import { type Role, type StepKind, CONFIDENCE, guessStep } from './vocabulary.js';

export type Template = string | readonly Template[];
export type DraftEvent = Readonly<Record<string, Template>>;

export interface DraftRule {
  readonly shapes: MessageShape[];
  readonly match: string;
  readonly lists?: Readonly<Record<string, string>>;
  readonly strip?: Readonly<Record<string, string>>;
  readonly unreadable?: string;
  /** Empty if the rule only captures fields for later lines. */
  readonly events: readonly DraftEvent[];
  /** Sentences that state each guess for the user to confirm. */
  readonly guesses: readonly string[];
}

export interface DraftRules {
  readonly rules: readonly DraftRule[];
  readonly profile: 'multi' | 'synod' | 'whole-log';
  /** For each event kind that the map should have, what a node does in it. */
  readonly stepMeanings: Readonly<Record<string, string>>;
  /** The template of the trace key, if every event has a key and none has a slot. */
  readonly trace: string | undefined;
  /** The pattern of the acceptors' names, if they are named after their role. */
  readonly acceptors?: string | undefined;
  readonly ballots: 'integer' | 'numbers' | 'timeuuid';
}

const STEP_MEANINGS: Readonly<Record<StepKind, string>> = {
  prepare: 'starts a ballot as leader',
  promise: 'promises a ballot as acceptor',
  accept: 'proposes a value as leader',
  accepted: 'votes as acceptor',
  decided: 'learns the chosen value',
};
const MAX_RULES_PER_STEP = 3;
class RuleDrafter {
  /** The names of all JSON fields and CSV columns. A capture must not hide one of them. */
  private readonly fieldNames: ReadonlySet<string>;

  constructor(
    private readonly shapes: readonly MessageShape[],
    private readonly hasSlots: boolean,
    private readonly hasKeys: boolean,
    private readonly layout: BallotLayout,
  ) {
    this.fieldNames = new Set(
      shapes.flatMap(({ variables }) =>
        variables.filter(({ tokenIndex }) => tokenIndex === undefined).map(({ label }) => label),
      ),
    );
  }

  /** The names of the ballot's parts, in the order in which the log writes them. */
  private partNamesOf(ballot: RoleGuess | undefined): readonly string[] {
    if (ballot === undefined || isCaptured(ballot))
      return this.layout.names.map((name) => this.unhidden(name));
    return ballot.variable.partFields ?? [ballot.variable.label];
  }

  private unhidden(name: string): string {
    return this.fieldNames.has(name) ? `${name}_in_message` : name;
  }

  private templateOf(role: Role, roles: Roles): string {
    const names = this.partNamesOf(roles.ballot);
    const { order, slot } = this.layout;
    if (role === 'slot' && slot !== undefined && roles.slot === undefined)
      return `{${names[slot]!}}`;
    if (role !== 'ballot') return `{${this.nameOf(role, roles[role])}}`;
    const parts = (names.length === 1 ? [0] : order).map((index) => names[index]!);
    if (roles.owner !== undefined) parts.push(this.nameOf('owner', roles.owner));
    return parts.map((name) => `{${name}}`).join('.');
  }

  nameOf(role: Role, guess?: RoleGuess): string {
    if (guess !== undefined && !isCaptured(guess))
      return role === 'value' ? guess.variable.label.replace(/\.[^.]*$/, '') : guess.variable.label;
    return this.unhidden(guess?.variable.type === 'list' ? 'slots' : role);
  }

  eventRule(candidate: Candidate): DraftRule {
    const { shape, kind, roles } = candidate;
    const event: Record<string, string> = { kind };
    const guesses = [
      `"${shape.step!.keyword}"${kind === shape.step!.kind ? '' : ' without a slot'} means that this node ${STEP_MEANINGS[kind]}.`,
    ];
    const usedRoles = this.eventRolesOf(candidate);
    for (const role of usedRoles) {
      const guess = roles[role];
      event[role] = this.templateOf(role, roles);
      const isInBallot = role === 'slot' && this.layout.slot !== undefined && 'ballot' in roles;
      const fallback = isInBallot
        ? 'is a part of the ballot'
        : 'is not in this line; the last captured one is used';
      guesses.push(`The ${role === 'from' ? 'first slot' : role} ${guess?.reason ?? fallback}.`);
    }
    if (this.hasSlots && usedRoles.length === 1 && isPhaseOne(kind))
      guesses.push(`The ${kind} covers all slots. Otherwise add "slot" or "from".`);
    const match = this.patternOf(candidate, [
      ...usedRoles,
      'owner',
      ...(this.hasKeys ? ['key' as const] : []),
    ]);
    const strip = usedRoles.includes('value') &&
      candidate.strip !== undefined && { strip: { [this.nameOf('value')]: candidate.strip } };
    const rule = { shapes: [shape], match, ...strip, events: [event], guesses };
    if (!usedRoles.includes('slot') || roles.slot?.variable.type !== 'list') return rule;
    const list = this.nameOf('slot', roles.slot);
    const lists = { [list]: '%{int:slot}' };
    return { ...rule, lists, events: [{ each: list, ...event, slot: '{slot}' }] };
  }

  ballotRule(candidate: Candidate): DraftRule {
    return {
      shapes: [candidate.shape],
      match: this.patternOf(candidate, ['ballot']),
      events: [],
      guesses: [
        'This line logs a received message, so it is not an event.',
        `The ballot ${candidate.roles.ballot!.reason}, and applies to later lines that have none.`,
      ],
    };
  }

  private eventRolesOf({ kind, roles }: Candidate): Role[] {
    const ifGuessed = (...wanted: Role[]): Role[] => wanted.filter((role) => role in roles);
    if (isPhaseOne(kind) && this.layout.slot !== undefined) return ['ballot', 'slot'];
    if (isPhaseOne(kind))
      return ['ballot', ...(this.hasSlots ? ifGuessed('from', 'slot').slice(0, 1) : [])];
    return [
      ...(kind === 'decided' ? ifGuessed('ballot') : ['ballot' as const]),
      ...(this.hasSlots ? ['slot' as const] : []),
      ...ifGuessed('value'),
    ];
  }

  private patternOf({ shape, roles }: Candidate, usedRoles: readonly Role[]): string {
    const { kind, keyword, isReceived } = shape.step!;
    return shortestPattern(shape, {
      captures: new Map(
        usedRoles.flatMap((role) => {
          const index = roles[role]?.variable.tokenIndex;
          const names =
            role === 'ballot'
              ? this.partNamesOf(roles.ballot).map((name, part) =>
                  part === this.layout.slot && 'slot' in roles ? 'slot_in_ballot' : name,
                )
              : [this.nameOf(role, roles[role])];
          return index === undefined ? [] : [[index, names]];
        }),
      ),
      hasKeyword: (start) => guessStep(start)?.keyword === keyword,
      otherShapes: this.shapes.filter(
        ({ step }) => step?.kind !== kind || step.isReceived !== isReceived,
      ),
    });
  }
}

/** Merges rules with equal patterns, and keeps the most frequent rules of each step. */
export function mergeRules(rules: readonly DraftRule[]): DraftRule[] {
  const merged: DraftRule[] = [];
  for (const rule of rules) {
    const twin = merged.find(({ match }) => match === rule.match);
    const sameStep = merged.filter(({ events }) => events[0]?.kind === rule.events[0]?.kind);
    if (twin !== undefined) twin.shapes.push(...rule.shapes);
    else if (sameStep.length < MAX_RULES_PER_STEP) merged.push(rule);
  }
  return merged;
}

/** A rule without events, for exactly this message. */
const skipRule = (shape: MessageShape, guess: string): DraftRule => ({
  shapes: [shape],
  match: `${shape.tokens.map(({ pattern }) => pattern).join('')}\\s*$`,
  events: [],
  guesses: [guess],
});

/** Keeps `rules` from matching inside a refusal or a receipt, as in "Received: PREPARE 5". */
function guardRules(shapes: readonly MessageShape[], rules: readonly DraftRule[]): DraftRule[] {
  const used = new Set(rules.flatMap((rule) => rule.shapes));
  const expressions = rules
    .filter(({ events }) => events.length > 0)
    .map(({ match }) => compilePattern(`(?<!\\w)${match}`, DRAFT_PATTERNS));
  return shapes
    .filter(({ step }) => step?.kind === 'nack' || step?.isReceived === true)
    .filter((shape) => !used.has(shape) && expressions.some((rule) => rule.test(shape.sample)))
    .slice(0, MAX_STEP_SHAPES)
    .map((shape) => skipRule(shape, 'This line is a refusal or a receipt, and so no event.'));
}

/** Drafting a rule compares it with every shape, so only the most frequent shapes are considered. */
const MAX_STEP_SHAPES = 500;

/** `shapes` must be sorted by descending frequency. */
export function draftRules(shapes: readonly MessageShape[]): DraftRules {
  const guesser = new RoleGuesser(shapes);
  const candidates = withSlotlessVotesAsPromises(
    shapes
      .flatMap((shape) =>
        shape.step === undefined || shape.step.kind === 'nack'
          ? []
          : [{ shape, ...shape.step, kind: shape.step.kind, roles: guesser.rolesOf(shape) }],
      )
      .slice(0, MAX_STEP_SHAPES),
  );
  const steps = selectSteps(candidates);
  const { layout, unsure } = splitByBallots(steps, shapes);
  const merged = mergedAnswersOf(steps);
  const selected = withoutOverruledWishes(
    withTrimmedValues(
      steps.filter((step) => !unsure.includes(step) && !merged.includes(step) && !isMixed(step)),
      labelledValuesOf(shapes),
    ),
  );
  const hasSlotInBallot = layout.slot !== undefined;
  const hasSlots =
    hasSlotInBallot || selected.some(({ roles }) => (roles.slot ?? roles.from) !== undefined);
  const ballotSources = candidates.filter(
    ({ isReceived, roles, roles: { ballot } }) =>
      isReceived &&
      isCaptured(ballot) &&
      ballot!.confidence === CONFIDENCE.clear &&
      partLabelsOf({ roles }).length === layout.names.length,
  );
  const isAvailable = (role: Role, { roles }: Candidate, sources: readonly Candidate[]): boolean =>
    role in roles || sources.some((source) => isCaptured(source.roles[role]));
  // Without any ballot, a word such as "commit" is unlikely to concern Paxos.
  const hasBallots = candidates.some(({ roles }) => 'ballot' in roles);
  const events = selected.filter(
    (candidate) =>
      (candidate.kind === 'decided'
        ? hasBallots
        : isAvailable('ballot', candidate, [...selected, ...ballotSources])) &&
      (!hasSlots ||
        hasSlotInBallot ||
        isPhaseOne(candidate.kind) ||
        isAvailable('slot', candidate, selected)),
  );
  const hasKeys = !hasSlots && events.length > 0 && events.every(({ roles }) => 'key' in roles);
  const drafter = new RuleDrafter(shapes, hasSlots, hasKeys, layout);
  const borrowsBallot = events.some(
    ({ kind, roles }) => kind !== 'decided' && !('ballot' in roles),
  );
  const ballots = events.flatMap(({ roles }) => roles.ballot ?? []);
  const rules = mergeRules([
    ...events.map((candidate) => drafter.eventRule(candidate)),
    ...(borrowsBallot ? ballotSources : [])
      .filter((candidate) => !events.some(({ shape }) => shape === candidate.shape))
      .map((candidate) => drafter.ballotRule(candidate)),
  ]);
  const unreadable = (reason: string, lines: readonly Candidate[]): DraftRule[] =>
    lines.map(({ shape }) => ({
      ...skipRule(shape, 'Replace "unreadable" by the events of this line.'),
      unreadable: reason,
    }));
  const isOutcome = ({ kind }: Candidate): boolean => kind === 'accepted' || kind === 'decided';
  // Promises alone must not make a run pass whose votes and decisions were not read.
  const unread = candidates.filter(
    (line) =>
      isOutcome(line) &&
      !line.isReceived &&
      ![...unsure, ...merged].some(({ shape }) => shape === line.shape),
  );
  // A value that ends its pattern would also take in the rest of a longer message.
  const isOpenEnded = ({ match }: DraftRule): number =>
    Number(/%\{phrase[:\w]*\}\\s\*\$$/.test(match));
  return {
    rules: [
      ...unreadable('The draft cannot tell what the parts of this ballot mean.', unsure),
      ...unreadable('The draft cannot tell which node logged this line.', merged),
      ...unreadable(
        'A field marks some of these records as refusals or receipts.',
        steps.filter(isMixed),
      ),
      ...guardRules(shapes, rules),
      ...rules.toSorted((a, b) => isOpenEnded(a) - isOpenEnded(b)),
      ...unreadable(
        'The draft cannot find the fields of this vote or decision.',
        events.length === 0 || events.some(isOutcome) ? [] : unread.slice(0, MAX_RULES_PER_STEP),
      ),
    ],
    acceptors: acceptorPatternOf(events),
    profile: hasSlots || events.length === 0 ? 'multi' : 'synod',
    stepMeanings: STEP_MEANINGS,
    trace: hasKeys ? `{${drafter.nameOf('key', events[0]!.roles.key)}}` : undefined,
    ballots: events.some(({ roles }) => 'owner' in roles)
      ? 'numbers'
      : ballotOrderOf(
          ballots.length > 0 ? ballots : ballotSources.map(({ roles }) => roles.ballot!),
        ),
  };
}

function acceptorPatternOf(events: readonly Candidate[]): string | undefined {
  const voters = events
    .filter(({ kind }) => kind === 'promise' || kind === 'accepted')
    .flatMap(({ shape }) => shape.lines.map(({ node }) => /^acceptor/i.exec(node)?.[0]));
  return new Set(voters).size === 1 && voters[0] !== undefined ? `^${voters[0]}` : undefined;
}

function ballotOrderOf(ballots: readonly RoleGuess[]): DraftRules['ballots'] {
  if (ballots.some(({ variable }) => variable.type === 'timeuuid')) return 'timeuuid';
  return ballots.some(({ variable }) => variable.type === 'pair') ? 'numbers' : 'integer';
}
