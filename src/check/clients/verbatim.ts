/** Compares decided values with the clients' commands, in any trace whose header has `verbatim`. */
import { allows } from '../../../model/guard.js';
import type { EntryContents } from '../../../model/rules/entry-contents.js';
import { commandsAreIntact } from '../../../model/rules/entry-contents.js';
import { isObject, isSameJson } from '../../base/objects.js';
import type { TracedEvent } from '../../trace/trace.js';
import { canonicalJson } from '../../trace/wire/values.js';
import type {
  ProposeEvent,
  ReturnedEvent,
  TraceEvent,
  TraceHeader,
} from '../../trace/wire/wire.js';
import type { Finding } from '../rules/finding.js';
import { RecentMap } from './recent-map.js';
import type { ClientViolation } from './violation.js';
import { createViolation, showValue } from './violation.js';

export type CommandPath = readonly (string | number)[];

export interface EntryFields {
  readonly slot?: number | string;
  readonly value?: unknown;
  readonly ops?: readonly string[];
}

interface Proposal extends TracedEvent {
  readonly event: ProposeEvent;
}

export const isDecisionKind = (kind: string): boolean =>
  kind === 'applied' || kind === 'decided' || kind === 'chosen';

/** Returns the keys and indexes that lead to `part`, or undefined if the value does not contain it. */
export function pathTo(part: unknown, value: unknown): CommandPath | undefined {
  if (part === value || isSameJson(part, value)) return [];
  if (typeof value !== 'object' || value === null) return undefined;
  for (const [key, child] of Array.isArray(value) ? value.entries() : Object.entries(value)) {
    const rest = pathTo(part, child);
    if (rest !== undefined) return [key, ...rest];
  }
  return undefined;
}

/** A list is a batch, unless the path selects one item of it. */
function partsAt(path: CommandPath, value: unknown): unknown[] {
  const [step, ...rest] = path;
  if (Array.isArray(value))
    return typeof step === 'number' && !value.every(Array.isArray)
      ? partsAt(rest, value[step])
      : value.flatMap((item) => partsAt(path, item));
  if (step === undefined) return [value];
  return isObject(value) ? partsAt(rest, value[step]) : [];
}

const hasListOf = (length: number, value: unknown): boolean =>
  Array.isArray(value)
    ? value.length === length
    : isObject(value) && Object.values(value).some((part) => hasListOf(length, part));

export const isReplyWithSlot = (event: TraceEvent): event is ReturnedEvent & { op: string } =>
  event.kind === 'returned' && event.op !== undefined && event.slot !== undefined;

const isEmpty = (part: unknown): boolean => !part || (Array.isArray(part) && part.length === 0);

export class VerbatimCommands {
  /** The first violation of each condition, because missing events can excuse only one of them. */
  readonly violations = new Map<string, ClientViolation>();
  decisionCount = 0;
  private readonly requests: RecentMap<string, Proposal>;
  private readonly proposedValues = new Set<string>();
  /** Proposals that violate the rule if they are decided, by slot and value. */
  private readonly damagedProposals = new Map<string, TracedEvent>();
  /** Without `ops`, only a reply tells which request a slot holds. Either may be logged first. */
  private readonly entries: RecentMap<number, TracedEvent>;
  private readonly earlyReplies: RecentMap<number, string[]>;
  private listsOps = false;
  private readonly path: CommandPath | undefined;

  constructor(
    private readonly header: Pick<TraceHeader, 'verbatim' | 'noop'>,
    window: number,
  ) {
    this.path = header.verbatim === true ? undefined : header.verbatim;
    this.requests = new RecentMap(window);
    this.entries = new RecentMap(window);
    this.earlyReplies = new RecentMap(window);
    if (header.noop !== undefined) this.proposedValues.add(canonicalJson(header.noop));
  }

  /** Returns true if the event adds a violation. */
  push(event: TraceEvent, line: number): boolean {
    const violation = this.check(event, line);
    const condition = violation?.finding.blocked[0]!.conjunct;
    if (condition === undefined || this.violations.has(condition)) return false;
    this.violations.set(condition, violation!);
    return true;
  }

  private check(event: TraceEvent, line: number): ClientViolation | undefined {
    if (isDecisionKind(event.kind)) return this.decide({ event, line });
    if (event.kind === 'propose') this.propose({ event, line });
    if (event.kind === 'accept' || event.kind === 'accepted') this.noteProposal({ event, line });
    if (!isReplyWithSlot(event) || this.listsOps) return undefined;
    const slot = Number(event.slot);
    const entry = this.entries.get(slot);
    if (entry === undefined)
      (this.earlyReplies.get(slot) ?? this.earlyReplies.set(slot, [])).push(event.op);
    return entry && this.judge({ event, line }, entry, [event.op]);
  }

  private propose(proposal: Proposal): void {
    const { op, value = null, does } = proposal.event;
    if (this.path !== undefined) this.proposedValues.add(canonicalJson(value));
    if (op !== undefined && does !== 'read' && this.requests.get(op) === undefined)
      this.requests.set(op, proposal);
  }

  private noteProposal(entry: TracedEvent): void {
    const { value, ops } = entry.event as EntryFields;
    if (value === undefined || ops === undefined) return;
    this.listsOps = true;
    if (this.judge(entry, entry, ops)) this.damagedProposals.set(keyOf(entry), entry);
    else if (this.damagedProposals.size > 0) this.damagedProposals.delete(keyOf(entry));
  }

  private decide(decision: TracedEvent): ClientViolation | undefined {
    const { slot, value, ops } = decision.event as EntryFields;
    if (value === undefined) return undefined;
    this.decisionCount++;
    this.listsOps ||= ops !== undefined;
    if (ops !== undefined) return this.judge(decision, decision, ops);
    const proposal = this.damagedProposals.size > 0 && this.damagedProposals.get(keyOf(decision));
    if (proposal) return this.judge(decision, proposal, (proposal.event as EntryFields).ops!);
    if (this.listsOps || isSameJson(value, this.header.noop)) return undefined;
    this.entries.set(Number(slot), decision);
    const parts = this.path === undefined ? [] : partsAt(this.path, value);
    const commands = parts.filter((part) => typeof part === 'string' && part !== '');
    return this.judge(decision, decision, this.earlyReplies.take(Number(slot)) ?? [], commands);
  }

  private judge(
    site: TracedEvent,
    entry: TracedEvent,
    ops: readonly string[],
    commands: readonly unknown[] = [],
  ): ClientViolation | undefined {
    const { value } = entry.event as EntryFields;
    const requests = ops.flatMap((op) => this.requests.get(op) ?? []);
    const absent = requests.filter(({ event }) => pathTo(event.value, value) === undefined);
    if (absent.length + commands.length === 0) return undefined;
    // A node may encode only its batches, and a serializer may omit an empty field.
    if (ops.length > 1 && absent.length === requests.length && !hasListOf(ops.length, value))
      return undefined;
    const missing = absent.filter(
      ({ event }) => typeof value !== 'object' || !isEmpty(event.value),
    );
    const textOf = ({ event }: Proposal): string => canonicalJson(event.value ?? null);
    const contents: EntryContents = {
      sent: requests.map(textOf),
      contains: (command) => !missing.some((request) => textOf(request) === command),
      commands: commands.map((command) => canonicalJson(command)),
      wasProposed: (command) => this.proposedValues.has(command),
    };
    if (allows(commandsAreIntact, contents)) return undefined;
    const request = missing[0]?.event;
    const violation = createViolation(commandsAreIntact, contents, site, [entry, ...missing], {
      rule: 'validity',
      expected:
        request === undefined
          ? 'only commands that a client sent'
          : `${showValue(request.value)}, which the client sent in request ${showValue(request.op)}`,
      got: `${entry.event.kind}: ${showValue(value)}`,
    });
    return request === undefined ? { ...violation, effect: site } : violation;
  }
}

/** Checks events in memory, and takes the header's `complete` at its word. */
export function findDamagedCommands(
  header: TraceHeader,
  events: readonly TracedEvent[],
): Finding[] {
  if (header.verbatim === undefined) return [];
  const commands = new VerbatimCommands(header, Infinity);
  for (const { event, line } of events) commands.push(event, line);
  return [...commands.violations.values()]
    .filter(({ effect }) => effect === undefined || header.complete.includes('propose'))
    .map(({ finding }) => finding);
}

function keyOf({ event }: TracedEvent): string {
  const { slot, value } = event as EntryFields;
  return `${slot ?? ''} ${canonicalJson(value)}`;
}
