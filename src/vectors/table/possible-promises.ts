/**
 * Lists the promises that an acceptor could legally send in a case. The list may include illegal
 * promises, which their conditions reject, but a promise that is missing from it is a violation.
 */

import type { Ballot } from '../../../model/types.js';
import { combinationsOf, range } from '../../../model/util/lists.js';
import { LITERAL_BALLOTS as notation } from './notation.js';
import { distinctBy } from './role.js';
import { type Input, type PromiseOutput, type SlotVote, type TestCase, inputsOf } from './steps.js';

/**
 * Keeps the table small. A case with more combinations must wait for its votes, and then only the
 * promises that report those votes are listed. No case with other votes may prepare the same ballot,
 * because that case's promises would lack the conditions that reject them in this one.
 */
const MAX_PROMISES_PER_PREPARE = 256;

type Prepare = Extract<Input, { kind: 'prepare' }>;
type SlotReport = Pick<PromiseOutput, 'votes' | 'decided'>;

const hasTooManyCombinations = (choices: readonly (readonly SlotReport[])[]): boolean =>
  choices.reduce((count, { length }) => count * length, 1) > MAX_PROMISES_PER_PREPARE;

/** Returns the highest ballot below `ballot` in which the case has waited for a vote in the slot. */
function certainVoteBallot(steps: TestCase, slot: number | undefined, ballot: Ballot): Ballot {
  const awaitedOutputs = steps.flatMap((step) =>
    step.kind === 'wait' && step.until.length === 1 ? step.until : [],
  );
  const awaitedVotes = awaitedOutputs.flatMap((output) =>
    output.kind === 'accepted' && output.vote.slot === slot ? [output.vote] : [],
  );
  return Math.max(0, ...awaitedVotes.map((vote) => vote.ballot).filter((other) => other < ballot));
}

function highestPossibleFloor(inputs: readonly Input[]): number {
  const isChosen = (slot: number): boolean =>
    inputs.some(
      (input) =>
        (input.kind === 'decided' && input.slot === slot) ||
        ((input.kind === 'trim' || input.kind === 'install') && input.upto >= slot),
    );
  let floor = 1;
  while (isChosen(floor)) floor++;
  return floor;
}

/** `stepsBefore` precede the prepare, and `inputs` may have arrived when the promise is sent. */
function promisesFor(
  { ballot, from }: Prepare,
  stepsBefore: TestCase,
  inputs: readonly Input[],
): PromiseOutput[] {
  const proposals = distinctBy(
    inputs.flatMap((input): SlotVote[] => (input.kind === 'accept' ? [input.vote] : [])),
    (vote) => notation.voteName(vote),
  );
  const decisions = inputs.filter((input) => input.kind === 'decided');
  const slots = [...new Set([...proposals, ...decisions].map(({ slot }) => slot))].sort(
    (a = 0, b = 0) => a - b,
  );
  const reportsOf = (slot: number | undefined, lowestBallot: Ballot): SlotReport[] => {
    const decision = decisions.find((candidate) => candidate.slot === slot);
    return [
      ...(lowestBallot === 0 ? [{ votes: [] }] : []),
      ...proposals
        .filter((vote) => vote.slot === slot && vote.ballot >= lowestBallot)
        .map((vote) => ({ votes: [vote] })),
      ...(decision
        ? [{ votes: [], decided: [{ slot: decision.slot, value: decision.value }] }]
        : []),
    ];
  };
  return range(1, highestPossibleFloor(inputs)).flatMap((floor) => {
    const firstSlot = Math.max(floor, from ?? 1);
    const reportedSlots = slots.filter((slot) => (slot ?? firstSlot) >= firstSlot);
    let choices = reportedSlots.map((slot) => reportsOf(slot, 0));
    if (hasTooManyCombinations(choices))
      choices = reportedSlots.map((slot) =>
        reportsOf(slot, certainVoteBallot(stepsBefore, slot, ballot)),
      );
    if (hasTooManyCombinations(choices))
      throw new Error(`a case allows too many different promises for ballot ${ballot}`);
    return combinationsOf(choices).map((reports): PromiseOutput => {
      const decided = reports.flatMap((report) => report.decided ?? []);
      return {
        kind: 'promise',
        ballot,
        votes: reports.flatMap(({ votes }) => votes),
        ...(from !== undefined && { from }),
        ...(floor > 1 && { floor }),
        ...(decided.length > 0 && { decided }),
      };
    });
  });
}

export function possiblePromises(testCase: TestCase): PromiseOutput[] {
  const promises = testCase.flatMap((step, index) =>
    inputsOf([step]).flatMap((input) => {
      if (input.kind !== 'prepare') return [];
      // The answer to a held prepare can be computed after later inputs have arrived.
      const inputs = inputsOf(input.hold ? testCase : testCase.slice(0, index + 1));
      return promisesFor(input, testCase.slice(0, index), inputs);
    }),
  );
  return distinctBy(promises, (promise) => notation.outputName(promise));
}
