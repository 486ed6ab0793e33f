/**
 * Liveness needs ballots without end, and rules compare ballots with each other and with nothing else. So here the
 * state is what still matters of a run (what acceptors remember, and for each leader its last ballot and what was
 * answered to it), with ballots numbered anew by their order: as many states as there are orders, and a run that comes
 * back to one of them can go on like this for ever. Messages of ballots that their leader has left are taken for lost.
 */
import type { AcceptorMachine, AcceptorState } from './acceptor.js';
import { EMPTY_HISTORY } from './history.js';
import type { Leader } from './leader.js';
import { proposable } from './leader.js';
import type { AcceptorSet, Quorums } from './quorum.js';
import { includesQuorum, setOf } from './quorum.js';
import type { AcceptorIndex, Ballot, PromiseMessage, Value } from './words.js';
import { NO_BALLOT } from './words.js';

/** How a leader goes on when its ballot is refused. */
export interface Retry {
  /** It opens another ballot at all. */
  readonly again: boolean;
  /** Its next ballot: above all that it can have seen, or only above its own. */
  readonly above: 'all' | 'own';
}

/** By the names that `paxcheck live --retry` has for them. */
export const RETRIES = {
  higher: { again: true, above: 'all' },
  own: { again: true, above: 'own' },
  never: { again: false, above: 'all' },
} as const satisfies Readonly<Record<string, Retry>>;

/** Leaders that compete, each with a value of its own, and the rules by which everybody goes. */
export interface Duel {
  readonly leaders: number;
  readonly values: number;
  readonly quorums: Quorums;
  /** Rules that only compare ballots: none of them may know a ballot by its number. */
  readonly machine: AcceptorMachine<AcceptorState>;
  readonly leader: Leader;
  readonly retry: Retry;
}

/** What an acceptor answered to the last message of a leader: nothing yet, no, or what it was asked for. */
export type Answer = null | 'refused' | 'voted' | PromiseMessage;

export interface Campaign {
  /** 0 before the first. */
  readonly ballot: Ballot;
  /** What was proposed in it; null in phase 1. */
  readonly value: Value | null;
  readonly answers: readonly Answer[];
}

export interface DuelState {
  readonly acceptors: readonly AcceptorState[];
  readonly campaigns: readonly Campaign[];
  /** A quorum voted in the ballot of one of the leaders. */
  readonly decided: boolean;
}

export type DuelAction =
  | { readonly kind: 'prepare'; readonly leader: number; readonly ballot: Ballot }
  | {
      readonly kind: 'promise';
      readonly leader: number;
      readonly acceptor: AcceptorIndex;
      readonly ballot: Ballot;
      readonly refused: boolean;
    }
  | {
      readonly kind: 'accept';
      readonly leader: number;
      readonly ballot: Ballot;
      readonly value: Value;
    }
  | {
      readonly kind: 'vote';
      readonly leader: number;
      readonly acceptor: AcceptorIndex;
      readonly ballot: Ballot;
      readonly value: Value;
      readonly refused: boolean;
    }
  | { readonly kind: 'crash'; readonly acceptor: AcceptorIndex };

/** Ballots in the action are those of the state before, and a new one among them; `next` has them numbered anew. */
export interface DuelStep {
  readonly action: DuelAction;
  readonly next: DuelState;
}

/** Who is there, and what may be lost. */
export interface Surroundings {
  /** Leaders that act. */
  readonly leaders: readonly number[];
  /** Acceptors that messages reach. */
  readonly alive: AcceptorSet;
  /** A leader opens another ballot only when all that are alive have answered, and it cannot go on. Otherwise whenever it likes. */
  readonly patient: boolean;
  /** Acceptors crash and come back, with what of their memory is durable. */
  readonly crashes: boolean;
}

const nobody = ({ quorums }: Duel): readonly Answer[] =>
  Array.from({ length: quorums.acceptors }, () => null);

export const initialDuel = (duel: Duel): DuelState => ({
  acceptors: Array.from({ length: duel.quorums.acceptors }, () => duel.machine.initial),
  campaigns: Array.from({ length: duel.leaders }, () => ({
    ballot: NO_BALLOT,
    value: null,
    answers: nobody(duel),
  })),
  decided: false,
});

/** Everything that can happen next; nothing once a value is chosen. */
export function duelSteps(duel: Duel, state: DuelState, around: Surroundings): DuelStep[] {
  if (state.decided) return [];
  const steps = around.leaders.flatMap((leader) => [
    ...prepares(duel, state, leader, around),
    ...deliveries(duel, state, leader, around),
    ...proposals(duel, state, leader),
  ]);
  return around.crashes ? [...steps, ...crashes(duel, state)] : steps;
}

const crashes = ({ machine }: Duel, state: DuelState): DuelStep[] =>
  state.acceptors.map((before, acceptor) => ({
    action: { kind: 'crash', acceptor },
    next: renumbered({
      ...state,
      acceptors: state.acceptors.map((other, index) =>
        index === acceptor ? machine.restart(before) : other,
      ),
    }),
  }));

const withCampaign = (state: DuelState, leader: number, campaign: Campaign): DuelState => ({
  ...state,
  campaigns: state.campaigns.map((other, index) => (index === leader ? campaign : other)),
});

function prepares(duel: Duel, state: DuelState, leader: number, around: Surroundings): DuelStep[] {
  const { ballot: own } = state.campaigns[leader]!;
  if (
    own !== NO_BALLOT &&
    (!duel.retry.again || (around.patient && !isRefused(duel, state, leader, around)))
  )
    return [];
  // A ballot just above its own, and below the next: ballots are numbered anew at once.
  const ballot =
    duel.retry.above === 'all' ? Math.max(...ballotsIn(state), NO_BALLOT) + 1 : own + 0.5;
  const next = withCampaign(state, leader, { ballot, value: null, answers: nobody(duel) });
  return [{ action: { kind: 'prepare', leader, ballot }, next: renumbered(next) }];
}

/**
 * The same without campaigns of which nothing can come any more, whoever is reached by their messages: no acceptor does
 * anything but refuse them. For leaders that open another ballot whenever they like.
 */
export function withoutDead(duel: Duel, state: DuelState): DuelState {
  const dead = state.campaigns.map(
    (campaign) => campaign.ballot !== NO_BALLOT && isDead(duel, state, campaign),
  );
  if (state.decided || !dead.includes(true)) return state;
  return renumbered({
    ...state,
    campaigns: state.campaigns.map((campaign, leader) =>
      dead[leader] ? { ballot: NO_BALLOT, value: null, answers: nobody(duel) } : campaign,
    ),
  });
}

function isDead(
  { machine, values }: Duel,
  { acceptors }: DuelState,
  { ballot, value, answers }: Campaign,
): boolean {
  const asked = value === null ? Array.from({ length: values }, (_, any) => any) : [value];
  return acceptors.every((acceptor, index) => {
    if (value !== null && answers[index] === 'voted') return true;
    const steps = [
      ...(value === null ? [machine.prepare(acceptor, ballot)] : []),
      ...asked.map((one) => machine.accept(acceptor, ballot, one)),
    ];
    return steps.every(
      ({ state, replies }) =>
        replies.every(({ kind }) => kind === 'nack') &&
        JSON.stringify(state) === JSON.stringify(acceptor),
    );
  });
}

/** All that are alive have answered, and the leader cannot go on. */
function isRefused(duel: Duel, state: DuelState, leader: number, { alive }: Surroundings): boolean {
  const { value, answers } = state.campaigns[leader]!;
  return (
    answers.every((answer, acceptor) => answer !== null || ((alive >> acceptor) & 1) === 0) &&
    (value !== null || valuesFor(duel, state, leader).length === 0)
  );
}

const promisesIn = (answers: readonly Answer[]): PromiseMessage[][] =>
  answers.map((answer) => (answer !== null && typeof answer === 'object' ? [answer] : []));

/** The values that the leader may propose: its own, if that is among them. */
function valuesFor(
  { leader: rules, quorums, values }: Duel,
  { campaigns }: DuelState,
  leader: number,
): Value[] {
  const { ballot, answers } = campaigns[leader]!;
  const heard = promisesIn(answers).map((promises) =>
    rules.hears({ ...EMPTY_HISTORY, promises }, ballot),
  );
  const allowed = proposable(rules, { ballot, opened: true, proposed: [], heard, quorums }, values);
  const own = leader % values;
  return allowed.includes(own) ? [own] : allowed;
}

function proposals(duel: Duel, state: DuelState, leader: number): DuelStep[] {
  const { ballot, value: proposed } = state.campaigns[leader]!;
  if (ballot === NO_BALLOT || proposed !== null) return [];
  return valuesFor(duel, state, leader).map((value) => ({
    action: { kind: 'accept', leader, ballot, value },
    next: renumbered(withCampaign(state, leader, { ballot, value, answers: nobody(duel) })),
  }));
}

function deliveries(
  duel: Duel,
  state: DuelState,
  leader: number,
  { alive }: Surroundings,
): DuelStep[] {
  const { ballot, value, answers } = state.campaigns[leader]!;
  if (ballot === NO_BALLOT) return [];
  return answers.flatMap((answer, acceptor): DuelStep[] => {
    if (answer !== null || ((alive >> acceptor) & 1) === 0) return [];
    const before = state.acceptors[acceptor]!;
    const { state: after, replies } =
      value === null
        ? duel.machine.prepare(before, ballot)
        : duel.machine.accept(before, ballot, value);
    const given =
      replies.map((reply): Answer =>
        reply.kind === 'promise' ? reply : reply.kind === 'accepted' ? 'voted' : 'refused',
      )[0] ?? 'refused';
    const refused = given === 'refused';
    const action: DuelAction =
      value === null
        ? { kind: 'promise', leader, acceptor, ballot, refused }
        : { kind: 'vote', leader, acceptor, ballot, value, refused };
    const campaign = {
      ballot,
      value,
      answers: answers.map((other, index) => (index === acceptor ? given : other)),
    };
    const next = withCampaign(
      {
        ...state,
        acceptors: state.acceptors.map((other, index) => (index === acceptor ? after : other)),
      },
      leader,
      campaign,
    );
    return [{ action, next: renumbered({ ...next, decided: isDecided(duel, campaign) }) }];
  });
}

const isDecided = ({ quorums }: Duel, { answers }: Campaign): boolean =>
  includesQuorum(
    quorums.phase2,
    setOf(answers.flatMap((answer, acceptor) => (answer === 'voted' ? [acceptor] : []))),
  );

/** Each once, ascending. With loops: it is asked of every step. */
function ballotsIn({ acceptors, campaigns }: DuelState): Ballot[] {
  const found: Ballot[] = [];
  const add = (ballot: Ballot): void => {
    if (ballot !== NO_BALLOT && !found.includes(ballot)) found.push(ballot);
  };
  for (const { promised, vote } of acceptors) {
    add(promised);
    if (vote !== null) add(vote.ballot);
  }
  for (const { ballot, answers } of campaigns) {
    add(ballot);
    for (const answer of answers)
      if (answer !== null && typeof answer === 'object' && answer.vote !== null)
        add(answer.vote.ballot);
  }
  return found.sort((one, other) => one - other);
}

/** The same state with its ballots numbered 1, 2, ... in their order. Rules that only compare ballots do the same in both. */
export function renumbered(state: DuelState): DuelState {
  const sorted = ballotsIn(state);
  if (sorted.every((ballot, index) => ballot === index + 1)) return state;
  return renamed(state, (ballot) =>
    ballot === NO_BALLOT ? NO_BALLOT : sorted.indexOf(ballot) + 1,
  );
}

/** The same state with other ballots. */
export function renamed(
  { acceptors, campaigns, decided }: DuelState,
  name: (ballot: Ballot) => Ballot,
): DuelState {
  const vote = <V extends { readonly ballot: Ballot }>(cast: V | null): V | null =>
    cast && { ...cast, ballot: name(cast.ballot) };
  return {
    acceptors: acceptors.map((acceptor) => ({
      ...acceptor,
      promised: name(acceptor.promised),
      vote: vote(acceptor.vote),
    })),
    campaigns: campaigns.map(({ ballot, value, answers }) => ({
      ballot: name(ballot),
      value,
      answers: answers.map((answer) =>
        answer !== null && typeof answer === 'object'
          ? { ...answer, ballot: name(answer.ballot), vote: vote(answer.vote) }
          : answer,
      ),
    })),
    decided,
  };
}
