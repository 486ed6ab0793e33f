/**
 * Finds the inputs that show which local state a node is in. A *rival* is another local state, into
 * which a faulty node may have gone instead. Where a handler has several outcomes, the first is taken.
 */

import type { NodeMachine } from '../../engine/general/nodes/projection/node-machine.js';
import type { Position, Positions } from '../../engine/general/nodes/projection/positions.js';
import { type PairedMachine, type Word, findSeparatingWord } from '../cases/separating-words.js';

export const MAX_SUFFIX_LENGTH = 4;
/** Most pairs that cannot be separated in a few positions cannot be separated in any. */
const MAX_FAILED_SEARCHES = 3;

export interface Identifier {
  readonly suffixes: readonly Word[];
  /** The number of rivals that the suffixes separate from the state, and of all its rivals. */
  readonly separatedCount: number;
  readonly rivalCount: number;
}

interface Suffix {
  readonly word: Word;
  /** 1 for each rival that the word separates from the state. */
  readonly separates: Uint8Array;
}

/** What earlier positions with the same local state have shown. */
interface StateMemo {
  readonly suffixByInput: Map<number, Suffix>;
  readonly longerSuffixes: Suffix[];
  readonly failedSearches: Uint8Array;
}

/** The node's position is only computed for the pairs from which the search continues. */
interface Pair {
  readonly local: number;
  readonly rival: number;
  readonly position: () => Position;
}

export class Identifiers {
  private readonly memos = new Map<number, StateMemo>();
  private readonly byPosition = new Map<Position, Identifier>();

  constructor(
    private readonly machine: NodeMachine,
    private readonly positions: Positions,
    private readonly rivals: readonly number[],
  ) {}

  /** Returns words that the cluster can produce from the position. */
  at(position: Position): Identifier {
    if (!this.byPosition.has(position)) this.byPosition.set(position, this.identify(position));
    return this.byPosition.get(position)!;
  }

  private identify(position: Position): Identifier {
    const { rivals, machine } = this;
    const state = machine.classOf(position.local);
    const memo = this.memoOf(state);
    let remaining = [...rivals.keys()].filter((index) => rivals[index] !== state);
    const rivalCount = remaining.length;
    const suffixes: Word[] = [];
    const choose = ({ word, separates }: Suffix): void => {
      suffixes.push(word);
      remaining = remaining.filter((index) => separates[index] === 0);
    };

    const candidates = new Set([...this.singleInputsAt(position, memo), ...memo.longerSuffixes]);
    for (;;) {
      const best = takeBest(candidates, remaining);
      if (best === undefined) break;
      if (this.isPossible(position, best.word)) choose(best);
    }
    for (const index of [...remaining]) {
      if (memo.failedSearches[index] === MAX_FAILED_SEARCHES || !remaining.includes(index))
        continue;
      const start = { local: position.local, rival: rivals[index]!, position: () => position };
      const word = findSeparatingWord(this.pairedMachine, start, MAX_SUFFIX_LENGTH);
      if (word === null) {
        memo.failedSearches[index]!++;
        continue;
      }
      const suffix = this.suffixOf(position.local, word);
      memo.longerSuffixes.push(suffix);
      choose(suffix);
    }
    return { suffixes, separatedCount: rivalCount - remaining.length, rivalCount };
  }

  private memoOf(state: number): StateMemo {
    if (!this.memos.has(state)) {
      const failedSearches = new Uint8Array(this.rivals.length);
      this.memos.set(state, { suffixByInput: new Map(), longerSuffixes: [], failedSearches });
    }
    return this.memos.get(state)!;
  }

  private singleInputsAt(position: Position, { suffixByInput }: StateMemo): Suffix[] {
    return [...this.positions.offersAt(position).keys()].map((input) => {
      if (!suffixByInput.has(input))
        suffixByInput.set(input, this.suffixOf(position.local, [input]));
      return suffixByInput.get(input)!;
    });
  }

  private suffixOf(local: number, word: Word): Suffix {
    const separates = Uint8Array.from(this.rivals, (rival) =>
      this.separates(word, local, rival) ? 1 : 0,
    );
    return { word, separates };
  }

  private separates(word: Word, local: number, rival: number): boolean {
    let pair: ReturnType<Identifiers['stepLocals']> = { local, rival };
    for (const input of word) {
      pair = this.stepLocals(pair, input);
      if (pair === null || pair === 'separated') return pair === 'separated';
    }
    return false;
  }

  private stepLocals(
    { local, rival }: Omit<Pair, 'position'>,
    input: number,
  ): Omit<Pair, 'position'> | 'separated' | null {
    const own = this.machine.respond(local, input);
    const other = this.machine.respond(rival, input);
    if (own === undefined || other === undefined) return null;
    if (own.answersKey !== other.answersKey) return 'separated';
    const next = { local: own.outcomes[0]!.local, rival: other.outcomes[0]!.local };
    return this.machine.classOf(next.local) === this.machine.classOf(next.rival) ? null : next;
  }

  private isPossible(start: Position, word: Word): boolean {
    let position = start;
    for (const [index, input] of word.entries()) {
      const row = this.positions.offersAt(position).get(input);
      if (row === undefined) return false;
      if (index + 1 < word.length) position = this.positions.after(row, input, 0);
    }
    return true;
  }

  private readonly pairedMachine: PairedMachine<Pair> = {
    inputsOf: ({ position }) => this.positions.offersAt(position()).keys(),
    step: (pair, input) => {
      const next = this.stepLocals(pair, input);
      if (next === null || next === 'separated') return next;
      const { positions } = this;
      let target: Position | undefined;
      const position = (): Position =>
        (target ??= positions.after(positions.offersAt(pair.position()).get(input)!, input, 0));
      return { local: next.local, rival: next.rival, position };
    },
    keyOf: ({ local, rival }) => `${local} ${rival}`,
  };
}

/** Removes and returns the suffix that separates most of the rivals, unless none separates any. */
function takeBest(candidates: Set<Suffix>, rivals: readonly number[]): Suffix | undefined {
  let best: Suffix | undefined;
  let bestCount = 0;
  for (const candidate of candidates) {
    let count = 0;
    for (const index of rivals) count += candidate.separates[index]!;
    if (count === 0) candidates.delete(candidate);
    if (count <= bestCount) continue;
    best = candidate;
    bestCount = count;
  }
  if (best !== undefined) candidates.delete(best);
  return best;
}
