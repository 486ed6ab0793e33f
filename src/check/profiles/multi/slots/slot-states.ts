/**
 * The states of single decisions in a log, each kept once: in most slots the same happens, only for other values and in other ballots. What an event
 * makes of a state is found by judging it, and remembered. That is quicker than to judge it again, and nothing else:
 * log.test.ts compares both.
 */
import { isOfSafety, ruleNamed } from '../../../../../model/rules/rules.js';
import type { Quorums } from '../../../../../model/quorum.js';
import type { Ballot } from '../../../../../model/words.js';
import type { TraceEvent } from '../../../../trace/wire/wire.js';
import type { Exercised } from '../../../rules/context.js';
import { noneExercised } from '../../../rules/context.js';
import { judgeDecision } from '../../../rules/judge.js';
import { mentionedIn } from '../../../rules/mentioned-ballots.js';
import type { Facts } from './idle-ballots.js';
import {
  atHand,
  ballotsOfFacts,
  factsAside,
  renamedFacts,
  takeBack,
  takeIdle,
  withFacts,
} from './idle-ballots.js';
import { KnownShapes, LIGHT } from './known-shapes.js';
import type { LiveTerms } from './live-terms.js';
import type { OwnBallots } from './own-ballots.js';
import { ballotOf, including, numberIn } from './own-ballots.js';
import type { StepKey, StepKeys } from './step-keys.js';
import { isUntold } from '../../../single-decree/untold.js';
import type { Told } from './told-values.js';
import { toldIn } from './told-values.js';
import type { CheckState } from '../../../rules/state.js';

/** The state of a decision, up to the names of its values and ballots. */
export interface Shape {
  readonly id: number;
  /** Without what is put aside. */
  readonly state: CheckState;
  /** The ballots that it has something at hand of. */
  readonly atHand: ReadonlySet<Ballot>;
  /** See LiveTerms. */
  readonly lowest: Ballot;
  readonly assumed: Ballot;
  readonly steps: Map<number, Step>;
  readonly others: Map<string, Step>;
  /** Of logs without an order: whether an event may come, by how much is asked for and what it is. */
  readonly ready: Map<StepKey, boolean>;
  /** The same under other quorums. */
  readonly under: Map<Quorums, Shape>;
}

/** What an event makes of a state. */
export interface Step {
  readonly to: Shape;
  readonly exercised: readonly (readonly [rule: string, times: number])[];
  /** The rules that it may break; the first of them that matters for safety comes first. */
  readonly suspects: readonly string[];
  /** False if only a ballot turned out not to be the lowest, whose leader may have heard enough later. */
  readonly isCertain: boolean;
  /** Which of the ballots of the state and the event the new state speaks of, by their numbers; null: the same as before, and nothing is put aside. */
  readonly kept: readonly Ballot[] | null;
  readonly idle: readonly Facts[];
  /** How often it was taken since `exercised` was last added up. */
  times: number;
}

/** The state of one slot, with the names of its ballots. */
export interface Standing {
  readonly shape: Shape;
  readonly own: OwnBallots;
}

/** The values of a slot. */
export interface OwnValues {
  /** The place of a value among those of the slot; it is kept if it is new. */
  readonly placeOf: (value: unknown) => number;
  readonly all: () => string[];
}

export class Shapes {
  private readonly known: KnownShapes<Shape>;
  private readonly isShared: boolean;
  /** So many that are not used may be kept, and of so much weight. */
  private most = FEW;
  private heaviest = LIGHT;
  private steps: Step[] = [];
  private readonly exercised = noneExercised();

  /** `remember`: false judges every event anew. `ballots`: so many are kept at hand; Infinity: all. `shared`: with those of earlier logs; then it is not counted how often rules are exercised. */
  constructor(
    private readonly terms: LiveTerms,
    private readonly keys: StepKeys,
    private readonly initial: CheckState,
    private readonly remember: boolean,
    private readonly ballots = AT_HAND,
    shared?: KnownShapes<Shape>,
  ) {
    this.known = shared ?? new KnownShapes();
    this.isShared = shared !== undefined;
    this.known.reader = this;
  }

  of(id: number): Shape {
    return this.known.byId[id]!;
  }

  get size(): number {
    return this.known.byIdentity.size;
  }

  /** There are many; perhaps most of them are not used any more. */
  get isFull(): boolean {
    return !this.isShared && (this.size > this.most || this.known.weight > this.heaviest);
  }

  /** Forgets those that are not used. */
  sweep(isUsed: (id: number) => boolean): void {
    this.forget();
    const { known } = this;
    for (const [identity, { id, state }] of known.byIdentity) {
      if (id === 0 || isUsed(id)) continue;
      known.byIdentity.delete(identity);
      known.byId[id] = undefined;
      known.weight -= state.weight;
    }
    this.most = Math.max(FEW, 2 * this.size);
    this.heaviest = Math.max(LIGHT, 2 * known.weight);
  }

  /** The state before the first event; its id is 0. */
  get start(): Shape {
    return this.known.byId[0] ?? this.intern(this.initial, Infinity, 0);
  }

  private intern(state: CheckState, lowest: Ballot, assumed: Ballot): Shape {
    const { known } = this;
    const identity = `${lowest} ${assumed} ${state.identity(known.lists.of)}`;
    const before = known.byIdentity.get(identity);
    if (before !== undefined) return before;
    const shape: Shape = {
      id: known.byId.length,
      state,
      atHand: atHand(state),
      lowest,
      assumed,
      steps: new Map(),
      others: new Map(),
      ready: new Map(),
      under: new Map(),
    };
    known.byId.push(shape);
    known.weight += state.weight;
    known.byIdentity.set(identity, shape);
    return shape;
  }

  /** The same state where other quorums are in force: one that is not used. */
  under(shape: Shape, quorums: Quorums): Shape {
    const known = shape.under.get(quorums);
    if (known !== undefined) return known;
    const found = this.intern(shape.state.copy(quorums), shape.lowest, shape.assumed);
    shape.under.set(quorums, found);
    return found;
  }

  /** What the event makes of a decision: the step, and the names of its ballots after it. `seen`: the event as the decision sees it. */
  next(
    before: Standing,
    event: TraceEvent,
    values: OwnValues,
    seen: () => TraceEvent,
  ): { readonly step: Step; readonly own: OwnBallots } {
    if (this.known.reader !== this) throw new Error('another log has begun');
    const ballots = this.terms.ballotsOf(event);
    const { shape, own } = this.recalled(before, ballots);
    const step = this.step(shape, this.keys.of(event, own.known, ballots, values.placeOf), () =>
      this.judged({ shape, own }, seen(), ballots, values.all()),
    );
    return { step, own: after(step, own, ballots) };
  }

  private step(from: Shape, key: StepKey, judged: () => Step): Step {
    const known = typeof key === 'number' ? from.steps.get(key) : from.others.get(key);
    if (known !== undefined) {
      known.times += 1;
      return known;
    }
    const step = judged();
    if (!this.isShared) this.steps.push(step);
    if (!this.remember) {
      if (this.steps.length > MAX_KEPT) this.addUp();
    } else if (typeof key === 'number') from.steps.set(key, step);
    else from.others.set(key, step);
    return step;
  }

  /** Whether the event may come, as `ask` finds with the state and the terms of the decision; asked once for each `demand`. */
  isReady(
    before: Standing,
    event: TraceEvent,
    values: OwnValues,
    demand: number,
    ask: (state: CheckState) => boolean,
  ): boolean {
    const ballots = this.terms.ballotsOf(event);
    const here = this.recalled(before, ballots);
    const step = this.keys.of(event, here.own.known, ballots, values.placeOf);
    const key = typeof step === 'number' ? readyKey(step, demand) : `${demand} ${step}`;
    let isKnown = here.shape.ready.get(key);
    if (isKnown === undefined)
      here.shape.ready.set(key, (isKnown = ask(this.enter(here, ballots, values.all()))));
    return isKnown;
  }

  /** The event with what it leaves untold, as far as the decision knows it. */
  told(before: Standing, event: TraceEvent, values: OwnValues): Told {
    if (!isUntold(event)) return { event, supposes: false };
    const { terms } = this;
    const ballots = terms.ballotsOf(event);
    const state = this.enter(this.recalled(before, ballots), ballots, values.all());
    return toldIn(
      {
        state,
        values: values.all(),
        rankOf: (token) => numberIn(terms.ballots, terms.ranks.of(token)),
      },
      event,
    );
  }

  /** The same decision, but that its state speaks of all that the event may ask for. */
  private recalled(before: Standing, ballots: readonly Ballot[]): Standing {
    const { shape, own } = before;
    if (own.aside === null) return before;
    const asked = ballots
      .filter((ballot) => !shape.atHand.has(numberIn(own.known, ballot)))
      .flatMap((ballot) => factsAside(own.aside, ballot) ?? []);
    if (asked.length === 0) return before;
    const known = including(own.known, asked.flatMap(ballotsOfFacts));
    const state = this.enter(before, known, []);
    for (const facts of asked)
      takeBack(
        state,
        renamedFacts(facts, (ballot) => numberIn(known, ballot)),
      );
    const { to, kept } = this.settled(state, true);
    return {
      shape: to,
      own: { known: kept.map((number) => known[number - 1]!), aside: own.aside },
    };
  }

  /** Lets the terms speak of this decision; its state, for those who are going to change it, with numbers for these ballots, too. */
  private enter(
    { shape, own }: Standing,
    ballots: readonly Ballot[],
    values: string[],
  ): CheckState {
    const { terms } = this;
    const known = including(own.known, ballots);
    const to = (number: Ballot): Ballot => numberIn(known, ballotOf(own.known, number));
    terms.keys = [...values];
    terms.ballots = known;
    terms.lowest = to(shape.lowest);
    terms.assumed = to(shape.assumed);
    const { state } = shape;
    // Most ballots that are new are higher than those before.
    return own.known.every((ballot, at) => known[at] === ballot)
      ? state.copy(state.quorums, this.initial.nodes)
      : state.renamed(to, this.initial.nodes);
  }

  /** The shape of this state, of which the terms speak and which nobody changes any more, and the ballots that it knows, by their numbers there. `isRecast`: what it has of some ballots was put aside, or taken back. */
  private settled(
    state: CheckState,
    isRecast: boolean,
    assumed = this.terms.assumed,
  ): { readonly to: Shape; readonly kept: readonly Ballot[] } {
    const { lowest } = this.terms;
    const known = new Set([lowest, assumed, ...mentionedIn(state)]);
    const kept = [...known]
      .filter((number) => number !== 0 && number !== Infinity)
      .sort((one, other) => one - other);
    const to = (number: Ballot): Ballot => numberIn(kept, number);
    const isSame = !isRecast && kept.every((number, at) => number === at + 1);
    return { to: this.intern(isSame ? state : state.renamed(to), to(lowest), to(assumed)), kept };
  }

  /** A leader that has heard enough has heard enough in any ballot; one that has not must be the lowest, as far as is known. */
  private judged(
    from: Standing,
    event: TraceEvent,
    ballots: readonly Ballot[],
    values: string[],
  ): Step {
    const step = this.judgedOnce(from, event, ballots, values, true);
    return step.suspects.some((rule) => PHASE_1.has(rule))
      ? this.judgedOnce(from, event, ballots, values, false)
      : step;
  }

  private judgedOnce(
    from: Standing,
    event: TraceEvent,
    ballots: readonly Ballot[],
    values: string[],
    isStrict: boolean,
  ): Step {
    const { terms } = this;
    const state = this.enter(from, ballots, values);
    terms.isStrict = isStrict;
    const exercised = noneExercised();
    const suspects = new Set<string>();
    judgeDecision(
      { compiled: terms, state, findings: [], exercised, suspect: (rule) => suspects.add(rule) },
      event,
      0,
    );
    const isCertain = suspects.size > 0;
    const wasWrong = terms.lowest < terms.assumed;
    if (wasWrong) suspects.add('accept-has-quorum');
    const idle = takeIdle(state, this.ballots);
    const { to, kept } = this.settled(state, idle.length > 0, wasWrong ? 0 : terms.assumed);
    const isSame =
      idle.length === 0 && terms.ballots === from.own.known && kept.length === terms.ballots.length;
    return {
      to,
      idle,
      kept: isSame ? null : kept,
      exercised: Object.entries(exercised).filter(([, times]) => times > 0),
      suspects: [...suspects].sort(
        (one, other) =>
          Number(isOfSafety(ruleNamed(other).severity)) -
          Number(isOfSafety(ruleNamed(one).severity)),
      ),
      isCertain,
      times: 1,
    };
  }

  /** Forgets what events make of states: what is known of the log as a whole has changed. */
  forget(): void {
    this.addUp();
    this.known.isBiased = true;
    for (const shape of this.known.byIdentity.values()) {
      shape.steps.clear();
      shape.others.clear();
      shape.ready.clear();
      shape.under.clear();
    }
    this.steps = [];
  }

  /** How often each rule was exercised so far. */
  addUp(): Exercised {
    for (const step of this.steps) {
      for (const [rule, times] of step.exercised) this.exercised[rule]! += times * step.times;
      step.times = 0;
    }
    if (!this.remember) this.steps = [];
    return { ...this.exercised };
  }
}

/** Of a frequent event: where it is remembered whether it may come. `demand`: one of DEMANDS, by its place. */
export const readyKey = (step: number, demand: number): number => step * 4 + demand;

/** Of slots of which no event has spoken by name. */
export const NO_VALUES: OwnValues = { placeOf: () => 0, all: () => [] };

/** The names of the ballots of a decision after a step that an event with these ballots took. */
export function after(
  { kept, idle }: Step,
  own: OwnBallots,
  ballots: readonly Ballot[],
): OwnBallots {
  if (kept === null) return own;
  const known = including(own.known, ballots);
  const nameOf = (number: Ballot): Ballot => ballotOf(known, number);
  return {
    known: kept.map(nameOf),
    aside: idle.reduce((aside, facts) => withFacts(aside, renamedFacts(facts, nameOf)), own.aside),
  };
}

/** So many ballots in which nothing happens any more are kept with a state. */
const AT_HAND = 8;
const MAX_KEPT = 10_000;
const FEW = 10_000;
/** What is asked of a leader unless its ballot is the lowest. */
const PHASE_1: ReadonlySet<string> = new Set([
  'ballot-opened',
  'accept-has-quorum',
  'accept-takes-highest-vote',
]);
