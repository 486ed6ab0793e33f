/**
 * The lessons, in the order in which they build on each other. lesson.ts says what a lesson is; the texts and runs are in basic.ts, deep.ts,
 * registers.ts and logs.ts.
 */
import type { Lesson } from './lesson.js';
import { BASIC_LESSONS } from './basic.js';
import { DEEP_LESSONS } from './deep.js';
import { REGISTER_LESSONS } from './registers.js';
import { LOG_LESSONS } from './logs.js';

export const LESSONS: readonly Lesson[] = [
  ...BASIC_LESSONS,
  ...DEEP_LESSONS,
  ...REGISTER_LESSONS,
  ...LOG_LESSONS,
];
