/** Keeps the files of `--save` and `--save-trace` up to date while a cluster is tested. */

import { existsSync } from 'node:fs';
import { type Output, type OutputKind, derivedOutput, isTaken } from '../../base/output.js';
import { isStream } from '../../base/target-file.js';
import {
  type ClusterReport,
  type Schedule,
  filesOfRuns,
  numberedFile,
  recordedScheduleOf,
  serializeSchedule,
  shortRunFile,
  unresolvedOf,
} from '../../drive/drive.js';
import { isScheduleText } from '../../schedule/schedule-file.js';
import { discardResult, saveResult } from '../terminal/save-text.js';
import { markTrace, traceKind } from '../terminal/trace-output.js';

/** Users write schedules too. One that records a failure also shows its writer by `implementation`. */
const SCHEDULE: OutputKind = {
  description: 'marked as a schedule of "paxcheck drive"',
  matchesStart: (text) => isScheduleText(text) && /"(savedBy|implementation)":/.test(text),
};

/** `file` is the option's own value, `namedFile`, or a name that paxcheck has derived from it. */
const outputsOfOption =
  (option: string, kind: OutputKind) =>
  (namedFile: string, file: string): Output =>
    file === namedFile ? { option, file, kind } : derivedOutput(option, file, kind);

export const scheduleOutput = outputsOfOption('--save', SCHEDULE);
const traceOutput = outputsOfOption('--save-trace', traceKind('drive'));

/** Returns the text of a file for `--save`. */
export const markedSchedule = ({ format, version, ...fields }: Schedule): string =>
  serializeSchedule({ format, version, savedBy: 'paxcheck drive', ...fields });

/** Far more failures than a test can find and shrink. */
const MAX_FINDINGS = 999;

interface FindingOptions {
  readonly save?: string | undefined;
  readonly saveTrace?: string | undefined;
  readonly keepGoing?: boolean | undefined;
  readonly knownFailures?: string | undefined;
}

/** Returns the files of both options, with the existing ones that further failures would replace. */
export function findingOutputs({
  save,
  saveTrace,
  keepGoing,
  knownFailures,
}: FindingOptions): Output[] {
  const findingCount = keepGoing === true || knownFailures !== undefined ? MAX_FINDINGS : 1;
  const outputsOf = (
    outputOf: typeof scheduleOutput,
    file: string | undefined,
    count: number,
  ): Output[] => {
    if (file === undefined) return [];
    const furtherFiles = Array.from({ length: count }, (_, index) => numberedFile(file, index))
      .flatMap((numbered) => [numbered, shortRunFile(numbered)])
      .filter((name) => name !== file && isTaken(name));
    return [file, ...furtherFiles].map((name) => outputOf(file, name));
  };
  return [
    // The schedule of a node's error follows those of the findings.
    ...outputsOf(scheduleOutput, save, findingCount + 1),
    ...outputsOf(traceOutput, saveTrace, findingCount),
  ];
}

export const savedFindingsOf = ({
  keptGoing,
  findings,
}: ClusterReport): ClusterReport['findings'] => (keptGoing ? findings : findings.slice(0, 1));

type Entry = readonly [output: Output, text: string];

export class FindingFiles {
  private readonly savedEntries = new Map<string, Entry>();

  constructor(
    private readonly scheduleFile: string | undefined,
    private readonly traceFile: string | undefined,
  ) {}

  /** A pipe or device cannot take back what it has received, so it gets only the final findings. */
  save(report: ClusterReport, stage: 'interim' | 'final'): void {
    const entries = this.entriesFor(report);
    for (const [output, text] of entries) {
      const { file } = output;
      const [, savedText] = this.savedEntries.get(file) ?? [];
      const isCurrent = savedText === text && existsSync(file);
      if (isCurrent || (stage === 'interim' && isStream(file))) continue;
      if (saveResult(output, text)) this.savedEntries.set(file, [output, text]);
    }
    // Two failures may turn out to be the same once they are shrunk.
    for (const [file, [output]] of this.savedEntries) {
      if (entries.some(([current]) => current.file === file)) continue;
      discardResult(output);
      this.savedEntries.delete(file);
    }
  }

  private entriesFor(report: ClusterReport): Entry[] {
    const { scheduleFile, traceFile } = this;
    const entries: Entry[] = [];
    for (const [index, finding] of savedFindingsOf(report).entries()) {
      const runsFor = (file: string): ReturnType<typeof filesOfRuns> => {
        const numbered = numberedFile(file, index);
        return isStream(file) ? [[numbered, finding]] : filesOfRuns(finding, numbered);
      };
      if (scheduleFile !== undefined)
        for (const [file, run] of runsFor(scheduleFile))
          entries.push([
            scheduleOutput(scheduleFile, file),
            markedSchedule(recordedScheduleOf(run, report)),
          ]);
      if (traceFile !== undefined)
        for (const [file, run] of runsFor(traceFile))
          entries.push([traceOutput(traceFile, file), markTrace(run.trace, 'drive', file)]);
    }
    const unresolved = unresolvedOf(report)?.schedule;
    if (scheduleFile !== undefined && unresolved !== undefined)
      entries.push([scheduleOutput(scheduleFile, scheduleFile), markedSchedule(unresolved)]);
    return entries;
  }
}
