/**
 * Builds a counterexample to agreement for an acceptor whose promise omits an earlier vote. It is
 * used when there are too many ballots to model-check a cluster. In the constructed run, the
 * omitted vote helps one majority choose a value. The faulty promise then lets a later leader get a
 * different value chosen by another majority.
 */

import { chosenValues } from '../../../../model/learner.js';
import {
  type Action,
  type Cluster,
  type Transition,
  initialCluster,
  isEnabled,
  messageHistoryOf,
  synod,
  take,
} from '../../../../model/synod.js';
import type { Ballot, Value } from '../../../../model/types.js';
import type { Run } from '../../../engine/paxos/counterexample/run.js';
import type { Alphabet } from '../alphabet.js';
import type { ObservedSequence } from '../case.js';
import { actionOf } from '../format.js';
import {
  type ImpactSearchResult,
  CLUSTER_SIZE,
  mixWithReferenceAcceptors,
  createReplayMachine,
} from '../impact.js';

/**
 * The indexes of the two correct acceptors in the constructed counterexample; acceptor 0 is the
 * faulty one. Acceptor 1 joins it in the quorum that chooses the first value, and acceptor 2 joins
 * it in the quorum of the last ballot.
 */
const [FIRST_QUORUM_PARTNER, SECOND_QUORUM_PARTNER] = [1, 2];

/**
 * Constructs a run in which two values are chosen because the acceptor forgot a vote, and wraps it
 * as a model-checking result. Returns null if the observed input sequence does not lead to such a
 * run.
 */
export function buildLostVoteCounterexample(
  alphabet: Alphabet,
  { word, answers }: ObservedSequence,
): ImpactSearchResult | null {
  const { values } = alphabet;
  const inputs = word.map((index) => alphabet.inputAt(index));
  const [lostAccept, lastInput] = [
    inputs.filter((input) => input.kind === 'accept').at(-1),
    inputs.at(-1)!,
  ];
  if (lostAccept === undefined || lastInput.kind !== 'prepare') return null;
  const { machines, clusterDescription } = mixWithReferenceAcceptors(
    createReplayMachine(alphabet, word, answers),
    CLUSTER_SIZE,
    1,
    'only repeats the observed answers',
  );
  const protocol = synod(CLUSTER_SIZE, lastInput.ballot, values, { machines });
  const start = initialCluster(protocol);
  const transitions: Transition[] = [];
  const currentCluster = (): Cluster => transitions.at(-1)?.next ?? start;
  const tryActions = (...actions: readonly Action[]): boolean =>
    actions.every(
      (action) =>
        isEnabled(protocol, currentCluster(), action) &&
        transitions.push(take(protocol, currentCluster(), action)) > 0,
    );
  const tryPhase1 = (ballot: Ballot, ...acceptors: readonly number[]): boolean =>
    (currentCluster().prepares.includes(ballot) || tryActions({ kind: 'prepare', ballot })) &&
    tryActions(...acceptors.map((acceptor): Action => ({ kind: 'promise', acceptor, ballot })));
  const vote = (acceptor: number, ballot: Ballot, value: Value): Action => ({
    kind: 'vote',
    acceptor,
    ballot,
    value,
  });

  for (const input of inputs) {
    // The two reference acceptors promise every ballot that has a proposal, so that its leader is
    // allowed to propose.
    const isReady =
      input.kind === 'prepare'
        ? tryPhase1(input.ballot)
        : input.kind !== 'accept' ||
          (tryPhase1(input.ballot, FIRST_QUORUM_PARTNER, SECOND_QUORUM_PARTNER) &&
            tryActions({ ...input }));
    if (
      !isReady ||
      !tryActions(actionOf(input)) ||
      (input === lostAccept &&
        !tryActions(vote(FIRST_QUORUM_PARTNER, lostAccept.ballot, lostAccept.value)))
    )
      return null;
  }
  const { ballot } = lastInput;
  const conflictingValue = Array.from({ length: values }, (_, value) => value).find(
    (value) =>
      value !== lostAccept.value &&
      tryPhase1(ballot, SECOND_QUORUM_PARTNER) &&
      tryActions({ kind: 'accept', ballot, value }),
  );
  if (
    conflictingValue === undefined ||
    !tryActions(vote(SECOND_QUORUM_PARTNER, ballot, conflictingValue)) ||
    !tryPhase1(ballot, FIRST_QUORUM_PARTNER) ||
    !tryActions(vote(FIRST_QUORUM_PARTNER, ballot, conflictingValue))
  )
    return null;
  return chosenValues(messageHistoryOf(protocol, currentCluster())).length < 2
    ? null
    : {
        clusterDescription,
        protocol,
        clientValueCount: values,
        exploration: explorationFromRun({ start, transitions }),
      };
}

/**
 * Wraps a hand-constructed counterexample in the model checker's result type, marked as a
 * non-exhaustive search.
 */
const explorationFromRun = (run: Run): ImpactSearchResult['exploration'] => ({
  verdict: 'unsafe',
  distinct: run.transitions.length + 1,
  depth: run.transitions.length + 1,
  transitions: run.transitions.length,
  actions: { prepare: 0, promise: 0, accept: 0, vote: 0, crash: 0, act: 0 },
  degrees: new Float64Array(),
  complete: false,
  limit: null,
  frontier: 0,
  glimpsed: 0,
  exploredLength: 0,
  merged: { acceptors: false, values: false },
  reduced: null,
  bytes: 0,
  properties: [{ name: 'Agreement', kind: 'state', holds: false, run }],
});
