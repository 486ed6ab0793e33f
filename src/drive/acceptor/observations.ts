/**
 * A prefix tree of all observed behaviour of an acceptor: a node is an input sequence, and an edge
 * is an input with its answer. Cached sequences are not rerun. If a prefix is rerun as part of a
 * longer sequence, different answers are recorded as nondeterminism.
 */
import type { Alphabet, Word } from './alphabet.js';
import type { Renaming } from './exchange.js';
import { canonical, rename, startRenaming, translate } from './exchange.js';
import type { Runner } from './runner.js';
import type { Answer } from './acceptor.js';

export interface Edge {
  readonly answer: Answer;
  readonly node: Node;
}

export interface Node {
  readonly edges: Map<number, Edge>;
}

/** A position in the tree, with the renaming from the caller's values to the canonical ones. */
export interface Cursor {
  readonly node: Node;
  readonly renaming: Renaming;
}

/** Evidence of nondeterminism: two runs of the same sequence with different last answers. */
export interface Disagreement {
  readonly word: Word;
  readonly first: readonly Answer[];
  readonly second: readonly Answer[];
}

const answerKeyCache = new WeakMap<Answer, string>();

/**
 * Returns a key that is equal for answers that a leader or the automaton learner cannot tell apart.
 */
export function keyOf(answer: Answer): string {
  let key = answerKeyCache.get(answer);
  if (key === undefined)
    answerKeyCache.set(
      answer,
      (key = JSON.stringify(answer.skipped === undefined ? answer.replies : 'skipped')),
    );
  return key;
}

/**
 * Returns true if the answers have the same key and also mention the same ballots and values in
 * nacks.
 */
export const isSameAnswer = (a: Answer, b: Answer): boolean =>
  a === b ||
  (keyOf(a) === keyOf(b) &&
    (a.claims.length + b.claims.length === 0 ||
      JSON.stringify(a.claims) === JSON.stringify(b.claims)));

/** The number of sequences that are examined together for common prefixes. */
const BATCH_SIZE = 256;

const newNode = (): Node => ({ edges: new Map() });

export class Observations {
  readonly root = newNode();
  readonly start: Cursor;
  /** The first nondeterminism found. The tree keeps the answer that was observed first. */
  disagreement: Disagreement | null = null;
  /** The number of nodes excluding the root, that is, of sequences whose last answer is cached. */
  size = 0;
  /** Caches answers translated back to the caller's values, by answer and renaming. */
  private readonly translations = new Map<Answer, Map<string, Answer>>();

  constructor(
    readonly alphabet: Alphabet,
    readonly runner: Runner,
    readonly exchange: boolean,
  ) {
    this.start = { node: this.root, renaming: startRenaming(alphabet, exchange) };
  }

  /** Returns the answers to the word, running it unless they are cached. */
  async ask(word: Word): Promise<readonly Answer[]> {
    return this.known(word) ?? this.run(word);
  }

  /** Runs all uncached words in order. Batching makes this faster than calling `query` for each. */
  async askAll(inputWords: Iterable<Word>): Promise<void> {
    const batch: Word[] = [];
    for (const word of inputWords)
      if (batch.push(word) === BATCH_SIZE) await this.askSome(batch.splice(0));
    await this.askSome(batch);
  }

  private async askSome(inputWords: readonly Word[]): Promise<void> {
    const coveredPrefixes = new Set<string>();
    const uncachedWords: Word[] = [];
    for (const word of inputWords) {
      const canonicalWord = canonical(this.alphabet, word, this.exchange);
      if (coveredPrefixes.has(canonicalWord.join()) || this.known(canonicalWord) !== null) continue;
      for (let end = 1; end <= canonicalWord.length; end++)
        coveredPrefixes.add(canonicalWord.slice(0, end).join());
      uncachedWords.push(canonicalWord);
    }
    for (const { word, answers } of await this.runner.prepare(uncachedWords))
      this.add(word, 0, answers);
    const wordsToRun = uncachedWords.filter((word) => this.known(word) === null);
    this.runner.expect(wordsToRun);
    for (const word of wordsToRun) await this.run(word);
  }

  /** Returns the answers to the word, or null unless all of them are cached. */
  known(word: Word): readonly Answer[] | null {
    const answers: Answer[] = [];
    let cursor = this.start;
    for (const index of word) {
      const step = this.step(cursor, index);
      if (step === null) return null;
      answers.push(step.answer);
      cursor = step.cursor;
    }
    return answers;
  }

  /** Follows one input in the tree. Returns null if that input has not been observed here. */
  step(
    { node, renaming }: Cursor,
    index: number,
  ): { readonly answer: Answer; readonly cursor: Cursor } | null {
    const canonicalInput = rename(this.alphabet, renaming, index);
    const edge = node.edges.get(canonicalInput.index);
    if (edge === undefined) return null;
    return {
      answer: this.translated(edge.answer, canonicalInput.renaming),
      cursor: { node: edge.node, renaming: canonicalInput.renaming },
    };
  }

  private translated(answer: Answer, renaming: Renaming): Answer {
    if (renaming.every((value, index) => value === index)) return answer;
    const translations = this.translations.get(answer) ?? new Map<string, Answer>();
    this.translations.set(answer, translations);
    const renamingKey = renaming.join();
    let translated = translations.get(renamingKey);
    if (translated === undefined)
      translations.set(
        renamingKey,
        (translated = translate(answer, renaming, this.alphabet.values)),
      );
    return translated;
  }

  /** Returns the cursor at the end of the word, or null if the word has not been observed. */
  at(word: Word): Cursor | null {
    let cursor = this.start;
    for (const index of word) {
      const step = this.step(cursor, index);
      if (step === null) return null;
      cursor = step.cursor;
    }
    return cursor;
  }

  /**
   * Returns up to `limit` observed sequences, in canonical form, that are not a prefix of another
   * one.
   */
  longest(limit: number): { readonly word: Word; readonly answers: readonly Answer[] }[] {
    const sequences: { readonly word: Word; readonly answers: readonly Answer[] }[] = [];
    const visit = (node: Node, word: readonly number[], answers: readonly Answer[]): void => {
      if (sequences.length >= limit) return;
      if (node.edges.size === 0) sequences.push({ word, answers });
      for (const [index, edge] of node.edges)
        visit(edge.node, [...word, index], [...answers, edge.answer]);
    };
    visit(this.root, [], []);
    return sequences;
  }

  /** Runs the word without renaming its values, bypassing the cache and not adding to it. */
  async runAsIs(word: Word): Promise<readonly Answer[]> {
    return (await this.runner.run(word, true)).answers;
  }

  private async run(word: Word): Promise<readonly Answer[]> {
    const canonicalWord = canonical(this.alphabet, word, this.exchange);
    const { from, answers } = await this.runner.run(canonicalWord);
    this.add(canonicalWord, from, answers);
    return this.known(word)!;
  }

  private add(word: Word, from: number, answers: readonly Answer[]): void {
    let node = this.root;
    word.forEach((index, position) => {
      const answer = answers[position - from];
      let edge = node.edges.get(index);
      if (edge === undefined) {
        if (answer === undefined) throw new Error('an answer is missing');
        edge = { answer, node: newNode() };
        node.edges.set(index, edge);
        this.size++;
      } else if (answer !== undefined && !isSameAnswer(edge.answer, answer)) {
        this.disagree(word.slice(0, position + 1), answers.slice(0, position + 1));
      }
      node = edge.node;
    });
  }

  private disagree(word: Word, secondAnswers: readonly Answer[]): void {
    if (this.disagreement !== null) return;
    const firstAnswers: Answer[] = [];
    let node = this.root;
    for (const index of word) {
      const edge = node.edges.get(index)!;
      firstAnswers.push(edge.answer);
      node = edge.node;
    }
    this.disagreement = { word, first: firstAnswers, second: secondAnswers };
  }
}
