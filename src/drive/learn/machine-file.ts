/** A learned machine as a file, `paxcheck-machine` version 1 (spec/machine-format.md), and back. What is read is not trusted. */
import type { Reply } from '../../../model/words.js';
import type {
  HelloAnswer,
  MachineFile,
  StoredInput,
  StoredMove,
  StoredReply,
} from '../../trace/wire/wire.js';
import type { Carried, Input } from '../acceptor/alphabet.js';
import { Alphabet, NOTHING_CARRIED } from '../acceptor/alphabet.js';
import type { Hypothesis, Move } from './hypothesis.js';
import { stateNames } from './state-names.js';
import { problemWithMachine } from '../adapter/validate.js';
import { showInput } from '../acceptor/wording.js';

/** Bad input: the file is no machine that a subject could have. */
export class MachineFileError extends Error {
  override readonly name = 'MachineFileError';
  readonly hint = 'paxcheck learn -o writes such files; spec/machine-format.md describes them';
}

const storedReply = (reply: Reply): StoredReply =>
  reply.kind === 'promise'
    ? { kind: 'promise', ballot: reply.ballot, votes: reply.vote === null ? [] : [reply.vote] }
    : reply;

const replyOf = (stored: StoredReply): Reply =>
  stored.kind === 'promise'
    ? { kind: 'promise', ballot: stored.ballot, vote: stored.votes[0] ?? null }
    : stored;

/** The machine as a file; the same for the same machine. */
export function machineFile(
  alphabet: Alphabet,
  machine: Hypothesis,
  { name, version, language }: HelloAnswer['implementation'],
): MachineFile {
  const names = stateNames(alphabet, machine);
  const moves = (state: number): StoredMove[] =>
    [...machine[state]!.moves]
      .sort(([one], [other]) => one - other)
      .flatMap(([index, { to, answer }]) => {
        const input = alphabet.input(index);
        // Files are about one slot, in which nobody is told what was chosen.
        return input.kind === 'decided'
          ? []
          : [
              {
                input,
                to,
                out: answer.replies.map(storedReply),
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
    restarts: alphabet.options.restart,
    persist: alphabet.options.persist,
    states: names.map((state, number) => ({ name: state.slice(0, 1000), moves: moves(number) })),
  };
}

/** The text of the file: a line for each move. */
export function machineText({ states, ...rest }: MachineFile): string {
  const state = ({ name, moves }: MachineFile['states'][number]): string =>
    `{"name":${JSON.stringify(name)},"moves":[\n${moves.map((move) => JSON.stringify(move)).join(',\n')}\n]}`;
  return `${JSON.stringify(rest).slice(0, -1)},"states":[\n${states.map(state).join(',\n')}\n]}\n`;
}

export interface StoredMachine {
  readonly alphabet: Alphabet;
  readonly machine: Hypothesis;
  readonly implementation: HelloAnswer['implementation'];
}

const MAX_STATES = 2000;

/** Reads the text of such a file. Throws MachineFileError. */
export function readMachine(text: string): StoredMachine {
  const file = parsed(text);
  const { ballots, values, restarts, persist, implementation, states } = file;
  if (states.length === 0 || states.length > MAX_STATES)
    throw new MachineFileError(`expected 1 to ${MAX_STATES} states, got ${states.length}`);
  const alphabet = new Alphabet({ ballots, values, restart: restarts, persist });
  const machine = states.map(({ moves }, state) => ({
    access: [],
    moves: movesOf(alphabet, states.length, state, moves),
  }));
  demandComplete(alphabet, machine);
  return { alphabet, machine, implementation };
}

function parsed(text: string): MachineFile {
  if (text.trim() === '') throw new MachineFileError('expected a machine, got an empty file');
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch (error) {
    throw new MachineFileError(
      `expected JSON: ${error instanceof Error ? error.message.slice(0, 200) : 'not JSON'}`,
    );
  }
  const problem = problemWithMachine(value);
  if (problem !== null) throw new MachineFileError(problem.slice(0, 1000));
  return value as MachineFile;
}

const isSame = (one: StoredInput, other: Input): boolean =>
  one.kind === other.kind &&
  (!('ballot' in one) || ('ballot' in other && one.ballot === other.ballot)) &&
  (!('value' in one) || ('value' in other && one.value === other.value));

function movesOf(
  alphabet: Alphabet,
  states: number,
  state: number,
  stored: readonly StoredMove[],
): Map<number, Move> {
  const moves = new Map<number, Move>();
  for (const [at, { input, to, out, skip }] of stored.entries()) {
    const fail = (problem: string): never => {
      throw new MachineFileError(`states[${state}].moves[${at}]: ${problem}`);
    };
    const index = alphabet.inputs.findIndex((known) => isSame(input, known));
    if (index < 0)
      fail(
        `${JSON.stringify(input)} is no input within ${alphabet.ballots} ballots and ${alphabet.values} values`,
      );
    if (moves.has(index)) fail(`a second move for ${showInput(alphabet.input(index))}`);
    if (to >= states) fail(`"to" is ${to}, and the last state is ${states - 1}`);
    moves.set(index, {
      to,
      answer: {
        replies: out.map(replyOf),
        claims: [],
        ...(skip !== undefined && { skipped: skip }),
      },
    });
  }
  return moves;
}

/** Whatever a correct cluster can send must have an answer. */
function demandComplete(alphabet: Alphabet, machine: Hypothesis): void {
  const places: { readonly state: number; readonly carried: Carried }[] = [
    { state: 0, carried: NOTHING_CARRIED },
  ];
  const seen = new Set(['0/0']);
  for (const { state, carried } of places) {
    for (const index of alphabet.inputs.keys()) {
      const after = alphabet.carry(carried, index);
      if (after === null) continue;
      const move = machine[state]!.moves.get(index);
      if (move === undefined)
        throw new MachineFileError(
          `states[${state}] has no move for ${showInput(alphabet.input(index))}, which a correct cluster can give it there`,
        );
      if (seen.has(`${move.to}/${after}`)) continue;
      seen.add(`${move.to}/${after}`);
      places.push({ state: move.to, carried: after });
    }
  }
}
