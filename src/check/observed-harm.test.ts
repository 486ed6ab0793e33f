/** A safety failure that a trace shows is reported, whichever limits the earlier violations reach. */

import { describe, expect, test } from 'vitest';
import { describeSafetyFailure } from '../report/check/safety-failure.js';
import { buildHeader, buildNodeTraces, buildTrace, colocated } from '../testing/traces.js';
import type { TraceHeader } from '../trace/wire/wire.js';
import { type CheckOptions, checkNodeLogs, checkTrace, toNodeLogs } from './pipeline.js';

const NODES = ['n1', 'n2', 'n3'];
const MULTI: Partial<TraceHeader> = { profile: 'multi', complete: ['accept', 'accepted'] };
const NO_ROOM: CheckOptions = {
  maxErrors: 0,
  limits: { 'suspect-slots': 1, 'impact-searches': 1 },
};

const repeat = (count: number, script: (number: number) => string): string =>
  Array.from({ length: count }, (_, index) => script(index + 1)).join(';');

const choose = (ballot: number, value: string, slot?: number): string =>
  [`n${ballot} accept`, 'n1 accepted', 'n2 accepted']
    .map((deed) => `${deed} ballot=${ballot} value="${value}"${slot ? ` slot=${slot}` : ''}`)
    .join(';');

/** Two nodes prepare one ballot, which harms nothing. */
const contest = (slot: number): string =>
  `n1 prepare ballot=1 slot=${slot}; n3 prepare ballot=1 slot=${slot}`;

describe.each(['total', 'per-node'])('in %s order', (order) => {
  async function failureIn(script: string, header = MULTI, options = NO_ROOM): Promise<string> {
    const runHeader = buildHeader({ profile: 'whole-log', nodes: colocated(NODES), ...header });
    const result =
      order === 'total'
        ? checkTrace(buildTrace(runHeader, script), 'harness', options)
        : await checkNodeLogs(toNodeLogs(buildNodeTraces(runHeader, script)), 'harness', options);
    return result.verdict === 'unsafe' ? describeSafetyFailure(result) : result.verdict;
  }

  test('two chosen values come before a prediction in an earlier slot', async () => {
    const twoProposals = (slot: number): string =>
      `n1 accept ballot=1 slot=${slot} value="x"; n1 accept ballot=1 slot=${slot} value="y"`;
    const script = `${repeat(11, twoProposals)}; ${choose(1, 'x', 12)}; ${choose(2, 'y', 12)}`;
    expect(await failureIn(script, MULTI, {})).toBe('two values chosen in slot 12');
  });

  test('two chosen values are found behind more suspect slots than are examined', async () => {
    const script = `${repeat(3, contest)}; ${choose(1, 'x', 3)}; ${choose(2, 'y', 3)}`;
    expect(await failureIn(script)).toBe('two values chosen in slot 3');
  });

  describe('an unrequested value', () => {
    const header: Partial<TraceHeader> = { ...MULTI, complete: ['propose', 'accept', 'accepted'] };
    const start = `n1 propose value="x"; n1 propose value="y"; ${repeat(3, contest)}; ${choose(1, 'z', 2)}`;

    test('is found there too', async () =>
      expect(await failureIn(start, header)).toMatch(/never proposed .* slot 2$/));

    test('does not take the place of two values', async () =>
      expect(await failureIn(`${start}; ${choose(1, 'x', 3)}; ${choose(2, 'y', 3)}`, header)).toBe(
        'two values chosen in slot 3',
      ));
  });

  test('a false answer is found in a slot that has an earlier violation', async () => {
    const script = `n1 propose value="x" op="a"; ${contest(1)}; ${choose(1, 'x', 1)}; n1 failed op="a"`;
    const header: Partial<TraceHeader> = { ...MULTI, complete: ['propose', 'accept', 'accepted'] };
    expect(await failureIn(script, header)).toMatch(/reported as failed took effect/);
  });

  test.each(['synod', 'register'] as const)('%s: after many violations', async (profile) => {
    const contests = repeat(60, () => 'n3 prepare ballot=1');
    const lostUpdate = `n2 promise 2 votes=[]; n3 promise 2 votes=[]; ${choose(2, 'y')}`;
    const script = `n1 prepare ballot=1; ${contests}; ${choose(1, 'x')}; ${lostUpdate}`;
    const complete = ['promise', 'accept', 'accepted'];
    expect(await failureIn(script, { profile, complete })).toMatch(/^two values chosen|was lost/);
  });

  test('whole-log: after many violations', async () => {
    const script = `
      n1 promise 1; n3 promise 1; n1 accept 1 1; n3 promise 2
      ${repeat(110, () => 'n3 accepted 1 0')}
      n1 chosen 1 1; n1 decided 1
      n2 promise 2; n2 accept 2 1; n3 accepted 2 1; n2 chosen 2 1; n2 decided 1`;
    expect(await failureIn(script, {})).toMatch(/logs were chosen or decided/);
  });
});
