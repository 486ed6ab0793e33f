/** Checks a node's exchanges with the trace checker, as a trace of a whole cluster. */
import { createChecker } from '../../../../src/check/checker.js';
import { isSafetyFinding } from '../../../../src/check/rules/finding.js';
import type { TraceEvent, TraceHeader } from '../../../../src/trace/wire/wire.js';
import type { SlotVote } from '../../../../src/vectors/table/steps.js';
import type { Message } from '../../typescript/runner.js';
import type { Exchange } from './faulty-node.js';
import { messageOf, votesIn } from './faulty-node.js';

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

  constructor(private readonly init: Message) {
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
    if (!this.proposed.has(keyOf(vote))) this.add(RIVAL, { kind: 'accept', ...vote });
    this.proposed.add(keyOf(vote));
  }

  private addInput(input: Message): void {
    const message = messageOf(input);
    if (input.command === 'decided') this.choose(Number(input.slot));
    for (let slot = 1; slot <= Number(input.upto ?? 0); slot++) this.choose(slot);
    if (message === undefined || message.kind === 'nack') return;
    if (message.kind === 'prepare') this.add(RIVAL, message);
    for (const vote of votesIn(message)) {
      this.addProposal(vote);
      if (input.hold === true) this.held.add(keyOf(vote));
      if (input.from !== undefined) this.add(input.from, { kind: 'accepted', ...vote });
    }
    if (message.kind === 'promise') this.add(input.from, message);
  }

  private choose(slot: number): void {
    const vote = { slot, ballot: CHOOSING_BALLOT, value: 'x' };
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
    // A leader need not announce the votes that it has seen, but only `chosen` shows them in a trace.
    if (output.kind === 'accept' && this.isChosen(output))
      this.add(node, { kind: 'chosen', slot: output.slot, value: output.value });
    for (const key of keys) (output.kind === 'accept' ? this.proposed : this.announced).add(key);
    this.add(node, output);
  }
}

/** Returns the index of the exchange in which the node under test first violates a safety rule. */
export function firstViolationIn(
  init: Message,
  exchanges: readonly Exchange[],
): number | undefined {
  const builder = new TraceBuilder(init);
  for (const exchange of exchanges) builder.addExchange(exchange);
  const acceptors = init.nodes as string[];
  const nodes: TraceHeader['nodes'] = [
    { id: RIVAL, roles: ['leader'] },
    ...acceptors.map((id) => ({ id, roles: ['acceptor'] as ['acceptor'] })),
  ];
  if (init.role === 'leader' || init.role === 'learner')
    nodes.push({ id: String(init.node), roles: [init.role] });
  const checker = createChecker(
    {
      nodes,
      profile: init.profile as TraceHeader['profile'],
      complete: init.role === 'leader' ? ['accept', 'accepted', 'promise'] : ['accept', 'accepted'],
    },
    { explorations: { left: 0 }, maxErrors: 1000 },
  );
  const events = builder.entries.map(({ event }) => event);
  for (const event of events) checker.add(withTextBallots(event));
  const violation = checker
    .result()
    .findings.filter(isSafetyFinding)
    // Agreement is a property of the whole cluster, whose other nodes are only sketched here.
    .find(({ at, rule }) => at === init.node && rule !== 'agreement');
  return violation && builder.entries[violation.line - 1]!.exchange;
}
