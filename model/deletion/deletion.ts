/**
 * A register whose key can be deleted and created again. Each ballot writes either its own number
 * or a tombstone, and an acceptor deletes its vote whenever the guard allows. Every request can be
 * delivered at any time after it is sent, so prepares need no step.
 */

import { mayPromise, mayVote } from '../acceptor.js';
import { type Guard, allows } from '../guard.js';
import type { Protocol, ProtocolStep } from '../protocol.js';
import { includesQuorum, majorities, membersOf, setOf } from '../quorum.js';
import { type Ballot, NO_BALLOT } from '../types.js';
import { replaceAt } from '../util/lists.js';
import { type DeletionContext, mayDeleteVote } from './guard.js';

/** The initial value, which is also the value of a tombstone. */
const EMPTY = 0;

interface KeyAcceptor {
  readonly promised: Ballot;
  /** The ballot of the stored vote. */
  readonly stored: Ballot;
  /** The ballots of all votes ever cast, in ascending order. */
  readonly votes: readonly Ballot[];
  /** By ballot, the vote that the acceptor reported, until that ballot's leader proposes. */
  readonly reports: readonly (Ballot | null)[];
}

export interface KeyState {
  readonly acceptors: readonly KeyAcceptor[];
  /** By ballot, the value that the leader read and the value that it proposed. */
  readonly proposals: readonly ({ readonly read: number; readonly value: number } | null)[];
}

type KeyStep = ProtocolStep<KeyState, string>;

const valueOf = ({ proposals }: KeyState, ballot: Ballot): number =>
  proposals[ballot]?.value ?? EMPTY;

const showValue = (value: number): string => (value === EMPTY ? 'the empty value' : `v${value}`);

function deletionContext(
  state: KeyState,
  { promised, stored }: KeyAcceptor,
  keptPromise: Ballot,
): DeletionContext {
  const { acceptors, proposals } = state;
  const ifValue = (ballot: Ballot): Ballot =>
    valueOf(state, ballot) === EMPTY ? NO_BALLOT : ballot;
  const mayHaveValue = (ballot: Ballot): boolean =>
    valueOf(state, ballot) !== EMPTY || acceptors.some(({ reports }) => reports[ballot] !== null);
  return {
    ballot: stored,
    isTombstone: valueOf(state, stored) === EMPTY,
    promised,
    keptPromise,
    lastValueBallot: Math.max(
      NO_BALLOT,
      ...[...proposals.keys()].slice(0, stored).filter(mayHaveValue),
    ),
    acceptors: acceptors.map((acceptor) => ({
      promised: acceptor.promised,
      valueBallot: ifValue(acceptor.stored),
      pendingReports: acceptor.reports.flatMap((reported, ballot) =>
        reported === null ? [] : [{ ballot, reported: ifValue(reported) }],
      ),
    })),
  };
}

function acceptorSteps(
  state: KeyState,
  index: number,
  mayDelete: Guard<DeletionContext>,
): KeyStep[] {
  const acceptor = state.acceptors[index]!;
  const { promised, stored, votes, reports } = acceptor;
  const steps: KeyStep[] = [];
  const addStep = (action: string, change: Partial<KeyAcceptor>): number =>
    steps.push({
      action: `a${index + 1} ${action}`,
      next: { ...state, acceptors: replaceAt(state.acceptors, index, { ...acceptor, ...change }) },
    });
  const vote = stored === NO_BALLOT ? null : { ballot: stored, value: valueOf(state, stored) };
  for (let ballot = 1; ballot < state.proposals.length; ballot++) {
    const proposal = state.proposals[ballot];
    const request = { state: { promised, vote }, ballot, value: valueOf(state, ballot) };
    if (allows(mayPromise, request))
      addStep(
        `promises ballot ${ballot} and reports ${vote === null ? 'no vote' : `its vote in ballot ${stored}`}`,
        { promised: ballot, reports: proposal ? reports : replaceAt(reports, ballot, stored) },
      );
    if (proposal && allows(mayVote, request))
      addStep(`votes for ${showValue(proposal.value)} in ballot ${ballot}`, {
        promised: ballot,
        stored: ballot,
        votes: [...new Set([...votes, ballot])].sort((a, b) => a - b),
      });
  }
  for (const keptPromise of vote === null ? [] : [promised, NO_BALLOT])
    if (allows(mayDelete, deletionContext(state, acceptor, keptPromise)))
      addStep(`deletes its vote${keptPromise === promised ? '' : ' and its promise'}`, {
        promised: keptPromise,
        stored: NO_BALLOT,
      });
  return steps;
}

/** Returns the proposals that the leader of `ballot` can make with the promises of `quorum`. */
function leaderSteps(state: KeyState, ballot: Ballot, quorum: readonly number[]): KeyStep[] {
  const reports = quorum.flatMap((member) => state.acceptors[member]!.reports[ballot] ?? []);
  if (reports.length < quorum.length) return [];
  const read = valueOf(state, Math.max(...reports));
  return [ballot, EMPTY].map((value) => ({
    action: `the leader of ballot ${ballot} reads ${showValue(read)} and proposes ${showValue(value)}`,
    next: {
      proposals: replaceAt(state.proposals, ballot, { read, value }),
      acceptors: state.acceptors.map((acceptor) => ({
        ...acceptor,
        reports: replaceAt(acceptor.reports, ballot, null),
      })),
    },
  }));
}

/** Creates the model, with majority quorums. */
export function deletableRegister(
  acceptorCount: number,
  ballots: number,
  mayDelete = mayDeleteVote,
): Protocol<KeyState, string> {
  const { phase1, phase2 } = majorities(acceptorCount);
  const indices = [...Array(acceptorCount).keys()];
  const nothing = Array<null>(ballots + 1).fill(null);
  const isChosen = ({ acceptors }: KeyState, ballot: Ballot): boolean =>
    includesQuorum(
      phase2,
      setOf(indices.filter((index) => acceptors[index]!.votes.includes(ballot))),
    );
  const readsLatestValue = (state: KeyState): boolean => {
    let readableValues = [EMPTY];
    return state.proposals.every((proposal, ballot) => {
      if (proposal === null) return true;
      const isLatest = readableValues.includes(proposal.read);
      readableValues = [...(isChosen(state, ballot) ? [] : readableValues), proposal.value];
      return isLatest;
    });
  };
  return {
    initial: {
      acceptors: indices.map(() => ({
        promised: NO_BALLOT,
        stored: NO_BALLOT,
        votes: [],
        reports: nothing,
      })),
      proposals: nothing,
    },
    next: (state) => [
      ...indices.flatMap((index) => acceptorSteps(state, index, mayDelete)),
      ...[...nothing.keys()].flatMap((ballot) =>
        phase1.flatMap((quorum) => leaderSteps(state, ballot, membersOf(quorum))),
      ),
    ],
    properties: [{ name: 'ReadsLatestValue', kind: 'state', holds: readsLatestValue }],
    exchanges: indices.slice(1).map((index) => (state) => {
      const acceptors = [...state.acceptors];
      acceptors.splice(index - 1, 2, acceptors[index]!, acceptors[index - 1]!);
      return { ...state, acceptors };
    }),
  };
}
