/**
 * Compares a learned machine with the reference acceptor, and finds a shortest input sequence for
 * each kind of difference.
 */

import { type AcceptorMachine, referenceAcceptor } from '../../../../model/acceptor.js';
import type { Reply } from '../../../../model/types.js';
import type { AcceptorAnswer } from '../acceptor.js';
import {
  type Alphabet,
  type ProposalCode,
  type Input,
  type InputWord,
  NO_PROPOSALS,
} from '../alphabet.js';
import { formatAcceptorInput, formatAcceptorReplies } from '../format.js';
import { renameValuesByBallot } from '../value-symmetry.js';
import type { Hypothesis } from './hypothesis.js';
import { stepModelAcceptor } from './minimal-machine.js';

export interface ReferenceDifference {
  /**
   * A short description of the difference. Input sequences that show the same kind of difference
   * from the reference acceptor have the same description.
   */
  readonly kind: string;
  readonly inputs: readonly string[];
  /** The learned machine's answer to the last input. */
  readonly answers: string;
  readonly reference: string;
}

const reference = referenceAcceptor as AcceptorMachine;

/** Removes nacks, so that silence and an explicit refusal compare as equal. */
const removeNacks = (replies: readonly Reply[]): readonly Reply[] =>
  replies.filter(({ kind }) => kind !== 'nack');

type Reaction = 'promises' | 'votes' | 'refuses' | 'sends several replies' | 'skips the input';

function classifyReaction({
  replies,
  skipped,
}: Pick<AcceptorAnswer, 'replies' | 'skipped'>): Reaction {
  if (skipped !== undefined) return 'skips the input';
  const [firstReply, secondReply] = removeNacks(replies);
  if (secondReply !== undefined) return 'sends several replies';
  return firstReply === undefined
    ? 'refuses'
    : firstReply.kind === 'promise'
      ? 'promises'
      : 'votes';
}

function describeDifferenceKind(
  input: Input,
  answer: AcceptorAnswer,
  expectedReplies: readonly Reply[],
): string {
  const [actualReaction, expectedReaction] = [
    classifyReaction(answer),
    classifyReaction({ replies: expectedReplies }),
  ];
  const inputName =
    input.kind === 'restart'
      ? 'a restart'
      : input.kind === 'persist'
        ? 'persist'
        : input.kind === 'prepare'
          ? 'a prepare'
          : 'an accept';
  if (actualReaction !== expectedReaction)
    return (
      `on ${inputName}, the acceptor ${actualReaction} but the reference ` +
      (expectedReaction === 'refuses' && (input.kind === 'restart' || input.kind === 'persist')
        ? 'sends nothing'
        : expectedReaction)
    );
  const [reply] = removeNacks(answer.replies);
  if (reply?.kind === 'promise') return 'the acceptor reports a different vote in a promise';
  return reply?.kind === 'accepted'
    ? 'the acceptor announces a different vote'
    : 'the acceptor sends a different reply';
}

interface ProductState {
  readonly state: number;
  readonly reference: unknown;
  readonly proposals: ProposalCode;
  readonly word: InputWord;
}

/**
 * Runs the learned machine and the reference acceptor in lockstep, breadth-first over input
 * sequences. Returns the sequences that they answer differently, shortest first. A sequence is not
 * extended past its first difference.
 */
export function findDifferences(
  alphabet: Alphabet,
  machine: Hypothesis,
  areValuesSymmetric: boolean,
): ReferenceDifference[] {
  const differenceByKind = new Map<string, ReferenceDifference>();
  const queue: ProductState[] = [
    { state: 0, reference: reference.initial, proposals: NO_PROPOSALS, word: [] },
  ];
  const visitedKeys = new Set<string>();
  for (const productState of queue) {
    for (const [index, { to, answer }] of [...machine[productState.state]!.moves].sort(
      ([a], [b]) => a - b,
    )) {
      const proposals = alphabet.addProposal(productState.proposals, index);
      if (proposals === null) continue;
      const step = stepModelAcceptor(reference, alphabet, productState.reference, index);
      const word = [...productState.word, index];
      if (
        answer.skipped !== undefined ||
        JSON.stringify(removeNacks(answer.replies)) !== JSON.stringify(removeNacks(step.replies))
      ) {
        const kind = describeDifferenceKind(alphabet.inputAt(index), answer, step.replies);
        if (!differenceByKind.has(kind))
          differenceByKind.set(
            kind,
            formatDifference(
              alphabet,
              machine,
              kind,
              areValuesSymmetric ? renameValuesByBallot(alphabet, word) : word,
            ),
          );
        continue;
      }
      const key = JSON.stringify([to, step.state, proposals]);
      if (visitedKeys.has(key)) continue;
      visitedKeys.add(key);
      queue.push({ state: to, reference: step.state, proposals, word });
    }
  }
  return [...differenceByKind.values()];
}

/**
 * Formats an input sequence together with two answers to its last input: the learned machine's and
 * the reference acceptor's.
 */
function formatDifference(
  alphabet: Alphabet,
  machine: Hypothesis,
  kind: string,
  word: InputWord,
): ReferenceDifference {
  let [state, referenceState]: [number, unknown] = [0, reference.initial];
  let [answers, referenceAnswer] = ['', ''];
  for (const index of word) {
    const transition = machine[state]!.moves.get(index)!;
    const step = stepModelAcceptor(reference, alphabet, referenceState, index);
    [state, referenceState] = [transition.to, step.state];
    answers =
      transition.answer.skipped === undefined
        ? formatAcceptorReplies(transition.answer.replies, alphabet.names)
        : `skipped (${transition.answer.skipped})`;
    referenceAnswer = formatAcceptorReplies(step.replies, alphabet.names);
  }
  return {
    kind,
    inputs: word.map((index) => formatAcceptorInput(alphabet.inputAt(index), alphabet.names)),
    answers,
    reference: referenceAnswer,
  };
}
