import { expect, test } from 'vitest';
import { nodeModule } from '../../../../../conformance/subjects/node.js';
import { createThreeNodeHarness } from '../../../../../conformance/subjects/nodes/test-cluster.js';
import { RandomChoices } from '../../../../base/random-choices.js';
import { sampleOf } from '../../../../testing/sample.js';
import type { DriveProfile } from '../../../adapter/profiles.js';
import { numberRun, parseRunNumber } from '../run-id.js';
import { simulateRun } from '../simulator.js';
import { drawAimedSettings } from './leadership-settings.js';

test.each(sampleOf(1, [1, 2, 3]))(
  'aimed runs catch a proposer that forgets its ballot, seed %i',
  async (seed) => {
    const harness = await createThreeNodeHarness(nodeModule('reuses-ballot'), { seed });
    let rule: string | undefined;
    for (let index = 9; index < 100 && rule === undefined; index += 10) {
      const runNumber = numberRun({ kind: 'aimed', index });
      const { cluster } = await simulateRun(harness, { runs: 100, sizes: [3] }, runNumber);
      rule = cluster.recorder.firstViolation?.rule;
    }
    expect(rule).toBe('ballot-owned');
  },
);

test('the settings of a released run follow from its draws alone', () => {
  const draw = (index: number) =>
    drawAimedSettings(
      new RandomChoices(1, 1),
      { isSingleDecree: true } as DriveProfile,
      parseRunNumber(4e9 + index),
    );
  expect(draw(9)).toEqual(draw(0));
});
