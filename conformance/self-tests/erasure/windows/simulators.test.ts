import { it } from 'vitest';
import { expectNoFalseVerdict } from './expectations.js';
import { SIMULATOR_SOURCES } from './sources.js';

it('judges the windows of one healthy and one faulty run', async () => {
  await expectNoFalseVerdict(SIMULATOR_SOURCES[0]!, 10);
});

for (const source of SIMULATOR_SOURCES)
  it(
    `blames no healthy window of '${source.name}', and passes no proven fault`,
    { tags: 'long' },
    async () => {
      await expectNoFalseVerdict(source);
    },
  );
