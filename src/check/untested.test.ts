import { expect, it } from 'vitest';
import { checkJson, describeCheck } from '../report/check/check-report.js';
import { bytesOf, storedTraces, traceIn } from '../testing/stored.nodejs.js';
import { type CheckResult, checkWithBlindSpots } from './testing/harness.js';

/** Checks a stored faulty trace, with a header that no longer declares these kinds complete. */
function checkWithout(name: string, kinds: readonly string[]): CheckResult {
  const stored = storedTraces().find(({ file }) => file.endsWith(`/${name}.ndjson`))!;
  const trace = traceIn(bytesOf(stored));
  const complete = trace.header.complete.filter((kind) => !kinds.includes(kind));
  return checkWithBlindSpots({ ...trace, header: { ...trace.header, complete } });
}

const untestedTextOf = (result: CheckResult): string | undefined =>
  /Untested:.*/s.exec(describeCheck(result).join(' '))?.[0].replace(/\s+/g, ' ');

it.each([
  ['applied-in-order', 'rule-applied-in-order-broken', ['applied', 'restart']],
  ['applied-in-order', 'rule-executed-once-broken', ['snapshot']],
  ['applied-in-order', 'whole-log-applied-in-order-broken', ['applied', 'restart']],
  ['snapshot-is-chosen', 'rule-snapshot-is-chosen-broken', ['accept', 'accepted']],
  ['linearizable', 'register-stale-read', ['propose']],
  ['vote-monotone', 'rule-vote-monotone-broken', ['accepted']],
])('lists %s as untested in %s without %j', (rule, name, kinds) => {
  const result = checkWithout(name, kinds);
  expect(checkJson(result)).toMatchObject({
    notTested: expect.arrayContaining([rule]) as unknown,
    exercised: { [rule]: 0 },
  });
  expect(untestedTextOf(result)).toContain(`${rule} (needs `);
});

it('says that a rule was only partly checked', () => {
  const result = checkWithout('configuration-late', ['configure']);
  expect(result.notTested).not.toContain('configuration-of-slot');
  expect(untestedTextOf(result)).toContain('part of configuration-of-slot (needs configure under');
});
