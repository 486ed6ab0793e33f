/** Groups rotated log files by name and orders them, oldest first. Nothing here reads a file. */

import { basename, dirname, resolve } from 'node:path';
import type { Timestamp } from './timestamps.js';

export interface LogFile {
  readonly file: string;
  /** The file's first timestamp, as `firstTimestamp` returns it. */
  readonly timestamp?: Timestamp | undefined;
}

/**
 * A log file in rotation order. `followsMissingFile` is true if a suffix number is missing between
 * the previous file and this one.
 */
export type RotatedFile<File extends LogFile = LogFile> = File & {
  readonly followsMissingFile: boolean;
};

type Suffix =
  | { readonly kind: 'date'; readonly digits: string }
  | { readonly kind: 'number'; readonly number: number }
  | { readonly kind: 'old' }
  | { readonly kind: 'none' };

interface SuffixedFile<File> {
  readonly entry: File;
  readonly suffix: Suffix;
}

/**
 * Groups the files that log rotation produced from the same log file, and sorts each group oldest
 * first. A file that was never rotated forms its own group. Groups are in order of their first
 * appearance in `files`.
 */
export function groupRotatedLogs<File extends LogFile>(
  files: readonly File[],
): RotatedFile<File>[][] {
  return groupByName(files).map((groupFiles) => {
    groupFiles.sort((a, b) => compareSuffixes(a.suffix, b.suffix));
    return markMissingFiles(sortByTimestamp(groupFiles));
  });
}

const COMPRESSION = /\.(?:gz|zst)$/i;
const LOG_EXTENSION = /\.(?:log|out|err|txt|trace|json|jsonl|ndjson|csv|edn)$/i;
const DATE = String.raw`(?:19|20)\d\d[-_.]?(?:0[1-9]|1[0-2])[-_.]?(?:0[1-9]|[12]\d|3[01])(?:[-_.T]?\d[\d._:T-]*)?Z?`;
/** Matches dated names such as `n1.log-20261218`, `node.2026-12-18` and `n1-2026-12-18.log`. */
const DATED_NAME = new RegExp(String.raw`^(|.*?[._-])(${DATE})(\.[a-z]+)?$`, 'i');
/**
 * Matches numbered names such as `n1.log.2`, `n1.log.old` and, with Unix time, `n1.log.1797552000`.
 */
const NUMBERED_NAME = /^(.+)[.-](\d+|old)$/i;
/** Matches names such as `app.2.log`, which Logback and Log4j write. */
const INFIX_NUMBERED_NAME = /^(.+)\.(\d{1,5})(\.log)$/i;
const MAX_SEQUENCE_DIGITS = 5;

function groupByName<File extends LogFile>(files: readonly File[]): SuffixedFile<File>[][] {
  const paths = files.map(({ file }) => resolve(file).replace(COMPRESSION, ''));
  const givenPaths = new Set(paths);
  const groups = new Map<string, SuffixedFile<File>[]>();
  paths.forEach((path, index) => {
    const folder = dirname(path);
    const { name, suffix } = splitName(basename(path), (candidate) =>
      givenPaths.has(resolve(folder, candidate)),
    );
    const key = `${folder}\0${name}`;
    const groupFiles = groups.get(key) ?? [];
    groupFiles.push({ entry: files[index]!, suffix });
    groups.set(key, groupFiles);
  });
  return [...groups.values()];
}

/**
 * Splits a file name into its base name and rotation suffix. A trailing number may instead identify
 * a node, as in `node.1` and `node.2`. So it counts as a rotation suffix only if it follows a log
 * file extension, or if the file without the number is also among the inputs.
 */
function splitName(
  name: string,
  isGiven: (name: string) => boolean,
): { name: string; suffix: Suffix } {
  const [, start = '', date, extension = ''] = DATED_NAME.exec(name) ?? [];
  if (date !== undefined)
    return {
      name: start.slice(0, -1) + extension,
      suffix: { kind: 'date', digits: date.replace(/\D/g, '') },
    };
  const [, stem = '', suffixText] = NUMBERED_NAME.exec(name) ?? [];
  if (suffixText !== undefined && (LOG_EXTENSION.test(stem) || isGiven(stem)))
    return { name: stem, suffix: suffixOf(suffixText) };
  const [, nameStart = '', number, nameEnd = ''] = INFIX_NUMBERED_NAME.exec(name) ?? [];
  if (number !== undefined && isGiven(nameStart + nameEnd))
    return { name: nameStart + nameEnd, suffix: suffixOf(number) };
  return { name, suffix: { kind: 'none' } };
}

function suffixOf(text: string): Suffix {
  if (text.toLowerCase() === 'old') return { kind: 'old' };
  return text.length > MAX_SEQUENCE_DIGITS
    ? { kind: 'date', digits: text }
    : { kind: 'number', number: Number(text) };
}

const OLDEST_FIRST: readonly Suffix['kind'][] = ['date', 'number', 'old', 'none'];

function compareSuffixes(a: Suffix, b: Suffix): number {
  if (a.kind === 'number' && b.kind === 'number') return b.number - a.number;
  if (a.kind === 'date' && b.kind === 'date')
    return Number(a.digits > b.digits) - Number(a.digits < b.digits);
  return OLDEST_FIRST.indexOf(a.kind) - OLDEST_FIRST.indexOf(b.kind);
}

const YEAR_MS = 366 * 24 * 3600 * 1000;

/**
 * Sorts stably by timestamp. Files without a timestamp, such as empty ones, keep their positions.
 */
function sortByTimestamp<File extends LogFile>(
  groupFiles: SuffixedFile<File>[],
): SuffixedFile<File>[] {
  const timestampedFiles = groupFiles.flatMap((member) => {
    const { timestamp } = member.entry;
    return timestamp === undefined ? [] : [{ member, ...timestamp }];
  });
  if (timestampedFiles.some(({ hasYear }) => hasYear !== timestampedFiles[0]!.hasYear))
    return groupFiles;
  const latestTimeMs = timestampedFiles.reduce(
    (maxTimeMs, { milliseconds }) => Math.max(maxTimeMs, milliseconds),
    -Infinity,
  );
  // Some timestamp formats omit the year. If such a timestamp is more than half a year before the
  // latest one, assume that it belongs to the next year, so that January sorts after December.
  const timeOf = ({ milliseconds, hasYear }: Timestamp): number =>
    !hasYear && latestTimeMs - milliseconds > YEAR_MS / 2 ? milliseconds + YEAR_MS : milliseconds;
  timestampedFiles.sort((a, b) => timeOf(a) - timeOf(b));
  let nextSortedIndex = 0;
  return groupFiles.map((member) =>
    member.entry.timestamp === undefined ? member : timestampedFiles[nextSortedIndex++]!.member,
  );
}

function markMissingFiles<File extends LogFile>(
  groupFiles: SuffixedFile<File>[],
): RotatedFile<File>[] {
  const numbers = groupFiles.flatMap(({ suffix }) =>
    suffix.kind === 'number' ? suffix.number : [],
  );
  // Rotation suffixes can run in either direction. If higher numbers mean older files, the current
  // file, which has no suffix, counts as number 0. If higher numbers mean newer files, the current
  // file gets no number.
  const isHigherSuffixNewer = numbers.length > 1 && numbers[0]! < numbers.at(-1)!;
  const rotationNumberOf = (suffix: Suffix | undefined): number | undefined => {
    if (suffix?.kind === 'number') return suffix.number;
    return suffix?.kind === 'none' && !isHigherSuffixNewer ? 0 : undefined;
  };
  return groupFiles.map(({ entry, suffix }, index) => {
    const [previousNumber, currentNumber] = [
      rotationNumberOf(groupFiles[index - 1]?.suffix),
      rotationNumberOf(suffix),
    ];
    if (previousNumber === undefined || currentNumber === undefined)
      return { ...entry, followsMissingFile: false };
    const [lowerNumber, higherNumber] = [
      Math.min(previousNumber, currentNumber),
      Math.max(previousNumber, currentNumber),
    ];
    const presentNumbers = new Set(
      numbers.filter((number) => lowerNumber < number && number < higherNumber),
    );
    return { ...entry, followsMissingFile: presentNumbers.size < higherNumber - lowerNumber - 1 };
  });
}
