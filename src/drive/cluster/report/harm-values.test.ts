import { expect, test } from 'vitest';
import { formatValue } from '../../../report/text/event.js';
import { describeHarm } from './failure-text.js';
import type { ClusterFinding } from './finding.js';

test('a confirmed harm shows where two long values differ', () => {
  const values = ['held', 'free'].map(
    (end) => `${'a long start, '.repeat(9)}and the lock is ${end}`,
  );
  const events = values.map((value, action) => ({ action, event: { kind: 'decided', value } }));
  const got = `a decision for ${formatValue(values[1])}`;
  const harm = { observed: true, rule: 'agreement', line: 2, because: [1], expected: 'one', got };
  const finding = { rule: 'promise-kept', line: 1, events, harm } as unknown as ClusterFinding;
  expect(describeHarm(finding).slice(3)).toEqual([
    expect.stringMatching(/^Differs: +….*lock is free" \(step 2\)$/),
    expect.stringMatching(/^From: +….*lock is held" \(step 1\)$/),
  ]);
});
