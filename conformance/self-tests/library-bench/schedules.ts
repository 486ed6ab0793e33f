/** The folder schedules/, which has one failing schedule for each bug of a cluster. */

import { readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { serializeSchedule } from '../../../src/drive/drive.js';
import type { Schedule } from '../../../src/schedule/schedule.js';
import type { Bug } from './bugs.js';
import { scoresOf } from './score.js';
import type { AttributedFailure, Search } from './search.js';

export const SCHEDULES = fileURLToPath(new URL('schedules/', import.meta.url));

/** A replay ignores these fields. They are large, and can hold a library's stack trace. */
const DISPLAY_FIELDS = ['implementation', 'failure', 'start', 'steps', 'trace'];

export const scheduleFileOf = ({ faulty, rules = [] }: Bug): string =>
  SCHEDULES + [faulty, ...rules.slice(0, 1), 'json'].join('.');

const confirmedThenShortest = (a: AttributedFailure, b: AttributedFailure): number =>
  Number(b.replay === 'fixed') - Number(a.replay === 'fixed') || a.length - b.length;

/** Replaces the schedule of each bug that the searches found. Returns the files. */
export function recordSchedules(searches: readonly Search[]): string[] {
  return scoresOf(searches).flatMap(({ bug, detections }) => {
    const source = [...detections].sort(confirmedThenShortest)[0]?.scheduleFile;
    if (source === undefined) return [];
    const schedule = JSON.parse(readFileSync(source, 'utf8')) as Schedule;
    for (const field of DISPLAY_FIELDS) Reflect.deleteProperty(schedule, field);
    const target = scheduleFileOf(bug);
    writeFileSync(target, serializeSchedule(schedule));
    return [target];
  });
}
