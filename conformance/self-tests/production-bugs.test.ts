import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { check, describeCheck, readTraces } from '../../src/index.js';
import { sampleOf } from '../../src/testing/sample.js';

// The manual cites these files and lines.
test.each(
  sampleOf(1, [
    ['atlasdb/lost-vote-bug', 12, 'promise-reports-highest-vote'],
    ['weave/mixed-ballots-bug', 26, 'decision-has-quorum'],
    ['neo4j/vote-without-ballot-bug', 19, 'promise-reports-highest-vote'],
  ]),
)('%s is unsafe because of line %i, and no hint excuses it [%s]', async (name, line, rule) => {
  expect.assertions(4);
  const text = readFileSync(new URL(`../recordings/${name}.ndjson`, import.meta.url), 'utf8');
  for await (const trace of readTraces(text, 'run.ndjson')) {
    const result = check(trace);
    const report = describeCheck(result).join('\n');
    expect(result.verdict).toBe('unsafe');
    expect(report).toContain(`Cause: run.ndjson:${line} [${rule}]`);
    expect(report).toContain('Consequence, observed in this trace');
    expect(report).not.toContain('Hint:');
  }
});
