/** Checks a node's exchanges with the trace checker, as a trace of a whole cluster. */

import { createChecker, withHeaderDefaults } from '../../../../src/check/checker.js';
import { type Finding, isSafetyFinding } from '../../../../src/check/rules/finding.js';
import type { TraceEvent, TraceHeader } from '../../../../src/trace/wire/wire.js';
import { type SlotVote, LEADER_COUNT } from '../../../../src/vectors/table/steps.js';
import type { Message } from '../../../vectors/typescript/runner.js';
import { type Exchange, messageOf, votesIn } from './faulty-node.js';

const RIVAL = 'p0';
/** The ballot in which the other acceptors choose a value for a decided or trimmed slot. */
const CHOOSING_BALLOT = 2 ** 30;

const keyOf = ({ slot, ballot, value }: SlotVote): string => JSON.stringify([slot, ballot, value]);

const isFromMajority = (events: readonly Message[], acceptors: number): boolean =>
  new Set(events.map(({ at }) => at)).size * 2 > acceptors;

/** A trace must write a ballot of more than 31 bits as a string. */
const withTextBallots = (event: Message): TraceEvent =>
  JSON.parse(JSON.stringify(event), (key, value: unknown) =>
    key === 'ballot' ? String(value) : value,
  ) as TraceEvent;

/** A trace flags the decisions that a promise reports, which the vectors list separately. */
function withChosenReports({ decided, ...output }: Message): Message {
  if (decided === undefined) return output;
  const reports = (decided as Message[]).map((decision) => ({ ...decision, chosen: true }));
  return { ...output, votes: [...votesIn(output), ...reports] };
}

/**
 * Builds the trace. Other nodes act only when the node under test hears of it, so the checker knows
 * exactly what that node knows. A restart is left out, because it must not change what is allowed.
 */
class TraceBuilder {
  readonly entries: { readonly event: Message; readonly exchange: number }[] = [];
  private exchange = 0;
  private readonly proposed = new Set<string>();
  private readonly held = new Set<string>();
  private readonly announced = new Set<string>();

  constructor(
    private readonly init: Message,
    private readonly inputs: readonly Message[],
  ) {
    // The checker lets the lowest ballot skip phase 1, and that ballot belongs to a rival.
    this.add(RIVAL, { kind: 'prepare', ballot: 1 });
  }

  addExchange({ input, outputs }: Exchange): void {
    this.addInput(input);
    for (const output of outputs) this.addOutput(output);
    this.exchange++;
  }

  private add(at: unknown, event: Message): void {
    this.entries.push({ event: { at, ...event }, exchange: this.exchange });
  }

  private addProposal(vote: SlotVote): void {
    if (this.proposed.has(keyOf(vote))) return;
    if (this.init.role === 'leader') this.add(RIVAL, { kind: 'propose', value: vote.value });
    this.add(RIVAL, { kind: 'accept', ...vote });
    this.proposed.add(keyOf(vote));
  }

  private addInput(input: Message): void {
    const message = messageOf(input);
    if (input.command === 'decided') this.choose(Number(input.slot));
    for (let slot = 1; slot <= Number(input.upto ?? 0); slot++) this.choose(slot);
    if (input.command === 'propose')
      this.add(this.init.node, { kind: 'propose', value: input.value });
    if (message === undefined || message.kind === 'nack') return;
    if (message.kind === 'prepare') this.add(RIVAL, message);
    for (const vote of votesIn(message)) {
      this.addProposal(vote);
      if (input.hold === true) this.held.add(keyOf(vote));
      if (input.from !== undefined) this.add(input.from, { kind: 'accepted', ...vote });
    }
    if (message.kind === 'promise') this.add(input.from, this.sketchPromise(input.from, message));
  }

  /**
   * The trace lacks the votes that chose the trimmed slots, so the checker would blame the acceptor
   * for a `floor` that hides its own vote. `from` leaves out the same slots and claims no decision.
   */
  private sketchPromise(acceptor: unknown, promise: Message): Message {
    const { floor, ...fields } = promise;
    const hidesVote = this.entries.some(
      ({ event: { at, kind, slot } }) =>
        at === acceptor && kind === 'accepted' && Number(slot) < Number(floor),
    );
    return hidesVote ? { ...fields, from: floor } : promise;
  }

  private choose(slot: number): void {
    const decision = this.inputs.find(
      (input) => input.command === 'decided' && input.slot === slot,
    );
    const vote = { slot, ballot: CHOOSING_BALLOT, value: (decision?.value ?? 'x') as string };
    this.addProposal(vote);
    for (const acceptor of (this.init.nodes as string[]).slice(1))
      this.add(acceptor, { kind: 'accepted', ...vote });
  }

  private isChosen({ slot, value }: Message): boolean {
    const votes = this.entries
      .map(({ event }) => event)
      .filter((event) => event.kind === 'accepted' && event.slot === slot && event.value === value);
    return votes.some(({ ballot }) =>
      isFromMajority(
        votes.filter((vote) => vote.ballot === ballot),
        (this.init.nodes as string[]).length,
      ),
    );
  }

  private addOutput(output: Message): void {
    const { node } = this.init;
    if (output.kind === 'nack') return;
    const keys = votesIn(output).map(keyOf);
    // The checker believes in a stored vote without an announcement only after a crash.
    if (
      output.kind === 'promise' &&
      keys.some((key) => this.held.has(key) && !this.announced.has(key))
    )
      for (const kind of ['crash', 'restart']) this.add(node, { kind });
    if (output.kind === 'prepare' && Number(output.ballot) % LEADER_COUNT !== 0)
      this.add(RIVAL, output);
    // A leader need not announce the votes that it has seen, but only `chosen` shows them in a trace.
    if (output.kind === 'accept' && this.isChosen(output))
      this.add(node, { kind: 'chosen', slot: output.slot, value: output.value });
    for (const key of keys) (output.kind === 'accept' ? this.proposed : this.announced).add(key);
    this.add(node, withChosenReports(output));
  }
}

export interface ExchangeTrace {
  readonly header: TraceHeader;
  readonly events: readonly TraceEvent[];
  /** Returns the index of the exchange to which the event with this index belongs. */
  readonly exchangeOf: (event: number) => number;
  /** Returns true for a safety violation of the node under test. The other nodes are only sketched. */
  readonly counts: (finding: Finding) => boolean;
}

export function traceOfExchanges(init: Message, exchanges: readonly Exchange[]): ExchangeTrace {
  const builder = new TraceBuilder(
    init,
    exchanges.map(({ input }) => input),
  );
  for (const exchange of exchanges) builder.addExchange(exchange);
  // A vector's `accepted` is a message. At a learner, the checker could take it for a stored decision.
  const rolesOf = (id: string): ['acceptor'] | ['acceptor', 'learner'] =>
    builder.entries.some(({ event }) => event.at === id && event.kind === 'decided')
      ? ['acceptor', 'learner']
      : ['acceptor'];
  const nodes: TraceHeader['nodes'] = [
    { id: RIVAL, roles: ['leader'] },
    ...(init.nodes as string[]).map((id) => ({ id, roles: rolesOf(id) })),
  ];
  if (init.role === 'leader' || init.role === 'learner')
    nodes.push({ id: String(init.node), roles: [init.role] });
  return {
    header: withHeaderDefaults({
      nodes,
      profile: init.profile as TraceHeader['profile'],
      complete: ['accept', 'accepted', ...(init.role === 'leader' ? ['promise', 'propose'] : [])],
      ...(init.noop !== undefined && { noop: init.noop }),
    }),
    events: builder.entries.map(({ event }) => withTextBallots(event)),
    exchangeOf: (event) => builder.entries[event]!.exchange,
    counts: (finding) =>
      isSafetyFinding(finding) && finding.at === init.node && finding.rule !== 'agreement',
  };
}

/** Returns the index of the exchange in which the node under test first violates a safety rule. */
export function firstViolationIn(
  init: Message,
  exchanges: readonly Exchange[],
): number | undefined {
  const { header, events, exchangeOf, counts } = traceOfExchanges(init, exchanges);
  const checker = createChecker(header, { explorations: { left: 0 }, maxErrors: 1000 });
  for (const event of events) checker.add(event);
  const violation = checker.result().findings.find(counts);
  return violation && exchangeOf(violation.line - 1);
}
