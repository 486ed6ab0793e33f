import { expect, test } from 'vitest';
import { sampleOf } from '../../../testing/sample.js';
import type { NodeModule } from '../../adapter/module/node.js';
import { driveClusterModule } from '../drive.js';

test.each(
  sampleOf(1, [
    ['synod', { kind: 'decided' }],
    ['multi', { kind: 'decided', slot: 1 }],
    ['whole-log', { kind: 'applied', slot: 1 }],
  ] as const),
)('a finding of the profile %s cites steps, not events or lines', async (profile, decision) => {
  const module: NodeModule = {
    profiles: [profile],
    createNode: () => ({
      propose: (value) => ({ events: [{ ...decision, value }] }),
      deliver: () => undefined,
    }),
  };
  const { findings } = await driveClusterModule(module, 'nodes', { runs: 0, schedules: 5 });
  const text = [findings[0]!.check.slice(1), findings[0]!.verboseCheck!.slice(1)].flat().join('\n');
  expect(text).toMatch(/(Cause|Violation): step 2/);
  expect(text).not.toMatch(/(lines?|event) \d|events:\d/);
});
