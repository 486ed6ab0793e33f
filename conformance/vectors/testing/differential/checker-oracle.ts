/** Checks a node's exchanges with the trace checker, as a trace of a whole cluster. */
import { createChecker } from '../../../../src/check/checker.js';
import type { Finding } from '../../../../src/check/rules/finding.js';
import { isSafetyFinding } from '../../../../src/check/rules/finding.js';
import type { TraceEvent, TraceHeader } from '../../../../src/trace/wire/wire.js';
import type { SlotVote } from '../../../../src/vectors/table/steps.js';
import type { Message } from '../../typescript/runner.js';
import type { Exchange } from './faulty-node.js';
import { messageOf, votesIn } from './faulty-node.js';

interface Violation {
  /** The index of the exchange. */
  readonly exchange: number;
  /** Whether this is a safe proposal that only one of the checker and the table may allow. */
  readonly isExcused: boolean;
}

const PHASE_ONE_RULES = ['accept-has-quorum', 'accept-takes-highest-vote'];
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
    for (const key of keys) (output.kind === 'accept' ? this.proposed : this.announced).add(key);
    this.add(node, output);
  }
}

/**
 * The checker looks only at the promises of the current ballot, while the vectors let a leader use
 * everything that it knows. Returns true if the proposal follows a value that is known to be
 * chosen, or an earlier vote or proposal that no report from some quorum exceeds.
 */
function followsEarlierBallot(
  proposal: SlotVote,
  events: readonly Message[],
  acceptors: number,
): boolean {
  const isMajority = (senders: readonly Message[]): boolean => isFromMajority(senders, acceptors);
  const earlier = events.filter(
    ({ slot, ballot, value }) =>
      slot === proposal.slot && value === proposal.value && Number(ballot) < proposal.ballot,
  );
  const promises = events.filter(
    ({ kind, ballot, floor = 1 }) =>
      kind === 'promise' && ballot === proposal.ballot && Number(floor) <= (proposal.slot ?? 1),
  );
  return earlier.some(
    ({ ballot }) =>
      isMajority(earlier.filter((event) => event.kind === 'accepted' && event.ballot === ballot)) ||
      isMajority(
        promises.filter((promise) =>
          votesIn(promise).every(
            (vote) => vote.slot !== proposal.slot || vote.ballot <= Number(ballot),
          ),
        ),
      ),
  );
}

/**
 * The checker lets a Multi-Paxos leader propose a value that it has announced as chosen, in any
 * ballot and without promises. The tables list such a proposal only for some ballots.
 */
function repeatsChoiceWithoutQuorum(
  events: readonly Message[],
  index: number,
  acceptors: number,
): boolean {
  const { kind, at, slot, ballot, value } = events[index]!;
  const before = events.slice(0, index);
  const promises = before.filter((event) => event.kind === 'promise' && event.ballot === ballot);
  return (
    kind === 'accept' &&
    slot !== undefined &&
    !isFromMajority(promises, acceptors) &&
    before.some(
      (event) =>
        event.kind === 'chosen' && event.at === at && event.slot === slot && event.value === value,
    )
  );
}

/**
 * The checker allows the reports that need no quorum (spec/synod.md), and the tables do not: a
 * proposal after too few promises, one of which reports its value from the previous ballot, or a
 * promise that reports a chosen value under a ballot in which the acceptor did not vote.
 */
function shortensPhase1(events: readonly Message[], index: number, acceptors: number): boolean {
  const event = events[index]!;
  const before = events.slice(0, index);
  if (event.kind === 'promise')
    return votesIn(event).some(({ slot, ballot, value }) => {
      const votes = before.filter(
        (vote) => vote.kind === 'accepted' && vote.slot === slot && vote.value === value,
      );
      return (
        ballot >= Number(event.ballot) &&
        isFromMajority(votes, acceptors) &&
        !votes.some((vote) => vote.at === event.at && vote.ballot === ballot)
      );
    });
  if (event.kind !== 'accept') return false;
  const promises = before.filter(
    ({ kind, ballot, floor = 1 }) =>
      kind === 'promise' && ballot === event.ballot && Number(floor) <= Number(event.slot ?? 1),
  );
  return (
    !isFromMajority(promises, acceptors) &&
    promises
      .flatMap((promise) => votesIn(promise))
      .some(
        ({ slot, ballot, value }) =>
          slot === event.slot && value === event.value && ballot >= Number(event.ballot) - 1,
      )
  );
}

/** Returns the first safety violation of the node under test. */
export function firstViolationIn(
  init: Message,
  exchanges: readonly Exchange[],
): Violation | undefined {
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
  const isExcused = ({ rule, line }: Finding): boolean =>
    PHASE_ONE_RULES.includes(rule) &&
    followsEarlierBallot(votesIn(events[line - 1])[0]!, events.slice(0, line), acceptors.length);
  const violations = checker
    .result()
    .findings.filter(isSafetyFinding)
    // Agreement is a property of the whole cluster, whose other nodes are only sketched here.
    .filter(({ at, rule }) => at === init.node && rule !== 'agreement')
    .map((finding) => ({ index: finding.line - 1, isExcused: isExcused(finding) }));
  const shortcuts = events
    .map((_, index) => ({ index, isExcused: true }))
    .filter(
      ({ index }) =>
        repeatsChoiceWithoutQuorum(events, index, acceptors.length) ||
        (events[index]!.at === init.node && shortensPhase1(events, index, acceptors.length)),
    );
  const [first] = [...violations, ...shortcuts].sort((a, b) => a.index - b.index);
  return first && { exchange: builder.entries[first.index]!.exchange, isExcused: first.isExcused };
}
