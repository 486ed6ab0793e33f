/** A report names only what happened, and asks only for what the trace lacks. */

import { expect, it } from 'vitest';
import { checkTrace } from '../../check/pipeline.js';
import { buildHeader, buildTrace, colocated } from '../../testing/traces.js';
import type { TraceHeader } from '../../trace/wire/wire.js';
import { describeCheck } from './check-report.js';

function check(fields: Partial<TraceHeader>, script: string) {
  const header = buildHeader({ nodes: colocated(['n1', 'n2', 'n3']), since: 0, ...fields });
  const result = checkTrace(buildTrace(header, script), 'log');
  return { ...result, text: describeCheck(result).join(' ').replaceAll(/\s+/g, ' ') };
}

const COMPLETE = { complete: ['promise', 'accept', 'accepted'] };
const VOTES = 'n1 accept 1 x; n1,n2 accepted 1 x';

it.each([
  ['state', false],
  ['restart', true],
])('names a restart only if one has lost the vote: %s', (kind, namesRestart) => {
  const { first, text } = check(COMPLETE, `n1,n2 promise 1; ${VOTES}; n2 ${kind} votes=[]`);
  expect(first?.rule).toBe('restart-remembers');
  expect(/recover|a restart/.test(text)).toBe(namesRestart);
});

it.each([
  ['', { rule: 'decision-has-quorum', at: 'n1', line: 2 }],
  ['n2 restart; ', { rule: 'restart-remembers' }],
])('blames a decision that later states refute, unless a node restarts: "%s"', (restart, cause) => {
  const script = `n1 decided x; ${restart}n2,n3 state votes=[]`;
  expect(check({ complete: [] }, script).first).toMatchObject(cause);
});

it('asks only for the fields that events omit, and for no kind that is complete', () => {
  const { text } = check(COMPLETE, `n1,n2 promise ballot=1; ${VOTES}`);
  expect(text).toContain('log "votes" in every promise');
  expect(text).not.toMatch(/"value" in every|kind under "complete"/);
  expect(check(COMPLETE, `n1,n2 promise 1; ${VOTES}; n3 accepted ballot=1`).text).toContain(
    '"value" in every',
  );
});

it("asks a register's trace for no declaration that it has", () => {
  const adviceFor = (complete: string[]): string =>
    check({ profile: 'register', complete }, `n1,n2 promise 1; ${VOTES}`).text;
  expect(adviceFor(COMPLETE.complete)).toContain('operations, and list "propose"');
  expect(adviceFor([...COMPLETE.complete, 'propose'])).not.toContain('list "propose"');
});
