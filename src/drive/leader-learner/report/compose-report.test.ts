import { expect, test } from 'vitest';
import { type NodeModule, driveRoleModule } from '../../drive.js';

test.each(['ballot 3', 'x in ballot 3', '[1,p1]'])(
  'a report quotes the value "%s" as it is',
  async (value) => {
    const module: NodeModule = {
      createLearner: () => ({ deliver: () => [{ kind: 'decided', value }] }),
    };
    const { symptom } = await driveRoleModule('learner', module, 'learner', { length: 1 });
    expect(symptom?.got).toBe(`decided: "${value}"`);
  },
);

test("a report uses the learner's integer ballots, and attributes none to its decision", async () => {
  const module: NodeModule = {
    createLearner: () => ({
      deliver: (message) =>
        message.kind === 'accepted' ? [{ kind: 'decided', value: message.value }] : [],
    }),
  };
  const { symptom } = await driveRoleModule('learner', module, 'learner', { length: 1 });
  expect(symptom?.got).toMatch(/^decided: "[xy]"$/);
  expect(symptom?.numbers).toMatch(/ballot \d/);
});
