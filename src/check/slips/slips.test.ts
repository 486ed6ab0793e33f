import { describe, expect, test } from 'vitest';
import { buildHeader, buildNodeTraces, buildTrace, colocated } from '../../testing/traces.js';
import type { TraceHeader } from '../../trace/wire/wire.js';
import { checkTrace, toNodeLogs } from '../pipeline.js';
import type { AdapterFacts } from './reading.js';
import { checkLogsWithSlips, withSlips } from './slips.js';

const NODES = ['n1', 'n2', 'n3'];
const MULTI: Partial<TraceHeader> = {
  profile: 'multi',
  complete: ['propose', 'promise', 'accept', 'accepted'],
};

function slipsIn(script: string, header = MULTI, adapter?: AdapterFacts): string {
  const trace = buildTrace(
    buildHeader({ profile: 'whole-log', nodes: colocated(NODES), ...header }),
    script,
  );
  const result = checkTrace(trace, 'harness', { explorations: { left: 0 } });
  const { slips = [], ...rest } = withSlips(result, trace, 'harness', adapter);
  expect(result.first).toBeDefined();
  expect(rest).toEqual(result);
  return slips.map(({ id, violationsRemain }) => (violationsRemain ? `${id} in part` : id)).join();
}

const START = 'n1 propose value="x"; n1 propose value="y"; n3 promise 1 votes=[]';
const elect = (scope = ''): string =>
  `${START}; n1 promise 2 ${scope}votes=[]; n2 promise 2 ${scope}votes=[]`;
const vote = (value: string, slot = 1, voters = ['n1', 'n2']): string =>
  ['n1 accept', ...voters.map((at) => `${at} accepted`)]
    .map((deed) => `${deed} ballot=2 slot=${slot} value=${value}`)
    .join(';');
const DECIDE = 'n1 decided slot=1 value="x"';
const FORGET = 'n2 crash; n2 restart; n2 promise 3 votes=[]';
const THREE_VOTES = [elect(), ...[1, 2, 3].map((slot) => vote('"x"', slot))].join(';');
const report = (slot: number): string => `{"slot":${slot},"ballot":2,"value":"x"}`;

describe.each([
  ['decisions-beside-promise', `${THREE_VOTES}; ${DECIDE}; n1 promise 3 slot=1 votes=[]`],
  [
    'decisions-beside-promise',
    `${THREE_VOTES}; n2 applied slot=1 value="x"; n2 promise 3 votes=[${report(2)},${report(3)}]`,
  ],
  [
    'unmarked-pages',
    `${THREE_VOTES}; n2 decided slot=3 value="x"; n2 promise 3 votes=[${report(1)},${report(2)}]; n2 promise 3 from=3 votes=[${report(3)}]`,
  ],
  [
    'decisions-beside-promise',
    `${THREE_VOTES}; n2 decided slot=3 value="x"; n2 promise 3 from=3 votes=[]`,
  ],
  ['promise-of-log-end', `${THREE_VOTES}; n2 promise 3 votes=[]`],
  ['promise-of-log-end', `${THREE_VOTES}; ${DECIDE}; n1 promise 3 votes=[]`],
  ['promise-of-log-end', `${THREE_VOTES}; n2 promise 3 votes=[${report(3)}]`],
  ['promise-of-log-end', `${THREE_VOTES}; ${DECIDE}; ${FORGET}; n1 promise 3 votes=[]`],
  ['slot-for-from', `${elect('slot=1 ')}; ${vote('"x"', 2)}`],
  ['report-before-sync', `${elect()}; ${vote('"x"')}; ${vote('"y"', 2)}; ${FORGET}`],
  ['undeclared-batch', `${elect()}; ${vote('["x","y"]')}`],
  ['undeclared-batch', `${elect()}; ${vote('"x,y"')}`],
  ['undeclared-noop', `${elect()}; ${vote('{"type":"NoOp"}')}`],
  ['undeclared-noop,undeclared-batch', `${elect()}; ${vote('[]')}; ${vote('["x"]', 2)}`],
  ['own-value', `${elect()}; ${vote('n1')}`],
  ['unreported-own-promise', `${START}; n2 promise 2 votes=[]; ${vote('"x"')}`],
  ['unreported-own-vote', `${elect()}; ${vote('"x"', 1, ['n2'])}; ${DECIDE}`],
])('%s (%#)', (ids, script) => {
  test('is named', () => expect(slipsIn(script)).toBe(ids));

  test('is named in per-node logs', async () => {
    const logs = toNodeLogs(buildNodeTraces(buildHeader(MULTI), script));
    const { slips = [] } = await checkLogsWithSlips(logs, 'strict', { explorations: { left: 0 } });
    expect(slips.map(({ id }) => id).join()).toBe(ids);
  });

  test('is named as a partial explanation if a violation remains', () =>
    expect(slipsIn(`${script}; n3 decided slot=9 value="y"`)).toBe(
      ids.replaceAll(/[^,]+/g, '$& in part'),
    ));
});

test.each([
  ['a proposal below the promised slot', `${elect('slot=2 ')}; ${vote('"x"')}`],
  ['a lost vote that was counted', `${elect()}; ${vote('"x"')}; ${DECIDE}; ${FORGET}`],
  [
    'a vote hidden in the only slot of a promise',
    `${elect()}; ${vote('"x"')}; n2 promise 3 slot=1 votes=[]`,
  ],
  [
    'a vote hidden between two reports',
    `${THREE_VOTES}; n2 promise 3 votes=[${report(1)},${report(3)}]`,
  ],
  [
    'a lost vote that is counted later',
    `${elect('slot=1 ')}; ${vote('"x"')}; n2 crash; n2 restart; n2 promise 3 slot=1 votes=[]; ${DECIDE}`,
  ],
  ['a batch with a foreign command', `${elect()}; ${vote('["x","z"]')}`],
  ['a leader without any promise', `${START}; ${vote('"x"')}`],
  [
    'a missing own vote after a reported one',
    `${elect()}; ${vote('"y"', 2)}; ${vote('"x"', 1, ['n2'])}; ${DECIDE}`,
  ],
])('nothing explains %s', (_, script) => expect(slipsIn(script)).toBe(''));

test.each([
  ['null', 'undeclared-noop'],
  ['"z"', undefined],
])('the unresolved value %s gets %s', (value, id) => {
  const trace = buildTrace(
    buildHeader({ nodes: colocated(NODES), ...MULTI }),
    `${elect()}; ${vote(value)}; ${vote('"x"', 2)}`,
  );
  const { verdict, slips } = withSlips(checkTrace(trace, 'log'), trace, 'log');
  expect([verdict, slips?.[0]?.id]).toEqual(['inconclusive', id]);
});

test.each([true, false])("a batch needs no request ids if it is a program's: %s", (isProgram) => {
  const header = buildHeader({ nodes: colocated(NODES), ...MULTI });
  const trace = buildTrace(header, `${elect()}; ${vote('["x","y"]')}`);
  const { slips } = withSlips(checkTrace(trace, 'harness'), trace, 'harness', {
    terms: { place: 'the options', isProgram, enable: (name) => `declare caps.${name}` },
    sendsAfter: () => true,
    keepsWritesAround: () => false,
  });
  expect(JSON.stringify(slips)).toContain('first report it as');
  expect(JSON.stringify(slips).includes('caps.requests')).toBe(!isProgram);
});

test('nothing explains a lost vote that may have been sent', () =>
  expect(
    slipsIn(`${elect()}; ${vote('"x"')}; ${FORGET}`, MULTI, {
      terms: { place: 'the answer to hello', enable: (name) => `declare caps.${name}` },
      sendsAfter: () => true,
      keepsWritesAround: () => false,
    }),
  ).toBe(''));

test.each(['""', '"X"', '"x,"'])('nothing explains the damaged verbatim command %s', (value) =>
  expect(slipsIn(`${elect()}; ${vote(value)}`, { ...MULTI, verbatim: true })).toBe(''),
);

test.each([
  ['history-stamp', 'n2 accepted 2 2; n1 decided 2'],
  ['', 'n2 accepted 2 1; n1 decided 1'],
  ['', 'n1 decided 2'],
])('a commit of adopted entries gets "%s" after %s', (ids, script) => {
  const adoption = `n2 promise 1 to=n1; n1 accept 1 2; n1 accepted 1 2
    n2 promise 2 to=n1; n1 accept 2 2; n1 accepted 2 2`;
  expect(slipsIn(`${adoption}; ${script}`, { stamp: 'entry' })).toBe(ids);
});

test('a first view without an election should be ballot 0', () =>
  expect(slipsIn('n1 accept 1 1; n1 accepted 1 1; n3 promise 2 to=n2', { stamp: 'history' })).toBe(
    'unelected-first-ballot',
  ));

test('a snapshot does not explain two slots that are applied in reverse', () =>
  expect(
    slipsIn(`${THREE_VOTES}; ${vote('"x"', 0)}; n1 applied slot=1; n1 applied slot=0`, {
      ...MULTI,
      complete: [...MULTI.complete!, 'applied', 'snapshot', 'restart'],
    }),
  ).toBe(''));

const [B1, B2, B3] = NODES.map((owner) => `ballot=[1,"${owner}"]`);
const promises = (at: string, ...fields: (string | undefined)[]): string =>
  fields.map((each) => `${at} promise ${each} votes=[]`).join(';');

test.each([
  ['owner-order', promises('n3', B3, B1, B2)],
  ['owner-order', `${promises('n3', B2, B1)}; ${promises('n2', B1)}; n2 nack ${B3} of="prepare"`],
  ['owner-order', promises('n3', `${B1} slot=1`, `${B2} slot=2`, `${B1} slot=2`)],
  ['', `${promises('n3', B2, B1)}; ${promises('n2', B1, B2)}`],
  ['', `${promises('n1', B1, B2)}; ${promises('n2', B2, B3)}; ${promises('n3', B3, B1)}`],
  ['', promises('n3', 'ballot=[2,"n2"]', B1)],
])('ties get "%s" in: %s', (ids, script) =>
  expect(slipsIn(script, { ...MULTI, ballots: { kind: 'pair' } })).toBe(ids),
);

test('a later tie is no part of the explanation of an earlier violation', () => {
  const script = `n1 propose x; n1 propose y; n1,n2 promise ${B1} votes=[]
    n1 accept ${B1} slot=1 value="x"; n2 accepted ${B1} slot=1 value="x"; ${DECIDE}
    n3 decided slot=9 value="y"; ${promises('n3', B3, B2)}`;
  expect(slipsIn(script, { ...MULTI, ballots: { kind: 'pair' } })).toBe(
    'unreported-own-vote in part',
  );
});

const WITH_PREPARES = { ...MULTI, complete: [...MULTI.complete!, 'prepare'] };
const STORES =
  'n1 propose value="x"; n3 prepare ballot=1; n1 promise ballot=2; n2 promise ballot=2';

test.each([
  ['stored-ballot', 'n1 prepare ballot=2 from=1'],
  ['stored-ballot', 'n1 prepare ballot=2; n2 promise 2 votes=[]'],
  ['', 'n1 prepare ballot=2; n2 promise 1 votes=[]'],
  ['', ''],
])('a ballot that a follower stores early gets "%s" after "%s"', (ids, script) =>
  expect(slipsIn(`${STORES}; ${script}; ${vote('"x"')}`, WITH_PREPARES)).toBe(ids),
);

test.each([
  ['', 'stored-ballot'],
  ['votes=[]', undefined],
])('apparent clock skew at a promise with "%s" gets %s', (fields, id) => {
  const trace = buildTrace(
    buildHeader({ nodes: colocated(NODES), since: 0, ...WITH_PREPARES }),
    `${STORES} ${fields}; n1 prepare ballot=2; n2 promise 2 votes=[]; ${vote('"x"')}`,
  );
  const { verdict, slips } = withSlips(checkTrace(trace, 'strict'), trace, 'strict');
  expect([verdict, slips?.[0]?.id]).toEqual(['inconclusive', id]);
});

test.each([
  ['promise-before-vote', `${vote('"x"', 1, [])}; n2 promise 2 votes=[${report(1)}]`],
  ['', `n2 promise 2 votes=[${report(1)}]; ${vote('"x"', 1, [])}`],
  ['', `${vote('"x"', 1, [])}; n2 promise 3 votes=[]`],
  ['', `${vote('"x"', 1, [])}; n2 promise 2 votes=[${report(1)}]; n2 crash; n2 restart`],
])('a vote gets "%s" after: %s', (ids, script) => {
  const start = `n3 prepare ballot=1; n1 prepare ballot=2; n3 prepare ballot=3; ${elect()}`;
  const header = { ...MULTI, complete: [...WITH_PREPARES.complete, 'decided'] };
  expect(slipsIn(`${start}; ${script}; n2 accepted ballot=2 slot=1 value="x"`, header)).toBe(ids);
});

test.each([
  [`n2 promise 3 votes=[${report(3)}]`, true],
  [`${DECIDE}; n1 decided slot=2 value="x"; n1 promise 3 votes=[${report(3)}]`, true],
  [`n2 promise 3 votes=[${report(2)},${report(3)}]`, false],
  [`${DECIDE}; n1 promise 3 slot=1 votes=[]`, false],
])('the hint for "%s" names whole-log: %s', (script, isNamed) => {
  const header = buildHeader({ nodes: colocated(NODES), ...MULTI });
  const trace = buildTrace(header, `${THREE_VOTES}; ${script}`);
  const result = checkTrace(trace, 'harness', { explorations: { left: 0 } });
  expect(withSlips(result, trace, 'harness').slips![0]!.remedy.includes('"whole-log"')).toBe(
    isNamed,
  );
});
