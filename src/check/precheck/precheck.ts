/**
 * A fast sufficient test that a run violates no rule, for simulated runs of a replicated log or a
 * register. It accepts only valid events that are steps of textbook Paxos, or decisions that agree.
 * It never reports a violation: at the first event that it does not accept, the caller gives the
 * whole run to the checker.
 *
 * A new rule that textbook runs can violate must be added here too. precheck.slow.test.ts tests on
 * damaged runs that the checker finds nothing in what the precheck accepts.
 */
import { LINEARIZABILITY_RULE } from '../../../model/rules/rules.js';
import type { TracedEvent } from '../../trace/trace.js';
import { isMultiPaxos, isRegister } from '../../trace/wire/profiles.js';
import { canonicalJson } from '../../trace/wire/values.js';
import type { TraceEvent, TraceHeader } from '../../trace/wire/wire.js';
import { checkLinearizability } from '../linearizability/linearizability.js';
import { ValueIds, effectOf, parseOperations } from '../linearizability/operations.js';
import type { CheckResult } from '../types/result.js';
import { isTested } from '../types/result.js';
import type { UsualFields } from './event-fields.js';
import {
  LOG_EVENTS,
  LOG_VOTE,
  REGISTER_EVENTS,
  REGISTER_VOTE,
  hasOnlyFields,
} from './event-fields.js';
import { createRuleCounts, reportableCounts } from './rule-counts.js';
import type { Report } from './textbook-paxos.js';
import { TextbookPaxos } from './textbook-paxos.js';
import { hasPlainLinearization } from './unique-writes.js';

/** The part of a check result that the precheck can give. */
export type CheckSummary = Pick<CheckResult, 'findings' | 'exercised' | 'tested' | 'lost'>;

const PROTOCOL_KINDS = ['prepare', 'promise', 'accept', 'accepted'];
const KNOWN_KINDS = new Set([...LOG_EVENTS.keys(), ...REGISTER_EVENTS.keys()]);
const MAX_COUNTER = 2 ** 31 - 1;

/** The header of a cluster run, in which each node has every role and owns ballots. */
type RunHeader = Pick<
  TraceHeader,
  'profile' | 'nodes' | 'quorums' | 'ballots' | 'complete' | 'noop' | 'initial'
>;

/**
 * Returns a factory of prechecks for runs with this header, or undefined if there is no precheck
 * for it. `zeroCounts` is the checker's rule coverage for a trace without events.
 */
export function createPrecheckFactory(
  header: RunHeader,
  zeroCounts: CheckResult['exercised'],
): (() => Precheck) | undefined {
  const isSupported =
    (isMultiPaxos(header) || isRegister(header)) &&
    header.quorums.kind === 'majority' &&
    header.ballots.kind !== 'list' &&
    header.complete.includes('propose') &&
    header.complete.every((kind) => KNOWN_KINDS.has(kind));
  return isSupported ? () => new Precheck(header, zeroCounts) : undefined;
}

interface NodeState {
  readonly index: number;
  /** Differs between nodes, and changes with each restart. */
  incarnation: number;
  isDown: boolean;
  /** The slot that the state machine must apply next, if it is known. */
  nextSlot: number | undefined;
  /** True after a restart, when the state machine may start over. */
  mayRepeat: boolean;
  readonly decidedSlots: Set<number>;
}

export class Precheck {
  private readonly isRegister: boolean;
  private readonly nodes: ReadonlyMap<string, NodeState>;
  private readonly exercised = createRuleCounts();
  private readonly paxos: TextbookPaxos;
  /** Whether the run shows ballots, or only decisions. Undefined until an event has settled it. */
  private showsBallots: boolean | undefined;
  /** The values of a log's slots if the run shows only decisions. */
  private readonly decisions: unknown[] = [];
  /** The values that a log may hold: those that clients proposed, and the no-op. */
  private readonly validValues = new Set<unknown>();
  private readonly chosenRegisterValues = new Set<unknown>();
  private readonly objectsByJson = new Map<string, unknown>();
  /** The first slot that no snapshot has covered. */
  private firstUncoveredSlot = 0;
  /** A log may start at slot 0 or 1. */
  private usesSlotZero = false;
  /** True if some state machine began above slot 0. */
  private hasPassedSlotZero = false;
  private readonly clientEvents: TracedEvent[] = [];
  private readonly pendingOperations = new Set<string | undefined>();

  constructor(
    private readonly header: RunHeader,
    private readonly zeroCounts: CheckResult['exercised'],
  ) {
    const { nodes, noop } = header;
    this.isRegister = isRegister(header);
    this.nodes = new Map(
      nodes.map(({ id }, index) => [
        id,
        {
          index,
          incarnation: index,
          isDown: false,
          nextSlot: undefined,
          mayRepeat: false,
          decidedSlots: new Set(),
        },
      ]),
    );
    const logsPrepares = this.isComplete('prepare');
    this.paxos = new TextbookPaxos(nodes.length, this.isRegister, logsPrepares, this.exercised);
    if (PROTOCOL_KINDS.some((kind) => this.isComplete(kind))) this.showsBallots = true;
    if (noop !== undefined) this.validValues.add(this.identityOf(noop));
  }

  /** Takes the next event, which must be JSON data. After false, the precheck cannot continue. */
  accepts(event: TraceEvent): boolean {
    const node = this.nodes.get(event.at);
    const fieldSets = (this.isRegister ? REGISTER_EVENTS : LOG_EVENTS).get(event.kind);
    const data: unknown = event;
    if (node === undefined || fieldSets === undefined || !hasOnlyFields(data, fieldSets))
      return false;
    if (node.isDown !== (event.kind === 'restart')) return false;
    if (data.slot === 0) {
      if (!this.usesSlotZero && (this.firstUncoveredSlot > 0 || this.hasPassedSlotZero))
        return false;
      this.usesSlotZero = true;
    }
    switch (event.kind) {
      case 'decided':
      case 'chosen':
        return this.decide(node, data);
      case 'applied':
        return this.apply(node, data);
      case 'propose':
      case 'returned':
      case 'unknown':
        if (this.isRegister) return this.recordClientEvent(event);
        this.validValues.add(this.identityOf(data.value));
        return true;
      case 'trim':
        return true;
      case 'snapshot':
        return this.loadSnapshot(node, data.upto!);
      case 'crash':
        node.isDown = true;
        return true;
      case 'restart':
        node.isDown = false;
        node.mayRepeat = true;
        node.incarnation += this.nodes.size;
        this.exercised['down-is-silent']++;
        return true;
      default:
        return (this.showsBallots ??= true) && this.takeProtocolStep(node, data);
    }
  }

  /** Summarizes the events so far, or returns undefined if the checker must judge them. */
  summary(): CheckSummary | undefined {
    const exercised = {
      ...this.zeroCounts,
      ...reportableCounts(this.exercised, this.header.complete),
    };
    if (!this.isRegister) return { findings: [], exercised, tested: isTested(exercised), lost: 0 };
    if (!this.isLinearizable()) return undefined;
    const operations = this.clientEvents.filter(({ event }) => event.kind === 'returned').length;
    exercised.agreement = Math.max(0, this.paxos.choiceCount - 1);
    if (operations > 0) exercised[LINEARIZABILITY_RULE.id] = operations;
    return { findings: [], exercised, tested: operations > 0 || isTested(exercised), lost: 0 };
  }

  private isLinearizable(): boolean {
    const { initial } = this.header;
    const valueIds = new ValueIds();
    const effects = parseOperations(this.clientEvents, valueIds)
      .map((operation) => effectOf(operation, true))
      .filter((effect) => effect !== null);
    return (
      (initial !== undefined && hasPlainLinearization(effects, valueIds.idOf(initial))) ||
      checkLinearizability(this.clientEvents, initial).isLinearizable === true
    );
  }

  private takeProtocolStep(node: NodeState, event: UsualFields): boolean {
    const { paxos } = this;
    const ballot = this.ordinalOf(event.ballot);
    if (ballot === undefined) return false;
    switch (event.kind) {
      case 'accepted': {
        const value = this.identityOf(event.value);
        const { choiceCount } = paxos;
        if (!paxos.vote(node.index, ballot, event.slot ?? 0, value)) return false;
        if (paxos.choiceCount === choiceCount) return true;
        if (this.isRegister) this.chosenRegisterValues.add(value);
        else this.countChosenValue();
        return true;
      }
      case 'accept': {
        const value = this.identityOf(event.value);
        return (
          mayLead(event) &&
          (this.isRegister || this.validValues.has(value)) &&
          paxos.accept(node.incarnation, ballot, event.slot ?? 0, value, this.setOf(event.quorum))
        );
      }
      case 'prepare':
        return mayLead(event) && paxos.prepare(node.incarnation, ballot, event.from ?? 0);
      case 'promise': {
        const reports = this.reportsOf(event.votes!);
        return (
          reports !== undefined &&
          paxos.promise(node.index, ballot, event.from ?? 0, event.floor ?? 0, reports)
        );
      }
      default:
        if (event.promised !== undefined && this.ordinalOf(event.promised) === undefined)
          return false;
        // No rule applies to a refusal that concerns a whole log.
        if (!this.isRegister && event.slot === undefined) return true;
        this.exercised['needless-refusal']++;
        return paxos.mustRefuse(node.index, ballot, event.slot ?? 0, event.of === 'prepare');
    }
  }

  /** Returns the nodes as a bit set: all if none are named, and none if the list is invalid. */
  private setOf(ids: readonly unknown[] | undefined): number {
    if (ids === undefined) return -1;
    let members = 0;
    for (const id of ids) {
      const node = this.nodes.get(id as string);
      if (node === undefined || (members & (1 << node.index)) !== 0) return 0;
      members |= 1 << node.index;
    }
    return members;
  }

  private reportsOf(votes: readonly unknown[]): Report[] | undefined {
    const reports: Report[] = [];
    for (const vote of votes) {
      if (!hasOnlyFields(vote, this.isRegister ? REGISTER_VOTE : LOG_VOTE)) return undefined;
      const ballot = this.ordinalOf(vote.ballot);
      if (ballot === undefined) return undefined;
      reports.push({ slot: vote.slot ?? 0, ballot, value: this.identityOf(vote.value) });
    }
    return reports;
  }

  private decide(node: NodeState, event: UsualFields): boolean {
    const slot = event.slot ?? 0;
    const value = this.identityOf(event.value);
    if (event.ballot !== undefined) {
      const ballot = this.ordinalOf(event.ballot);
      if (ballot === undefined || !this.paxos.isChosenIn(ballot, slot, value)) return false;
    }
    if (!this.isRegister) {
      if (this.showsBallots === true) this.exercised['decision-has-quorum']++;
      return this.recordDecision(node, slot, value);
    }
    // Without its ballot, a register's decision can be checked only if its value is unique.
    if (event.ballot !== undefined) {
      this.exercised['decision-has-quorum']++;
      if (node.decidedSlots.has(slot)) this.exercised['decision-stable']++;
      node.decidedSlots.add(slot);
    }
    return !(this.showsBallots ??= false) || this.chosenRegisterValues.has(value);
  }

  private recordDecision(node: NodeState, slot: number, value: unknown): boolean {
    if (node.decidedSlots.has(slot)) this.exercised['decision-stable']++;
    else node.decidedSlots.add(slot);
    this.countChosenValue();
    if ((this.showsBallots ??= false)) return this.paxos.chosen[slot] === value;
    if (this.decisions[slot] !== undefined) return this.decisions[slot] === value;
    this.decisions[slot] = value;
    return this.validValues.has(value);
  }

  private countChosenValue(): void {
    this.exercised.validity++;
    this.exercised.agreement++;
  }

  private apply(node: NodeState, event: UsualFields): boolean {
    const slot = event.slot!;
    const { nextSlot = this.usesSlotZero ? 0 : 1 } = node;
    if (slot < nextSlot && !node.mayRepeat) return false;
    if (slot > nextSlot && this.isComplete('applied') && this.isComplete('snapshot')) return false;
    if (node.nextSlot !== undefined) this.exercised['applied-in-order']++;
    else if (slot > 0) this.hasPassedSlotZero = true;
    node.nextSlot = slot + 1;
    node.mayRepeat = false;
    if (this.isComplete('accepted')) this.exercised['applied-is-decided']++;
    else if (this.isComplete('decided')) {
      this.exercised['applied-is-decided']++;
      if (!node.decidedSlots.has(slot) && this.decisions[slot] === undefined) return false;
    }
    return this.recordDecision(node, slot, this.identityOf(event.value));
  }

  private loadSnapshot(node: NodeState, upto: number): boolean {
    node.nextSlot = Math.max(node.mayRepeat ? 0 : (node.nextSlot ?? 0), upto + 1);
    node.mayRepeat = false;
    if (!(this.showsBallots ??= false) || upto < this.firstUncoveredSlot) return true;
    for (let slot = this.firstUncoveredSlot; slot <= upto; slot++)
      if (this.paxos.chosen[slot] === undefined && (slot > 0 || this.usesSlotZero)) return false;
    this.firstUncoveredSlot = upto + 1;
    if (this.paxos.chosen[upto] !== undefined) this.exercised['snapshot-is-chosen']++;
    return true;
  }

  /** Accepts one answer for each request. `summary` checks what the answers say. */
  private recordClientEvent(event: TraceEvent & { readonly op?: string }): boolean {
    const { clientEvents, pendingOperations } = this;
    clientEvents.push({ event, line: clientEvents.length + 1 });
    if (event.kind !== 'propose') return pendingOperations.delete(event.op);
    if (pendingOperations.has(event.op)) return false;
    pendingOperations.add(event.op);
    return true;
  }

  private isComplete(kind: string): boolean {
    return this.header.complete.includes(kind);
  }

  /** Returns something that is identical exactly for equal values. */
  private identityOf(value: unknown): unknown {
    if (typeof value !== 'object' || value === null) return value;
    const json = canonicalJson(value);
    if (!this.objectsByJson.has(json)) this.objectsByJson.set(json, value);
    return this.objectsByJson.get(json);
  }

  /** Maps ballots to positive numbers in their order. Returns undefined for an unusual token. */
  private ordinalOf(token: unknown): number | undefined {
    if (this.header.ballots.kind === 'integer') return isCounter(token) ? token + 1 : undefined;
    if (!Array.isArray(token) || token.length !== 2) return undefined;
    const [counter, ownerId] = token as unknown[];
    const owner = this.nodes.get(ownerId as string);
    return owner !== undefined && isCounter(counter)
      ? counter * this.nodes.size + owner.index + 1
      : undefined;
  }
}

const isCounter = (value: unknown): value is number =>
  Number.isInteger(value) && (value as number) >= 0 && (value as number) <= MAX_COUNTER;

/** Returns false if the ballot names another node as its owner. */
const mayLead = ({ ballot, at }: UsualFields): boolean =>
  !Array.isArray(ballot) || ballot[1] === at;
