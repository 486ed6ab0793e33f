/**
 * The first pass over a Multi-Paxos trace: finds, event by event, the slots in which a rule may be
 * violated. Each slot is checked as a single decision (slot-table.ts) with the ordinary
 * single-decree rules. The checker keeps a small state per slot and not the slot's events; a second
 * pass reads them again to explain a violation.
 */
import { LimitError } from '../../../../base/base.js';
import type {
  AcceptedEvent,
  ConfigureEvent,
  PromiseEvent,
  TraceEvent,
  TraceHeader,
} from '../../../../trace/wire/wire.js';
import { traceProfileOf } from '../../../../trace/wire/profiles.js';
import { ApplyOrder } from './apply-order.js';
import { AtOnce } from './at-once.js';
import { ExcludedSlots } from './since.js';
import type { BlindSpots } from '../../../evidence/blind-spots.js';
import { isUnknownVotes, unknownVotes } from '../../../rules/hidden-votes.js';
import type { Bench, Exercised } from '../../../rules/context.js';
import { isComplete, noneExercised } from '../../../rules/context.js';
import { Configurations } from '../configurations/configurations.js';
import type { Finding } from '../../../rules/finding.js';
import { Floors } from '../../../ordering/trimmed-slots.js';
import { Openings } from './quiet-slots.js';
import { HiddenSlots } from './hidden-slots.js';
import { judgeNode } from '../../../rules/judge.js';
import type { ToldLater } from '../../../rules/leader.js';
import { LiveTerms, valueOfKey } from '../slots/live-terms.js';
import type { Demand } from './enabled.js';
import { isReadyInLog } from './enabled.js';
import type { Suspicion } from './suspicions.js';
import type { LogOptions } from '../slots/limits.js';
import { CUT_HINT, LOG_LIMITS } from '../slots/limits.js';
import { JudgedSlots, WRONG } from './judged-slots.js';
import { Reads } from './reads.js';
import { LogValues, madeUpIn } from './slotless-values.js';
import { Trims } from './trim-tracker.js';
import type { ReachFields } from '../slots/slots.js';
import { eventIn, onlySlotOf, slotsNamed, voteIn, slotBeyond } from '../slots/slots.js';
import type { Shape } from '../slots/slot-states.js';
import { NO_VALUES, Shapes } from '../slots/slot-states.js';
import { numberIn } from '../slots/own-ballots.js';
import { NodeFacts } from '../../../rules/node-facts.js';
import { CheckState } from '../../../rules/state.js';
import { Untold } from '../../../single-decree/untold.js';
import { StepKeys } from '../slots/step-keys.js';
import { VotesUpTo } from '../slots/votes-up-to.js';

/**
 * The event kinds that the rules about nodes depend on. Those rules cannot be checked in a lossy
 * trace.
 */
const NODE_RULE_KINDS = ['restart', 'applied', 'snapshot', 'configure'];

export class LogChecker {
  /** The findings about nodes, configurations, reads and apply order. They need no second pass. */
  readonly findings: Finding[] = [];
  readonly configurations: Configurations;
  events = 0;

  notJudged = 0; // events in slots that were already dropped
  readonly excluded: ExcludedSlots;
  readonly spots: BlindSpots | undefined;
  readonly terms: LiveTerms;
  readonly values: LogValues;
  private readonly isSingle: boolean; // all events belong to slot 0
  private readonly atOnce: AtOnce | undefined;
  private readonly skips: boolean;
  private readonly openings = new Openings();
  forgotten = -1; // the highest dropped slot
  readonly slots: JudgedSlots;
  readonly nodes = new NodeFacts();
  readonly bench: Bench<LiveTerms>;
  readonly applied: ApplyOrder;
  private readonly reads: Reads;
  readonly upto = new VotesUpTo();
  /** The slots in which a rule may be violated. */
  readonly suspicions: ReadonlyMap<number, Suspicion>;
  private readonly trims: Trims;
  private readonly floors: Floors;
  readonly hidden: HiddenSlots;
  private readonly exercised = noneExercised();
  readonly untold = new Untold();
  /** True if promises were ignored because they may have reported unlogged votes. */
  hidesPromises = false;
  private readonly voters = new Set<string>(); // nodes that logged a vote, which a promise could omit

  constructor(
    header: TraceHeader,
    { remember = true, eager = false, quiet = true, ballots, shared, spots }: LogOptions = {},
  ) {
    this.skips = quiet;
    this.isSingle = !traceProfileOf(header).hasSlots;
    this.excluded = new ExcludedSlots(header);
    this.spots = spots;
    if (spots?.isLossy === true) for (const kind of NODE_RULE_KINDS) this.nodes.lostKinds.add(kind);
    this.values = new LogValues(header);
    const { wasProposed } = this.values;
    this.terms = new LiveTerms(header, wasProposed);
    this.trims = new Trims(this.terms.acceptors);
    const state = new CheckState(this.terms.quorums, this.nodes, null);
    this.bench = {
      compiled: this.terms,
      state,
      findings: this.findings,
      exercised: this.exercised,
    };
    this.reads = new Reads(this.bench, this.terms.isInOrder);
    this.configurations = new Configurations(header, this.terms.quorums);
    const stateCache = new Shapes(
      this.terms,
      new StepKeys(this.terms, this.nodes, wasProposed),
      state,
      remember,
      ballots,
      this.isSingle ? shared : undefined,
    );
    this.slots = new JudgedSlots(
      this.bench,
      stateCache,
      this.configurations,
      { begin: this.excluded.end, isSingle: this.isSingle, skips: quiet, spots },
      (slot) => this.atOnce?.begin(slot),
    );
    const { slots } = this;
    this.atOnce = eager ? new AtOnce(this.terms, slots.pages, stateCache) : undefined;
    this.hidden = new HiddenSlots(header, () => slots.pages.slots());
    this.floors = new Floors(
      (slot) => slots.pages.slots(slot),
      this.terms.acceptors,
      (slot) => slots.upToDate(slot)?.state,
    );
    this.applied = new ApplyOrder(this.bench, (from, to, knowsVotes) =>
      this.values.isNothing(from, to, this.forgotten, knowsVotes, (slot) => slots.settledIn(slot)),
    );
    this.suspicions = slots.suspected.bySlot;
  }

  /** The slots in which some ballot's value was not logged and had to be assumed. */
  get supposed(): ReadonlySet<number> {
    return this.slots.supposed;
  }

  /** The number of slots that have events. */
  get slotCount(): number {
    return this.slots.count;
  }

  /**
   * Checks an event, and returns true if it may have introduced a violation. Throws LimitError if a
   * memory limit is exceeded.
   */
  feed(event: TraceEvent, line: number): boolean {
    const countBefore = this.findings.length + this.slots.suspected.changes;
    this.take(event, line);
    this.atOnce?.see(event);
    return this.findings.length + this.slots.suspected.changes > countBefore;
  }

  private take(event: TraceEvent, line: number): void {
    this.events += 1;

    this.hidden.see(event);
    this.untold.see(event);
    if (event.kind === 'lost') {
      this.lose(event, line);
      return;
    }
    judgeNode(this.bench, event, line);
    if (event.kind === 'accepted' || ('votes' in event && (event.votes ?? []).length > 0))
      this.voters.add(event.at);
    if (this.isSingle) {
      if (event.kind !== 'promise' || !this.hidesReport(event)) this.slots.touch(0, event, line);
      return;
    }
    if (event.kind === 'read' || event.kind === 'returned') this.reads.see(event, line);
    if (event.kind === 'read' || this.excluded.excludes(event)) return;
    if (event.kind === 'promise' && this.hidesReport(event)) return;
    const slot = onlySlotOf(event);
    if (slot !== undefined) {
      const slotNumber = Number(slot);
      if (slotNumber <= this.forgotten || this.isGone(event.at, slotNumber)) {
        this.notJudged += 1;
        return;
      }
      if (event.kind === 'applied') this.applied.apply(event.at, slotNumber, line);
      else if (event.kind === 'accept')
        this.upto.propose(this.terms.ranks.of(event.ballot), slotNumber);
      else if (event.kind === 'prepare') this.openings.inSlot(this.terms.ranks.of(event.ballot));
      this.slots.touch(slotNumber, event, line);
      return;
    }
    switch (event.kind) {
      case 'accepted':
        this.voteUpto(event, line);
        break;
      case 'prepare':
        this.ofMany(
          { ...event, leader: this.nodes.nameOf(event.at) } as TraceEvent & ToldLater,
          line,
        );
        break;
      case 'promise':
        this.exercised['promise-covers-slots']! += Number(this.voters.has(event.at));
        this.ofMany(event, line);
        break;
      case 'restart':
        this.applied.restart(event.at);
        this.ofMany(event, line);
        break;
      case 'crash':
      case 'state':
        this.ofMany(event, line);
        break;
      case 'propose':
        this.values.propose(event.value);
        break;
      case 'configure':
        this.configure(event, line);
        break;
      case 'trim':
        this.trim(event.at, Number(event.upto));
        break;
      case 'snapshot':
        this.applied.load(event.at, Number(event.upto), line);
        break;
      default:
        break;
    }
  }

  private configure(event: ConfigureEvent, line: number): void {
    if (!this.configurations.adopt(this.bench, event, line)) return;
    // The epoch covers dropped slots, which cannot be checked again under it.
    if (Number(event.from) <= this.forgotten) this.notJudged += 1;
    if (this.atOnce !== undefined) this.slots.catchUp();
  }

  /**
   * Handles lost lines. After votes for unknown values, votes are inferred, so pending events are
   * checked first while votes still count as complete.
   */
  private lose(event: TraceEvent, line: number): void {
    const makesVotesIncomplete = isUnknownVotes(event) && !this.nodes.lostKinds.has('accepted');
    if (!isUnknownVotes(event)) this.applied.skipGap(event.at);
    if (makesVotesIncomplete) this.slots.catchUp();
    judgeNode(this.bench, event, line);
    if (makesVotesIncomplete) this.slots.shapes.forget();
  }

  /** For per-node logs: returns true if this node and all acceptors have trimmed the slot. */
  isGone(at: string, slot: number): boolean {
    return this.trims.isGone(at, slot);
  }

  /** For per-node logs: returns true if the messages that the event depends on have been merged. */
  isReady(event: TraceEvent, level: Demand): boolean {
    const {
      terms,
      upto,
      floors,
      slots: {
        pages,
        shapes: stateCache,
        valuesOf,
        stretches: { last },
      },
    } = this;
    const canonicalStateOf = (slot: number): Shape | undefined => this.slots.upToDate(slot);
    return (
      ('slot' in event && this.isGone(event.at, Number(event.slot))) ||
      isReadyInLog(
        {
          terms,
          upto,
          pages,
          valuesOf,
          floors,
          last,
          shapes: stateCache,
          shapeOf: canonicalStateOf,
        },
        event,
        level,
      )
    );
  }

  /**
   * Completes the checks for the events so far, and returns the rule coverage of all slots. More
   * events may follow.
   */
  end(): Exercised {
    const savedCoverage = { ...this.exercised };
    this.slots.catchUp(Infinity, true);
    for (const slot of isComplete(this.bench, 'propose')
      ? madeUpIn(this.slots.pages, this.slots.shapes, this.values)
      : [])
      this.slots.suspected.add(slot, 0, { suspects: ['validity'], isCertain: true });
    this.slots.suspected.review();
    const slotCoverage = this.slots.shapes.addUp();
    const totalCoverage = Object.fromEntries(
      Object.keys(slotCoverage).map((rule) => [rule, slotCoverage[rule]! + this.exercised[rule]!]),
    );
    // Undo the coverage counted for skipped slots, which would be counted again if the trace
    // continues.
    Object.assign(this.exercised, savedCoverage);
    return totalCoverage;
  }

  /**
   * Returns true if the promise may have reported unlogged votes, which any leader may then have
   * used. Promises count as incomplete from then on.
   */
  private hidesReport({ votes, floor }: PromiseEvent): boolean {
    if (votes !== undefined || floor !== undefined || isComplete(this.bench, 'accepted'))
      return false;
    this.hidden.leavesOut = this.hidesPromises = true;
    if (isComplete(this.bench, 'promise')) {
      this.slots.catchUp();
      this.nodes.lostKinds.add('promise');
      this.slots.shapes.forget();
    }
    return true;
  }

  private ofMany(event: TraceEvent, line: number): void {
    const { slots } = this;
    const { from = 0, floor = 0 } = event as ReachFields;
    // Named slots get their own projection now, after their pending events, and skip the generic
    // one.
    for (const slot of slotsNamed(event)) {
      if (slot < Math.max(Number(from), this.excluded.end) || slot <= this.forgotten) continue;
      slots.touch(slot, { ...eventIn(event, slot), slot } as TraceEvent, line);
      if (slots.pages.stateOf(slot) !== WRONG)
        slots.pages.set(
          slot,
          slots.pages.stateOf(slot),
          slots.broad.length + 1,
          slots.pages.ballotsOf(slot),
        );
    }
    if (slots.broad.length >= LOG_LIMITS.broad)
      throw new LimitError(
        'TOO_MANY_BROAD',
        `more than ${LOG_LIMITS.broad} events that are of many slots`,
        CUT_HINT,
      );
    slots.broad.push({
      event: eventIn(event, slotBeyond(event, 0))!,
      line,
      from: Number(from),
      floor: Number(floor),
      ...(event.kind === 'prepare' && {
        opening: this.openings.of(event, this.terms.ranks.of(event.ballot), Number(from)),
      }),
    });
    slots.stretches.cut(Number(from));
    slots.stretches.cut(Number(floor));
    const { last } = slots.stretches;
    const firstUnnamed = slotBeyond(event, last.from);
    const outcome = slots.broadStep(firstUnnamed, last, slots.broad.length - 1, NO_VALUES);
    last.seen = slots.broad.length;
    if (outcome !== undefined) {
      const { step, own } = outcome;
      last.shape = step.to;
      last.own = own;
      // A violation in all unnamed slots is reported for the first of them.
      if (step.suspects.length > 0) slots.suspected.add(firstUnnamed, line, step);
    }
    slots.sweepIfFull();
    if (this.atOnce === undefined) return;
    if (!this.skips || this.configurations.isChanging) slots.catchUp();
    else for (const slot of this.atOnce.slots(slots.broad.at(-1)!)) slots.upToDate(slot);
  }

  private voteUpto(event: AcceptedEvent, line: number): void {
    // Without complete proposals the vote's values are unknown, so votes count as incomplete from
    // here on.
    if (!isComplete(this.bench, 'accept') && isComplete(this.bench, 'accepted'))
      this.lose(unknownVotes(event), line);
    const votedBallot = this.terms.ranks.of(event.ballot);
    for (const slot of this.upto.vote(event.at, votedBallot, Number(event.upto))) {
      const canonical = this.slots.upToDate(slot);
      if (canonical === undefined) continue;
      const localNumber = numberIn(this.slots.pages.ballotsOf(slot).known, votedBallot);
      for (const { ballot, value } of canonical.state.accepts) {
        if (ballot === localNumber)
          this.slots.touch(
            slot,
            {
              ...voteIn(event, valueOfKey(this.slots.pages.valuesOf(slot)[value]!)),
              slot,
            } as TraceEvent,
            line,
          );
      }
    }
  }

  /**
   * Records a trim, and drops the slots that all acceptors have trimmed and all applying nodes have
   * passed.
   */
  private trim(at: string, upto: number): void {
    const trimmedByAll = Math.min(this.trims.trim(at, upto), this.applied.lowest - 1);
    if (!this.terms.isInOrder) this.trims.goneUpTo = trimmedByAll;
    if (!this.terms.isInOrder || trimmedByAll <= this.forgotten) return;
    this.slots.forget(trimmedByAll);
    this.upto.forget(trimmedByAll);
    this.forgotten = trimmedByAll;
  }
}
