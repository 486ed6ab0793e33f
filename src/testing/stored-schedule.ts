/**
 * The schedules with which tests replay a bug. A stored schedule survives a change to the search.
 * After a change to its subject, `npm run record` repeats the search that its test names.
 */

import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { readSchedule, serializeSchedule } from '../schedule/schedule-file.js';
import type { Schedule } from '../schedule/schedule.js';

const FOLDER = join(import.meta.dirname, '../../conformance/self-tests/schedules');

/** Returns the text of a failing schedule's file, or the schedule itself. */
type Search = () => string | Schedule | Promise<string | Schedule>;

/** Returns the schedule's path. Give the test the tag `replays`, by which the script finds it. */
export async function storedScheduleFile(name: string, search: Search): Promise<string> {
  const file = join(FOLDER, `${name}.json`);
  if (process.env.PAXCHECK_RECORDS === 'true') {
    const found = await search();
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(
      file,
      serializeSchedule(withoutRecording(typeof found === 'string' ? parse(name, found) : found)),
    );
  }
  if (!existsSync(file))
    throw new Error(`There is no schedule ${name}. Run "npm run record -- TEST_FILE".`);
  return file;
}

/** The same, for a test that replays the schedule in its own process. */
export async function storedSchedule(name: string, search: Search): Promise<Schedule> {
  return parse(name, readFileSync(await storedScheduleFile(name, search), 'utf8'));
}

function parse(name: string, text: string): Schedule {
  const schedule = readSchedule(text);
  if (typeof schedule === 'string') throw new Error(`Cannot replay ${name}: ${schedule}`);
  return schedule;
}

/** A replay ignores the recording, which is most of a file. */
function withoutRecording(schedule: Schedule): Schedule {
  const { failure: _failure, start: _start, steps: _steps, trace: _trace, ...rest } = schedule;
  return rest;
}
