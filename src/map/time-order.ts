/**
 * Reads each node's lines once and oldest first, however they were exported. Only the map's rules
 * can tell which node wrote a line, so the files are first read as given. They are read again only
 * if the timestamps call for it.
 */

import { Spool } from '../trace/files/spool.js';
import { distinguishingNames } from './file-names.js';
import type { LogFile } from './mapping-pass.js';
import {
  type PlannedFile,
  type ReadingPlan,
  type StepBackLookup,
  planReading,
} from './timeline/plan.js';
import { type SurveyedFile, Survey } from './timeline/survey.js';

type ReopenableLog = LogFile & Required<Pick<LogFile, 'reopen'>>;

/**
 * Returns the last result of `read`, which must fill the survey that its first call receives.
 * Its `stepBackIn` has answers once that result is returned.
 * Throws a TraceError if the order of some lines is in doubt.
 */
export async function readInTimeOrder<Result>(
  logs: AsyncIterable<LogFile>,
  read: (
    logs: AsyncIterable<LogFile>,
    stepBackIn: StepBackLookup,
    survey?: Survey,
  ) => Promise<Result>,
): Promise<Result> {
  const survey = new Survey();
  const givenLogs: ReopenableLog[] = [];
  const spools: Spool[] = [];
  async function* openAsGiven(): AsyncGenerator<LogFile> {
    for await (const log of logs) {
      givenLogs.push(makeReopenable(log, spools));
      yield givenLogs.at(-1)!;
    }
  }
  let plan: ReadingPlan | undefined;
  const stepBackIn: StepBackLookup = (trace) => plan?.stepBackIn(trace);
  try {
    const result = await read(openAsGiven(), stepBackIn, survey);
    plan = planReading(survey);
    const { files, error } = plan;
    if (error !== undefined) throw error;
    if (files.every(isReadAsGiven)) return result;
    const plannedLogs = openAsPlanned(files, (file) => givenLogs[survey.files.indexOf(file)]!);
    return await read(plannedLogs, stepBackIn);
  } finally {
    survey.marks.remove();
    for (const spool of spools) spool.remove();
  }
}

const isReadAsGiven = ({ source, namesake, copies, predecessor }: PlannedFile): boolean =>
  namesake === source && copies.length === 0 && predecessor === undefined;

function makeReopenable(log: LogFile, spools: Spool[]): ReopenableLog {
  const { reopen, isPipe, input } = log;
  if (reopen !== undefined && isPipe !== true) return { ...log, reopen };
  const spool = new Spool();
  spools.push(spool);
  return { ...log, input: spool.tee(input), reopen: () => spool.read() };
}

async function* openAsPlanned(
  files: readonly PlannedFile[],
  logOf: (file: SurveyedFile) => ReopenableLog,
): AsyncGenerator<LogFile> {
  for (const { source, namesake, copies, predecessor, overlaps } of files) {
    const log = logOf(source);
    yield await Promise.resolve({
      ...log,
      input: log.reopen(),
      name: logOf(namesake).name ?? distinguishingNames([namesake.file])[0]!,
      copies,
      overlaps,
      ...(predecessor && { rotationPredecessor: predecessor }),
    });
  }
}
