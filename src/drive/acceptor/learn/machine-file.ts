/**
 * Writes and reads learned machines in the format `paxcheck-machine` version 1
 * (spec/machine-format.md). Files are validated as untrusted input.
 */

import type { Reply } from '../../../../model/types.js';
import type {
  HelloAnswer,
  MachineFile,
  StoredInput,
  StoredMove,
  StoredReply,
} from '../../../trace/wire/wire.js';
import { findMachineFileProblem } from '../../adapter/validate.js';
import { type ProposalCode, type Input, Alphabet, NO_PROPOSALS } from '../alphabet.js';
import { formatAcceptorInput } from '../format.js';
import type { Hypothesis, MealyTransition } from './hypothesis.js';
import { stateNames } from './state-names.js';

/** Thrown when a file does not contain a valid state machine for an acceptor. */
export class MachineFileError extends Error {
  override readonly name = 'MachineFileError';
  readonly hint =
    'Create the file with "paxcheck learn -o". spec/machine-format.md describes the format.';
}

const toStoredReply = (reply: Reply): StoredReply =>
  reply.kind === 'promise'
    ? { kind: 'promise', ballot: reply.ballot, votes: reply.vote === null ? [] : [reply.vote] }
    : reply;

const fromStoredReply = (storedReply: StoredReply): Reply =>
  storedReply.kind === 'promise'
    ? { kind: 'promise', ballot: storedReply.ballot, vote: storedReply.votes[0] ?? null }
    : storedReply;

/** Converts a learned machine to its file representation. The output is deterministic. */
export function toMachineFile(
  alphabet: Alphabet,
  machine: Hypothesis,
  { name, version, language }: HelloAnswer['implementation'],
): MachineFile {
  const names = stateNames(alphabet, machine);
  const storedMovesOf = (state: number): StoredMove[] =>
    [...machine[state]!.moves]
      .sort(([a], [b]) => a - b)
      .flatMap(([index, { to, answer }]) => {
        const input = alphabet.inputAt(index);
        // Omit the inputs that notify the acceptor of a decided slot. The file format describes
        // only single-decree acceptors, which never receive such notifications.
        return input.kind === 'decided'
          ? []
          : [
              {
                input,
                to,
                out: answer.replies.map(toStoredReply),
                ...(answer.skipped !== undefined && { skip: answer.skipped.slice(0, 2000) }),
              },
            ];
      });
  return {
    format: 'paxcheck-machine',
    version: 1,
    implementation: {
      name: name.slice(0, 200),
      ...(version !== undefined && { version: version.slice(0, 200) }),
      ...(language !== undefined && { language: language.slice(0, 200) }),
    },
    ballots: alphabet.ballots,
    values: alphabet.values,
    restarts: alphabet.options.includesRestart,
    persist: alphabet.options.includesPersist,
    states: names.map((state, stateNumber) => ({
      name: state.slice(0, 1000),
      moves: storedMovesOf(stateNumber),
    })),
  };
}

/** Serializes a machine file as JSON with one transition per line. */
export function formatMachineFile({ states, ...header }: MachineFile): string {
  const formatState = ({ name, moves }: MachineFile['states'][number]): string =>
    `{"name":${JSON.stringify(name)},"moves":[\n${moves.map((move) => JSON.stringify(move)).join(',\n')}\n]}`;
  return `${JSON.stringify(header).slice(0, -1)},"states":[\n${states.map(formatState).join(',\n')}\n]}\n`;
}

export interface StoredMachine {
  readonly alphabet: Alphabet;
  readonly machine: Hypothesis;
  readonly implementation: HelloAnswer['implementation'];
}

const MAX_STATES = 2000;

/** Parses and validates the text of a machine file. Throws MachineFileError. */
export function readMachine(text: string): StoredMachine {
  const file = parseMachineFile(text);
  const { ballots, values, restarts, persist: includesPersist, implementation, states } = file;
  if (states.length === 0 || states.length > MAX_STATES)
    throw new MachineFileError(`expected 1 to ${MAX_STATES} states, got ${states.length}`);
  const alphabet = new Alphabet({ ballots, values, includesRestart: restarts, includesPersist });
  const machine = states.map(({ moves }, state) => ({
    access: [],
    moves: readTransitions(alphabet, states.length, state, moves),
  }));
  assertAllTransitionsDefined(alphabet, machine);
  return { alphabet, machine, implementation };
}

function parseMachineFile(text: string): MachineFile {
  if (text.trim() === '') throw new MachineFileError('expected a state machine, got an empty file');
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch (error) {
    throw new MachineFileError(
      `expected JSON: ${error instanceof Error ? error.message.slice(0, 200) : 'not JSON'}`,
    );
  }
  const problem = findMachineFileProblem(value);
  if (problem !== null) throw new MachineFileError(problem.slice(0, 1000));
  return value as MachineFile;
}

const isSameInput = (a: StoredInput, b: Input): boolean =>
  a.kind === b.kind &&
  (!('ballot' in a) || ('ballot' in b && a.ballot === b.ballot)) &&
  (!('value' in a) || ('value' in b && a.value === b.value));

function readTransitions(
  alphabet: Alphabet,
  stateCount: number,
  state: number,
  storedMoves: readonly StoredMove[],
): Map<number, MealyTransition> {
  const moves = new Map<number, MealyTransition>();
  for (const [position, { input, to, out, skip }] of storedMoves.entries()) {
    const fail = (problem: string): never => {
      throw new MachineFileError(`states[${state}].moves[${position}]: ${problem}`);
    };
    const index = alphabet.inputs.findIndex((candidate) => isSameInput(input, candidate));
    if (index < 0)
      fail(
        `${JSON.stringify(input)} is not a valid input for ` +
          `${alphabet.ballots} ballots and ${alphabet.values} values`,
      );
    if (moves.has(index))
      fail(`duplicate move for ${formatAcceptorInput(alphabet.inputAt(index))}`);
    if (to >= stateCount) fail(`"to" is ${to}, but the last state is ${stateCount - 1}`);
    moves.set(index, {
      to,
      answer: {
        replies: out.map(fromStoredReply),
        ballotMentions: [],
        ...(skip !== undefined && { skipped: skip }),
      },
    });
  }
  return moves;
}

/** Throws MachineFileError unless every input that a correct cluster can send has a transition. */
function assertAllTransitionsDefined(alphabet: Alphabet, machine: Hypothesis): void {
  const queue: { readonly state: number; readonly proposals: ProposalCode }[] = [
    { state: 0, proposals: NO_PROPOSALS },
  ];
  const visitedKeys = new Set(['0/0']);
  for (const { state, proposals } of queue) {
    for (const index of alphabet.inputs.keys()) {
      const nextProposals = alphabet.addProposal(proposals, index);
      if (nextProposals === null) continue;
      const move = machine[state]!.moves.get(index);
      if (move === undefined)
        throw new MachineFileError(
          `states[${state}] has no move for ` +
            `${formatAcceptorInput(alphabet.inputAt(index))}, which a correct cluster ` +
            'can send in that state',
        );
      if (visitedKeys.has(`${move.to}/${nextProposals}`)) continue;
      visitedKeys.add(`${move.to}/${nextProposals}`);
      queue.push({ state: move.to, proposals: nextProposals });
    }
  }
}
