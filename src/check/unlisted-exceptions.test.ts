import { describe, expect, it } from 'vitest';
import { type ExceptionId, EXCEPTIONS } from '../../model/rules/exceptions.js';
import { describeCheck } from '../report/check/check-report.js';
import { listProblems } from '../report/check/problems.js';
import { buildHeader, buildTrace } from '../testing/traces.js';
import { walkEntries } from '../trace-generator/walk-entries.js';
import { type Trace, positionInTrace } from '../trace/trace.js';
import type { TraceHeader } from '../trace/wire/wire.js';
import { createChecker } from './checker.js';
import { checkNodeLogs, checkTrace, toNodeLogs } from './pipeline.js';
import { exceptionsIn } from './precheck/precheck.js';
import { shrink } from './shrink.js';
import { outcomesOf } from './testing/outcomes.js';

type Fields = Partial<TraceHeader>;

const KINDS = ['prepare', 'promise', 'accept', 'accepted', 'decided', 'crash', 'restart'];
const ELECTED = 'n1 prepare 2; n1 promise 2; n2 promise 2';
const PROPOSED = `${ELECTED}; n1 accept 2 x; n1 accepted 2 x`;
const DECIDED = `${PROPOSED}; n2 accepted 2 x; n1 decided x`;
const KNOWN_TO_ALL = `${DECIDED}; n2,n3 decided x`;
const NOOP = `${DECIDED}; n1 accept 2 null@2; n1,n2 accepted 2 null@2; n1 decided null@2`;
const REQUEST = 'n1 propose value=x op=a; n1 decided x ops=[a]; n1 executed 1 a';
const RETRY = `${REQUEST}; n1 decided x@2 ops=[a]`;
const TWO_READS = 'n1 read op=r; n1 read 2 op=r; n1 read op=s; n1 read 1 op=s';
const LOG_ELECTED = 'n1,n2 promise 1 to=n1 last=[0,0]; n1 accept 1 0';
const COMMANDS: Fields = { complete: ['propose', 'executed', 'skipped'] };
const WHOLE_LOG: Fields = { profile: 'whole-log', stamp: 'history', complete: KINDS.slice(1) };

/** The last event of each run needs the exception. */
const RUNS: Record<Exclude<ExceptionId, 'shared-ballot'>, [run: string, fields?: Fields]> = {
  'copied-vote': [`${DECIDED}; n3 prepare 3; n3 promise 3; n3 decided x; n3 accepted 2 x`],
  'adopted-entry': [`${PROPOSED}; n3 prepare 3; n3 promise 3; n1 promise 3 2:x; n3 accepted 2 x`],
  'resumed-ballot': [`${PROPOSED}; n1 crash; n1 restart; n1 accept 2 x`],
  'repeated-prepare': [`${ELECTED}; n1 crash; n1 restart; n1 prepare 2`],
  'retry-by-id': [`${REQUEST}; n1 decided []@2 ops=[a]`, { ...COMMANDS, verbatim: true }],
  'skipped-retry': [`${RETRY}; n1 skipped 2 a; ${TWO_READS}`, COMMANDS],
  'resent-vote': [`${PROPOSED}; n3 prepare 3; n1 promise 3 2:x; n1 accepted 2 x`],
  'interrupted-vote': [
    `${PROPOSED}; n2 crash; n2 restart; n3 prepare 3; n1 promise 3 2:x; n3 promise 3; n3 accept 3 x; n2 accepted 3 x; n2 accepted 2 x`,
  ],
  'late-promise': [`${PROPOSED}; n3 prepare 3; n2 promise 3; n2 promise 2`],
  'passed-on-proposal': [`${PROPOSED}; n3 prepare 3; n3 promise 3 2:x`],
  'kept-chosen-vote': [
    `${KNOWN_TO_ALL}; n1 prepare 3; n1,n2 promise 3 2:x; n1 accept 3 x; n2 accepted 3 x; n1 prepare 4; n2 promise 4 2:x`,
  ],
  'reported-choice': [`${DECIDED}; n3 prepare 3; n1 promise 3 3:x`],
  'conclusive-report': [`${PROPOSED}; n3 prepare 3; n1 promise 3 2:x; n3 accept 3 x`],
  'learned-value': [`${DECIDED}; n1 prepare 5; n1 accept 5 x`],
  'lowest-ballot': ['n1 prepare 1; n1 promise 1; n1 accept 1 x'],
  'remembered-proposal': [
    `${PROPOSED}; n3 prepare 4; n2,n3 promise 4; n3 accept 4 y; n3 prepare 6; n1 promise 6 2:x; n2 promise 6; n3 accept 6 y`,
  ],
  'known-collision': [
    'n1 propose x; n1 propose y; n1 prepare 1; n1,n2,n3 promise 1; n1 accept 1 any=true; n1,n2 accepted 1 x; n3 accepted 1 y; n1 prepare 3; n1,n2 promise 3 1:x; n1 accept 3 y',
    { profile: 'fast', fastQuorums: { kind: 'flexible', phase1: 3, phase2: 3 } },
  ],
  'trimmed-vote': [`${KNOWN_TO_ALL}; n3 prepare 3; n2 promise 3`],
  'omitted-noop': [
    `${NOOP}; n1 accept 2 y@3; n1,n2 accepted 2 y@3; n1 decided y@3; n1 applied 1 x; n1 applied 3 y`,
    { noop: null, complete: [...KINDS, 'applied', 'snapshot'] },
  ],
  'missed-noop': [`${NOOP}; ${TWO_READS}`, { noop: null }],
  'library-entry': ['n1 applied 1 x; n1 applied 3 y', { complete: ['applied', 'snapshot'] }],
  'silent-duplicate': [
    `${RETRY}; n1 propose value=y op=b; n1 decided y@3 ops=[b]; n1 executed 3 b`,
    { complete: ['propose', 'executed', 'snapshot'] },
  ],
  'deleted-key': [
    `${ELECTED}; n1 accept 2 null; n1,n2,n3 accepted 2 null; n1 prepare 3; n2 promise 3`,
    { profile: 'register' },
  ],
  'appointed-leader': ['n1 accept 0 1', WHOLE_LOG],
  'empty-report': [
    `${LOG_ELECTED}; n1 accept 1 1; n1 accepted 1 1; n2,n3 promise 2 to=n2 last=[0,0]; n2 accept 2 0; n3 accepted 2 0; n3 promise 3 to=n1 last=[0,0]; n1 promise 3 to=n1 last=[1,1]; n1 accept 3 1 last=[1,1]`,
    WHOLE_LOG,
  ],
  'conflicting-tail': [
    `${LOG_ELECTED}; n1 accept 1 2; n1 accepted 1 2; n2,n3 promise 2 to=n2 last=[0,0]; n2 accept 2 0; n2 accept 2 1; n1 promise 3 to=n1 last=[0,0]`,
    { ...WHOLE_LOG, stamp: 'entry' },
  ],
  'unstored-entry': [
    `${LOG_ELECTED}; n1 accept 1 1; n2 accepted 1 1; n1 crash; n1 restart; n1 promise 5 to=n3 last=[0,0]`,
    WHOLE_LOG,
  ],
};

const traceOf = (run: string, fields: Fields = {}): Trace =>
  buildTrace(buildHeader({ profile: 'multi', complete: KINDS, ...fields }), run);

describe.each(Object.entries(RUNS))('%s', (id, [run, fields]) => {
  const others = Object.keys(EXCEPTIONS).filter((other) => other !== id);

  it('passes if it is listed', () => {
    const result = checkTrace(traceOf(run, { ...fields, exceptions: [id] }), 'harness');
    expect([result.first?.rule ?? result.verdict, ...exceptionsIn(result)]).toEqual([
      'conforms',
      id,
    ]);
  });

  it('fails at its event if only the others are listed', () => {
    const trace = traceOf(run, { ...fields, exceptions: others });
    const { event, line } = trace.events.at(-1)!;
    const { verdict, first } = checkTrace(trace, 'harness');
    expect([verdict, first?.exception, first?.at, first?.line]).toEqual([
      'inconclusive',
      id,
      event.at,
      line,
    ]);
  });
});

describe.each(['copied-vote', 'repeated-prepare', 'reported-choice'] as const)(
  'an unlisted %s',
  (id) => {
    const [run] = RUNS[id];
    const steps = run.split('; ');
    const trace = traceOf(run, { exceptions: [] });

    it('has the same line in both orders, with and without slots', async () => {
      const places = await outcomesOf(
        steps,
        [[]],
        (result) => `${result.verdict} ${positionInTrace(result.trace, result.first!.line).line}`,
        { exceptions: [] },
      );
      expect(places).toEqual([`inconclusive ${steps.length + 1}`]);
    });

    it.each(['multi', 'synod'] as const)('is reported at once by a live %s checker', (profile) => {
      const { header, events } = traceOf(run, { profile, exceptions: [] });
      const checker = createChecker(header);
      expect(events.map(({ event }) => checker.add(event)).at(-1)).toMatchObject([
        { exception: id },
      ]);
    });

    it('is an error at its line in CI, with the remedy', () => {
      const [violation, gap] = listProblems(checkTrace(trace, 'harness'), true);
      expect(violation).toMatchObject({
        id: EXCEPTIONS[id].rule,
        level: 0,
        line: steps.length + 1,
      });
      expect(gap!.text).toContain(`add "${id}" to "exceptions"`);
    });

    it('survives shrinking', () => {
      const { header, events } = shrink(trace, 'harness')!;
      expect(checkTrace(buildTrace(header, events), 'log').first?.exception).toBe(id);
    });
  },
);

it.each<[ExceptionId, string, Fields]>([
  [
    'reported-choice',
    `${DECIDED}; n3 prepare 3; n1 promise 3 votes=[{slot:1,ballot:3,value:x,chosen:true}]; n3 promise 3; n3 accept 3 x`,
    {},
  ],
  ['trimmed-vote', `${KNOWN_TO_ALL}; n2 trim 1; n3 prepare 3; n2 promise 3`, {}],
  ['interrupted-vote', `${PROPOSED}; n2 crash; n2 restart; n3 prepare 3; n2 promise 3 2:x`, {}],
  [
    'shared-ballot',
    'n1,n3 prepare 2; n1,n2 promise 2 to=n1; n1 accept 2 x',
    { ballots: { kind: 'integer', shared: true } },
  ],
])('%s passes, listed or not, if the trace states its reason', (id, run, fields) => {
  for (const exceptions of [[], [id]]) {
    const result = checkTrace(traceOf(run, { ...fields, exceptions }), 'harness');
    expect([result.verdict, ...exceptionsIn(result)]).toEqual(['conforms', id]);
  }
});

it("does not let one node's trim excuse another's lost vote", () => {
  const run = `${KNOWN_TO_ALL}; n2 trim 1; n3 prepare 3; n2,n1 promise 3`;
  expect(checkTrace(traceOf(run, { exceptions: [] }), 'harness').first?.at).toBe('n1');
});

it.each([
  ['a promise', 'n1 prepare 1; n1 promise 1; n1 accept 1 x; n1 accepted 1 x'],
  ['a proposal', `${DECIDED}; n2 decided x; n2 accepted 3 x`],
])('neither blames nor passes if an absent node may have sent %s', (_, run) => {
  const { findings, evidence } = checkTrace(traceOf(run, { exceptions: [] }), 'log');
  expect(findings).toEqual([]);
  expect(evidence!.gaps).toMatchObject([{ kind: 'unlisted-exception', isDefinite: false }]);
});

it('does not pass if only inferred events need the exception', { tags: 'long' }, () => {
  const run = 'n1 promise 40 10:x; n2 promise 40 20:y; n3 promise 40 30:z; n3 state 40 30:z';
  const { evidence } = checkTrace(traceOf(run, { complete: [], exceptions: [] }), 'log');
  expect(evidence!.gaps).toMatchObject([{ id: 'remembered-proposal', isDefinite: false }]);
});

it('shrinks the use of an unlisted exception under the trust that it is given', () => {
  const run = 'n1 accept 1 x; n1,n2,n3 accepted 1 x; n1 decided x';
  const trace = traceOf(run, { profile: 'synod', complete: [], exceptions: [] });
  expect(shrink(trace, 'strict')!.events.length).toBeLessThan(trace.events.length);
});

it('does not advise a list against a ballot that the header declares shared', () => {
  const run = 'n1,n3 prepare 1; n1,n2 promise 1 to=n1; n1 accept 1 x; n1,n2 accepted 1 x';
  const trace = traceOf(run, { profile: 'synod', ballots: { kind: 'integer', shared: true } });
  const text = describeCheck(checkTrace(trace, 'log')).join();
  expect(text).toContain('shared-ballot');
  expect(text).not.toContain('forbid');
});

it.each(Object.entries(RUNS))(
  'advises a list against %s only if that fails the trace',
  (_, [run, fields]) => {
    const text = describeCheck(checkTrace(traceOf(run, fields), 'log')).join();
    const { verdict } = checkTrace(traceOf(run, { ...fields, exceptions: [] }), 'log');
    expect([text.includes('forbid'), verdict]).not.toEqual([true, 'conforms']);
  },
);

it('does not advise a list against a vote that is reported as chosen', () => {
  const [run, fields] = RUNS['reported-choice'];
  expect(describeCheck(checkTrace(traceOf(run, fields), 'log')).join()).not.toContain('forbid');
});

it('tells a pass how to forbid its exception, unless the header has a list', () => {
  const reportOf = (fields: Fields): string =>
    describeCheck(checkTrace(traceOf(RUNS['copied-vote'][0], fields), 'log')).join();
  expect(reportOf({})).toContain('forbid it with "exceptions": []');
  expect(reportOf({ exceptions: ['copied-vote'] })).not.toContain('forbid');
});

it('excuses a missing proposal only below the boundary of a late trace', () => {
  const run =
    'n2 decided x@4; n2 accepted 2 x@4; n1 accept 2 y@5; n1,n2,n3 accepted 2 y@5; n2 decided y@5';
  const verdictOf = (steps: string): string =>
    checkTrace(traceOf(steps, { since: 5, exceptions: [] }), 'log').verdict;
  expect(verdictOf(run)).toBe('conforms');
  expect(verdictOf(`${run}; n2 accepted 3 y@5`)).toBe('inconclusive');
});

const choiceIn = (slot: number, ballot: number): string =>
  `n1 accept ${ballot} x@${slot}; n1,n2,n3 accepted ${ballot} x@${slot}; n1 decided x@${slot}`;

it.each<[string, Fields]>([
  ['declared', { since: 5 }],
  ['inferred', {}],
])('names an exception below the %s boundary, but does not advise forbidding it', (_, fields) => {
  // Ballot 2 proposes the chosen value again, and its promises are not in the trace.
  const secondBallot = [4, 5, 6, 7, 8, 9, 10].map((slot) => choiceIn(slot, 2));
  const run = [choiceIn(4, 1), ...secondBallot].join('; ');
  const result = checkTrace(traceOf(run, fields), 'log');
  expect([result.verdict, ...exceptionsIn(result)]).toEqual(['conforms', 'learned-value']);
  expect(describeCheck(result).join()).not.toContain('forbid');
});

it('neither blames nor passes a skipped phase 1 that an unknown start may hold', () => {
  const election = 'n1 prepare 4 from=2; n1,n2 promise 4 from=2';
  const run = [choiceIn(1, 2), election, choiceIn(2, 4), choiceIn(3, 4)].join('; ');
  const { evidence } = checkTrace(traceOf(run, { exceptions: [] }), 'log');
  expect(evidence!.gaps).toMatchObject([{ id: 'lowest-ballot', isDefinite: false }]);
});

it.each<[string, number, string, Fields]>([
  ['an inferred boundary', 4, '', {}],
  ['"since": 1', 0, `${ELECTED}; `, { since: 1 }],
])('excuses a missing proposal below %s', (_, slot, election, fields) => {
  const copy = `n2 decided x@${slot}; n2 accepted 3 x@${slot}`;
  const later = [1, 2, 3].map((distance) => choiceIn(slot + distance, 2));
  const first = `n1 accept 2 x@${slot}; n1,n3 accepted 2 x@${slot}`;
  const run = election + [first, copy, ...later].join('; ');
  const result = checkTrace(traceOf(run, { exceptions: [], ...fields }), 'log');
  expect([result.verdict, ...exceptionsIn(result)]).toEqual(['conforms', 'copied-vote']);
});

it(
  'passes runs of the reference models with an empty list, in both orders',
  { tags: 'long' },
  async () => {
    for (const {
      lines: [header, ...events],
    } of walkEntries()) {
      const indexed = events.map((event, index) => ({
        ...event,
        i: events.slice(0, index).filter(({ at }) => at === event.at).length,
      }));
      const total = buildTrace({ ...header, exceptions: [] }, events);
      const perNode = buildTrace({ ...header, exceptions: [], order: 'per-node' }, indexed);
      expect(checkTrace(total, 'harness').verdict).toBe('conforms');
      expect((await checkNodeLogs(toNodeLogs([perNode]), 'harness')).verdict).toBe('conforms');
    }
  },
);
