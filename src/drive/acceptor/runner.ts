/**
 * Runs input sequences on an acceptor. Each sequence runs on a new instance. If the acceptor
 * supports snapshots, a sequence instead resumes from the prefix that it shares with the previous
 * sequence.
 *
 * Starting a process for every restart is slow, so several sequences share one restarted process.
 * Each sequence continues from its own copy of the acceptor's disk, taken while the old process was
 * suspended or after it was killed.
 */

import type { DiskCopy } from '../adapter/temp-folder.js';
import { type AcceptorAnswer, type AcceptorSubject, SMALL_DISK_BYTES } from './acceptor.js';
import type { Alphabet, Input, InputWord } from './alphabet.js';

export interface RunResult {
  /**
   * The index of the input to which the first entry of `answers` belongs. Earlier inputs were not
   * sent again.
   */
  readonly startIndex: number;
  readonly answers: readonly AcceptorAnswer[];
}

/**
 * Records whether an acceptor recovers from a copy of its disk as it does from the original,
 * separately for copies taken after a kill and copies taken while the process is suspended.
 */
interface DiskCopySupport {
  readonly worksAfterKill: boolean;
  readonly worksAfterSuspend: boolean;
}

/** Caches, for each acceptor under test, whether it recovers correctly from a copy of its disk. */
const diskCopySupportCache = new WeakMap<AcceptorSubject, DiskCopySupport>();

export class SequenceRunner {
  /** The inputs of the previous sequence, each with the snapshot taken after it. */
  private readonly snapshotTrail: { readonly index: number; readonly snapshot: unknown }[] = [];
  /**
   * Maps each input prefix that ends in a restart to a copy of the acceptor's disk at that point.
   * Each entry also stores the number of process restarts so far, which identifies the process that
   * wrote the disk.
   */
  private readonly diskCopies = new Map<
    string,
    { readonly disk: DiskCopy; readonly processRestartCount: number }
  >();
  /** The number of sequences run. */
  runCount = 0;
  /** The number of inputs sent. */
  sentInputCount = 0;
  /** The number of restarts that started a new process. */
  processRestartCount = 0;

  constructor(
    private readonly subject: AcceptorSubject,
    private readonly alphabet: Alphabet,
  ) {}

  /** Announces the next sequences in order, so that they can be pipelined. */
  announceWords(inputWords: readonly InputWord[]): void {
    if (this.subject.caps.snapshot !== true)
      this.subject.announceSequences?.(inputWords.map((word) => this.inputsOf(word)));
  }

  async run(word: InputWord, mustStartFresh = false): Promise<RunResult> {
    this.runCount++;
    const useSnapshots = this.subject.caps.snapshot === true && !mustStartFresh;
    const resumePoint = useSnapshots || mustStartFresh ? null : await this.resumeFromDiskCopy(word);
    const startIndex = useSnapshots
      ? await this.restoreCommonPrefix(word)
      : (resumePoint?.startIndex ?? 0);
    if (startIndex === 0 && resumePoint === null) await this.startFresh(useSnapshots ? [] : word);
    const answers: AcceptorAnswer[] = resumePoint === null ? [] : [resumePoint.answer];
    for (let position = startIndex + answers.length; position < word.length; position++) {
      this.sentInputCount++;
      answers.push(await this.subject.sendInput(this.alphabet.inputAt(word[position]!)));
      if (this.alphabet.isRestart(word[position]!)) this.noteRestart(word.slice(0, position + 1));
      if (useSnapshots && position < word.length - 1)
        this.snapshotTrail.push({
          index: word[position]!,
          snapshot: await this.subject.snapshot(),
        });
    }
    return { startIndex, answers };
  }

  private noteRestart(word: InputWord): void {
    const { lastRestartDisk, restartCount } = this.subject;
    if (lastRestartDisk === undefined || restartCount === undefined) return;
    this.processRestartCount++;
    if (lastRestartDisk.bytes > SMALL_DISK_BYTES) this.diskCopies.clear();
    this.diskCopies.set(word.join(), {
      disk: lastRestartDisk,
      processRestartCount: restartCount - 1,
    });
  }

  /**
   * Starts a new acceptor instance. `upcomingWord` lists the inputs that will be sent next, so that
   * they can be pipelined.
   */
  private async startFresh(upcomingWord: InputWord): Promise<void> {
    this.snapshotTrail.length = 0;
    await this.subject.startFresh(this.inputsOf(upcomingWord));
  }

  private inputsOf(word: InputWord): Input[] {
    return word.map((index) => this.alphabet.inputAt(index));
  }

  /**
   * Runs each input sequence up to its restart and saves a copy of the acceptor's disk, so that one
   * new process can continue all the sequences. Returns the prefixes that were run, or an empty
   * list if each sequence needs its own process.
   */
  async prepareDiskCopies(
    inputWords: readonly InputWord[],
  ): Promise<readonly { readonly word: InputWord; readonly answers: readonly AcceptorAnswer[] }[]> {
    const { subject, alphabet } = this;
    const restartInputIndex = alphabet.indexOfKind('restart');
    const prefixes = new Map(
      inputWords
        .filter(
          (word) =>
            word.indexOf(restartInputIndex) > 0 &&
            word.indexOf(restartInputIndex) === word.lastIndexOf(restartInputIndex),
        )
        .map((word) => word.slice(0, word.indexOf(restartInputIndex) + 1))
        .map((prefix) => [prefix.join(), prefix]),
    );
    for (const prefix of this.diskCopies.keys()) prefixes.delete(prefix);
    if (
      prefixes.size < 2 ||
      subject.copyDisk === undefined ||
      subject.caps.crash === true ||
      !(await this.diskCopySupport()).worksAfterSuspend
    )
      return [];
    const results = [];
    for (const [position, prefix] of [...prefixes.values()].entries()) {
      const isLast = position === prefixes.size - 1;
      const word = isLast ? prefix : prefix.slice(0, -1);
      results.push({ word, answers: (await this.run(word, true)).answers });
      // The last input prefix runs through its restart, which kills the process and copies the
      // disk. The other prefixes need an explicit disk copy.
      const disk = isLast ? undefined : subject.copyDisk();
      if (disk !== undefined)
        this.diskCopies.set(prefix.join(), { disk, processRestartCount: subject.restartCount! });
    }
    return results;
  }

  /**
   * Resumes an input sequence from its latest restart that has a saved disk copy. Returns that
   * restart's index and answer, or null if no restart has a usable copy.
   */
  private async resumeFromDiskCopy(
    word: InputWord,
  ): Promise<{ readonly startIndex: number; readonly answer: AcceptorAnswer } | null> {
    const { subject, alphabet, diskCopies } = this;
    for (let startIndex = word.length - 2; startIndex >= 0 && diskCopies.size > 0; startIndex--) {
      const savedCopy = alphabet.isRestart(word[startIndex]!)
        ? diskCopies.get(word.slice(0, startIndex + 1).join())
        : undefined;
      // A process must not resume from a disk that it wrote itself, since it may still hold that
      // state in memory.
      if (savedCopy === undefined || savedCopy.processRestartCount >= subject.restartCount!)
        continue;
      if (!(await this.diskCopySupport()).worksAfterKill) return null;
      return {
        startIndex,
        answer: await subject.restartFrom!(
          savedCopy.disk,
          this.inputsOf(word.slice(startIndex + 1)),
        ),
      };
    }
    return null;
  }

  private async diskCopySupport(): Promise<DiskCopySupport> {
    const copySupport = diskCopySupportCache.get(this.subject) ?? (await this.testDiskCopies());
    diskCopySupportCache.set(this.subject, copySupport);
    return copySupport;
  }

  /**
   * Tests whether the acceptor recovers a vote from a copy of its disk as it does from the
   * original. Recovery from a copy can fail if the acceptor's files contain their own path.
   */
  private async testDiskCopies(): Promise<DiskCopySupport> {
    const { subject, alphabet } = this;
    if (subject.restartFrom === undefined)
      return { worksAfterKill: false, worksAfterSuspend: false };
    const votingPrefix = [alphabet.prepareIndex(1), alphabet.acceptIndex(1, 0)];
    const probeInput = alphabet.inputAt(alphabet.prepareIndex(alphabet.ballots));
    await this.run(votingPrefix, true);
    const suspendedCopy = subject.copyDisk?.();
    const { answers } = await this.run(
      [...votingPrefix, alphabet.indexOfKind('restart'), alphabet.prepareIndex(alphabet.ballots)],
      true,
    );
    const behavesLikeOriginal = async (disk: DiskCopy | undefined): Promise<boolean> => {
      if (disk === undefined || disk.bytes > SMALL_DISK_BYTES) return false;
      await subject.restartFrom!(disk, [probeInput]);
      return (
        JSON.stringify((await subject.sendInput(probeInput)).replies) ===
        JSON.stringify(answers.at(-1)!.replies)
      );
    };
    const worksAfterKill = await behavesLikeOriginal(subject.lastRestartDisk);
    return {
      worksAfterKill,
      worksAfterSuspend: worksAfterKill && (await behavesLikeOriginal(suspendedCopy)),
    };
  }

  /**
   * Restores the snapshot after the longest prefix shared with the previous sequence, and returns
   * that prefix's length.
   */
  private async restoreCommonPrefix(word: InputWord): Promise<number> {
    let commonLength = 0;
    while (
      commonLength < this.snapshotTrail.length &&
      commonLength < word.length - 1 &&
      this.snapshotTrail[commonLength]!.index === word[commonLength]
    )
      commonLength++;
    this.snapshotTrail.length = commonLength;
    if (commonLength > 0)
      await this.subject.restore(this.snapshotTrail[commonLength - 1]!.snapshot);
    return commonLength;
  }
}
