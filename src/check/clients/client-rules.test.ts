/** The rules of "Answers to clients" in spec/multi.md, each case with a few events. */

import { describe, expect, test } from 'vitest';
import { describeCheck } from '../../report/check/check-report.js';
import { buildHeader, buildNodeTraces, buildTrace, colocated } from '../../testing/traces.js';
import { nodesWith } from '../../trace-generator/headers.js';
import { eventsOf } from '../../trace-generator/notation.js';
import type { TraceHeader } from '../../trace/wire/wire.js';
import { createChecker } from '../checker.js';
import { checkNodeLogs, checkNodeTraces, checkTrace, toNodeLogs } from '../pipeline.js';
import { precheckFactoryFor } from '../precheck/testing/differential.js';
import type { CheckResult } from '../types/result.js';

type Profile = 'multi' | 'whole-log';
/** The title, the script, the outcome as `outcomeOf` gives it, and fields of the header. */
type Case = readonly [string, string, string, Partial<TraceHeader>?];

const SERVERS = colocated(['n1', 'n2', 'n3']);
const KINDS = ['propose', 'promise', 'accept', 'accepted', 'restart', 'snapshot', 'configure'];
const EXECUTES = { complete: [...KINDS, 'executed', 'skipped'] };
const without = (kind: string, kinds = KINDS) => ({ complete: kinds.filter((k) => k !== kind) });

const headerOf = (profile: Profile, fields: Partial<TraceHeader> = {}): TraceHeader =>
  buildHeader({
    profile,
    ...(profile === 'whole-log' && { stamp: 'entry' }),
    nodes: [...SERVERS, ...nodesWith(['client'], ['c1', 'c2'])],
    complete: KINDS,
    since: 0,
    ...fields,
  });

/**
 * Expands two more kinds of step, after the election of n1. In `c1 asks a x`, c1 proposes x with the
 * `op` a, or without one for `-`. In `choose 2 x [a]`, a quorum votes for x in slot 2, with these `ops`.
 */
function expand(profile: Profile, script: string): string {
  const election =
    profile === 'multi'
      ? 'n1 prepare 1; n1,n2 promise 1'
      : 'n1,n2 promise 1 n1; n1 accept 1 0; n1,n2 accepted 1 0';
  const choose = (_: string, slot: string, value: string, ops?: string): string => {
    const list = ops === undefined ? '' : `ops=${ops}`;
    return profile === 'multi'
      ? `n1 accept 1 ${value}@${slot} ${list}; n1,n2 accepted 1 ${value}@${slot}`
      : `n1 accept 1 ${slot} ${list}; n1,n2 accepted 1 ${slot}; n1 chosen 1 ${slot}`;
  };
  return `${election}; ${script}`
    .replaceAll(/asks (\S+) (\w+)/g, 'propose op=$1 value=$2')
    .replaceAll(' op=-', '')
    .replaceAll(/choose (\d+) (\w+)(?: (\[.*?\]))?/g, choose);
}

/** Returns the violated rules, or else the verdict and why clients' lines are unjudged. */
function outcomeOf({ findings, verdict, evidence }: CheckResult): string {
  if (verdict === 'unsafe') return [...new Set(findings.map(({ rule }) => rule))].join();
  const reasons = (evidence?.passedOver ?? [])
    .map(({ reason }) => reason)
    .filter((reason) => reason !== 'no-claim' && reason !== 'no-rule');
  return [verdict, ...new Set(reasons.sort())].join(' ');
}

function check(profile: Profile, script: string, fields?: Partial<TraceHeader>): CheckResult {
  const header = headerOf(profile, fields);
  const trace = buildTrace(header, expand(profile, script));
  return checkTrace({ ...trace, header: { ...header, events: trace.events.length } }, 'log');
}

const testCases = (profile: Profile, cases: readonly Case[]): void =>
  test.each(cases.map(([title, ...rest]) => [title, rest] as const))(
    '%s',
    (_, [script, outcome, fields]) =>
      expect(outcomeOf(check(profile, script, fields))).toBe(outcome),
  );

const repeat = (count: number, stepsOf: (index: number) => string): string =>
  Array.from({ length: count }, (_, index) => stepsOf(index)).join(';');

const A_CHOSEN = 'c1 asks a x; choose 1 x [a]';
const A_SKIPPED = `${A_CHOSEN}; n1 skipped 1 a`;
const A_RETRIED = `${A_CHOSEN}; n1 executed 1 a 1; c1 asks a x; choose 2 x [a]`;
const A_EXPIRED = `${A_CHOSEN}; n1 executed 1 a 1; c1 returned a 1; choose 2 x [a]; n1 skipped 2 a 9`;

const A_RESENT = 'c1 asks a x; n1 asks a x; c1 asks a x; n2 asks a x';
const A_REFUSED = 'c1 asks a x; n2 asks a x; n2 failed a';
const B_SEEN = 'c1 asks b y; choose 2 y [b]; c1 returned b 2';
const readBy = (...steps: string[]): string => steps.map((step) => `${step} op=q`).join(';');

describe.each(['multi', 'whole-log'] as const)('in %s', (profile) => {
  describe('a failure that server and client both log [failed-has-no-effect]', () =>
    testCases(profile, [
      ['ends one attempt', `${A_RESENT}; n2,c1 failed a; choose 1 x [a]`, 'conforms'],
      [
        'is copied only once',
        `${A_RESENT}; n2,c1 failed a; n1,c1 failed a; choose 1 x [a]`,
        'failed-has-no-effect',
      ],
      [
        'may reach the client after its retry',
        `${A_REFUSED}; c1,n1 asks a x; c1 failed a; choose 1 x [a]`,
        'conforms',
      ],
      [
        'does not excuse the failure of that retry',
        `${A_REFUSED}; c1 failed a; c1,n1 asks a x; c1 failed a; choose 1 x [a]`,
        'failed-has-no-effect',
      ],
    ]));

  describe('a read that server and client both log [read-is-fresh]', () =>
    testCases(
      profile,
      (
        [
          ["counts from the client's first start", ['c2 read', 'n1 read 1'], 'c2', 'conforms'],
          ["counts from the server's start", ['n1 read', 'n1 read 1'], 'n1', 'conforms'],
          [
            'is over once both have answered',
            ['c2,n1 read', 'n1,c2 read 1'],
            'c2',
            'read-is-fresh',
          ],
          ['is not copied from the future', [], 'c2', 'read-is-fresh'],
        ] as const
      ).map(([title, firstAttempt, retrier, outcome]) => [
        title,
        [A_CHOSEN, readBy(...firstAttempt), B_SEEN, readBy(`${retrier} read`, 'c2 read 1')]
          .filter((steps) => steps !== '')
          .join(';'),
        outcome,
      ]),
    ));

  describe('a success without a slot [reply-is-chosen]', () =>
    testCases(profile, [
      ['before any vote', 'c1 asks a x; c1 returned a; choose 1 x [a]', 'reply-is-chosen'],
      ['after the votes', `${A_CHOSEN}; c1 returned a`, 'conforms no-slot'],
      [
        "after another request's votes",
        `c2 asks b y; ${A_CHOSEN}; c2 returned b`,
        'reply-is-chosen',
      ],
      [
        'beside one with a slot',
        `${A_CHOSEN}; c1 returned a 1; c1 asks b y; choose 2 y [b]; c1 returned b`,
        'conforms no-slot',
      ],
      ['without `op`, before any vote', 'c1 asks - x; c1 returned; choose 1 x', 'reply-is-chosen'],
      ['without `op`, after the votes', 'c1 asks - x; choose 1 x; c1 returned', 'conforms no-slot'],
      ['of a server, before any vote', 'n1 asks - x; n1 returned; choose 1 x', 'reply-is-chosen'],
      [
        'of a server, which may be for an earlier request',
        'n2 asks - x; choose 1 x; n1 asks - y; n1 returned',
        'conforms no-slot',
      ],
      [
        'after a batch without `ops`',
        'c1 asks a x; n1 asks - xy; choose 1 xy; c1 returned a',
        'conforms no-slot',
      ],
      [
        'after a batch that has an `op` of its own',
        'c1 asks a x; n1 asks b xy; choose 1 xy; c1 returned a',
        'conforms no-slot',
      ],
      [
        'after a batch that precedes the request',
        'c2 asks b y; n1 asks - yz; choose 1 yz; c1 asks a x; c1 returned a',
        'reply-is-chosen',
      ],
      [
        'for a retry without `op`, whose first attempt is in a batch',
        'c1 asks - x; n1 asks - xy; choose 1 xy; c1 unknown; c1 asks - x; c1 returned',
        'conforms no-slot',
      ],
      [
        'for an `op` that is used again',
        `${A_CHOSEN}; c1 returned a 1; c1 asks a y; c1 returned a`,
        'conforms no-slot',
      ],
      [
        'where votes may be missing',
        'c1 asks a x; c1 returned a; choose 1 x [a]',
        'conforms no-slot',
        without('accepted'),
      ],
    ]));

  describe('a success for a skipped request [reply-is-chosen]', () =>
    testCases(profile, [
      ['that nobody executed', `${A_SKIPPED}; c1 returned a 1`, 'reply-is-chosen', EXECUTES],
      [
        'before the skip',
        `${A_CHOSEN}; c1 returned a 1; n1 skipped 1 a`,
        'reply-is-chosen',
        EXECUTES,
      ],
      ['without a slot', `${A_SKIPPED}; c1 returned a`, 'reply-is-chosen', EXECUTES],
      ['that no other slot can hold', `${A_SKIPPED}; c1 returned a 1`, 'reply-is-chosen'],
      [
        'after a true success for a later copy',
        `${A_SKIPPED}; choose 2 x [a]; c1 returned a 2; n1 returned a 1`,
        'reply-is-chosen',
        EXECUTES,
      ],
      ['is not claimed by a failure', `${A_SKIPPED}; c1 failed a`, 'conforms', EXECUTES],
      [
        'that is a duplicate',
        `${A_RETRIED}; n1 skipped 2 a; c1 returned a 2`,
        'conforms',
        EXECUTES,
      ],
      [
        'that is executed only in a higher slot',
        `${A_SKIPPED}; c1 returned a 1; choose 2 x [a]; n1 executed 2 a`,
        'reply-is-chosen',
        EXECUTES,
      ],
      [
        'that names the slot of a later copy',
        `${A_SKIPPED}; choose 2 x [a]; c1 returned a 2`,
        'conforms',
        EXECUTES,
      ],
      [
        'without a slot, which may be for a later copy',
        `${A_SKIPPED}; choose 2 x [a]; c1 returned a`,
        'conforms no-slot not-executed',
        EXECUTES,
      ],
      [
        'whose execution in a lower slot may be unlogged',
        `${A_CHOSEN}; choose 2 x [a]; n1 skipped 2 a; c1 returned a 2`,
        'conforms not-executed',
      ],
      [
        'that a lower slot of unknown content may hold',
        'c1 asks a x; n1 asks - xy; choose 1 xy; choose 2 x [a]; n1 skipped 2 a; c1 returned a 2',
        'conforms not-executed',
      ],
    ]));

  describe('the result of a duplicate [same-commands]', () =>
    testCases(profile, [
      ['differs', `${A_RETRIED}; n1 skipped 2 a 9; c1 returned a 2`, 'same-commands', EXECUTES],
      ['is the same', `${A_RETRIED}; n1 skipped 2 a 1; c1 returned a 2`, 'conforms', EXECUTES],
      ['is not logged', `${A_RETRIED}; n1 skipped 2 a; c1 returned a 2`, 'conforms', EXECUTES],
      ['differs, but nobody is answered', `${A_RETRIED}; n1 skipped 2 a 9`, 'conforms', EXECUTES],
      [
        'differs after the success, which is then repeated',
        `${A_EXPIRED}; n1 returned a 1`,
        'conforms',
        EXECUTES,
      ],
      [
        'differs for a retry after the success',
        `${A_CHOSEN}; n1 executed 1 a 1; c1 returned a 1; c1 asks a x; choose 2 x [a];
         n1 skipped 2 a 9; c1 returned a 2`,
        'same-commands',
        EXECUTES,
      ],
      [
        'differs, but the answer comes from a later duplicate',
        `${A_RETRIED}; n1 skipped 2 a 9; choose 3 x [a]; n1 skipped 3 a 1; c1 returned a 3`,
        'conforms',
        EXECUTES,
      ],
      [
        'differs, but a later duplicate precedes the answer without a slot',
        `${A_RETRIED}; n1 skipped 2 a 9; choose 3 x [a]; n1 skipped 3 a 1; c1 returned a`,
        'conforms no-slot',
        EXECUTES,
      ],
      [
        'differs, but the answer names another duplicate',
        `${A_RETRIED}; n1 skipped 2 a 9; choose 3 x [a]; n1 skipped 3 a; c1 returned a 3`,
        'conforms',
        EXECUTES,
      ],
      [
        'differs, with no slot in the answer',
        `${A_RETRIED}; n1 skipped 2 a 9; c1 returned a`,
        'same-commands',
        EXECUTES,
      ],
      [
        'has nothing to be compared with',
        `${A_CHOSEN}; n1 executed 1 a; choose 2 x [a]; n1 skipped 2 a 9; c1 returned a 2`,
        'conforms',
        EXECUTES,
      ],
    ]));

  describe('a failed request [failed-has-no-effect]', () =>
    testCases(profile, [
      [
        'may be in an entry of unknown content',
        'c1 asks a x; n1 asks - xy; choose 1 xy; c1 failed a',
        'conforms unknown-entry',
      ],
      [
        'is in no entry that precedes it',
        'c2 asks b y; n1 asks - yz; choose 1 yz; c1 asks a x; c1 failed a',
        'conforms',
      ],
      [
        'is in no entry whose `ops` lack it',
        'c1 asks a x; c2 asks b y; choose 1 y [b]; c1 failed a',
        'conforms',
      ],
      [
        'would be seen if it were executed',
        'c1 asks a x; n1 asks - xy; choose 1 xy; c1 failed a',
        'conforms',
        EXECUTES,
      ],
    ]));

  describe('a read [read-is-fresh]', () => {
    const ANSWERED = `${A_CHOSEN}; c1 returned a 1`;
    const READS = 'n1 read; n1 read 2; n1 read; n1 read 1';
    testCases(profile, [
      [
        'counts from its first start',
        `n1 read op=r; ${ANSWERED}; n1 read op=r; n1 read 0 op=r`,
        'conforms repeated-op',
      ],
      [
        'that reuses the `op` of an answered read is a new one',
        `n1 read op=r; n1 read 0 op=r; ${ANSWERED}; n1 read op=r; n1 read 0 op=r`,
        'read-is-fresh',
      ],
      ['without `op` is no retry', `n1 read; ${ANSWERED}; n1 read; n1 read 0`, 'read-is-fresh'],
      ['may miss an entry without requests', `${ANSWERED}; choose 2 e []; ${READS}`, 'conforms'],
      [
        'must not miss an entry with a request',
        `${ANSWERED}; c1 asks b y; choose 2 y [b]; ${READS}`,
        'read-is-fresh',
      ],
    ]);
  });

  test.each([
    ['c1 asks a x; choose 1 x [a]; c1 returned a 1', 'write-follows-reply'],
    ['c1 asks a x; c1 failed a; n1 asks - y; n1 unknown', undefined],
  ])('after %s, the untested rules include %s', (script, rule) => {
    const { notTested } = check(profile, script);
    const clientRules = ['write-follows-reply', 'failed-has-no-effect'];
    expect(clientRules.find((each) => notTested.includes(each))).toBe(rule);
  });
});

const A_IN_2 = 'c1 asks a x; choose 2 x; c1 returned a 2';
const OVERTAKEN = `${A_IN_2}; c2 asks b y; choose 1 y`;
const ONE_CLIENT = OVERTAKEN.replace('c2', 'c1');
const LISTED_A_IN_2 = 'c1 asks a x; choose 2 x [a]; c1 returned a 2';

describe('a request below an acknowledged slot [write-follows-reply]', () => {
  const RULE = 'write-follows-reply';
  testCases('multi', [
    ['that began after the reply', OVERTAKEN, RULE],
    ['without `op`', 'c1 asks - x; choose 2 x; c1 returned slot=2; c2 asks - y; choose 1 y', RULE],
    ['in a batch', `${LISTED_A_IN_2}; c2 asks b y; choose 1 yz [b]`, RULE],
    [
      'that only its reply shows',
      `${A_IN_2}; c2 asks b y; n1 asks - yz; choose 1 yz; c2 returned b 1`,
      RULE,
    ],
    [
      'after a later reply for a lower slot',
      'c1 asks a x; c2 asks b y; choose 1 y; choose 3 x; c1 returned a 3; c2 returned b 1; c2 asks c z; choose 2 z',
      RULE,
    ],
    [
      'that has the value of a later request',
      `${A_IN_2}; c2 asks b y; c1 asks d y; choose 1 y`,
      RULE,
    ],
    [
      'after a reply whose request is unknown',
      'c1 asks - x; c1 asks - w; choose 2 x; c1 returned slot=2; c2 asks b y; choose 1 y',
      RULE,
    ],
    [
      'in a slot that is applied',
      `${LISTED_A_IN_2}; c2 asks b y; choose 1 y [b]; n1 applied 1 y`,
      RULE,
      { complete: [...KINDS, 'skipped'] },
    ],
    [
      'that overlaps one reply, and follows another for a duplicate',
      `c1 asks a x; choose 1 x; choose 4 x; c1 returned a 4; c1 asks c z; c2 asks b y;
       choose 3 z; c1 returned c 3; choose 2 y`,
      'conforms',
    ],
    [
      'above a slot that may hold the acknowledged request',
      'c1 asks a x; c2 asks c x; choose 1 x; choose 3 x; c1 returned a 3; c2 asks b y; choose 2 y',
      'conforms same-value',
    ],
    [
      'above a slot that lists another request with the acknowledged value',
      `c1 asks a x; c2 asks c x; choose 1 x [c]; choose 3 x [a]; c1 returned a 3;
       c2 asks b y; choose 2 y [b]`,
      RULE,
    ],
    ['that began before the reply', `c2 asks b y; ${A_IN_2}; choose 1 y`, 'conforms'],
    ['whose retry began after it', `c2 asks b y; ${OVERTAKEN}`, 'conforms'],
    ['whose first attempt failed', `c2 asks b y; c2 failed b; ${OVERTAKEN}`, RULE],
    ['whose first attempt timed out', `c2 asks b y; c2 unknown op=b; ${OVERTAKEN}`, 'conforms'],
    [
      'that its leader logs after the reply',
      `c2 asks b y; ${A_IN_2}; n1 asks b y; choose 1 y`,
      'conforms',
    ],
    [
      'that was sent to another node before',
      `n2 asks b y; ${A_IN_2}; n1 asks b y; choose 1 y`,
      'conforms',
    ],
    [
      'that is answered with its old slot',
      `c2 asks b y; choose 1 y; ${A_IN_2}; c2 asks b y; c2 returned b 1`,
      'conforms',
    ],
    [
      'that may be a retry without `op`',
      `c2 asks - y; c2 unknown; ${A_IN_2}; c2 asks - y; choose 1 y; c2 returned slot=1`,
      'conforms same-value',
    ],
    ['whose client named the slot', `${A_IN_2}; c2 asks b y slot=1; choose 1 y`, 'conforms'],
    ['after a reply without a slot', OVERTAKEN.replace('a 2', 'a'), 'conforms no-slot'],
    [
      'after a reply that only names a winner',
      'c1 asks a x slot=2; c2 asks c z; choose 2 z; c1 returned a 2 value=z; c2 asks b y; choose 1 y',
      'conforms',
    ],
    ['whose first attempt may be unlogged', OVERTAKEN, 'inconclusive', without('propose')],
    ['that is the no-op', `${A_IN_2}; choose 1 none`, 'conforms', { noop: 'none' }],
    [
      "that may be a leader's filler",
      `${A_IN_2}; n1 asks - f; choose 1 f`,
      'conforms possible-batch',
    ],
    [
      'that may be a filler with an `op`',
      `${A_IN_2}; n1 asks f f; choose 1 f`,
      'conforms possible-batch',
    ],
    [
      'that a leader sends first, and its client again',
      `${A_IN_2}; n1 asks b y; n1 unknown op=b; c2 asks b y; choose 1 y`,
      RULE,
    ],
    [
      'that may be a filler, where only servers log requests',
      `${A_IN_2.replaceAll('c1', 'n1')}; n1 asks - f; choose 1 f`,
      'conforms possible-batch',
    ],
    [
      'that is skipped after the next request',
      `${LISTED_A_IN_2}; c2 asks b y; choose 1 y [b]; c1 asks c z; n1 skipped 1 b`,
      'conforms',
      EXECUTES,
    ],
    ['that a leader answers', `${A_IN_2}; n1 asks f f; choose 1 f; n1 returned f 1`, RULE],
    ['where only servers log requests', OVERTAKEN.replaceAll(/c\d/g, 'n1'), RULE],
    [
      'that is the no-op with an `op`, where only servers log requests',
      `${A_IN_2.replaceAll('c1', 'n1')}; n1 asks f none; choose 1 none`,
      'conforms',
      { noop: 'none' },
    ],
    [
      'that is executed',
      `${LISTED_A_IN_2}; c2 asks b y; choose 1 y [b]; n1 executed 1 b`,
      RULE,
      EXECUTES,
    ],
    [
      'that is skipped',
      `${LISTED_A_IN_2}; c2 asks b y; choose 1 y [b]; n1 skipped 1 b`,
      'conforms',
      EXECUTES,
    ],
    [
      'that may yet be skipped',
      `${LISTED_A_IN_2}; c2 asks b y; choose 1 y [b]`,
      'conforms not-executed',
      EXECUTES,
    ],
    [
      'whose slot turns out to hold another request with its value',
      `${LISTED_A_IN_2.replace(' [a]', '')}; c2 asks b y; c1 asks c y slot=1; choose 1 y; n1 decided y@1 ops=[c]`,
      'conforms',
    ],
    [
      'above the first copy of the acknowledged request',
      'c1 asks a x; choose 1 x; choose 3 x; c1 returned a 3; c2 asks b y; choose 2 y',
      'conforms',
    ],
    [
      'above the execution of the acknowledged request',
      `${A_CHOSEN}; choose 3 x [a]; c1 returned a 3; c2 asks b y; choose 2 y [b]; n1 executed 1 a; n1 executed 2 b`,
      'conforms',
      EXECUTES,
    ],
    [
      'above a copy of the acknowledged request that is skipped',
      `${A_SKIPPED}; choose 3 x [a]; c1 returned a 3; c2 asks b y; choose 2 y [b]; n1 executed 2 b`,
      RULE,
      EXECUTES,
    ],
  ]);
  testCases('whole-log', [
    [
      'that is executed as part of an older entry',
      'choose 1 e; c1 asks a x; choose 2 x [a]; c1 returned a 2; c2 asks b y; n1 executed 1 b',
      RULE,
      EXECUTES,
    ],
    [
      'that a leader places again for a retry',
      `n1 asks a x slot=1; choose 1 x; n1 asks b y slot=2; choose 2 y; n1 returned b 2;
       n1 asks a x slot=1; n1 returned a 1`,
      'conforms',
    ],
  ]);
});

describe('what the trace may not show [reply-is-chosen]', () => {
  const RULE = 'reply-is-chosen';
  const EARLY = 'c1 asks a x; c1 returned a; choose 2 x [a]';
  const SKIPPED = `${A_SKIPPED}; c1 returned a 1`;
  const WITHOUT_VOTES = without('accepted', EXECUTES.complete);
  const WITHOUT_SNAPSHOTS = without('snapshot', EXECUTES.complete);
  testCases('multi', [
    [
      'a batch that passes for a request',
      'n1 asks - x; n2 asks - xy; choose 1 xy; n1 returned',
      'conforms no-slot',
    ],
    [
      "no request in a server's answer with `op`",
      'n1 asks a x; n1 asks b y; choose 1 y; n1 returned a',
      RULE,
    ],
    [
      "no request in a client's answer without `op`",
      'c1 asks - x; c2 asks - y; choose 1 y; c1 returned',
      RULE,
    ],
    [
      'no unlisted batch, if others have `ops`',
      'c1 asks a x; n1 asks b y; choose 1 y [b]; c1 returned a',
      RULE,
    ],
    [
      'the winner of the slot that a client named',
      'c1 asks a x slot=1; choose 1 null; c1 returned a 1 value=null',
      'conforms',
      { noop: null },
    ],
    [
      'no request in a no-op',
      'c1 asks a x; choose 1 null; c1 returned a 1 value=null',
      RULE,
      { noop: null },
    ],
    [
      "the request of a server's answer, without clients",
      'n2 asks - x; choose 1 x; n1 asks - y; n1 returned',
      'conforms no-slot',
      { nodes: SERVERS },
    ],
    [
      'which request has a reused `op`',
      'c1 asks a x; choose 1 x; c1 asks a y; c1 returned a',
      'conforms no-slot',
    ],
    ['a vote before a late start', EARLY, 'conforms no-slot', { since: 2 }],
    [
      'a vote in a gap',
      `c1 asks a x; n2 lost count=1; c1 returned a; choose 1 x`,
      'inconclusive no-slot',
    ],
    [
      'a batch that nobody proposed',
      'c1 asks a x; choose 1 xy; c1 returned a',
      'conforms no-slot',
      without('propose'),
    ],
    [
      '`ops` that only the decision lists',
      'c1 asks a x; c2 asks b y; choose 1 y; c1 returned a; n1 decided y ops=[a,b]',
      'conforms no-slot',
    ],
    [
      'an execution before a late start',
      'c1 asks a x; choose 2 x [a]; n1 skipped 2 a; c1 returned a 2',
      'conforms not-executed',
      { ...EXECUTES, since: 2 },
    ],
    ['no execution, if every server is traced', SKIPPED, RULE, WITHOUT_SNAPSHOTS],
    ['an execution in a slot without votes', SKIPPED, 'conforms not-executed', without('accepted')],
    [
      'no execution, if only a higher slot has a copy',
      `${A_SKIPPED}; choose 2 x [a]; c1 returned a 1`,
      RULE,
    ],
    [
      "a retry's copy without votes",
      `${A_SKIPPED}; c1 asks a x; c1 returned a`,
      'conforms no-slot not-executed',
      WITHOUT_VOTES,
    ],
    ['no copy, if there is no retry', `${A_SKIPPED}; c1 returned a`, RULE, WITHOUT_VOTES],
    [
      'no copy, if the votes are logged',
      `${A_SKIPPED}; c1 asks a x; c1 returned a`,
      RULE,
      EXECUTES,
    ],
    [
      'no copy, if the reply names the slot',
      `${A_SKIPPED}; c1 asks a x; c1 returned a 1`,
      RULE,
      WITHOUT_VOTES,
    ],
  ]);

  const ofAbsentServer: readonly Case[] = [
    ['its vote', 'c1 asks a x; c1 returned a; choose 1 x', 'conforms no-slot'],
    [
      'its execution, which an unlogged snapshot passed on',
      SKIPPED,
      'conforms not-executed',
      WITHOUT_SNAPSHOTS,
    ],
    [
      'its execution, which a snapshot passed on',
      'c1 asks a x; choose 1 e []; choose 2 x [a]; n1 snapshot 1; n1 skipped 2 a; c1 returned a 2',
      'conforms not-executed',
      EXECUTES,
    ],
    ['nothing, if there is no snapshot', SKIPPED, RULE, EXECUTES],
  ];
  for (const [title, script, outcome, fields] of ofAbsentServer)
    test(`of an absent server: ${title}`, () => {
      const trace = buildTrace(headerOf('multi', fields), expand('multi', script));
      expect(outcomeOf(checkTrace(trace, 'log'))).toBe(outcome);
    });
});

describe('requests with equal values', () => {
  const BOTH = 'c1 asks a x; c2 asks b x; choose 1 x';
  testCases('multi', [
    ['of which one is answered', `${BOTH}; c2 returned b 1`, 'conforms'],
    [
      'that are answered from one slot',
      `${BOTH}; c1 returned a 1; c2 returned b 1`,
      'conforms same-value',
    ],
    [
      'of which the later began after the choice',
      'c1 asks a x; choose 1 x; c2 asks b x; c2 returned b 1',
      'conforms same-value',
    ],
    [
      'of which executions show only one [reply-is-chosen]',
      `${BOTH}; n1 executed 1 a; n1 applied 1 x; c1 returned a 1; c2 returned b 1`,
      'reply-is-chosen',
      EXECUTES,
    ],
    [
      'that both fail, the later first',
      `${BOTH}; c2 failed b; c1 failed a`,
      'failed-has-no-effect',
    ],
    [
      'that both fail, of which only the earlier precedes the choice',
      'c1 asks a x; choose 1 x; c2 asks b x; c2 failed b; c1 failed a',
      'failed-has-no-effect',
    ],
    [
      'of which only the later fails',
      'c1 asks a x; choose 1 x; c2 asks b x; c2 failed b',
      'conforms',
    ],
  ]);
});

describe('requests with equal values in a whole log', () =>
  testCases('whole-log', [
    [
      'of which the leader placed the other',
      'c2 asks b x; n1 asks a x slot=1; choose 1 x; c2 returned b 1',
      'conforms same-value',
    ],
  ]));

describe('in per-node order', () => {
  async function checkPerNode(profile: Profile, script: string, fields = {}): Promise<CheckResult> {
    const traces = buildNodeTraces(headerOf(profile, fields), expand(profile, script));
    return profile === 'multi'
      ? await checkNodeLogs(toNodeLogs(traces), 'harness')
      : checkNodeTraces(traces, 'harness');
  }

  const cases: readonly Case[] = [
    ["one client's requests are compared", ONE_CLIENT, 'write-follows-reply'],
    [
      "a leader's copy does not begin the request",
      `n1 asks b y; ${ONE_CLIENT}; c1 returned b 1`,
      'write-follows-reply',
    ],
    ["two clients' requests are not", OVERTAKEN, 'conforms'],
    ['a leader is no client', OVERTAKEN.replaceAll(/c\d/g, 'n1'), 'conforms'],
    ["another client's attempt may be the first", `c2 asks b y; ${ONE_CLIENT}`, 'conforms'],
    ['an early answer is unjudged', 'n1 asks a x; n1 returned a; choose 1 x', 'conforms no-slot'],
    [
      'a lower slot may hold an unlogged execution',
      `${A_SKIPPED}; c1 returned a 1`,
      'conforms not-executed',
      { complete: [...KINDS, 'skipped'] },
    ],
    ['a skip needs an execution', `${A_SKIPPED}; c1 returned a 1`, 'reply-is-chosen', EXECUTES],
    [
      'a wrong result is found by its slot',
      `${A_RETRIED}; n1 skipped 2 a 9; c1 returned a 2`,
      'same-commands',
      EXECUTES,
    ],
    [
      'a wrong result is found at its replica',
      `${A_RETRIED}; n1 skipped 2 a 9; n1 returned a 1`,
      'same-commands',
      EXECUTES,
    ],
    [
      'an answer for the execution may be older',
      `${A_RETRIED}; n1 skipped 2 a 9; c1 returned a 1`,
      'conforms',
      EXECUTES,
    ],
  ];
  for (const [title, script, outcome, fields] of cases)
    test(title, async () =>
      expect(outcomeOf(await checkPerNode('multi', script, fields))).toBe(outcome),
    );

  test('a pass says that write-follows-reply needs total order', async () => {
    const script = `${A_CHOSEN}; c1 returned a 1; c1 asks b y; choose 2 y [b]; c1 returned b 2`;
    const textOf = (result: CheckResult) => describeCheck(result).join(' ').replace(/\s+/g, ' ');
    const remark = 'part of write-follows-reply (needs total order)';
    expect(textOf(await checkPerNode('multi', script))).toContain(remark);
    expect(textOf(check('multi', script))).not.toContain('write-follows-reply (needs');
  });
});

test('a failure is untested if no entry has known content [failed-has-no-effect]', () => {
  const isTested = (script: string): boolean =>
    !check('whole-log', script).notTested.includes('failed-has-no-effect');
  expect(isTested('c1 asks a x; choose 1 y; c1 failed a')).toBe(false);
  expect(isTested('c1 asks a x; c1 failed a')).toBe(true);
  expect(isTested('c1 asks a x; c2 asks b y; choose 1 y [b]; choose 2 z; c1 failed a')).toBe(true);
  expect(isTested('c1 asks a x; n1 asks b y slot=1; choose 1 y; choose 2 z; c1 failed a')).toBe(
    true,
  );
  expect(isTested('c1 asks a x; n1 asks b y slot=1; choose 1 y; c1 failed a')).toBe(true);
});

describe('the faults of a cluster run', () => {
  const header = headerOf('multi', {
    nodes: SERVERS,
    complete: [...EXECUTES.complete.filter((k) => k !== 'configure'), 'prepare', 'decided'],
  });
  const eventsIn = (script: string) =>
    eventsOf('multi', expand('multi', script.replaceAll(/c\d/g, 'n1')));
  function precheck(script: string) {
    const each = precheckFactoryFor(header)!();
    return eventsIn(script).every((event) => each.accepts(event)) ? each.summary() : undefined;
  }

  test.each([
    ['reply-is-chosen', 'c1 asks a x; c1 returned a', `${A_CHOSEN}; c1 returned a`],
    [
      'reply-is-chosen',
      `${A_SKIPPED}; c1 returned a 1`,
      `${A_CHOSEN}; n1 executed 1 a; c1 returned a 1`,
    ],
    [
      'reply-is-chosen',
      `${A_CHOSEN}; c1 returned a 1; n1 skipped 1 a`,
      `${A_CHOSEN}; c1 returned a 1; n1 executed 1 a`,
    ],
    [
      'same-commands',
      `${A_RETRIED}; n1 skipped 2 a 9; c1 returned a 2`,
      `${A_RETRIED}; n1 skipped 2 a 1; c1 returned a 2`,
    ],
    [
      'write-follows-reply',
      `${LISTED_A_IN_2}; c2 asks b y; choose 1 y [b]; n1 executed 1 b`,
      `c2 asks b y; ${LISTED_A_IN_2}; choose 1 y [b]; n1 executed 1 b`,
    ],
  ])('%s: the precheck refuses %s, and a live checker reports it', (rule, faulty, correct) => {
    expect(precheck(faulty)).toBeUndefined();
    expect(precheck(correct)?.findings).toEqual([]);
    const checker = createChecker(header);
    const findings = eventsIn(faulty).flatMap((event) => checker.add(event));
    expect(findings.map((finding) => finding.rule)).toEqual([rule]);
  });

  test('the precheck lists an answer without a slot', () =>
    expect(precheck(`${A_CHOSEN}; c1 returned a`)?.evidence?.passedOver).toMatchObject([
      { eventKind: 'returned', reason: 'no-slot' },
    ]));
});

describe('thousands of requests later', () => {
  const writes = (first: number, count: number, executes = false): string =>
    repeat(count, (index) => {
      const slot = first + index;
      const execution = executes ? `n1 executed ${slot} w${slot};` : '';
      return `c1 asks w${slot} v${slot}; choose ${slot} v${slot}; ${execution} c1 returned w${slot} ${slot}`;
    });
  function outcomeWithSmallWindow(script: string, fields = {}): string {
    const trace = buildTrace(headerOf('multi', fields), expand('multi', script));
    return outcomeOf(checkTrace(trace, 'harness', { limits: { 'client-window': 20 } }));
  }

  test('a request that overtook another is still blamed [write-follows-reply]', () => {
    const start = `${OVERTAKEN}; n1 executed 1 b; n1 executed 2 a`;
    expect(outcomeWithSmallWindow(`${start}; ${writes(3, 100, true)}`, EXECUTES)).toBe(
      'write-follows-reply',
    );
  });

  test('a request that overtook only a duplicate is still spared [write-follows-reply]', () => {
    const start =
      'c1 asks a x; choose 1 xz [a]; choose 3 x [a]; c1 returned a 3; c2 asks b y; choose 2 y [b]';
    const listed = writes(4, 100).replaceAll(/choose (\d+) \w+/g, '$& [w$1]');
    expect(outcomeWithSmallWindow(`${start}; ${listed}`)).toBe('conforms');
  });

  test('a retry may be executed in the slot of its first attempt [write-follows-reply]', () => {
    const start = 'c2 asks a x; choose 1 x [a]; c2 returned a 1';
    const script = `${start}; ${writes(2, 2100)}; c2 asks a x; n1 executed 1 a`;
    expect(check('multi', script).findings).toEqual([]);
  });

  test('a request that may yet be skipped is still listed [write-follows-reply]', () =>
    expect(outcomeWithSmallWindow(`${OVERTAKEN}; ${writes(3, 10)}`, EXECUTES)).toBe(
      'conforms not-executed',
    ));

  test('a retry may be answered from its first batch [reply-is-chosen]', () => {
    const start = 'c2 asks a x; n1 asks - xy; choose 1 xy; c2 returned a';
    const script = `${start}; ${writes(2, 2100)}; c2 asks a x; c2 returned a`;
    expect(outcomeOf(check('multi', script))).toBe('conforms no-slot');
  });
});

describe('with clock skew', () => {
  /** A vote precedes its proposal. */
  const SKEW = 'n1 asks s s; n2 accepted 1 s@9; n1 accept 1 s@9; n3 accepted 1 s@9';
  const LATER = repeat(2100, () => 'c2 asks c z');
  testCases('multi', [
    ["one client's requests are compared", `${SKEW}; ${ONE_CLIENT}`, 'write-follows-reply'],
    ["two clients' requests are not", `${SKEW}; ${OVERTAKEN}`, 'conforms'],
    ['nor are they long afterwards', `${OVERTAKEN}; ${LATER}; ${SKEW}`, 'conforms'],
    [
      'one client is blamed long afterwards',
      `${ONE_CLIENT}; ${LATER}; ${SKEW}`,
      'write-follows-reply',
    ],
    ['a leader is no client', `${SKEW}; ${OVERTAKEN.replaceAll(/c\d/g, 'n1')}`, 'conforms'],
    [
      "another client's attempt may be the first",
      `${SKEW}; ${A_IN_2}; c1 asks b y; c2 asks b y; choose 1 y`,
      'conforms',
    ],
    [
      "the slot may hold another client's request with the same value",
      `${SKEW}; ${A_IN_2}; c1 asks b y; c2 asks d y; choose 1 y`,
      'conforms same-value',
    ],
    [
      'an early answer is unjudged',
      `${SKEW}; c1 asks a x; c1 returned a; choose 1 x`,
      'conforms no-slot',
    ],
  ]);
});

describe('attempts at several nodes, and attempts that are not logged', () => {
  const AT_TWO_SERVERS = 'n2 asks a x; n3 asks a x; choose 1 x [a]; n3 failed a';
  const A_AND_B = 'choose 1 x; c1 returned a 1; c2 asks b y; choose 2 y; c2 returned b 2';
  testCases('multi', [
    ['both servers fail', `${AT_TWO_SERVERS}; n2 failed a`, 'failed-has-no-effect'],
    ['one server does not fail', AT_TWO_SERVERS, 'conforms'],
    [
      "a client repeats its server's failure",
      'c1 asks a x; c1 asks a x; choose 1 x [a]; n1 failed a; n2 failed a',
      'conforms',
    ],
    [
      'a request that was answered before its first `propose` is a retry',
      `${A_AND_B}; c1 asks a x; c1 returned a 1`,
      // Slot 1 precedes every request, so its value is not kept.
      'conforms no-chosen-value no-request',
      without('propose'),
    ],
    [
      'a failure whose value another request has, and which is then retried',
      'c1 asks a x; choose 1 x; c1 returned a 1; c1 asks b x; choose 2 x; c1 failed b; c1 asks b x',
      'conforms same-value',
    ],
    [
      'a competing client is told of the no-op',
      'c1 propose op=a value=x slot=1; n1 accept 1 slot=1 value=null; n1,n2 accepted 1 slot=1 value=null; c1 returned a 1 value=null',
      'conforms',
      { noop: null },
    ],
  ]);

  const FIRST_EXECUTED = 'n1 propose op=a value=x slot=1; choose 1 x; n1 executed 1 a 1';
  const LATE_DUPLICATE = 'n1 propose op=a value=x slot=2; choose 2 x; n1 skipped 2 a 9';
  testCases('whole-log', [
    [
      "a leader's `propose` of a late duplicate leaves no client waiting",
      `c1 asks a x; ${FIRST_EXECUTED}; c1 returned a 1; ${LATE_DUPLICATE}; c1 asks a x; c1 returned a 1`,
      'conforms',
      EXECUTES,
    ],
    [
      'a client that waits for that duplicate',
      `c1 asks a x; ${FIRST_EXECUTED}; ${LATE_DUPLICATE}; c1 returned a 1`,
      'same-commands',
      EXECUTES,
    ],
  ]);

  test('without votes, a decision shows that an entry may hold a failed request', () => {
    const script = 'c1 propose op=a value=x; c1 failed a; n1 decided 1; n1 applied 2 value=y';
    const trace = buildTrace(headerOf('whole-log', { complete: ['propose'] }), script);
    expect(outcomeOf(checkTrace(trace, 'log'))).toContain('unknown-entry');
  });
});

describe.each(['multi', 'whole-log'] as const)('at the boundary of a cut %s trace', (profile) => {
  const CUT = { ...EXECUTES, since: 2 };
  const SKIPPED = 'choose 1 w; c1 asks a x; choose 2 x [a]; n1 skipped 2 a; c1 returned a 2';
  const EXECUTED = 'choose 1 w; c1 asks a x; choose 2 x; n1 executed 2 a 1';
  testCases(profile, [
    ['a skipped request may have been executed before', SKIPPED, 'conforms not-executed', CUT],
    [
      'unless it is executed later',
      `${SKIPPED}; choose 3 x [a]; n1 executed 3 a`,
      'reply-is-chosen',
      CUT,
    ],
    ['replicas with one result', `${EXECUTED}; n2 executed 2 a 1`, 'conforms', CUT],
    ['replicas with two results', `${EXECUTED}; n2 executed 2 a 2`, 'same-commands', CUT],
    [
      'a duplicate with another result',
      `${EXECUTED}; choose 3 x; n1 skipped 3 a 2; c1 returned a 3`,
      'same-commands',
      CUT,
    ],
  ]);
});

describe.each(['multi', 'whole-log'] as const)('a %s trace without `since`', (profile) => {
  function outcomeAfter(script: string): string {
    const { since: _, ...header } = headerOf(profile);
    const trace = buildTrace(header, script);
    return outcomeOf(
      checkTrace({ ...trace, header: { ...header, events: trace.events.length } }, 'log'),
    );
  }

  test('proves an early success if it begins with the election', () => {
    const script = expand(profile, 'c1 asks a x; c1 returned a; choose 1 x [a]');
    expect(outcomeAfter(script)).toBe('reply-is-chosen');
  });

  test('may be cut after the first attempt, if it begins with a vote', () => {
    const votes =
      profile === 'multi' ? 'n1,n2 accepted 1 x@1' : 'n1,n2 accepted 1 1; n1 chosen 1 1';
    const election =
      profile === 'multi'
        ? 'n2 prepare 2; n3 promise 2; n2 accept 2 x@1'
        : 'n2,n1 promise 2 n2 last=[1,1]; n2 accept 2 1';
    const script = `${votes}; c1 propose op=a value=x; c1 returned a; ${election}`;
    expect(outcomeAfter(script)).not.toContain('reply-is-chosen');
  });
});
