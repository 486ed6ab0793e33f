import { it } from 'vitest';
import { expectNoFalseVerdict } from './expectations.js';
import { SIMULATOR_SOURCES } from './sources.js';

it.each(SIMULATOR_SOURCES)(
  'blames no healthy window of $name, and passes no proven fault',
  async (source) => {
    await expectNoFalseVerdict(source);
  },
);
