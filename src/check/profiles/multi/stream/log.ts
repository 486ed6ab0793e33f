/**
 * Checks a log of many decisions as it comes, event by event: in which slots is a rule broken? Each slot is judged as the single
 * decision that it is (judged-slots.ts), by the same judges as any other (judge.ts). It keeps little of each slot, and no lines: why
 * a slot is wrong is found by looking at its lines again.
 */
import { LimitError } from '../../../../base/base.js';
import type {
  AcceptedEvent,
  ConfigureEvent,
  PromiseEvent,
  TraceEvent,
  TraceHeader,
} from '../../../../trace/wire/wire.js';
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
import type { LogOptions, Suspicion } from '../slots/limits.js';
import { CUT_HINT, LOG_LIMITS } from '../slots/limits.js';
import { JudgedSlots, WRONG } from './judged-slots.js';
import { Reads } from './reads.js';
import { LogValues, madeUpIn, Trims } from './slotless-values.js';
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

/** The kinds of event that the rules about nodes depend on. Those rules cannot be checked in a lossy log. */
const NODE_KINDS = ['restart', 'applied', 'snapshot', 'configure'];

export class LogChecker {
  /** What is wrong with nodes, or with the order in which they apply; complete as it is. */
  readonly findings: Finding[] = [];
  readonly configurations: Configurations;
  events = 0;

  notJudged = 0; // events about slots that had been forgotten
  readonly excluded: ExcludedSlots;
  readonly spots: BlindSpots | undefined;
  readonly terms: LiveTerms;
  readonly values: LogValues;
  private readonly isSingle: boolean; // there is one decision only, and all events are about it
  private readonly atOnce: AtOnce | undefined;
  private readonly skips: boolean;
  private readonly openings = new Openings();
  forgotten = -1; // slots up to this one
  readonly slots: JudgedSlots;
  readonly nodes = new NodeFacts();
  readonly bench: Bench<LiveTerms>;
  readonly applied: ApplyOrder;
  private readonly reads: Reads;
  readonly upto = new VotesUpTo();
  /** The slots in which something may be wrong. */
  readonly suspicions: ReadonlyMap<number, Suspicion>;
  private readonly trims: Trims;
  private readonly floors: Floors;
  readonly hidden: HiddenSlots;
  private readonly exercised = noneExercised();
  readonly untold = new Untold();
  /** Promises are left out that may have reported votes which are not in the log. */
  hidesPromises = false;
  private readonly voters = new Set<string>(); // nodes that told of a vote: their promises can leave one out

  constructor(
    header: TraceHeader,
    { remember = true, eager = false, quiet = true, ballots, shared, spots }: LogOptions = {},
  ) {
    this.skips = quiet;
    this.isSingle = header.profile !== 'multi';
    this.excluded = new ExcludedSlots(header);
    this.spots = spots;
    if (spots?.isLossy === true) for (const kind of NODE_KINDS) this.nodes.lostKinds.add(kind);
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
    const shapes = new Shapes(
      this.terms,
      new StepKeys(this.terms, this.nodes, wasProposed),
      state,
      remember,
      ballots,
      this.isSingle ? shared : undefined,
    );
    this.slots = new JudgedSlots(
      this.bench,
      shapes,
      this.configurations,
      { begin: this.excluded.end, isSingle: this.isSingle, skips: quiet, spots },
      (slot) => this.atOnce?.begin(slot),
    );
    const { slots } = this;
    this.atOnce = eager ? new AtOnce(this.terms, slots.pages, shapes) : undefined;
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

  /** Slots with ballots of which it was not known what they proposed. */
  get supposed(): ReadonlySet<number> {
    return this.slots.supposed;
  }

  /** The slots of which something was said. */
  get slotCount(): number {
    return this.slots.count;
  }

  /** Returns true if the event may have introduced a violation. Throws LimitError if too much must be kept. */
  feed(event: TraceEvent, line: number): boolean {
    const before = this.findings.length + this.slots.suspected.changes;
    this.take(event, line);
    this.atOnce?.see(event);
    return this.findings.length + this.slots.suspected.changes > before;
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
      const number = Number(slot);
      if (number <= this.forgotten || this.isGone(event.at, number)) {
        this.notJudged += 1;
        return;
      }
      if (event.kind === 'applied') this.applied.apply(event.at, number, line);
      else if (event.kind === 'accept')
        this.upto.propose(this.terms.ranks.of(event.ballot), number);
      else if (event.kind === 'prepare') this.openings.inSlot(this.terms.ranks.of(event.ballot));
      this.slots.touch(number, event, line);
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
    // Slots that were judged under another one, and can not be judged again.
    if (Number(event.from) <= this.forgotten) this.notJudged += 1;
    if (this.atOnce !== undefined) this.slots.catchUp();
  }

  /** After votes for unknown values, votes are inferred. Earlier events are checked first, while votes are still complete. */
  private lose(event: TraceEvent, line: number): void {
    const isChange = isUnknownVotes(event) && !this.nodes.lostKinds.has('accepted');
    if (!isUnknownVotes(event)) this.applied.skipGap(event.at);
    if (isChange) this.slots.catchUp();
    judgeNode(this.bench, event, line);
    if (isChange) this.slots.shapes.forget();
  }

  /** Of a log without an order between nodes: the node speaks of a slot that all have dropped, itself too. */
  isGone(at: string, slot: number): boolean {
    return this.trims.isGone(at, slot);
  }

  /** True if the messages that the event goes by have come; of a log without an order between nodes. */
  isReady(event: TraceEvent, demand: Demand): boolean {
    const {
      terms,
      upto,
      floors,
      slots: {
        pages,
        shapes,
        valuesOf,
        stretches: { last },
      },
    } = this;
    const shapeOf = (slot: number): Shape | undefined => this.slots.upToDate(slot);
    return (
      ('slot' in event && this.isGone(event.at, Number(event.slot))) ||
      isReadyInLog({ terms, upto, pages, valuesOf, floors, last, shapes, shapeOf }, event, demand)
    );
  }

  /** After the last event so far. How often each rule was exercised, in all slots together. */
  end(): Exercised {
    const before = { ...this.exercised };
    this.slots.catchUp(Infinity, true);
    for (const slot of isComplete(this.bench, 'propose')
      ? madeUpIn(this.slots.pages, this.slots.shapes, this.values)
      : [])
      this.slots.suspected.add(slot, 0, { suspects: ['validity'], isCertain: true });
    this.slots.suspected.review();
    const inSlots = this.slots.shapes.addUp();
    const all = Object.fromEntries(
      Object.keys(inSlots).map((rule) => [rule, inSlots[rule]! + this.exercised[rule]!]),
    );
    // What was only counted is told to its slots if the log goes on.
    Object.assign(this.exercised, before);
    return all;
  }

  /** True if the promise may have reported votes that are not in the log: then any leader may have gone by them. */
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
    // Slots that it names hear all that it says of them; it comes after what others said.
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
    const beyond = slotBeyond(event, last.from);
    const next = slots.broadStep(beyond, last, slots.broad.length - 1, NO_VALUES);
    last.seen = slots.broad.length;
    if (next !== undefined) {
      const { step, own } = next;
      last.shape = step.to;
      last.own = own;
      // What is wrong in slots of which nothing was said yet is told of the first of them.
      if (step.suspects.length > 0) slots.suspected.add(beyond, line, step);
    }
    slots.sweepIfFull();
    if (this.atOnce === undefined) return;
    if (!this.skips || this.configurations.isChanging) slots.catchUp();
    else for (const slot of this.atOnce.slots(slots.broad.at(-1)!)) slots.upToDate(slot);
  }

  private voteUpto(event: AcceptedEvent, line: number): void {
    // It is not known what for: as if its lines were lost, but for how many.
    if (!isComplete(this.bench, 'accept') && isComplete(this.bench, 'accepted'))
      this.lose(unknownVotes(event), line);
    const voted = this.terms.ranks.of(event.ballot);
    for (const slot of this.upto.vote(event.at, voted, Number(event.upto))) {
      const shape = this.slots.upToDate(slot);
      if (shape === undefined) continue;
      const number = numberIn(this.slots.pages.ballotsOf(slot).known, voted);
      for (const { ballot, value } of shape.state.accepts) {
        if (ballot === number)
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

  /** What all acceptors have dropped nobody is going to speak of. */
  private trim(at: string, upto: number): void {
    const all = Math.min(this.trims.trim(at, upto), this.applied.lowest - 1);
    if (!this.terms.isInOrder) this.trims.goneUpTo = all;
    if (!this.terms.isInOrder || all <= this.forgotten) return;
    this.slots.forget(all);
    this.upto.forget(all);
    this.forgotten = all;
  }
}
