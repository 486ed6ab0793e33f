import { expect, test } from 'vitest';
import { check } from '../../check/testing/harness.js';
import { buildHeader } from '../../testing/traces.js';
import type { TraceEvent } from '../../trace/wire/wire.js';
import { checkJson, describeCheck } from './check-report.js';
import { describeGap } from './evidence.js';
import type { ResultWithAudience } from './remedies.js';

const HEADER = buildHeader({
  version: '1.0',
  nodes: [{ id: 'a1', roles: ['acceptor', 'leader'] }],
  complete: ['promise', 'accepted'],
});

function checkBrokenPromise(value: string): ResultWithAudience {
  const events: TraceEvent[] = [
    { at: 'a1', kind: 'promise', ballot: 2, votes: [] },
    { at: 'a1', kind: 'accepted', ballot: 1, value },
  ];
  return check({
    file: 'trace',
    header: HEADER,
    headerLine: 1,
    warnings: [],
    events: events.map((event, index) => ({ event, line: index + 2 })),
  });
}

test('a bare comparison is shown only with its formula, and is not marked in JSON', () => {
  const result = checkBrokenPromise('x');
  expect(describeCheck(result).join()).not.toContain('1 >= 2');
  expect(describeCheck(result, { verbose: true }).join()).toContain('fails for: 1 >= 2');
  expect(JSON.stringify(checkJson(result))).toContain('"numbers":"1 >= 2"}');
});

test("an adapter's author gets other advice, but the same values", () => {
  const value = 'raise --limit slots=N';
  const result: ResultWithAudience = {
    ...checkBrokenPromise(value),
    placeOfDeclarations: 'the answer to hello',
  };
  const report = describeCheck(result).join();
  expect(report).toContain(`"${value}"`);
  expect(report).toContain('"complete" in the answer to hello');
  expect(describeGap({ kind: 'trimmed-slots', count: 1 }, result).remedy).toContain(
    'run "paxcheck check --limit trimmed-slots=N" on the saved trace',
  );
});
