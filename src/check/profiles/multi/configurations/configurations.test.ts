import { describe, expect, it } from 'vitest';
import { describeGap, describeUntestedRule } from '../../../../report/check/evidence.js';
import { buildHeader, buildNodeTraces, buildTrace, colocated } from '../../../../testing/traces.js';
import type { TraceHeader } from '../../../../trace/wire/wire.js';
import { checkNodeLogs, checkTrace, toNodeLogs } from '../../../pipeline.js';
import type { CheckResult } from '../../../types/result.js';

const KINDS = ['accept', 'accepted', 'chosen', 'decided'];

const headerOf = (fields: Partial<TraceHeader>): TraceHeader =>
  buildHeader({
    profile: 'multi',
    nodes: colocated(['n1', 'n2', 'n3', 'n4']),
    complete: [...KINDS, 'configure'],
    ...fields,
  });

const check = (fields: Partial<TraceHeader>, ...steps: string[]): CheckResult =>
  checkTrace(buildTrace(headerOf(fields), steps.join(';')), 'log');

const rulesOf = ({ findings }: CheckResult): string[] => [
  ...new Set(findings.map(({ rule }) => rule)),
];

const adopt = (nodes: string, epoch: number, from: number, members = 'n1,n2,n3'): string =>
  `${nodes} configure epoch=${epoch} from=${from} members=[${members}] quorums={kind:majority}`;

const choose = (slot: number, voters = 'n1,n2,n3', value = 'x', ballot = 1): string =>
  `n1 accept ${ballot} ${value}@${slot}; ${voters} accepted ${ballot} ${value}@${slot}; ` +
  `n1 chosen ${value}@${slot} ballot=${ballot} quorum=[${voters}]`;

describe("a leader and its slot's epoch [configuration-of-slot]", () => {
  const WHOLE = { since: 0 };

  it.each([
    ['has not logged it', [adopt('n2,n3', 1, 2)], ['configuration-of-slot']],
    ['has logged it', [adopt('n1,n2', 1, 2)], []],
    ['has logged a later one', [adopt('n2', 1, 2), adopt('n1', 2, 3)], []],
    [
      'has logged an earlier one',
      [adopt('n1', 1, 2), adopt('n2', 2, 2)],
      ['configuration-of-slot'],
    ],
  ])('%s', async (_, adoptions, rules) => {
    const steps = [choose(1), ...adoptions, choose(2)];
    expect(rulesOf(check(WHOLE, ...steps))).toEqual(rules);
    const traces = buildNodeTraces(headerOf(WHOLE), steps.join(';'));
    expect(rulesOf(await checkNodeLogs(toNodeLogs(traces), 'log'))).toEqual(rules);
  });

  it('is untested until a second node logs `configure`', () => {
    const steps = [choose(1), adopt('n2', 1, 2), choose(2)];
    const result = check(WHOLE, ...steps);
    expect(result.verdict).toBe('conforms');
    expect(describeUntestedRule('configuration-of-slot', result)).toBe(
      "part of configuration-of-slot (needs every leader's configure events)",
    );
    expect(rulesOf(check(WHOLE, ...steps, adopt('n3', 1, 2)))).toEqual(['configuration-of-slot']);
  });

  it('needs `configure` to be complete', () => {
    const steps = [choose(1), adopt('n2,n3', 1, 2), choose(2)];
    expect(check({ ...WHOLE, complete: KINDS }, ...steps).verdict).toBe('conforms');
    expect(rulesOf(check(WHOLE, choose(1), 'n1 lost', ...steps.slice(1)))).toEqual([]);
  });

  it.each([
    ['begins with the epoch', [adopt('n2,n3', 1, 31), choose(30), choose(31)], []],
    ['has it from its boundary on', [choose(29), adopt('n2,n3', 1, 30), choose(30)], []],
    ['shows its start', [choose(30), adopt('n2,n3', 1, 31), choose(31)], ['configuration-of-slot']],
  ])('in a late trace that %s', (_, steps, rules) => {
    expect(rulesOf(check({ since: 30 }, ...steps))).toEqual(rules);
  });
});

describe('a trace that starts after a change', () => {
  const LATE = { since: 30 };

  it('is not judged by the quorums of its header below the boundary', () => {
    const steps = [choose(29, 'n1,n2'), choose(30)];
    expect(check(LATE, ...steps).verdict).toBe('conforms');
    expect(rulesOf(check({ ...LATE, complete: KINDS }, ...steps))).toEqual(['decision-has-quorum']);
    expect(rulesOf(check(LATE, adopt('n1', 1, 30), ...steps))).toEqual(['decision-has-quorum']);
  });

  it('has no excuse if a quorum above the boundary is too small too', () => {
    expect(check(LATE, choose(29), choose(30, 'n1,n2')).verdict).toBe('deviates');
    expect(check(LATE, choose(29, 'n1,n2'), choose(30, 'n1,n2')).verdict).toBe('inconclusive');
  });

  it('is unsafe with two decisions there, but not with two sets of votes', () => {
    const rival = 'n2 accept 2 y@29; n2,n3,n4 accepted 2 y@29';
    expect(check(LATE, choose(29), rival, choose(30)).verdict).toBe('inconclusive');
    expect(check(LATE, choose(29), rival, 'n2 decided y@29', choose(30)).verdict).toBe('unsafe');
  });

  describe.each([{}, LATE, { since: 40 }])('with %j', (fields) => {
    const steps = [choose(29), 'n2 accept 2 y@29; n2,n3,n4 accepted 2 y@29', choose(30)];

    it('says that a second value depends on the quorums, and asks for the earlier changes', () => {
      const result = check(fields, ...steps);
      const { text, remedy } = describeGap(result.evidence!.gaps[0]!, result);
      expect(text).toMatch(/agreement in slot 29 .* depends on which quorums were in force/);
      expect(remedy).toMatch(/keep the first header .* "configure" lines .* epoch 0/);
      expect(remedy).not.toMatch(/(move|set) "since"/);
    });

    it.each([
      ['none', adopt('n1', 0, 0, 'n1,n2,n3,n4'), true],
      ['one under which the votes choose it', adopt('n1', 1, 20), true],
      ['one under which they do not', adopt('n1', 1, 20, 'n1'), false],
    ])('is resolved by that advice, if the earlier change was %s', (_, change, isChosen) => {
      const result = check(fields, change, ...steps);
      expect(rulesOf(result).includes('agreement')).toBe(isChosen);
      expect(result.evidence!.gaps.map(({ kind }) => kind)).not.toContain('unresolved');
    });
  });

  it('is not blamed by an epoch that may be outdated', () => {
    const [old, steps] = [adopt('n4', 1, 20, 'n3,n4'), [choose(30), choose(31)]];
    expect(check(LATE, ...steps, old)).toMatchObject({ verdict: 'inconclusive', findings: [] });
    expect(rulesOf(check(LATE, old, ...steps))).toEqual(['decision-has-quorum']);
  });

  it('may have been cut in its first slot, if a change leads to the quorums of its header', () => {
    const steps = [choose(1), choose(2, 'n1,n2'), adopt('n1', 1, 3, 'n1,n2,n3,n4'), choose(3)];
    expect(check({}, ...steps)).toMatchObject({ verdict: 'inconclusive', findings: [] });
    expect(rulesOf(check({ since: 0 }, ...steps))).toEqual(['decision-has-quorum']);
  });

  it('needs only a boundary to resolve a late adoption', () => {
    const steps = [choose(29), choose(30), adopt('n4', 1, 29)];
    const result = check({}, ...steps);
    const gap = result.evidence!.gaps[0]!;
    expect(gap).toMatchObject({ rule: 'configuration-of-slot' });
    expect(describeGap(gap, result).remedy).toMatch(/set "since"/);
    expect(check(LATE, ...steps).verdict).toBe('conforms');
  });

  it('may adopt the quorums of its header late', () => {
    const lateAdoption = (members: string): string[] =>
      rulesOf(check(LATE, choose(30), adopt('n4', 1, 30, members)));
    expect(lateAdoption('n1,n2,n3,n4')).toEqual([]);
    expect(lateAdoption('n1,n2,n3')).toEqual(['configuration-of-slot']);
  });
});
