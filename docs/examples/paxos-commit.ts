/**
 * Paxos Commit with three acceptors. It follows Gray and Lamport, "Consensus on Transaction Commit"
 * (ACM Transactions on Database Systems 31(1), 2006), and the TLA+ specification in its appendix.
 *
 * Each resource manager has one Paxos instance, which decides whether that manager is prepared. The
 * transaction commits if every instance chooses "prepared". As in the specification, one leader
 * stands for the leaders of all ballots, and acts on the messages in its `inbox`.
 *
 *   --param managers=N   the number of resource managers (default 2)
 *   --param ballots=N    the number of ballots, including ballot 0 (default 2)
 *
 * With the defaults the model has 1,321,761 states. github.com/tlaplus/Examples publishes the same
 * count for TLC on specifications/transaction_commit/PaxosCommit.tla.
 *
 * Left out, as in the specification: the BeginCommit and Prepare messages, the registrar, leader
 * election, crashes, and the optimizations that save messages.
 */
import { nodeProtocol, type NodeEnvelope, type NodeGroup, type NodeOutcome } from 'paxcheck/model';

type Value = 'prepared' | 'aborted';
type ManagerState = Value | 'working' | 'committed';
interface Vote {
  readonly ballot: number;
  readonly value: Value;
}
/** An instance has the name of its resource manager. */
interface Round {
  readonly instance: string;
  readonly ballot: number;
}
type Message =
  | (Round & { readonly type: '1a' })
  | (Round & { readonly type: '1b'; readonly vote: Vote | null })
  | (Round & { readonly type: '2a' | '2b'; readonly value: Value })
  | { readonly type: 'commit' | 'abort' };
type Inbox = readonly NodeEnvelope<Message>[];
type AcceptorState = Readonly<Record<string, { promised: number; vote: Vote | null }>>;
/** For each of the leader's rounds, whether it has proposed a value. */
type LeaderState = readonly boolean[];

const ACCEPTORS = ['a1', 'a2', 'a3'];
const QUORUM_SIZE = 2;
const QUORUMS = ACCEPTORS.map((absent) => ACCEPTORS.filter((name) => name !== absent));

/** A resource manager proposes its own value in ballot 0, which needs no phase 1. */
const resourceManagers = (names: readonly string[]): NodeGroup<ManagerState, Message> => ({
  names,
  initial: 'working',
  steps: {
    vote: (state, { self }) =>
      (state === 'working' ? (['prepared', 'aborted'] as const) : []).map((value) => ({
        state: value,
        send: { to: ACCEPTORS, message: { type: '2a', instance: self, ballot: 0, value } },
      })),
  },
  receive: (_, { type }) => ({ state: type === 'commit' ? 'committed' : 'aborted' }),
});

const acceptors = (instances: readonly string[]): NodeGroup<AcceptorState, Message> => ({
  names: ACCEPTORS,
  initial: Object.fromEntries(instances.map((name) => [name, { promised: 0, vote: null }])),
  receive(state, message) {
    if (!('instance' in message)) return undefined;
    const { instance, ballot } = message;
    const { promised, vote } = state[instance]!;
    if (message.type === '1a' && ballot > promised)
      return {
        state: { ...state, [instance]: { promised: ballot, vote } },
        send: { to: 'leader', message: { type: '1b', instance, ballot, vote } },
      };
    if (message.type === '2a' && ballot >= promised)
      return {
        state: {
          ...state,
          [instance]: { promised: ballot, vote: { ballot, value: message.value } },
        },
        send: { to: 'leader', message: { ...message, type: '2b' } },
      };
    return undefined;
  },
});

const isInRound = (message: Round, { instance, ballot }: Round): boolean =>
  message.instance === instance && message.ballot === ballot;

/** Returns the value that each quorum of promises forces, or "aborted" if it reports no vote. */
const proposableValues = (inbox: Inbox, round: Round): Value[] =>
  QUORUMS.flatMap((quorum) => {
    const reports = inbox.flatMap(({ from, message }) =>
      message.type === '1b' && isInRound(message, round) && quorum.includes(from)
        ? [message.vote]
        : [],
    );
    if (reports.length < QUORUM_SIZE) return [];
    const [highest] = reports.filter((vote) => vote !== null).sort((a, b) => b.ballot - a.ballot);
    return [highest?.value ?? 'aborted'];
  });

const isChosenIn = (inbox: Inbox, round: Round, value: Value): boolean =>
  inbox.filter(
    ({ message }) => message.type === '2b' && isInRound(message, round) && message.value === value,
  ).length >= QUORUM_SIZE;

function leaders(
  instances: readonly string[],
  ballots: readonly number[],
): NodeGroup<LeaderState, Message> {
  const rounds = instances.flatMap((instance) =>
    ballots.slice(1).map((ballot) => ({ instance, ballot })),
  );
  return {
    names: ['leader'],
    initial: rounds.map(() => false),
    steps: {
      phase1a: () =>
        rounds.map((round) => ({ send: { to: ACCEPTORS, message: { type: '1a', ...round } } })),
      phase2a: (hasProposed, { inbox }) =>
        rounds.flatMap((round, index) =>
          (hasProposed[index]! ? [] : proposableValues(inbox, round)).map((value) => ({
            state: hasProposed.map((has, other) => has || other === index),
            send: { to: ACCEPTORS, message: { type: '2a' as const, ...round, value } },
          })),
        ),
      decide(_, { inbox }) {
        const isChosen = (instance: string, value: Value): boolean =>
          ballots.some((ballot) => isChosenIn(inbox, { instance, ballot }, value));
        const outcomes: NodeOutcome<LeaderState, Message>[] = [];
        if (instances.every((instance) => isChosen(instance, 'prepared')))
          outcomes.push({ send: { to: instances, message: { type: 'commit' } } });
        if (instances.some((instance) => isChosen(instance, 'aborted')))
          outcomes.push({ send: { to: instances, message: { type: 'abort' } } });
        return outcomes;
      },
    },
  };
}

export default function paxosCommit({ managers = 2, ballots = 2 } = {}) {
  const names = Array.from({ length: managers }, (_, index) => `r${index + 1}`);
  const ballotNumbers = Array.from({ length: ballots }, (_, ballot) => ballot);
  return nodeProtocol({
    nodes: {
      managers: resourceManagers(names),
      acceptors: acceptors(names),
      leaders: leaders(names, ballotNumbers),
    },
    properties: [
      {
        name: 'Consistent',
        kind: 'state',
        holds({ nodes }) {
          const states = Object.values(nodes.managers);
          return !(states.includes('committed') && states.includes('aborted'));
        },
      },
      {
        name: 'CanCommit',
        kind: 'possibility',
        holds: ({ nodes }) => Object.values(nodes.managers).every((state) => state === 'committed'),
      },
    ],
  });
}
