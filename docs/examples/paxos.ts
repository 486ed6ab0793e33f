// Single-decree Paxos for any number of acceptors. Each ballot has a proposer, which may choose
// any value that the promises allow. Check it with --reduce.
import { nodeProtocol, type NodeEnvelope, type NodeGroup } from 'paxcheck/model';

type Vote = { ballot: number; value: number };
type Message =
  | { type: 'prepare'; ballot: number }
  | { type: 'promise'; vote: Vote | null }
  | { type: 'accept' | 'accepted'; vote: Vote };
type Acceptor = { promised: number; vote: Vote | null };
type Proposer = { phase: 'idle' | 'preparing' | 'done'; heard: string[]; highest: Vote | null };

const upTo = (count: number) => Array.from({ length: count }, (_, index) => index + 1);
const ballotOf = (proposer: string) => Number(proposer.slice(1));

export default ({ acceptors = 3, ballots = 3, values = 2 } = {}) => {
  const to = upTo(acceptors).map((number) => `a${number}`);
  const isQuorum = ({ length }: readonly unknown[]) => 2 * length > acceptors;

  const proposers: NodeGroup<Proposer, Message> = {
    names: upTo(ballots).map((ballot) => `p${ballot}`),
    initial: { phase: 'idle', heard: [], highest: null },
    steps: {
      start(state, { self }) {
        if (state.phase !== 'idle') return;
        const message: Message = { type: 'prepare', ballot: ballotOf(self) };
        return { state: { ...state, phase: 'preparing' }, send: { to, message } };
      },
    },
    receive(state, message, { self, from }) {
      if (state.phase !== 'preparing' || message.type !== 'promise') return;
      const heard = [...new Set([...state.heard, from])].sort();
      const isHigher = (message.vote?.ballot ?? 0) > (state.highest?.ballot ?? 0);
      const highest = isHigher ? message.vote : state.highest;
      if (!isQuorum(heard)) return { state: { ...state, heard, highest } };
      return (highest === null ? upTo(values) : [highest.value]).map((value) => {
        const vote = { ballot: ballotOf(self), value };
        return {
          state: { phase: 'done', heard: [], highest: null },
          send: { to, message: { type: 'accept', vote } },
        };
      });
    },
  };

  const acceptorGroup: NodeGroup<Acceptor, Message> = {
    names: to,
    initial: { promised: 0, vote: null },
    receive({ promised, vote }, message, { from }) {
      if (message.type === 'prepare' && message.ballot > promised)
        return {
          state: { promised: message.ballot, vote },
          send: { to: from, message: { type: 'promise', vote } },
        };
      if (message.type === 'accept' && message.vote.ballot >= promised)
        return {
          state: { promised: message.vote.ballot, vote: message.vote },
          send: { to: 'learner', message: { type: 'accepted', vote: message.vote } },
        };
      return undefined;
    },
  };

  const learners: NodeGroup<null, Message> = { names: ['learner'], initial: null };

  function chosenValues(inbox: readonly NodeEnvelope<Message>[]): Set<number> {
    const votes = inbox.flatMap(({ message }) =>
      message.type === 'accepted' ? [message.vote] : [],
    );
    const isChosen = ({ ballot, value }: Vote) =>
      isQuorum(votes.filter((vote) => vote.ballot === ballot && vote.value === value));
    return new Set(votes.filter(isChosen).map(({ value }) => value));
  }

  return nodeProtocol({
    nodes: { proposers, acceptors: acceptorGroup, learners },
    properties: [
      { name: 'Agreement', kind: 'state', holds: (s) => chosenValues(s.inboxes.learner!).size < 2 },
      {
        name: 'CanChoose',
        kind: 'possibility',
        holds: (s) => chosenValues(s.inboxes.learner!).size > 0,
      },
    ],
  });
};
