import { expect, test } from 'vitest';
import { check } from '../../check/testing/harness.js';
import { readTraces } from '../../index.js';
import { buildHeader } from '../../testing/traces.js';
import { describeCheck } from './check-report.js';

/** Checks one node that votes in each slot, logs `extra` and crashes. */
async function reportOf(slotCount: number, extra: object[], limits = {}): Promise<string> {
  const header = buildHeader({
    version: '1.0',
    profile: 'multi',
    nodes: [{ id: 'n1', roles: ['leader', 'acceptor', 'learner'] }],
    complete: ['promise', 'accept', 'accepted'],
  });
  const events = [
    { kind: 'promise', ballot: 1, votes: [] },
    ...Array.from({ length: slotCount }, (_, slot) => [
      { kind: 'accept', ballot: 1, slot, value: 'x' },
      { kind: 'accepted', ballot: 1, slot, value: 'x' },
      { kind: 'decided', slot, value: 'x' },
    ]).flat(),
    ...extra,
    { kind: 'crash' },
  ].map((event) => ({ at: 'n1', ...event }));
  const text = [header, ...events].map((line) => `${JSON.stringify(line)}\n`).join('');
  const lines: string[] = [];
  for await (const trace of readTraces(text, 'log'))
    lines.push(...describeCheck(check(trace, { limits })));
  return lines.join(' ').replaceAll(/\s+/g, ' ');
}

test('advises a higher limit for a long trace, which removes the caveat', async () => {
  expect(await reportOf(60, [])).toMatch(/because the trace is too long.*--limit unlogged-slots/);
  expect(await reportOf(60, [], { 'unlogged-slots': 40_000 })).not.toContain(
    'could not be searched',
  );
});

test.each([
  [3, 'because the trace trims slots'],
  [60, 'because the trace trims slots and is too long'],
])('advises no limit for %i slots of which some are trimmed', async (slotCount, reason) => {
  const report = await reportOf(slotCount, [{ kind: 'trim', upto: 1 }]);
  expect(report).toContain(reason);
  expect(report).not.toContain('--limit');
});
