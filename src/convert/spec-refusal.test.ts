import { expect, test } from 'vitest';
import { buildHeader, buildTrace } from '../testing/traces.js';
import { findSpecRefusal } from './spec-refusal.js';
import { formatTraceSpec } from './trace-spec.js';

const ALL_KINDS = ['prepare', 'promise', 'accept', 'accepted'];
const VOTED = 'n1 accept 1 x; n1 accepted 1 x';
const REPORT = 'votes=[{ballot:1,value:x}]';
const ELECTED = `${VOTED}; n2 prepare 2; n1 promise 2 ${REPORT}; n2 promise 2`;

test.each([
  ['n1 promise 1', 'a prepare before every promise'],
  ['n1 accepted 1 x', 'an accept before every vote'],
  ['n1,n2 prepare 1', 'no other leader'],
  ['n1 prepare 1; n1 restart; n1 accept 1 x', 'before a restart'],
  [`${ELECTED}; n1 prepare 1; n2 promise 1`, 'no promise below'],
  [`${VOTED}; n2 prepare 2; n1 promise 2`, 'highest vote'],
  [`${ELECTED}; n3 promise 2 ${REPORT}`, 'has cast'],
  [`${ELECTED}; n2 restart ${REPORT}`, 'has cast'],
  [`n1 restart ${REPORT}`, 'has cast'],
  [`${VOTED}; n2 accept 2 x`, 'a prepare before the accept'],
  [`${ELECTED}; n2 accept 2 y`, 'quorum of promises'],
  [`${ELECTED}; n2 accept 2 x quorum=[n1]`, 'quorum of promises'],
  [`${ELECTED}; n2 accepted 1 x`, 'not below its promise'],
  [`${ELECTED}; n2 accept 2 x; n3 accepted 2 x; n3 accepted 1 x`, 'earlier votes'],
  ['n1 decided x', 'an accept before the decision'],
  [`${ELECTED}; n2 accept 2 x; n2 accepted 2 x; n2 decided x`, 'quorum of logged votes'],
  [`${VOTED}; n1 state votes=[]`, 'highest promise and vote'],
  [`${ELECTED}; n1 state promised=1`, 'highest promise and vote'],
])('the module refuses the last event of %s', (script, expected) => {
  const trace = buildTrace(buildHeader({ complete: ALL_KINDS }), script);
  const refusal = findSpecRefusal(trace);
  expect(refusal?.index).toBe(trace.events.length - 1);
  expect(refusal?.expected).toContain(expected);
});

test.each([
  [`${ELECTED}; n2 accept 2 x; n1,n2 accepted 2 x; n3 decided x`, ALL_KINDS],
  [`${ELECTED}; n3 promise 2; n2 accept 2 y`, ALL_KINDS],
  [`${ELECTED}; n1 accepted 1 x; n1 restart`, ALL_KINDS],
  [`${VOTED}; n2 restart ${REPORT}; n3 decided x`, ALL_KINDS],
  [`n1 promise 2 ${REPORT}; n2 accepted 2 x; n3 decided x; n3 accept 3 x`, []],
])('the module allows %s', (script, complete) => {
  expect(findSpecRefusal(buildTrace(buildHeader({ complete }), script))).toBeUndefined();
});

test('the module has a step for each kind of event of a single-decree trace', () => {
  const trace = buildTrace(
    buildHeader({ complete: [] }),
    `n1 propose x op=a; n1 failed op=a; n1 propose y op=b; n1 unknown op=b; ${ELECTED}; n3 nack 1 of=prepare; ` +
      'n1 chosen x; n1 decided x; n1 returned value=x; n2 state; n2 crash; n2 restart; n3 lost',
  );
  const conditions = formatTraceSpec(trace, 'Run', 'run.ndjson')
    .match(/e\.kind (?:=|\\in) .*/g)!
    .join();
  const kinds = trace.events.map(({ event }) => event.kind);
  expect(kinds.filter((kind) => !conditions.includes(`"${kind}"`))).toEqual([]);
});
