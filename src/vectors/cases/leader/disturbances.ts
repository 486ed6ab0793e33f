/** The unusual events that a case inserts into a run. Each returns undefined where it cannot occur. */

import { type Input, type SlotVote, TIMEOUT } from '../../table/steps.js';
import {
  type Run,
  SECOND_REQUEST,
  accepted,
  currentProposals,
  hasQuorum,
  lastSentIn,
  possibleVoters,
  promisersOf,
  silentAcceptors,
  votersOf,
  withPromise,
  withRequest,
  withRestart,
  withSteps,
  withVote,
} from './run.js';
import { refusal } from './waits.js';

type Disturbance = (run: Run) => Run | undefined;

const inserting =
  (inputsAt: (run: Run) => readonly Input[]): Disturbance =>
  (run) => {
    const inputs = inputsAt(run);
    return inputs.length === 0 ? undefined : withSteps(run, ...inputs);
  };

const inTurn =
  (...disturbances: Disturbance[]): Disturbance =>
  (run) =>
    disturbances.reduce<Run | undefined>((last, disturb) => last && disturb(last), run);

/** Returns the acceptors that have not answered the leader's latest request. */
function awaitedAcceptors(run: Run): number[] {
  const proposal = currentProposals(run).at(-1);
  return proposal === undefined ? silentAcceptors(run) : possibleVoters(run, proposal);
}

const refusals = (count: number, gap: number): Disturbance =>
  inserting((run) =>
    awaitedAcceptors(run)
      .slice(0, count)
      .map((acceptor) => refusal(acceptor, run.ballot, lastSentIn(run, run.ballot), gap)),
  );

/** With a gap of 0, the acceptor refuses a repeated prepare, and its first answer is lost. */
const prepareRefusal = (gap: number, acceptorsAt: (run: Run) => number[]): Disturbance =>
  inserting((run) =>
    acceptorsAt(run)
      .slice(0, 1)
      .map((acceptor) => refusal(acceptor, run.ballot, 'prepare', gap)),
  );

const repeat = (kind: Input['kind'], index: number): Disturbance =>
  inserting(({ steps }) => {
    const reply = steps.filter((step): step is Input => step.kind === kind).at(index);
    return reply === undefined ? [] : [reply];
  });

const surplusPromises: Disturbance = (run) =>
  hasQuorum(run) && silentAcceptors(run).length > 0
    ? silentAcceptors(run).reduce(withPromise, run)
    : undefined;

/** Returns the first proposal of the current ballot, if the leader has made another one since. */
const earlierProposal = (run: Run): SlotVote | undefined =>
  currentProposals(run).slice(0, -1).at(0);

/** All remaining votes for one slot arrive while another slot is open. */
const otherSlotVotes: Disturbance = (start) => {
  const proposal = earlierProposal(start);
  return (
    proposal &&
    possibleVoters(start, proposal).reduce((run, voter) => withVote(run, voter, proposal), start)
  );
};

const repeatedOtherSlotVotes = inserting((run) => {
  const proposal = earlierProposal(run);
  return proposal ? votersOf(run, proposal).map((voter) => accepted(voter, proposal)) : [];
});

/** An acceptor answers a repeated prepare after it has voted, so it reports the current ballot. */
const promiseAfterVote: Disturbance = (run) => {
  const proposal = currentProposals(run)[0];
  const acceptor = proposal && possibleVoters(run, proposal)[0];
  if (proposal === undefined || acceptor === undefined) return undefined;
  const cluster = run.cluster.withVotes(proposal, [acceptor]);
  return { ...withSteps(run, cluster.promise(acceptor, run.ballot, run.ballot)), cluster };
};

const timeout = inserting(() => [TIMEOUT]);
const request: Disturbance = (run) => withRequest(run, SECOND_REQUEST);

/** The disturbances by the group that their cases belong to. */
export const DISTURBANCES = {
  refusal: [
    refusals(1, 1),
    refusals(Infinity, 1),
    inTurn(refusals(1, 2), timeout),
    inTurn(refusals(1, 1), request),
    prepareRefusal(0, silentAcceptors),
    prepareRefusal(1, promisersOf),
  ],
  timeout: [timeout, inTurn(timeout, request)],
  restart: [inTurn(withRestart, request), inTurn(withRestart, request, timeout)],
  request: [request, inTurn(request, timeout)],
  repeat: [
    repeat('promise', -1),
    repeat('promise', 0),
    repeat('accepted', -1),
    repeat('accepted', -2),
    promiseAfterVote,
    repeatedOtherSlotVotes,
  ],
  late: [surplusPromises, otherSlotVotes],
} as const satisfies Record<string, readonly Disturbance[]>;
