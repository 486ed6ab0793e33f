/** Decides from the timestamps in which order log files are read, and which lines are skipped. */

import { dirname, resolve } from 'node:path';
import type { TraceError } from '../../trace/parse/errors.js';
import { type LineRange, findCopies } from './copies.js';
import { groupBySharedKeys } from './groups.js';
import { isBefore, SECOND_MS } from './marks.js';
import { type StepBack, collectStepsBack, findMisplacedLines } from './misplaced.js';
import { type Survey, type SurveyedFile, hashOfTrace } from './survey.js';

export interface PlannedFile {
  readonly source: SurveyedFile;
  /** The file whose name identifies the node. */
  readonly namesake: SurveyedFile;
  readonly copies: readonly LineRange[];
  /** Set if the timestamps show that the file continues the one before it in the plan. */
  predecessor?: 'previous-file' | 'earlier-file';
  /** True if the file starts with a copy, which proves that no line is missing before it. */
  readonly overlaps: boolean;
}

export type StepBackLookup = (trace: string) => StepBack | undefined;

export interface ReadingPlan {
  readonly files: readonly PlannedFile[];
  /** Set if the order of some lines is in doubt. */
  readonly error: TraceError | undefined;
  /** Returns the first place where a trace's lines are read against their timestamps. */
  readonly stepBackIn: StepBackLookup;
}

/** A file with its rotated files, oldest first. */
type Rotation = readonly SurveyedFile[];

export function planReading(survey: Survey): ReadingPlan {
  const rotations: SurveyedFile[][] = [];
  for (const file of survey.files)
    if (file.isRotated) rotations.at(-1)!.push(file);
    else rotations.push([file]);
  const namesakes = findNamesakes(survey.files);
  const files = groupBySharedKeys(rotations, (rotation) =>
    rotation.flatMap((file) => [...file.nodes, namesakes.get(file) ?? file]),
  ).flatMap((group) => planGroup(survey, group, namesakes));
  let error: TraceError | undefined;
  const stepsBack = new Map<number, StepBack>();
  for (const { source, copies } of files) {
    if (!source.isSuspect || source.isSorted) continue;
    const rows = survey
      .rowsOf(source)
      .filter((row) => !isInRanges(survey.marks.at(row).line, copies));
    error ??= findMisplacedLines(survey.marks, rows, source.file);
    collectStepsBack(survey.marks, rows, source.file, stepsBack);
  }
  return { files, error, stepBackIn: (trace) => stepsBack.get(hashOfTrace(trace)) };
}

export const isInRanges = (line: number, ranges: readonly LineRange[]): boolean =>
  ranges.some(([first, last]) => first <= line && line <= last);

const isTimed = ({ startMs }: SurveyedFile): boolean => !Number.isNaN(startMs);
const startOf = (files: Rotation): number => files.find(isTimed)?.startMs ?? NaN;
const endOf = (files: Rotation): number =>
  Math.max(...files.filter(isTimed).map(({ endMs }) => endMs));
const compareTimes = (a: number, b: number): number =>
  Number(isBefore(b, a)) - Number(isBefore(a, b));
const oldestFirst = (a: Rotation, b: Rotation): number =>
  compareTimes(startOf(a), startOf(b)) || compareTimes(endOf(a), endOf(b));
const sourcesOf = (files: readonly PlannedFile[]): Rotation => files.map(({ source }) => source);
const follows = (later: Rotation, earlier: Rotation): boolean =>
  isBefore(startOf(earlier), endOf(later)) && !isBefore(startOf(later), endOf(earlier));

/** Chains the files that share a node. Files that it wrote side by side stay apart. */
function planGroup(
  survey: Survey,
  group: Rotation[],
  namesakes: ReadonlyMap<SurveyedFile, SurveyedFile>,
): PlannedFile[] {
  if (group.every((rotation) => rotation.some(isTimed))) group.sort(oldestFirst);
  const copiesByFile = copiesIn(survey, group.flat());
  const chains: PlannedFile[][] = [];
  for (const rotation of group) {
    const files = rotation.map((source): PlannedFile => ({
      source,
      namesake: namesakes.get(source) ?? source,
      copies: copiesByFile.get(source) ?? [],
      overlaps: startsWithCopy(survey, source, copiesByFile.get(source) ?? []),
    }));
    const first = files[0]!;
    const { firstEvent } = first.source;
    const candidates = chains.filter(
      (chain) => first.overlaps || follows(rotation, sourcesOf(chain)),
    );
    const chain =
      candidates.find(([head]) => head!.source.firstEvent?.trace === firstEvent?.trace) ??
      candidates[0];
    if (chain === undefined) chains.push(files);
    else {
      const pauseMs = startOf(rotation) - endOf(sourcesOf(chain));
      const isSeamless = pauseMs <= SECOND_MS || firstEvent?.kind === 'restart';
      first.predecessor = isSeamless ? 'previous-file' : 'earlier-file';
      chain.push(...files);
    }
  }
  return chains.flat();
}

function copiesIn(survey: Survey, files: readonly SurveyedFile[]): Map<SurveyedFile, LineRange[]> {
  const timedFiles = files.filter(isTimed);
  const mayRepeat = timedFiles.some(
    ({ isSuspect, isSorted, startMs }, index) =>
      isSuspect || isSorted || (index > 0 && !isBefore(timedFiles[index - 1]!.endMs, startMs)),
  );
  if (!mayRepeat) return new Map();
  const copies = findCopies(
    survey.marks,
    timedFiles.map((file) => survey.rowsOf(file)),
  );
  return new Map(timedFiles.map((file, index) => [file, copies[index]!]));
}

const startsWithCopy = (
  { marks }: Survey,
  source: SurveyedFile,
  copies: readonly LineRange[],
): boolean => copies.length > 0 && isInRanges(marks.at(source.firstRow).line, copies);

/** Kubernetes numbers a container's files by its starts: `0.log`, `1.log`. */
const START_NUMBER = /(?<=[\\/])\d+\.log[^\\/]*$/;
/** Marks the saved output of `kubectl logs --previous`. */
const PREVIOUS = /[._-]prev(?:ious)?(?=(?:\.[a-z]+)*$)/;

/**
 * Finds the files that are named as the starts of one node, and that follow each other in time. A
 * map that takes the node from the file name would otherwise see several nodes.
 */
function findNamesakes(files: readonly SurveyedFile[]): Map<SurveyedFile, SurveyedFile> {
  const numberedPaths = files
    .map(({ file }) => resolve(file))
    .filter((path) => START_NUMBER.test(path));
  // Within a single folder, the numbers may as well be those of nodes.
  const hasNodeFolders = new Set(numberedPaths.map((path) => dirname(path))).size > 1;
  const stemOf = ({ file }: SurveyedFile): string => {
    const path = resolve(file).replace(PREVIOUS, '');
    return hasNodeFolders ? path.replace(START_NUMBER, '') : path;
  };
  const namesakes = new Map<SurveyedFile, SurveyedFile>();
  for (const starts of groupBySharedKeys(files.filter(isTimed), (file) => [stemOf(file)])) {
    starts.sort((a, b) => oldestFirst([a], [b]));
    if (starts.slice(1).some(({ startMs }, index) => isBefore(startMs, starts[index]!.endMs)))
      continue;
    const namesake = starts.find(({ file }) => !PREVIOUS.test(file)) ?? starts[0]!;
    for (const file of starts) namesakes.set(file, namesake);
  }
  return namesakes;
}
