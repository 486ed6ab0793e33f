import { describe, expect, it } from 'vitest';
import type { Stamp } from '../../../../model/whole-log/whole-log.js';
import { buildHeader, buildTrace } from '../../../testing/traces.js';
import { eventsOf } from '../../../trace-generator/notation.js';
import { check } from '../../testing/harness.js';

/** Entry 1 is chosen in ballot 1. Then n1 adopts its own three entries in ballot 2. */
const START = `n2 promise 1 to=n1; n1 accept 1 1; n1 accepted 1 1; n2 accepted 1 1
  n1 accept 1 3; n1 accepted 1 3; n2 promise 2 to=n1; n1 accept 2 4; n1 accepted 2 4`;

function findingAfter(script: string, stamp: Stamp = 'entry') {
  const events = eventsOf('whole-log', `${START}; ${script}`);
  const trace = buildTrace(buildHeader({ profile: 'whole-log', stamp }), events, 'log');
  const finding = check(trace, { explorations: { left: 0 } }).first!;
  return { ...finding, cited: finding.because.map((line) => events[line - 2]) };
}

const VOTES = 'n1 accept 2 4; n1 accepted 2 4; n2 accepted 2 2';

it.each([
  ['vote-has-accept', 'n2 accepted 2 4; n2 accepted 2 5', 'n1 accept 2 4; n2 accepted 2 4'],
  ['decided-is-chosen', 'n2 accepted 2 2; n1 decided 2', VOTES],
  ['chosen-has-votes', 'n2 accepted 2 2; n1 chosen 2 2', VOTES],
  ['promise-reports-log', 'n2 accepted 2 4; n2 promise 3 last=[1,1]', 'n2 accepted 2 4'],
  ['leader-has-quorum', 'n1 promise 3 to=n1; n1 accept 3 5', 'n1 promise 3 to=n1'],
])('%s cites the events of the ballot in question', (rule, script, cited) => {
  expect(findingAfter(script)).toMatchObject({ rule, cited: eventsOf('whole-log', cited) });
});

it('says why a node that is still catching up may not report the new ballot', () => {
  expect(findingAfter('n2 accepted 2 2; n2 promise 3 last=[2,2]', 'history').expected).toMatch(
    /ballot 2 only once .* up to entry 3/,
  );
});

describe.each(['n1 decided 2', 'n1 chosen 2 2', 'n1 snapshot 2 installed=false'])(
  '%s',
  (commit) => {
    it('names the older term if a quorum has copies', () => {
      expect(findingAfter(`n2 accepted 2 2; ${commit}`).expected).toMatch(
        /older term \(ballot 1\).*ballot 2.*entry 4 or later/,
      );
    });

    it('names the adopted log under the stamp "history"', () => {
      expect(findingAfter(`n2 accepted 2 2; ${commit}`, 'history').expected).toContain(
        'adopted, up to entry 3',
      );
    });

    it('does not blame the term if only a minority has the entry', () => {
      expect(findingAfter(commit).expected).toBe('earlier votes from a quorum for entry 2');
    });
  },
);
