/**
 * Generates long random runs of a correct single-decree cluster, with crashes, decisions, and late
 * or duplicated messages. Every step obeys the model's guards.
 */
import type { AcceptorState } from '../../model/acceptor.js';
import { mayPromise, mayVote, referenceParts } from '../../model/acceptor.js';
import { allows } from '../../model/guard.js';
import type { History } from '../../model/history.js';
import { EMPTY_HISTORY, say } from '../../model/history.js';
import { chosenVotes } from '../../model/learner.js';
import { lenientLeader, proposable } from '../../model/leader.js';
import type { Quorums } from '../../model/quorum.js';
import { includesQuorum, membersOf, setOf } from '../../model/quorum.js';
import type { PromiseMessage, Vote } from '../../model/words.js';
import type { TraceEvent } from '../trace/wire/wire.js';

interface SimulatedAcceptor {
  state: AcceptorState;
  history: History;
  isDown: boolean;
}

/** The step kinds to draw from. A kind is repeated in proportion to its probability. */
const STEP_KINDS = [
  'prepare',
  'promise',
  'promise',
  'promise',
  'accept',
  'accept',
  'vote',
  'vote',
  'vote',
  'vote',
  'decide',
  'crash',
] as const;

/**
 * Generates up to `length` events in execution order, using at most `ballots` ballots.
 * `randomBelow(n)` must return an integer from 0 to n - 1.
 */
export function busyRun(
  quorums: Quorums,
  ballots: number,
  values: number,
  length: number,
  randomBelow: (bound: number) => number,
): TraceEvent[] {
  const events: TraceEvent[] = [];
  const machines = Array.from({ length: quorums.acceptors }, (): SimulatedAcceptor => ({
    state: referenceParts.initial,
    history: EMPTY_HISTORY,
    isDown: false,
  }));
  const [prepares, accepts]: [number[], Vote[]] = [[], []];
  const histories = (): History[] => machines.map(({ history }) => history);
  // Prefer messages of the latest ballots, so that stale messages are rarer.
  const pickRecent = <T>(list: readonly T[]): T =>
    list[Math.max(0, list.length - 1 - randomBelow(randomBelow(4) === 0 ? list.length : 2))]!;
  const steps: Record<(typeof STEP_KINDS)[number], (acceptor: number) => void> = {
    prepare: () => {
      const ballot = Math.min(ballots, Math.max(0, ...prepares) + 1);
      if (randomBelow(3) > 0 && prepares.length > 0) return;
      if (!prepares.includes(ballot)) prepares.push(ballot);
      events.push({ at: 'p1', kind: 'prepare', ballot });
    },
    promise: (acceptor) => {
      const machine = machines[acceptor]!;
      const ballot = prepares.length === 0 ? 0 : pickRecent(prepares);
      if (machine.isDown || ballot === 0 || !allows(mayPromise, { state: machine.state, ballot }))
        return;
      const promise: PromiseMessage = { kind: 'promise', ballot, vote: machine.state.vote };
      machine.state = { ...machine.state, promised: ballot };
      machine.history = say(machine.history, promise);
      events.push({
        at: `a${acceptor + 1}`,
        kind: 'promise',
        ballot,
        votes:
          promise.vote === null
            ? []
            : [{ ballot: promise.vote.ballot, value: `v${promise.vote.value}` }],
      });
    },
    accept: () => {
      if (prepares.length === 0) return;
      const ballot = pickRecent(prepares);
      const promisesByAcceptor = histories().map((history) => lenientLeader.hears(history, ballot));
      const proposed = accepts.filter((vote) => vote.ballot === ballot).map(({ value }) => value);
      const allowedValues = proposable(
        lenientLeader,
        { ballot, opened: true, proposed, heard: promisesByAcceptor, quorums },
        values,
      );
      if (allowedValues.length === 0) return;
      const value = allowedValues[randomBelow(allowedValues.length)]!;
      if (proposed.length === 0) accepts.push({ ballot, value });
      const promised = setOf(
        promisesByAcceptor.flatMap((promises, acceptor) => (promises.length > 0 ? [acceptor] : [])),
      );
      const mayListQuorum = randomBelow(3) === 0 && proposed.length === 0;
      events.push({
        at: 'p1',
        kind: 'accept',
        ballot,
        value: `v${value}`,
        ...(mayListQuorum && { quorum: membersOf(promised).map((a) => `a${a + 1}`) }),
      });
    },
    vote: (acceptor) => {
      const machine = machines[acceptor]!;
      const vote = accepts.length === 0 ? null : pickRecent(accepts);
      if (machine.isDown || vote === null || !allows(mayVote, { state: machine.state, ...vote }))
        return;
      machine.state = { promised: vote.ballot, vote };
      // The acceptor may crash after storing the vote and before logging it.
      const crashesBeforeLogging = randomBelow(8) === 0;
      machine.history = say(machine.history, { kind: 'accepted', ...vote });
      if (crashesBeforeLogging) crash(acceptor);
      else
        events.push({
          at: `a${acceptor + 1}`,
          kind: 'accepted',
          ballot: vote.ballot,
          value: `v${vote.value}`,
        });
    },
    decide: () => {
      const [vote] = chosenVotes({
        accepts,
        histories: loggedHistories(events, machines, values),
        quorums,
      });
      if (vote === undefined || randomBelow(2) > 0) return;
      const mayListQuorum = randomBelow(3) === 0;
      const voters = setOf(
        machines.flatMap((_, a) =>
          events.some(
            (event) =>
              event.kind === 'accepted' && event.at === `a${a + 1}` && event.ballot === vote.ballot,
          )
            ? [a]
            : [],
        ),
      );
      const listsQuorum = includesQuorum(quorums.phase2, voters) && mayListQuorum;
      events.push({
        at: `l${1 + randomBelow(2)}`,
        kind: 'decided',
        value: `v${vote.value}`,
        ...(listsQuorum && {
          ballot: vote.ballot,
          quorum: membersOf(voters).map((a) => `a${a + 1}`),
        }),
      });
    },
    crash: (acceptor) => {
      if (machines[acceptor]!.isDown) restart(acceptor);
      else if (randomBelow(4) === 0) crash(acceptor);
    },
  };
  const crash = (acceptor: number): void => {
    machines[acceptor]!.isDown = true;
    events.push({ at: `a${acceptor + 1}`, kind: 'crash' });
  };
  const restart = (acceptor: number): void => {
    const {
      state: { promised, vote },
    } = machines[acceptor]!;
    machines[acceptor]!.isDown = false;
    const logsRecoveredState = randomBelow(2) === 0;
    events.push({
      at: `a${acceptor + 1}`,
      kind: 'restart',
      ...(logsRecoveredState && {
        promised: promised === 0 ? [] : promised,
        votes: vote === null ? [] : [{ ballot: vote.ballot, value: `v${vote.value}` }],
      }),
    });
  };
  for (let attempts = 0; events.length < length && attempts < length * 20; attempts++)
    steps[STEP_KINDS[randomBelow(STEP_KINDS.length)]!](randomBelow(quorums.acceptors));
  return events;
}

/**
 * Rebuilds each acceptor's history from its logged votes, which are the only ones that learners
 * see.
 */
const loggedHistories = (
  events: readonly TraceEvent[],
  machines: readonly unknown[],
  values: number,
): History[] =>
  machines.map((_, a) => {
    const votes = events.flatMap((event): Vote[] =>
      event.kind === 'accepted' && event.at === `a${a + 1}`
        ? [{ ballot: Number(event.ballot), value: Number(String(event.value).slice(1)) % values }]
        : [],
    );
    return { ...EMPTY_HISTORY, votes };
  });
