/** With one ballot for each of two proposers, no reply is stale and no quorum reports two votes. */

import { expect, it } from 'vitest';
import { runToCompletion } from '../../../../src/engine/search-limits.js';
import { type NodeContext, type NodeGroup, nodeProtocol } from '../../../../src/model.js';
import { generateModelVectors } from '../../../../src/vectors/model/model-vectors.js';
import { type Adapter, type VectorFile, run } from '../../../vectors/typescript/runner.js';

type Vote = { ballot: number; value: string };
type Message = { type: 'prepare' | 'promise' | 'accept'; ballot: number; vote: Vote | null };
type Proposer = { ballot: number; promises: Record<string, Vote | null> | null };
type Bug = 'stale-replies' | 'lowest-vote';

const ACCEPTORS = ['a1', 'a2', 'a3'];
const PROPOSERS = ['p1', 'p2'];

const proposers: NodeGroup<Proposer, Message, NodeContext> = {
  names: PROPOSERS,
  initial: { ballot: 0, promises: null },
  steps: {
    timeout(state, { self, within }) {
      const ballot = state.ballot === 0 ? PROPOSERS.indexOf(self) + 1 : state.ballot + 2;
      if (!within(ballot, 2)) return undefined;
      const message: Message = { type: 'prepare', ballot, vote: null };
      return { state: { ballot, promises: {} }, send: { to: ACCEPTORS, message } };
    },
  },
  receive(state, { ballot, vote }, { self, from }) {
    if (state.promises === null || ballot !== state.ballot) return undefined;
    const promises = { ...state.promises, [from]: vote };
    if (Object.keys(promises).length < 2) return { state: { ballot, promises } };
    const votes = Object.values(promises).filter((reported) => reported !== null);
    const value = votes.sort((a, b) => b.ballot - a.ballot)[0]?.value ?? self;
    const message: Message = { type: 'accept', ballot, vote: { ballot, value } };
    return { state: { ballot, promises: null }, send: { to: ACCEPTORS, message } };
  },
};

const acceptors: NodeGroup<{ promised: number; vote: Vote | null }, Message> = {
  names: ACCEPTORS,
  initial: { promised: 0, vote: null },
  receive({ promised, vote }, message, { from }) {
    const { type, ballot } = message;
    if (type === 'accept' && ballot >= promised)
      return { state: { promised: ballot, vote: message.vote } };
    if (ballot <= promised) return undefined;
    return {
      state: { promised: ballot, vote },
      send: { to: from, message: { type: 'promise', ballot, vote } },
    };
  },
};

/** An implementation of p1, which has no last ballot. */
function startProposer(bug: Bug | undefined): Adapter {
  const senders = new Set<unknown>();
  let ballot = -1;
  let adopted: Vote | null = null;
  const broadcast = (type: string, vote: Vote | null) =>
    ACCEPTORS.map((to) => ({ kind: 'send', to, message: { type, ballot, vote } }));
  const isBetter = (vote: Vote, other: Vote): boolean =>
    bug === 'lowest-vote' ? vote.ballot < other.ballot : vote.ballot > other.ballot;
  return (input) => {
    if (input.command === 'step') {
      ballot += 2;
      adopted = null;
      senders.clear();
      return broadcast('prepare', null);
    }
    const { ballot: promised, vote } = input.message as Message;
    if (senders.size === 2 || (promised !== ballot && bug !== 'stale-replies')) return [];
    senders.add(input.from);
    if (vote !== null && (adopted === null || isBetter(vote, adopted))) adopted = vote;
    return senders.size < 2 ? [] : broadcast('accept', { ballot, value: adopted?.value ?? 'p1' });
  };
}

it.each([1, 2])('random runs catch the bugs that need a third ballot (seed %i)', async (seed) => {
  const protocol = nodeProtocol({ nodes: { proposers, acceptors }, properties: [] });
  const { nodes } = runToCompletion(generateModelVectors(protocol, { seed }));
  const file = JSON.parse(JSON.stringify(nodes[0]!.file)) as VectorFile;
  async function failedGroups(bug?: Bug): Promise<unknown[]> {
    const { failures } = await run(file, () => startProposer(bug));
    return [...new Set(failures.map(({ id }) => id.split('/')[1]))];
  }
  expect(await failedGroups()).toEqual([]);
  expect(await failedGroups('stale-replies')).toEqual(['runs']);
  expect(await failedGroups('lowest-vote')).toEqual(['runs']);
});
