/** What leaders do, and what votes prove that they did. */
import { ballotOwned } from '../../../model/rules/cluster-rules.js';
import type { Guard } from '../../../model/guard.js';
import { allows } from '../../../model/guard.js';
import { highestVoteBelow } from '../../../model/history.js';
import type { ProposalContext } from '../../../model/leader.js';
import { lenientLeader } from '../../../model/leader.js';
import { setOf } from '../../../model/quorum.js';
import type { PromiseMessage, Vote } from '../../../model/words.js';
import type { AcceptEvent, PrepareEvent } from '../../trace/wire/wire.js';
import type { Bench, Where } from './context.js';
import { acceptLines, isComplete, proposedIn, checkRule } from './context.js';
import { found } from './hidden-promises.js';
import { swallowedBy } from './hidden-votes.js';
import type { AcceptorRecord } from './state.js';
import type { Swallowed } from './swallowed.js';
import type { Prerequisite } from './prerequisites.js';
import {
  anyPhase2Event,
  furtherPromises,
  leaderMessage,
  ownEvent,
  quorumOfVotes,
  unknownFastBallots,
} from './prerequisites.js';

/** A prepare that is told later than it came: by whom it was then, for the leader may have restarted since. */
export interface ToldLater {
  readonly leader?: string;
}

export function onPrepare(bench: Bench, event: PrepareEvent & ToldLater, line: number): void {
  const ballot = bench.compiled.rankOf(event.ballot);
  ownership(
    bench,
    event,
    { ballot },
    { line, at: event.at, got: () => `prepare(${bench.compiled.names.ballot(ballot)})` },
  );
  bench.state.open(ballot);
}

/** `value`: what it proposes, if it does. */
function ownership(
  bench: Bench,
  { at, ballot: token, leader }: (PrepareEvent | AcceptEvent) & ToldLater,
  { ballot, value }: Partial<Vote> & Pick<Vote, 'ballot'>,
  where: Where,
): void {
  const { compiled, state } = bench;
  const node = leader ?? state.nodes.nameOf(at);
  const declared =
    compiled.header.ballots.kind === 'pair' && Array.isArray(token) ? token[1] : undefined;
  const known = state.ownerOf(ballot);
  const cameBack = known !== undefined && known.node !== node && known.at === at;
  const isHeir = cameBack && remembers(bench, ballot, value);
  // A ballot bears the name of a node, and that is the same after a restart.
  const owner = isHeir ? node : (known?.node ?? (declared === at ? node : declared));
  checkRule(
    bench,
    'ballot-owned',
    ballotOwned,
    { ballot, node, owner },
    owner !== undefined,
    where.line,
    () => ({
      at,
      got: `${where.got()} from ${node}`,
      expected: cameBack
        ? `what it proposed in this ballot before, or a new ballot`
        : `messages of this ballot only from ${owner ?? node}`,
      because: [state.lineOf('owner', ballot)],
    }),
  );
  if (cameBack && !isHeir && value === undefined && proposedIn(bench, ballot).length > 0)
    state.beginAgain(ballot);
  state.own(ballot, { node, at }, where.line);
}

/** A leader that came back goes on with its ballot as if nothing had happened: it had proposed nothing in it, or proposes the same. */
function remembers(bench: Bench, ballot: number, value: number | undefined): boolean {
  const proposed = proposedIn(bench, ballot);
  return proposed.length === 0
    ? isComplete(bench, 'accept')
    : value !== undefined && proposed.includes(value);
}

export function onAccept(bench: Bench, event: AcceptEvent, line: number): void {
  const { compiled } = bench;
  const vote = { ballot: compiled.rankOf(event.ballot), value: compiled.valueOf(event.value) };
  const where: Where = {
    line,
    at: event.at,
    got: () => `accept(${compiled.names.ballot(vote.ballot)}, ${compiled.names.value(vote.value)})`,
  };
  ownership(bench, event, vote, where);
  if (knowsChosen(bench, vote, event.at)) bench.state.propose(vote, line);
  else
    proposal(
      bench,
      vote,
      where,
      event.quorum?.map((id) => compiled.acceptors.indexOf(id)),
    );
}

/**
 * In a log: it has said that this is chosen in the slot, and so it is. Nothing else can be, so it may propose this in any ballot, unless that has
 * another value; no promise has to tell it, and acceptors that have trimmed the slot do not.
 */
const knowsChosen = (bench: Bench, { ballot, value }: Vote, node: string): boolean =>
  bench.compiled.header.profile === 'multi' &&
  bench.state.decisionOf(node) === value &&
  bench.state.chosen.includes(value) &&
  proposedIn(bench, ballot).every((other) => other === value);

/** Each conjunct as a guard of its own: each is a rule. */
const RULE: Readonly<Record<string, Guard<ProposalContext>>> = Object.fromEntries(
  Object.entries(lenientLeader.mayAccept).map(([id, conjunct]) => [id, { [id]: conjunct }]),
);

/** Where clients propose in some ballots, another leader. */
const ruleIn = ({ compiled: { fast } }: Bench, id: string): Guard<ProposalContext> =>
  fast === undefined ? RULE[id]! : { [id]: fast.leader.mayAccept[id]! };

/** The rules of a leader, for a proposal that was logged, or that a vote proves to have been made. */
export function proposal(bench: Bench, vote: Vote, where: Where, used?: readonly number[]): void {
  const { state } = bench;
  const context = proposalContextOf(bench, vote, where.line, used);
  for (const { id, tempted } of accountable(bench, context, used !== undefined)) {
    checkRule(bench, id, ruleIn(bench, id), context, tempted, where.line, () => {
      const promises = state.acceptors.flatMap((_, acceptor) => [
        state.lineOf('promise', acceptor, vote.ballot),
        state.lineOf('floor', acceptor, vote.ballot),
      ]);
      const because =
        id === 'one-value-per-ballot'
          ? acceptLines(bench, vote.ballot)
          : id === 'ballot-opened'
            ? []
            : promises;
      return {
        at: where.at,
        got: where.got(),
        expected: expectedProposal(bench, id, context),
        because,
        needs: () => prerequisitesOfProposal(bench, id, context, where.at, used),
      };
    });
  }
  found(
    bench,
    vote,
    context,
    used === undefined ? (1 << state.quorums.acceptors) - 1 : setOf(used),
    where,
  );
  state.propose(vote, where.line);
}

function prerequisitesOfProposal(
  bench: Bench,
  rule: string,
  context: ProposalContext,
  at: string,
  used: readonly number[] | undefined,
): Prerequisite[] {
  if (rule === 'one-value-per-ballot') return [];
  if (rule === 'ballot-opened') return [leaderMessage(bench, 'prepare', context.ballot)];
  if (!isComplete(bench, 'promise'))
    return rule === 'accept-has-quorum' ? [] : anyPhase2Event(bench);
  const { compiled, state } = bench;
  const alternatives = [furtherPromises(bench, ruleIn(bench, rule), context, used)];
  if (rule === 'accept-takes-highest-vote') alternatives.push(...unknownFastBallots(bench));
  if (rule === 'accept-takes-highest-vote' && compiled.hasInferredReports === true)
    alternatives.push(...anyPhase2Event(bench));
  // See knowsChosen: a leader that has decided the value needs no promises.
  if (compiled.header.profile !== 'multi') return alternatives;
  if (state.decisionOf(at) === context.value)
    alternatives.push(...quorumOfVotes(bench, context.value));
  else if (
    state.acceptors.some(
      (_, acceptor) => state.lineOf('floor', acceptor, context.ballot) !== undefined,
    )
  )
    alternatives.push(ownEvent('decided', at));
  return alternatives;
}

/** Waiting for more messages would not make the proposal any better founded. `matters`: the rules that are asked. */
export function isExplained(
  bench: Bench,
  vote: Vote,
  used: readonly number[] | undefined,
  matters: (rule: string) => boolean,
): boolean {
  const context = proposalContextOf(bench, vote, 0, used);
  return accountable(bench, context, used !== undefined).every(
    ({ id }) => id === 'one-value-per-ballot' || !matters(id) || allows(ruleIn(bench, id), context),
  );
}

/**
 * What the leader can have heard. Where promises may be missing, the best that it can hope for: a promise from every
 * acceptor that it may have used, each with the highest vote that is known to be cast below the ballot, or one above.
 */
function proposalContextOf(
  bench: Bench,
  vote: Vote,
  line: number,
  used: readonly number[] | undefined,
): ProposalContext {
  const { state } = bench;
  const logged = isComplete(bench, 'promise');
  const heardFrom = (record: AcceptorRecord, index: number): readonly PromiseMessage[] => {
    const heard = lenientLeader.hears(record.history, vote.ballot);
    return logged
      ? heard
      : [...heard, ...hiddenPromises(record, swallowedBy(bench, index, line), vote)];
  };
  return {
    ballot: vote.ballot,
    value: vote.value,
    opened: state.prepares.includes(vote.ballot),
    proposed: proposedIn(bench, vote.ballot),
    heard: bench.compiled.needsPhase1(vote.ballot)
      ? state.acceptors.map((acceptor, index) =>
          used === undefined || used.includes(index) ? heardFrom(acceptor, index) : [],
        )
      : [],
    quorums: state.quorums,
  };
}

/** Those that report the highest vote below, one above, or one that a crash has swallowed or is going to. */
function hiddenPromises(
  { history }: AcceptorRecord,
  swallowed: Swallowed,
  { ballot, value }: Vote,
): PromiseMessage[] {
  const votes = [
    ...history.votes.filter((cast) => cast.ballot >= ballot),
    ...swallowed.votes,
    ...(swallowed.upTo > 0 ? [{ ballot: Math.min(ballot, swallowed.upTo), value }] : []),
  ];
  const highest = highestVoteBelow(history, ballot);
  return [highest, ...votes.filter((vote) => vote.ballot > (highest?.ballot ?? 0))].map((vote) => ({
    kind: 'promise',
    ballot,
    vote,
  }));
}

/** A rule, and whether anything before could make it fail. */
interface Asked {
  readonly id: string;
  readonly tempted: boolean;
}

/** The leader's rules that this log can answer for. */
function accountable(
  bench: Bench,
  { ballot, proposed, heard }: ProposalContext,
  names: boolean,
): Asked[] {
  const asked = [{ id: 'one-value-per-ballot', tempted: proposed.length > 0 }];
  if (!bench.compiled.needsPhase1(ballot)) return asked;
  const [promises, votes] = [isComplete(bench, 'promise'), isComplete(bench, 'accepted')];
  const reported = heard.some((messages) => messages.some(({ vote }) => vote !== null));
  if (isComplete(bench, 'prepare')) asked.unshift({ id: 'ballot-opened', tempted: true });
  if (promises || names) asked.push({ id: 'accept-has-quorum', tempted: true });
  if (promises || votes) asked.push({ id: 'accept-takes-highest-vote', tempted: reported });
  return asked;
}

function expectedProposal(
  { compiled, state }: Bench,
  id: string,
  context: ProposalContext,
): string {
  const { names } = compiled;
  if (id === 'one-value-per-ballot')
    return `only ${context.proposed.map(names.value).join(', ')} in this ballot`;
  if (id === 'ballot-opened') return 'a prepare of this ballot before it';
  if (id === 'accept-has-quorum') {
    const silent = compiled.acceptors.filter(
      (_, acceptor) => state.lineOf('floor', acceptor, context.ballot) !== undefined,
    );
    return `promises of ballot ${names.ballot(context.ballot)} from a quorum before it${silent.length === 0 ? '' : `; that of ${silent.join(', ')} says nothing of this slot, which is below its floor`}`;
  }
  const safe = Array.from(
    { length: Math.min(compiled.values, MAX_EXPECTED) },
    (_, value) => value,
  ).filter((value) =>
    allows((compiled.fast?.leader ?? lenientLeader).mayAccept, {
      ...context,
      value,
      opened: true,
      proposed: [],
    }),
  );
  return safe.length === 0 ? 'no proposal' : `the value ${safe.map(names.value).join(' or ')}`;
}

/** So many values are tried for what would have been right. */
const MAX_EXPECTED = 20;
