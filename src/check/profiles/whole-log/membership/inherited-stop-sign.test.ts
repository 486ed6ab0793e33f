import { expect, test } from 'vitest';
import { check } from '../../../../library/check.js';
import { buildHeader, buildTrace, colocated } from '../../../../testing/traces.js';
import { eventsOf } from '../../../../trace-generator/notation.js';

/** Only a holds the stop-sign. The next leader, b, may or may not have received its promise. */
function rulesViolatedWith(election: string): string[] {
  const events = eventsOf(
    'whole-log',
    `
    a promise 1 to="a" last=[0,0]; b promise 1 to="a" last=[0,0]; a accept 1 1;
    a configure pending=true members=["a","b"] from=1; a accepted 1 1;
    b promise 2 to="b" last=[0,0]; c promise 2 to="b" last=[0,0]; a promise 2 to="b" last=[1,1];
    b accept 2 1 ${election}; b accept 2 2; a accepted 2 2; b accepted 2 2; c accepted 2 2; b accept 2 3;`,
  );
  const header = { version: '1.7', stamp: 'history', activation: 'stop-sign', since: 0 } as const;
  const trace = buildTrace(
    buildHeader({ profile: 'whole-log', nodes: colocated(['a', 'b', 'c']), ...header }),
    events,
    'log',
  );
  // The search for a violation's impact takes seconds, and changes no finding.
  return check(trace, { explorations: { left: 0 } }).findings.map(({ rule }) => rule);
}

test('a leader is blamed for entries after a stop-sign only if it is known to have adopted it', () => {
  expect(rulesViolatedWith('')).toEqual([]);
  expect(rulesViolatedWith('last=[1,1]')).toContain('stop-sign-is-last');
});
