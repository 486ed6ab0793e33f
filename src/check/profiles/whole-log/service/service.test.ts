import { describe, expect, it } from 'vitest';
import { RECONSTRUCTED_KINDS } from '../../../../testing/traces.js';
import type { TraceHeader } from '../../../../trace/wire/wire.js';
import { outcomesOf } from '../testing/scripts.js';

/** The outcomes are patterns. */
type Case = readonly [title: string, script: string, outcome: string, perNodeOutcome?: string];

/** n1 leads ballot 1. Two entries are chosen, and n3 has only the first. */
const TWO_CHOSEN = `
  n1 promise 1 to=n1; n2 promise 1 to=n1; n1 accept 1 0
  n1 accept 1 1; n1 accepted 1 1; n2 accepted 1 1; n3 accepted 1 1
  n1 accept 1 2; n1 accepted 1 2; n2 accepted 1 2; n1 chosen 1 2;`;
const FOUR_CHOSEN = `${TWO_CHOSEN} n1 accept 1 4; n1 accepted 1 4; n2 accepted 1 4; n1 chosen 1 4;`;
const ELECTION = 'n2 promise 2 to=n2; n3 promise 2 to=n2; n2 accept 2 2 last=[1,2];';
const NEW_ENTRY = 'n2 accept 2 3; n2 accepted 2 3; n3 accepted 2 3; n2 chosen 2 3;';
/** n1 keeps its own entries 3 and 4, while ballot 2 chooses another entry 3. */
const DEPOSED = `${TWO_CHOSEN} n1 accept 1 4; n1 accepted 1 4; ${ELECTION} ${NEW_ENTRY}`;
const REQUEST = 'n1 propose op="a" value="x" slot=3; n1 accept 1 3; n1 accepted 1 3;';
const REQUEST_CHOSEN = `${TWO_CHOSEN} ${REQUEST} n2 accepted 1 3; n1 chosen 1 3;`;
const REQUEST_OVERWRITTEN = `${TWO_CHOSEN} ${REQUEST} ${ELECTION} ${NEW_ENTRY} n1 accepted 2 3;`;

function checkCases(cases: readonly Case[], fields: Partial<TraceHeader> = {}): void {
  for (const [title, script, outcome, perNodeOutcome] of cases)
    it(title, () => {
      // A case that allows any verdict need not wait for the search that decides it.
      const options = outcome.startsWith('\\w+') ? { limits: { 'whole-log-steps': 100 } } : {};
      const [total, perNode] = outcomesOf(script, { stamp: 'entry', ...fields }, 3, options);
      expect(total).toMatch(new RegExp(`^${outcome}`));
      expect(perNode).toMatch(new RegExp(`^${perNodeOutcome ?? outcome}`));
    });
}

describe('a read behind an earlier read', () => {
  const behind = (value: string): string =>
    `${TWO_CHOSEN} n1 applied slot=1 value="x"; n1 applied slot=2 value=${value}
     n1 read; n1 read 2; n1 read; n1 read 1`;
  checkCases(
    [
      ['may lack a no-op', behind('"none"'), 'conforms'],
      ['must not lack a write', behind('"y"'), 'unsafe read-is-fresh n1'],
    ],
    { noop: 'none' },
  );
});

describe('taking a snapshot and trimming', () => {
  checkCases([
    ['accepts chosen entries', `${TWO_CHOSEN} n2 snapshot 2; n2 trim 2; n3 trim 1`, 'conforms'],
    [
      'refuses an unchosen entry',
      `${TWO_CHOSEN} n1 accept 1 3; n1 snapshot 3`,
      'unsafe snapshot-is-chosen n1',
    ],
    ['refuses an overwritten entry', `${DEPOSED} n1 snapshot 3`, 'unsafe snapshot-is-chosen n1'],
    [
      'refuses entries that the node lacks',
      `${TWO_CHOSEN} n3 snapshot 2`,
      'unsafe snapshot-is-chosen n3',
    ],
    [
      'accepts entries that the node learned without a vote',
      `${TWO_CHOSEN} n3 decided 2; n3 snapshot 2`,
      'conforms',
    ],
    [
      'accepts the entries that a node starts with',
      'n1 restart log=[[1,5]]; n1 snapshot 4; n1 trim 4; n2 snapshot 4 installed=true ballot=1',
      'conforms',
    ],
    [
      'refuses to trim an unchosen entry',
      `${TWO_CHOSEN} n1 accept 1 3; n1 trim 3`,
      'unsafe trim-is-chosen n1',
    ],
    ['refuses to trim an overwritten entry', `${DEPOSED} n1 trim 3`, 'unsafe trim-is-chosen n1'],
    [
      'accepts equal states',
      `${TWO_CHOSEN} n1 snapshot 2 value={"a":1,"b":2}; n2 snapshot 2 value={"b":2,"a":1}; n3 snapshot 1 value=0`,
      'conforms',
    ],
    [
      'refuses different states',
      `${TWO_CHOSEN} n1 snapshot 2 value=7; n3 snapshot 2 installed=true value=8`,
      'unsafe snapshots-agree n3',
      'unsafe snapshots-agree',
    ],
  ]);
});

describe('a snapshot before version 1.5', () => {
  checkCases(
    [
      [
        'is installed if the node lacks its entries',
        `${TWO_CHOSEN} n3 snapshot 2; n3 promise 2 last=[1,2]`,
        'conforms',
      ],
      [
        'is installed if it is chosen and conflicts with a longer log',
        `${DEPOSED} n1 snapshot 3; n1 promise 3 last=[2,3]`,
        'conforms',
      ],
      ['must be chosen to its end', `${DEPOSED} n1 snapshot 4`, 'unsafe snapshot-is-chosen n1'],
      [
        'does not excuse a node that decided its conflicting entries',
        `${DEPOSED} n1 decided 3; n1 snapshot 3`,
        'unsafe \\S+ n1',
        'unsafe',
      ],
    ],
    { version: '1.2' },
  );
});

describe.each(['entry', 'history'] as const)('installing a snapshot (stamp %s)', (stamp) => {
  checkCases(
    [
      [
        'extends a short log',
        `${FOUR_CHOSEN} n3 snapshot 3 installed=true ballot=1 last=3; n3 promise 2 last=[1,3]`,
        'conforms',
      ],
      [
        'replaces a conflicting log',
        `${DEPOSED} n1 snapshot 3 installed=true ballot=2 last=3; n1 accepted 2 3; n1 promise 3 last=[2,3]`,
        'conforms',
      ],
      [
        'keeps later entries if it is late or repeated',
        `${FOUR_CHOSEN} n2 snapshot 2 installed=true last=4; n2 snapshot 2 installed=true; n2 promise 2 last=[1,4]`,
        'conforms',
      ],
      [
        'must not drop acknowledged entries',
        `${FOUR_CHOSEN} n2 snapshot 2 installed=true last=2`,
        'unsafe snapshot-keeps-log n2',
      ],
      [
        'may drop entries that the new leader lacks',
        `${DEPOSED} n1 promise 2 to=n2 last=[1,4]; n1 snapshot 2 installed=true last=2`,
        'conforms',
      ],
      [
        'covers only chosen entries',
        `${TWO_CHOSEN} n1 accept 1 3; n3 snapshot 3 installed=true ballot=1`,
        'unsafe snapshot-is-chosen n3',
      ],
    ],
    { stamp },
  );
});

describe('installing a snapshot while catching up with a new leader', () => {
  const election = 'n1 promise 2 to=n1 last=[1,4]; n3 promise 2 to=n1 last=[1,1]; n1 accept 2 4;';
  checkCases(
    [
      [
        'leaves the log in the ballot of that leader',
        `${FOUR_CHOSEN} ${election} n3 accepted 2 1; n3 snapshot 4 installed=true; n3 accepted 2 4; n3 promise 3 last=[2,4]`,
        'conforms',
      ],
    ],
    { stamp: 'history' },
  );
});

describe('a trace without votes', () => {
  const script = 'n1 accept 1 1; n1 snapshot 1';
  checkCases([['cannot show that an entry is unchosen', script, 'conforms']], { complete: [] });
  checkCases(
    [['shows it if votes are logged completely', script, 'unsafe snapshot-is-chosen n1']],
    {
      complete: ['accept', 'accepted'],
    },
  );
});

describe('installing a snapshot in Raft', () => {
  checkCases([
    [
      'refuses the ballot of an overwritten entry',
      `${DEPOSED} n3 snapshot 3 installed=true ballot=1`,
      'unsafe snapshot-is-chosen n3',
    ],
    [
      'refuses a ballot that has no leader',
      `${TWO_CHOSEN} n3 snapshot 2 installed=true ballot=7`,
      'unsafe snapshot-is-chosen n3',
    ],
    [
      'refuses the ballot of a leader that only adopted the last entry',
      `${DEPOSED} n1 snapshot 2 installed=true ballot=2`,
      'unsafe snapshot-is-chosen n1',
    ],
    [
      'refuses a ballot whose entries end earlier',
      `${TWO_CHOSEN} ${ELECTION} ${NEW_ENTRY} n1 snapshot 3 installed=true ballot=1`,
      'unsafe snapshot-is-chosen n1',
    ],
    [
      'must drop the entries behind a conflict',
      `${DEPOSED} n1 snapshot 3 installed=true ballot=2 last=4`,
      '\\w+ snapshot-keeps-log n1',
    ],
  ]);
});

describe('reads', () => {
  // Per-node traces do not show that one node's reply precedes another node's read.
  checkCases([
    [
      'accepts a read that overlaps a write',
      `${TWO_CHOSEN} n3 read; n1 returned slot=2; n3 read 1`,
      'conforms',
    ],
    [
      'refuses a stale read at a follower',
      `${TWO_CHOSEN} n1 returned slot=2; n3 read; n3 read 1`,
      'unsafe read-is-fresh n3',
      'conforms',
    ],
    [
      'refuses a stale read at a new leader',
      `${TWO_CHOSEN} n1 returned slot=2; ${ELECTION} n2 read; n2 read 1`,
      'unsafe read-is-fresh n2',
      'conforms',
    ],
    [
      'refuses a stale read at a deposed leader',
      `${DEPOSED} n2 returned slot=3; n1 read; n1 read 2`,
      'unsafe read-is-fresh n1',
      'conforms',
    ],
    [
      'refuses a read of overwritten entries, although they are as many',
      `${DEPOSED} n2 returned slot=3; n1 read; n1 read 3`,
      'unsafe snapshot-is-chosen n1',
    ],
    [
      'refuses a read behind an earlier read',
      `${TWO_CHOSEN} n1 read; n1 read 2; n1 read; n1 read 1`,
      'unsafe read-is-fresh n1',
    ],
    [
      'refuses a read of an unchosen entry',
      `${TWO_CHOSEN} n1 accept 1 3; n1 read; n1 read 3`,
      'unsafe snapshot-is-chosen n1',
    ],
  ]);
});

describe('replies', () => {
  checkCases(
    [
      [
        'accepts a reply for a chosen entry',
        `${REQUEST_CHOSEN} n1 returned op="a" slot=3`,
        'conforms',
      ],
      [
        'refuses a reply before the quorum',
        `${TWO_CHOSEN} ${REQUEST} n1 returned op="a" slot=3`,
        'unsafe reply-is-chosen n1',
      ],
      [
        'refuses a reply for a stale entry',
        `${DEPOSED} n1 returned slot=3`,
        'unsafe reply-is-chosen n1',
      ],
      [
        'refuses a reply after the entry was replaced',
        `${REQUEST_OVERWRITTEN} n1 returned op="a" slot=3`,
        'unsafe reply-is-chosen n1',
      ],
      [
        'accepts a retry that gets the same position',
        `${TWO_CHOSEN} ${REQUEST} ${ELECTION} n2 propose op="a" value="x" slot=3; ${NEW_ENTRY} n1 accepted 2 3; n1 returned op="a" slot=3`,
        'conforms',
      ],
      [
        'accepts a reply for an entry that the next leader commits',
        `${TWO_CHOSEN} ${REQUEST} n1 promise 2 to=n1; n2 promise 2 to=n1; n1 accept 2 3; n1 accept 2 4; n1 accepted 2 4; n2 accepted 2 4; n1 returned op="a" slot=3`,
        'conforms',
      ],
      [
        "refuses a reply that names another request's entry",
        `${REQUEST_CHOSEN} n1 propose op="b" value="y"; n1 returned op="b" slot=3`,
        'unsafe reply-is-chosen n1',
      ],
      [
        'accepts a failure of an overwritten request',
        `${REQUEST_OVERWRITTEN} n1 failed op="a"`,
        'conforms',
      ],
      [
        'refuses a failure of a request that is chosen later',
        `${TWO_CHOSEN} ${REQUEST} n1 failed op="a"; n2 accepted 1 3`,
        'unsafe failed-has-no-effect n1',
      ],
      [
        'accepts a failure of a request that was never appended',
        `${TWO_CHOSEN} n1 propose op="a" value="x" slot=3; n1 failed op="a"; n1 accept 1 3; n1 accepted 1 3; n2 accepted 1 3`,
        'conforms',
      ],
      [
        'refuses a failure of a request that is applied',
        `n1 propose op="a" value="x"; ${TWO_CHOSEN} n1 failed op="a"; n2 applied slot=2 value="x"`,
        'unsafe failed-has-no-effect n1',
      ],
    ],
    { complete: [...RECONSTRUCTED_KINDS, 'propose'] },
  );
});

describe('commands', () => {
  const BATCH = `${TWO_CHOSEN} n1 accept 1 3 ops=["a","b"]; n1 accepted 1 3; n2 accepted 1 3;`;
  checkCases(
    [
      [
        'accepts equal values',
        `${REQUEST_CHOSEN} n1 applied slot=3 value="x"; n2 applied slot=3 value="x"`,
        'conforms',
      ],
      [
        'refuses an unchosen entry',
        `${TWO_CHOSEN} ${REQUEST} n1 applied slot=3 value="x"`,
        'unsafe applied-is-decided n1',
      ],
      [
        'refuses an overwritten entry',
        `${DEPOSED} n1 executed slot=3 op="a"`,
        'unsafe applied-is-decided n1',
      ],
      [
        'refuses different values',
        `${TWO_CHOSEN} n1 applied slot=1 value="x"; n2 applied slot=1 value="y"`,
        'unsafe applied-is-decided n2',
        'unsafe applied-is-decided',
      ],
      [
        "refuses a value other than the request's",
        `${REQUEST_CHOSEN} n2 applied slot=3 value="y"`,
        'unsafe applied-is-decided n2',
      ],
      [
        'refuses a repeated entry',
        `${TWO_CHOSEN} n1 applied slot=2 value="x"; n1 applied slot=2 value="x"`,
        'unsafe applied-in-order n1',
      ],
      [
        'accepts a replay after a restart',
        `${TWO_CHOSEN} n1 applied slot=2 value="x"; n1 restart; n1 applied slot=2 value="x"`,
        'conforms',
      ],
      [
        'accepts an entry that every replica leaves out',
        `${FOUR_CHOSEN} n1 applied slot=1 value="x"; n1 applied slot=3 value="z"`,
        'conforms',
      ],
      [
        'refuses to leave out an entry that another replica applies',
        `${FOUR_CHOSEN} n1 applied slot=1 value="x"; n1 applied slot=3 value="z"; n2 applied slot=1 value="x"; n2 applied slot=2 value="y"`,
        'unsafe applied-in-order n1',
      ],
      [
        'refuses to begin after an entry that another replica applies',
        `${TWO_CHOSEN} n1 restart; n1 applied slot=2 value="y"; n2 applied slot=1 value="x"`,
        'unsafe applied-in-order n1',
      ],
      [
        'refuses to begin after an entry that another replica executes',
        `${TWO_CHOSEN} n2 executed slot=1 op="a"; n1 executed slot=2 op="b"`,
        'unsafe applied-in-order n1',
      ],
      [
        'lets only an installed snapshot stand for applied entries',
        `${FOUR_CHOSEN} n1 applied slot=1 value="x"; n1 snapshot 2; n1 applied slot=3 value="z"; n2 applied slot=1 value="x"; n2 applied slot=2 value="y"`,
        'unsafe applied-in-order n1',
      ],
      [
        'continues after its own snapshot when it restarts',
        `${FOUR_CHOSEN} n1 applied slot=1 value="x"; n1 restart; n1 snapshot 2; n1 applied slot=3 value="z"; n2 applied slot=1 value="x"; n2 applied slot=2 value="y"`,
        'conforms',
      ],
      [
        'accepts a skipped retry',
        `${TWO_CHOSEN} n1 executed slot=1 op="a"; n1 skipped slot=2 op="a"`,
        'conforms',
      ],
      [
        'refuses a retry that is executed after a snapshot',
        `${TWO_CHOSEN} n1 executed slot=1 op="a"; n2 snapshot 1 installed=true; n2 executed slot=2 op="a"`,
        'unsafe executed-once n2',
      ],
      [
        'refuses different commands',
        `${TWO_CHOSEN} n1 executed slot=1 op="a"; n2 executed slot=1 op="b"`,
        'unsafe same-commands n2',
        'unsafe same-commands',
      ],
      [
        'accepts a whole batch',
        `${BATCH} n2 executed slot=3 op="a"; n2 executed slot=3 op="b"; n1 returned op="b" slot=3`,
        'conforms',
      ],
      [
        'refuses half a batch',
        `${BATCH} n2 executed slot=3 op="a"; n2 snapshot 3`,
        'unsafe batch-is-whole n2',
      ],
      [
        'refuses a command outside the batch',
        `${BATCH} n2 executed slot=3 op="c"`,
        'unsafe applied-is-decided n2',
      ],
      [
        'ignores the batch of an overwritten entry',
        `${TWO_CHOSEN} n1 accept 1 3 ops=["a"]; ${ELECTION} ${NEW_ENTRY} n2 executed slot=3 op="c"`,
        'conforms',
      ],
    ],
    { complete: [...RECONSTRUCTED_KINDS, 'applied', 'executed', 'skipped'] },
  );
});
