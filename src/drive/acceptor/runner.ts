/**
 * Runs sequences on a subject, each from a new acceptor; or, where snapshots are offered, from where they part. Where a restart is a new
 * process, sequences share it: each goes on with a copy of the disk that its acceptor left, taken when its process was killed or stopped.
 */
import type { Kept } from '../adapter/temp-folder.js';
import type { Alphabet, Input, Word } from './alphabet.js';
import type { Answer, Subject } from './acceptor.js';
import { SMALL } from './acceptor.js';

export interface RunResult {
  /** Answers are those from this input on; what came before was not given again. */
  readonly from: number;
  readonly answers: readonly Answer[];
}

/** Whether a copy of a disk is as good as the disk: if its process was killed, and if it was only stopped. */
interface Copies {
  readonly killed: boolean;
  readonly stopped: boolean;
}

/** Found out once of each subject, when it is needed. */
const copiesOf = new WeakMap<Subject, Copies>();

export class Runner {
  /** The inputs of the last sequence, each with a snapshot of what came after it. */
  private readonly trail: { readonly index: number; readonly snapshot: unknown }[] = [];
  /** By sequence up to a restart: the disk that is found there, and in how many processes it was written. */
  private readonly kept = new Map<string, { readonly disk: Kept; readonly processes: number }>();
  /** Sequences run. */
  runs = 0;
  /** Inputs given. */
  inputs = 0;
  /** Restarts that were a new process. */
  processes = 0;

  constructor(
    private readonly subject: Subject,
    private readonly alphabet: Alphabet,
  ) {}

  /** Says which sequences are run next, in this order: the subject may begin them sooner. */
  expect(words: readonly Word[]): void {
    if (this.subject.caps.snapshot !== true)
      this.subject.expect?.(words.map((word) => this.inputsOf(word)));
  }

  async run(word: Word, anew = false): Promise<RunResult> {
    this.runs++;
    const snapshots = this.subject.caps.snapshot === true && !anew;
    const back = snapshots || anew ? null : await this.restartAgain(word);
    const from = snapshots ? await this.goBack(word) : (back?.from ?? 0);
    if (from === 0 && back === null) await this.begin(snapshots ? [] : word);
    const answers: Answer[] = back === null ? [] : [back.answer];
    for (let at = from + answers.length; at < word.length; at++) {
      this.inputs++;
      answers.push(await this.subject.give(this.alphabet.input(word[at]!)));
      if (this.alphabet.isRestart(word[at]!)) this.noteRestart(word.slice(0, at + 1));
      if (snapshots && at < word.length - 1)
        this.trail.push({ index: word[at]!, snapshot: await this.subject.snapshot() });
    }
    return { from, answers };
  }

  private noteRestart(word: Word): void {
    const { found, processes } = this.subject;
    if (found === undefined || processes === undefined) return;
    this.processes++;
    if (found.bytes > SMALL) this.kept.clear();
    this.kept.set(word.join(), { disk: found, processes: processes - 1 });
  }

  /** `coming`: what follows, if nothing else does in between. */
  private async begin(coming: Word): Promise<void> {
    this.trail.length = 0;
    await this.subject.fresh(this.inputsOf(coming));
  }

  private inputsOf(word: Word): Input[] {
    return word.map((index) => this.alphabet.input(index));
  }

  /**
   * Has the disks ready that these sequences go on with after their restart, so that one new process is enough for all of them. Returns what was run for
   * that; nothing if each sequence is to have a process of its own.
   */
  async prepare(
    words: readonly Word[],
  ): Promise<readonly { readonly word: Word; readonly answers: readonly Answer[] }[]> {
    const { subject, alphabet } = this;
    const restart = alphabet.own('restart');
    const heads = new Map(
      words
        .filter(
          (word) =>
            word.indexOf(restart) > 0 && word.indexOf(restart) === word.lastIndexOf(restart),
        )
        .map((word) => word.slice(0, word.indexOf(restart) + 1))
        .map((head) => [head.join(), head]),
    );
    for (const head of this.kept.keys()) heads.delete(head);
    if (
      heads.size < 2 ||
      subject.keepDisk === undefined ||
      subject.caps.crash === true ||
      !(await this.copies()).stopped
    )
      return [];
    const ran = [];
    for (const [at, head] of [...heads.values()].entries()) {
      const isLast = at === heads.size - 1;
      const word = isLast ? head : head.slice(0, -1);
      ran.push({ word, answers: (await this.run(word, true)).answers });
      // The last one is killed.
      const disk = isLast ? undefined : subject.keepDisk();
      if (disk !== undefined) this.kept.set(head.join(), { disk, processes: subject.processes! });
    }
    return ran;
  }

  /** Goes on from the latest restart to which the disk is known; returns its place, and what is answered there. Null if there is none. */
  private async restartAgain(
    word: Word,
  ): Promise<{ readonly from: number; readonly answer: Answer } | null> {
    const { subject, alphabet, kept } = this;
    for (let from = word.length - 2; from >= 0 && kept.size > 0; from--) {
      const known = alphabet.isRestart(word[from]!)
        ? kept.get(word.slice(0, from + 1).join())
        : undefined;
      // A process must not go on with what it did itself.
      if (known === undefined || known.processes >= subject.processes!) continue;
      if (!(await this.copies()).killed) return null;
      return {
        from,
        answer: await subject.restartFrom!(known.disk, this.inputsOf(word.slice(from + 1))),
      };
    }
    return null;
  }

  private async copies(): Promise<Copies> {
    const known = copiesOf.get(this.subject) ?? (await this.compareCopies());
    copiesOf.set(this.subject, known);
    return known;
  }

  /** A copy is not as good if the acceptor remembers a vote on its disk, and not there: its files may name the folder that they are in. */
  private async compareCopies(): Promise<Copies> {
    const { subject, alphabet } = this;
    if (subject.restartFrom === undefined) return { killed: false, stopped: false };
    const before = [alphabet.prepare(1), alphabet.accept(1, 0)];
    const last = alphabet.input(alphabet.prepare(alphabet.ballots));
    await this.run(before, true);
    const stopped = subject.keepDisk?.();
    const { answers } = await this.run(
      [...before, alphabet.own('restart'), alphabet.prepare(alphabet.ballots)],
      true,
    );
    const isAsGood = async (disk: Kept | undefined): Promise<boolean> => {
      if (disk === undefined || disk.bytes > SMALL) return false;
      await subject.restartFrom!(disk, [last]);
      return (
        JSON.stringify((await subject.give(last)).replies) ===
        JSON.stringify(answers.at(-1)!.replies)
      );
    };
    const killed = await isAsGood(subject.found);
    return { killed, stopped: killed && (await isAsGood(stopped)) };
  }

  /** Restores the latest snapshot on the way of the word, and returns how many inputs it saves. */
  private async goBack(word: Word): Promise<number> {
    let common = 0;
    while (
      common < this.trail.length &&
      common < word.length - 1 &&
      this.trail[common]!.index === word[common]
    )
      common++;
    this.trail.length = common;
    if (common > 0) await this.subject.restore(this.trail[common - 1]!.snapshot);
    return common;
  }
}
