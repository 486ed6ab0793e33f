/**
 * What a lost vote costs where there are too many ballots to explore a cluster. The argument: the vote may have been part of a majority,
 * and the promise that does not report it part of another one, whose leader proposes another value. So that run is built, step by step.
 */
import { chosenValues } from '../../../model/learner.js';
import type { Action, Cluster, Transition } from '../../../model/synod.js';
import { initialCluster, isEnabled, saidIn, synod, take } from '../../../model/synod.js';
import type { Ballot, Value } from '../../../model/words.js';
import type { Run } from '../../engine/counterexample/run.js';
import type { Alphabet } from '../acceptor/alphabet.js';
import type { Seen } from '../acceptor/case.js';
import type { ClusterResult } from '../acceptor/cost.js';
import { ACCEPTORS, amongReferences, seenOnly } from '../acceptor/cost.js';
import { actionOf } from '../acceptor/wording.js';

/** In the run the first acceptor does what was seen, the second votes as it does for the vote that is lost, and the third hears of the last ballot. */
const [VOTES, HEARS] = [1, 2];

/** The cluster, with a run to two chosen values as all that is known of it; null if what was seen does not lead there. */
export function costOfLostVote(alphabet: Alphabet, { word, answers }: Seen): ClusterResult | null {
  const { values } = alphabet;
  const inputs = word.map((index) => alphabet.input(index));
  const [lost, last] = [inputs.filter((input) => input.kind === 'accept').at(-1), inputs.at(-1)!];
  if (lost === undefined || last.kind !== 'prepare') return null;
  const { machines, members } = amongReferences(
    seenOnly(alphabet, word, answers),
    ACCEPTORS,
    1,
    'does what was seen once, and nothing else',
  );
  const protocol = synod(ACCEPTORS, last.ballot, values, { machines });
  const start = initialCluster(protocol);
  const transitions: Transition[] = [];
  const now = (): Cluster => transitions.at(-1)?.next ?? start;
  const act = (...actions: readonly Action[]): boolean =>
    actions.every(
      (action) =>
        isEnabled(protocol, now(), action) && transitions.push(take(protocol, now(), action)) > 0,
    );
  const open = (ballot: Ballot, ...acceptors: readonly number[]): boolean =>
    (now().prepares.includes(ballot) || act({ kind: 'prepare', ballot })) &&
    act(...acceptors.map((acceptor): Action => ({ kind: 'promise', acceptor, ballot })));
  const vote = (acceptor: number, ballot: Ballot, value: Value): Action => ({
    kind: 'vote',
    acceptor,
    ballot,
    value,
  });

  for (const input of inputs) {
    // The others promise each ballot that something is proposed in: so its leader may propose it.
    const isReady =
      input.kind === 'prepare'
        ? open(input.ballot)
        : input.kind !== 'accept' || (open(input.ballot, VOTES, HEARS) && act({ ...input }));
    if (
      !isReady ||
      !act(actionOf(input)) ||
      (input === lost && !act(vote(VOTES, lost.ballot, lost.value)))
    )
      return null;
  }
  const { ballot } = last;
  const other = Array.from({ length: values }, (_, value) => value).find(
    (value) =>
      value !== lost.value && open(ballot, HEARS) && act({ kind: 'accept', ballot, value }),
  );
  if (
    other === undefined ||
    !act(vote(HEARS, ballot, other)) ||
    !open(ballot, VOTES) ||
    !act(vote(VOTES, ballot, other))
  )
    return null;
  return chosenValues(saidIn(protocol, now())).length < 2
    ? null
    : { members, protocol, clients: values, exploration: onlyThis({ start, transitions }) };
}

/** All that is known of the cluster is this run. */
const onlyThis = (run: Run): ClusterResult['exploration'] => ({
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
