import { describe, expect, it } from 'vitest';
import { sampleOf } from '../../../../testing/sample.js';
import { buildHeader, buildTrace } from '../../../../testing/traces.js';
import { checkTrace } from '../../../pipeline.js';
import { exceptionsIn } from '../../../precheck/precheck.js';

const KINDS = ['promise', 'accept', 'accepted', 'decided', 'crash', 'restart'];
const SENT =
  'n1,n2 promise 1 to=n1 last=[0,0]; n1 accept 1 0; n1 accept 1 1; n2,n3 accepted 1 1; n1 accept 1 2';
const CRASH = 'n1 crash; n1 restart';
const REPORT = 'n1 promise 5 to=n3 last=[1,1]';
const N1_LEADS = 'n2 promise 2 to=n1 last=[1,1]; n1 accept 2 1 last=[1,1]';
const N2_LEADS = 'n2,n3 promise 2 to=n2 last=[1,1]; n2 accept 2 1';

describe.each(['entry', 'history'] as const)('with the stamp %s, a leader', (stamp) => {
  const check = (run: string, complete = KINDS) =>
    checkTrace(
      buildTrace(buildHeader({ profile: 'whole-log', stamp, complete }), `${SENT}; ${run}`),
      'harness',
    );

  it.each([
    ['its last entry', `n1 accepted 1 1; ${CRASH}; ${REPORT}`],
    ['all its entries', `${CRASH}; n1 promise 5 to=n3 last=[0,0]`],
    [
      'the first entry of its ballot',
      `${N2_LEADS}; n2 accept 2 2; n2 crash; n2 restart; n2 promise 5 to=n3 last=[1,1]`,
    ],
  ])('may lose %s before voting', (_, run) => {
    const result = check(run);
    expect([result.verdict, ...exceptionsIn(result)]).toEqual(['conforms', 'unstored-entry']);
  });

  it('may show the loss in a vote', () =>
    expect(check(`${CRASH}; ${N2_LEADS}; n1 accepted 2 1 last=1`).verdict).toBe('conforms'));

  it('may show the loss in the first accept of its next ballot', () =>
    expect(check(`${CRASH}; ${N1_LEADS}`).verdict).toBe('conforms'));

  it.each(['n1 promise 1 to=n1 last=[1,1]', 'n1 accepted 1 1 last=1'])(
    'may not go on in its ballot once "%s" shows the loss',
    (loss) => expect(check(`${CRASH}; ${loss}; n1 accept 1 2`).verdict).not.toBe('conforms'),
  );

  it.each([
    ['[[1,1]]', 'n1 accept 1 2', 'leader-only-appends'],
    ['[[1,1]]', N1_LEADS, 'conforms'],
    ['[[1,2]]', 'n1 accept 1 3', 'conforms'],
  ])('that restarts with the log %s and goes on with "%s": %s', (log, rest, outcome) => {
    const { first, verdict } = check(`${CRASH} log=${log}; ${rest}`);
    expect(first?.rule ?? verdict).toBe(outcome);
  });

  it('needs no exception if it loses nothing', () =>
    expect(exceptionsIn(check(`${CRASH}; n1 promise 5 to=n3 last=[1,2]`))).toEqual([]));

  it('gets no exception if its votes may be missing', () =>
    expect(exceptionsIn(check(`${CRASH}; ${REPORT}`, ['promise', 'accept']))).toEqual([]));

  it.each(
    sampleOf(1, [
      ['without a crash', REPORT],
      ['that it sent after the crash', `${CRASH}; n1 accept 1 3; ${REPORT}`],
      ['that it voted for', `n1 accepted 1 2; ${CRASH}; ${REPORT}`],
      ['that it voted for, and lead again', `n1 accepted 1 2; ${CRASH}; ${N1_LEADS}`],
      ['that it counted', `n2 accepted 1 2; n1 decided 2; ${CRASH}; ${REPORT}`],
      ['that it counted for a follower', `n2 accepted 1 2; n2 decided 2; ${CRASH}; ${REPORT}`],
      [
        'that it applied',
        `n2 accepted 1 2; n1 applied slot=1 value=a; n1 applied slot=2 value=b; ${CRASH}; ${REPORT}`,
      ],
      ['that it has recovered', `${CRASH}; n1 promise 2 to=n2 last=[1,2]; ${REPORT}`],
      [
        'with which it was elected',
        `n1 promise 2 to=n1 last=[1,2]; n2 promise 2 to=n1 last=[1,1]; n1 accept 2 2; ${CRASH}; ${REPORT}`,
      ],
    ]),
  )('may not lose an entry %s', (_, run) => expect(check(run).verdict).not.toBe('conforms'));
});
