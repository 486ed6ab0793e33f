/** Lists all lessons by number. Links cite the numbers, so add a new lesson at the end. */

import { BASIC_LESSONS } from './basic.js';
import { ADVANCED_LESSONS } from './deep.js';
import type { Lesson } from './lesson.js';
import { LOG_LESSONS } from './logs.js';
import { REGISTER_LESSONS } from './registers.js';
import { SAFETY_LESSON } from './safety.js';

export const LESSONS: readonly Lesson[] = [
  ...BASIC_LESSONS,
  ...ADVANCED_LESSONS,
  ...REGISTER_LESSONS,
  ...LOG_LESSONS,
  SAFETY_LESSON,
];
