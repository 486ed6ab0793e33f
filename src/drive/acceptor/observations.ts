/**
 * A prefix tree of all observed behaviour of an acceptor: a node is an input sequence, and an edge
 * is an input with its answer. Cached sequences are not rerun. If a prefix is rerun as part of a
 * longer sequence, different answers are recorded as nondeterminism.
 */

import type { AcceptorAnswer } from './acceptor.js';
import type { Alphabet, InputWord } from './alphabet.js';
import type { SequenceRunner } from './runner.js';
import {
  type ValueRenaming,
  canonicalizeWord,
  canonicalizeInput,
  initialRenaming,
  translateAnswer,
} from './value-symmetry.js';

export interface ObservationEdge {
  readonly answer: AcceptorAnswer;
  readonly node: ObservationNode;
}

export interface ObservationNode {
  readonly edges: Map<number, ObservationEdge>;
}

/**
 * A position in the prefix tree of observed input sequences. The tree stores values under canonical
 * names, so the cursor also holds the mapping from the caller's values to those names.
 */
export interface ObservationCursor {
  readonly node: ObservationNode;
  readonly renaming: ValueRenaming;
}

/** Evidence of nondeterminism: two runs of the same sequence with different last answers. */
export interface Nondeterminism {
  readonly word: InputWord;
  readonly firstAnswers: readonly AcceptorAnswer[];
  readonly secondAnswers: readonly AcceptorAnswer[];
}

const answerKeyCache = new WeakMap<AcceptorAnswer, string>();

/**
 * Returns a key that is equal for answers that a leader or the automaton learner cannot tell apart.
 */
export function answerKey(answer: AcceptorAnswer): string {
  let key = answerKeyCache.get(answer);
  if (key === undefined)
    answerKeyCache.set(
      answer,
      (key = JSON.stringify(answer.skipped === undefined ? answer.replies : 'skipped')),
    );
  return key;
}

/**
 * Returns true if two answers are equivalent according to `answerKey`, and their nacks also mention
 * the same ballots and values.
 */
export const isSameAnswer = (a: AcceptorAnswer, b: AcceptorAnswer): boolean =>
  a === b ||
  (answerKey(a) === answerKey(b) &&
    (a.ballotMentions.length + b.ballotMentions.length === 0 ||
      JSON.stringify(a.ballotMentions) === JSON.stringify(b.ballotMentions)));

/**
 * The number of input sequences per batch. Within a batch, a sequence that is a prefix of an
 * earlier sequence is not run separately.
 */
const BATCH_SIZE = 256;

const newNode = (): ObservationNode => ({ edges: new Map() });

export class Observations {
  readonly root = newNode();
  readonly startCursor: ObservationCursor;
  /** The first nondeterminism found. The tree keeps the answer that was observed first. */
  nondeterminism: Nondeterminism | null = null;
  /**
   * The number of tree nodes other than the root, which equals the number of cached input
   * sequences.
   */
  size = 0;
  /**
   * Caches the result of translating an answer from canonical value names back to the caller's
   * values, keyed by answer and value renaming.
   */
  private readonly translatedAnswerCache = new Map<AcceptorAnswer, Map<string, AcceptorAnswer>>();

  constructor(
    readonly alphabet: Alphabet,
    readonly runner: SequenceRunner,
    readonly useValueSymmetry: boolean,
  ) {
    this.startCursor = { node: this.root, renaming: initialRenaming(alphabet, useValueSymmetry) };
  }

  /**
   * Returns the acceptor's answers to an input sequence, running the sequence unless the answers
   * are cached.
   */
  async query(word: InputWord): Promise<readonly AcceptorAnswer[]> {
    return this.cachedAnswers(word) ?? this.run(word);
  }

  /**
   * Runs all uncached input sequences in order. Batching makes this faster than calling `query` for
   * each sequence.
   */
  async queryAll(inputWords: Iterable<InputWord>): Promise<void> {
    const batch: InputWord[] = [];
    for (const word of inputWords)
      if (batch.push(word) === BATCH_SIZE) await this.queryBatch(batch.splice(0));
    await this.queryBatch(batch);
  }

  private async queryBatch(inputWords: readonly InputWord[]): Promise<void> {
    const coveredPrefixes = new Set<string>();
    const uncachedWords: InputWord[] = [];
    for (const word of inputWords) {
      const canonicalWord = canonicalizeWord(this.alphabet, word, this.useValueSymmetry);
      if (coveredPrefixes.has(canonicalWord.join()) || this.cachedAnswers(canonicalWord) !== null)
        continue;
      for (let end = 1; end <= canonicalWord.length; end++)
        coveredPrefixes.add(canonicalWord.slice(0, end).join());
      uncachedWords.push(canonicalWord);
    }
    for (const { word, answers } of await this.runner.prepareDiskCopies(uncachedWords))
      this.add(word, 0, answers);
    const wordsToRun = uncachedWords.filter((word) => this.cachedAnswers(word) === null);
    this.runner.announceWords(wordsToRun);
    for (const word of wordsToRun) await this.run(word);
  }

  /**
   * Returns the cached answers to an input sequence, or null if any answer is missing from the
   * cache.
   */
  cachedAnswers(word: InputWord): readonly AcceptorAnswer[] | null {
    const answers: AcceptorAnswer[] = [];
    let cursor = this.startCursor;
    for (const index of word) {
      const step = this.step(cursor, index);
      if (step === null) return null;
      answers.push(step.answer);
      cursor = step.cursor;
    }
    return answers;
  }

  /**
   * Follows one input from a position in the prefix tree. Returns null if that input has not been
   * observed at that position.
   */
  step(
    { node, renaming }: ObservationCursor,
    index: number,
  ): { readonly answer: AcceptorAnswer; readonly cursor: ObservationCursor } | null {
    const canonicalInput = canonicalizeInput(this.alphabet, renaming, index);
    const edge = node.edges.get(canonicalInput.index);
    if (edge === undefined) return null;
    return {
      answer: this.translateCached(edge.answer, canonicalInput.renaming),
      cursor: { node: edge.node, renaming: canonicalInput.renaming },
    };
  }

  private translateCached(answer: AcceptorAnswer, renaming: ValueRenaming): AcceptorAnswer {
    if (renaming.every((value, index) => value === index)) return answer;
    const translations =
      this.translatedAnswerCache.get(answer) ?? new Map<string, AcceptorAnswer>();
    this.translatedAnswerCache.set(answer, translations);
    const renamingKey = renaming.join();
    let translatedAnswer = translations.get(renamingKey);
    if (translatedAnswer === undefined)
      translations.set(
        renamingKey,
        (translatedAnswer = translateAnswer(answer, renaming, this.alphabet.values)),
      );
    return translatedAnswer;
  }

  /**
   * Returns the tree position at the end of an input sequence, or null if the sequence has not been
   * observed.
   */
  cursorAt(word: InputWord): ObservationCursor | null {
    let cursor = this.startCursor;
    for (const index of word) {
      const step = this.step(cursor, index);
      if (step === null) return null;
      cursor = step.cursor;
    }
    return cursor;
  }

  /**
   * Returns up to `limit` observed input sequences that end at a leaf of the prefix tree. Their
   * values have canonical names.
   */
  maximalSequences(
    limit: number,
  ): { readonly word: InputWord; readonly answers: readonly AcceptorAnswer[] }[] {
    const sequences: { readonly word: InputWord; readonly answers: readonly AcceptorAnswer[] }[] =
      [];
    const visit = (
      node: ObservationNode,
      word: readonly number[],
      answers: readonly AcceptorAnswer[],
    ): void => {
      if (sequences.length >= limit) return;
      if (node.edges.size === 0) sequences.push({ word, answers });
      for (const [index, edge] of node.edges)
        visit(edge.node, [...word, index], [...answers, edge.answer]);
    };
    visit(this.root, [], []);
    return sequences;
  }

  /** Runs an input sequence without renaming its values. Neither reads nor updates the cache. */
  async runUncached(word: InputWord): Promise<readonly AcceptorAnswer[]> {
    return (await this.runner.run(word, true)).answers;
  }

  private async run(word: InputWord): Promise<readonly AcceptorAnswer[]> {
    const canonicalWord = canonicalizeWord(this.alphabet, word, this.useValueSymmetry);
    const { startIndex, answers } = await this.runner.run(canonicalWord);
    this.add(canonicalWord, startIndex, answers);
    return this.cachedAnswers(word)!;
  }

  private add(word: InputWord, firstAnswerIndex: number, answers: readonly AcceptorAnswer[]): void {
    let node = this.root;
    word.forEach((index, position) => {
      const answer = answers[position - firstAnswerIndex];
      let edge = node.edges.get(index);
      if (edge === undefined) {
        if (answer === undefined) throw new Error('an answer is missing');
        edge = { answer, node: newNode() };
        node.edges.set(index, edge);
        this.size++;
      } else if (answer !== undefined && !isSameAnswer(edge.answer, answer)) {
        this.recordNondeterminism(word.slice(0, position + 1), answers.slice(0, position + 1));
      }
      node = edge.node;
    });
  }

  private recordNondeterminism(word: InputWord, secondAnswers: readonly AcceptorAnswer[]): void {
    if (this.nondeterminism !== null) return;
    const firstAnswers: AcceptorAnswer[] = [];
    let node = this.root;
    for (const index of word) {
      const edge = node.edges.get(index)!;
      firstAnswers.push(edge.answer);
      node = edge.node;
    }
    this.nondeterminism = { word, firstAnswers, secondAnswers };
  }
}
