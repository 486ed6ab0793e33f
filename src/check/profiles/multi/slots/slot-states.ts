/**
 * Caches the states of slots and the transitions between them.
 *
 * Most slots have the same history apart from their values and ballots. A slot's values are
 * therefore numbered by first use and its ballots by order, and the resulting canonical state is
 * interned (hash consing). Events are reduced to keys in the same way (transition-keys.ts). The
 * rules run once per pair of state and key, and the result is memoized, so the cache is a lazily
 * built automaton and a typical event costs one map lookup.
 *
 * The invariant is that a state and a key determine everything the rules read; the transitions are
 * cleared when a trace-wide fact changes. streaming-checker.test.ts compares the results with and
 * without the cache.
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

/**
 * The canonical state of a slot, shared by all slots that differ only in their values and ballots.
 */
export interface Shape {
  readonly id: number;
  /** The state without its archived ballots. */
  readonly state: CheckState;
  /** The ballots for which the state holds a prepare, an owner or a promise. */
  readonly atHand: ReadonlySet<Ballot>;
  /** The slot's lowest ballot, as in `StreamingSymbols`. */
  readonly lowest: Ballot;
  readonly assumed: Ballot;
  readonly steps: Map<number, Step>;
  readonly others: Map<string, Step>;
  /** For per-node traces: caches whether an event is ready, by event key and readiness level. */
  readonly ready: Map<StepKey, boolean>;
  /** The same state under other quorums. */
  readonly under: Map<Quorums, Shape>;
}

/** The cached effect of an event on a canonical state. */
export interface Step {
  readonly to: Shape;
  readonly exercised: readonly (readonly [rule: string, times: number])[];
  /** The rules that the event may violate, safety rules first. */
  readonly suspects: readonly string[];
  /**
   * False if the only problem is that a ballot turned out not to be the lowest. Its leader may
   * still have had a quorum.
   */
  readonly isCertain: boolean;
  /**
   * The local numbers of the old state's and the event's ballots that the new state keeps. Null if
   * the ballots are unchanged and none is archived.
   */
  readonly kept: readonly Ballot[] | null;
  readonly idle: readonly Facts[];
  /** How often the transition was taken since the coverage was last summed. */
  times: number;
}

/** The state of one slot: its canonical state and its actual ballots. */
export interface Standing {
  readonly shape: Shape;
  readonly own: OwnBallots;
}

/** The transition that an event takes in a slot, and the slot's ballots after it. */
export interface TransitionOutcome {
  readonly step: Step;
  readonly own: OwnBallots;
}

/** Gives access to the values of one slot. */
export interface OwnValues {
  /** Returns the index of a value among the slot's values, adding it if it is new. */
  readonly placeOf: (value: unknown) => number;
  readonly all: () => string[];
}

export class Shapes {
  private readonly known: KnownShapes<Shape>;
  private readonly isShared: boolean;
  /** The number of states and of list items above which unused states are evicted. */
  private most = MIN_STATES_BEFORE_EVICTION;
  private heaviest = LIGHT;
  private steps: Step[] = [];
  private readonly exercised = noneExercised();

  /**
   * `cachesTransitions`: false runs the rules for every event. `maxActiveBallots`: the number of
   * ballots that a state holds before idle ones are archived. `sharedStore`: the states of earlier
   * runs; rule coverage is not counted with it.
   */
  constructor(
    private readonly terms: LiveTerms,
    private readonly keys: StepKeys,
    private readonly initial: CheckState,
    private readonly remember: boolean,
    private readonly ballots = DEFAULT_MAX_ACTIVE_BALLOTS,
    sharedStore?: KnownShapes<Shape>,
  ) {
    this.known = sharedStore ?? new KnownShapes();
    this.isShared = sharedStore !== undefined;
    this.known.reader = this;
  }

  of(id: number): Shape {
    return this.known.byId[id]!;
  }

  get size(): number {
    return this.known.byIdentity.size;
  }

  /** True if the cache is large enough that unused states should be evicted. */
  get isFull(): boolean {
    return !this.isShared && (this.size > this.most || this.known.weight > this.heaviest);
  }

  /** Evicts the states that no slot uses. */
  sweep(isUsed: (id: number) => boolean): void {
    this.forget();
    const { known } = this;
    for (const [identity, { id, state }] of known.byIdentity) {
      if (id === 0 || isUsed(id)) continue;
      known.byIdentity.delete(identity);
      known.byId[id] = undefined;
      known.weight -= state.weight;
    }
    this.most = Math.max(MIN_STATES_BEFORE_EVICTION, 2 * this.size);
    this.heaviest = Math.max(LIGHT, 2 * known.weight);
  }

  /** The state before the first event. Its id is 0. */
  get start(): Shape {
    return this.known.byId[0] ?? this.intern(this.initial, Infinity, 0);
  }

  private intern(state: CheckState, lowest: Ballot, assumedLowest: Ballot): Shape {
    const { known } = this;
    const identity = `${lowest} ${assumedLowest} ${state.identity(known.lists.of)}`;
    const existing = known.byIdentity.get(identity);
    if (existing !== undefined) return existing;
    const canonical: Shape = {
      id: known.byId.length,
      state,
      atHand: atHand(state),
      lowest,
      assumed: assumedLowest,
      steps: new Map(),
      others: new Map(),
      ready: new Map(),
      under: new Map(),
    };
    known.byId.push(canonical);
    known.weight += state.weight;
    known.byIdentity.set(identity, canonical);
    return canonical;
  }

  /** Returns the same state under other quorums. The slot must not have been used yet. */
  under(canonical: Shape, quorums: Quorums): Shape {
    const cached = canonical.under.get(quorums);
    if (cached !== undefined) return cached;
    const variant = this.intern(canonical.state.copy(quorums), canonical.lowest, canonical.assumed);
    canonical.under.set(quorums, variant);
    return variant;
  }

  /**
   * Returns an event's transition and the slot's ballots after it. `projectEvent` returns the event
   * as the slot sees it, and is called only on a cache miss.
   */
  next(
    slotState: Standing,
    event: TraceEvent,
    values: OwnValues,
    projectEvent: () => TraceEvent,
  ): TransitionOutcome {
    if (this.known.reader !== this) throw new Error('another log has begun');
    const ballots = this.terms.ballotsOf(event);
    const { shape, own } = this.recalled(slotState, ballots);
    const step = this.step(shape, this.keys.of(event, own.known, ballots, values.placeOf), () =>
      this.judged({ shape, own }, projectEvent(), ballots, values.all()),
    );
    return { step, own: after(step, own, ballots) };
  }

  private step(from: Shape, key: StepKey, compute: () => Step): Step {
    const cached = typeof key === 'number' ? from.steps.get(key) : from.others.get(key);
    if (cached !== undefined) {
      cached.times += 1;
      return cached;
    }
    const transition = compute();
    if (!this.isShared) this.steps.push(transition);
    if (!this.remember) {
      if (this.steps.length > MAX_UNSUMMED_TRANSITIONS) this.addUp();
    } else if (typeof key === 'number') from.steps.set(key, transition);
    else from.others.set(key, transition);
    return transition;
  }

  /**
   * Returns whether an event is ready in this state. `computeReadiness` runs once per state, event
   * key and level.
   */
  isReady(
    slotState: Standing,
    event: TraceEvent,
    values: OwnValues,
    level: number,
    computeReadiness: (state: CheckState) => boolean,
  ): boolean {
    const ballots = this.terms.ballotsOf(event);
    const restored = this.recalled(slotState, ballots);
    const eventKey = this.keys.of(event, restored.own.known, ballots, values.placeOf);
    const key = typeof eventKey === 'number' ? readyKey(eventKey, level) : `${level} ${eventKey}`;
    let isReady = restored.shape.ready.get(key);
    if (isReady === undefined)
      restored.shape.ready.set(
        key,
        (isReady = computeReadiness(this.enter(restored, ballots, values.all()))),
      );
    return isReady;
  }

  /** Fills in the values that an event omits, as far as the slot's state determines them. */
  told(slotState: Standing, event: TraceEvent, values: OwnValues): Told {
    if (!isUntold(event)) return { event, supposes: false };
    const { terms } = this;
    const ballots = terms.ballotsOf(event);
    const state = this.enter(this.recalled(slotState, ballots), ballots, values.all());
    return toldIn(
      {
        state,
        values: values.all(),
        rankOf: (token) => numberIn(terms.ballots, terms.ranks.of(token)),
      },
      event,
    );
  }

  /** Returns the slot's state with any archived records of `ballots` restored. */
  private recalled(slotState: Standing, ballots: readonly Ballot[]): Standing {
    const { shape, own } = slotState;
    if (own.aside === null) return slotState;
    const neededRecords = ballots
      .filter((ballot) => !shape.atHand.has(numberIn(own.known, ballot)))
      .flatMap((ballot) => factsAside(own.aside, ballot) ?? []);
    if (neededRecords.length === 0) return slotState;
    const allBallots = including(own.known, neededRecords.flatMap(ballotsOfFacts));
    const state = this.enter(slotState, allBallots, []);
    for (const record of neededRecords)
      takeBack(
        state,
        renamedFacts(record, (ballot) => numberIn(allBallots, ballot)),
      );
    const { to, kept } = this.settled(state, true);
    return {
      shape: to,
      own: { known: kept.map((localNumber) => allBallots[localNumber - 1]!), aside: own.aside },
    };
  }

  /**
   * Points the symbol table at this slot, and returns a mutable copy of its state that also has
   * numbers for `ballots`.
   */
  private enter(
    { shape, own }: Standing,
    ballots: readonly Ballot[],
    values: string[],
  ): CheckState {
    const { terms } = this;
    const slotBallots = including(own.known, ballots);
    const renumber = (localNumber: Ballot): Ballot =>
      numberIn(slotBallots, ballotOf(own.known, localNumber));
    terms.keys = [...values];
    terms.ballots = slotBallots;
    terms.lowest = renumber(shape.lowest);
    terms.assumed = renumber(shape.assumed);
    const { state } = shape;
    // New ballots are usually the highest, so the existing numbers stay valid.
    return own.known.every((ballot, index) => slotBallots[index] === ballot)
      ? state.copy(state.quorums, this.initial.nodes)
      : state.renamed(renumber, this.initial.nodes);
  }

  /**
   * Renumbers and interns a state, which must match the symbol table and must not change
   * afterwards. Also returns the old numbers of the ballots that it keeps. `hasArchiveChanged` is
   * true if ballots were archived or restored.
   */
  private settled(
    state: CheckState,
    hasArchiveChanged: boolean,
    assumedLowest = this.terms.assumed,
  ): { readonly to: Shape; readonly kept: readonly Ballot[] } {
    const { lowest } = this.terms;
    const mentioned = new Set([lowest, assumedLowest, ...mentionedIn(state)]);
    const keptBallots = [...mentioned]
      .filter((localNumber) => localNumber !== 0 && localNumber !== Infinity)
      .sort((a, b) => a - b);
    const renumber = (localNumber: Ballot): Ballot => numberIn(keptBallots, localNumber);
    const isUnchanged =
      !hasArchiveChanged && keptBallots.every((localNumber, index) => localNumber === index + 1);
    return {
      to: this.intern(
        isUnchanged ? state : state.renamed(renumber),
        renumber(lowest),
        renumber(assumedLowest),
      ),
      kept: keptBallots,
    };
  }

  /**
   * Runs the rules with phase 1 required. Only if that fails is the ballot assumed to be the
   * lowest, which needs no phase 1.
   */
  private judged(
    from: Standing,
    event: TraceEvent,
    ballots: readonly Ballot[],
    values: string[],
  ): Step {
    const transition = this.judgedOnce(from, event, ballots, values, true);
    return transition.suspects.some((rule) => PHASE_1_RULES.has(rule))
      ? this.judgedOnce(from, event, ballots, values, false)
      : transition;
  }

  private judgedOnce(
    from: Standing,
    event: TraceEvent,
    ballots: readonly Ballot[],
    values: string[],
    alwaysNeedsPhase1: boolean,
  ): Step {
    const { terms } = this;
    const state = this.enter(from, ballots, values);
    terms.isStrict = alwaysNeedsPhase1;
    const exercised = noneExercised();
    const suspectedRules = new Set<string>();
    judgeDecision(
      {
        compiled: terms,
        state,
        findings: [],
        exercised,
        suspect: (rule) => suspectedRules.add(rule),
      },
      event,
      0,
    );
    const isCertain = suspectedRules.size > 0;
    const isAssumptionRefuted = terms.lowest < terms.assumed;
    if (isAssumptionRefuted) suspectedRules.add('accept-has-quorum');
    const archivedRecords = takeIdle(state, this.ballots);
    const { to, kept } = this.settled(
      state,
      archivedRecords.length > 0,
      isAssumptionRefuted ? 0 : terms.assumed,
    );
    const isUnchanged =
      archivedRecords.length === 0 &&
      terms.ballots === from.own.known &&
      kept.length === terms.ballots.length;
    return {
      to,
      idle: archivedRecords,
      kept: isUnchanged ? null : kept,
      exercised: Object.entries(exercised).filter(([, times]) => times > 0),
      suspects: [...suspectedRules].sort(
        (a, b) =>
          Number(isOfSafety(ruleNamed(b).severity)) - Number(isOfSafety(ruleNamed(a).severity)),
      ),
      isCertain,
      times: 1,
    };
  }

  /**
   * Clears the cached transitions, because a trace-wide fact has changed or states are being
   * evicted.
   */
  forget(): void {
    this.addUp();
    this.known.isBiased = true;
    for (const canonical of this.known.byIdentity.values()) {
      canonical.steps.clear();
      canonical.others.clear();
      canonical.ready.clear();
      canonical.under.clear();
    }
    this.steps = [];
  }

  /** Returns how often each rule was exercised so far. */
  addUp(): Exercised {
    for (const transition of this.steps) {
      for (const [rule, times] of transition.exercised)
        this.exercised[rule]! += times * transition.times;
      transition.times = 0;
    }
    if (!this.remember) this.steps = [];
    return { ...this.exercised };
  }
}

/**
 * Returns the readiness cache key of a numeric transition key. `level` is an index into
 * `READINESS_LEVELS`.
 */
export const readyKey = (eventKey: number, level: number): number => eventKey * 4 + level;

/** The values of slots that no event has named. */
export const NO_VALUES: OwnValues = { placeOf: () => 0, all: () => [] };

/** Returns a slot's ballots after a transition whose event names `ballots`. */
export function after(
  { kept, idle }: Step,
  slotBallots: OwnBallots,
  ballots: readonly Ballot[],
): OwnBallots {
  if (kept === null) return slotBallots;
  const allBallots = including(slotBallots.known, ballots);
  const toBallot = (localNumber: Ballot): Ballot => ballotOf(allBallots, localNumber);
  return {
    known: kept.map(toBallot),
    aside: idle.reduce(
      (archive, record) => withFacts(archive, renamedFacts(record, toBallot)),
      slotBallots.aside,
    ),
  };
}

/** The default number of ballots that a state holds before idle ones are archived. */
const DEFAULT_MAX_ACTIVE_BALLOTS = 8;
const MAX_UNSUMMED_TRANSITIONS = 10_000;
const MIN_STATES_BEFORE_EVICTION = 10_000;
/** The rules that apply to a leader unless its ballot is the lowest. */
const PHASE_1_RULES: ReadonlySet<string> = new Set([
  'ballot-opened',
  'accept-has-quorum',
  'accept-takes-highest-vote',
]);
