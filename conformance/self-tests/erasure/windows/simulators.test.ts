import { it } from 'vitest';
import { expectNoFalseVerdict } from './expectations.js';
import { SIMULATOR_SOURCES } from './sources.js';

for (const [index, source] of SIMULATOR_SOURCES.entries())
  it(
    `blames no healthy window of '${source.name}', and passes no proven fault`,
    { tags: index === 0 ? [] : ['long'] },
    async () => {
      await expectNoFalseVerdict(source);
    },
  );
