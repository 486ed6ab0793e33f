import { describe, expect, it } from 'vitest';
import { buildHeader, buildNodeTraces, buildTrace, colocated } from '../../testing/traces.js';
import type { MapProvenance } from '../../trace/provenance.js';
import type { Trace } from '../../trace/trace.js';
import type { TraceHeader } from '../../trace/wire/wire.js';
import { BlindSpots } from '../evidence/blind-spots.js';
import { type CheckOptions, type CheckResult, checkNodeTraces, checkTrace } from '../pipeline.js';
import { type Analysis, hasCounterexample } from '../types/analysis.js';
import { analyzeDecision } from './decision.js';
import { allGuesses } from './infer-fields.js';

const KINDS = ['prepare', 'promise', 'accept', 'accepted', 'decided'];
const without = (kind: string): string[] => KINDS.filter((other) => other !== kind);

const traceOf = (script: string, fields: Partial<TraceHeader> = {}): Trace =>
  buildTrace(buildHeader({ complete: KINDS, ...fields }), script);

const check = (
  script: string,
  fields?: Partial<TraceHeader>,
  options?: CheckOptions,
): CheckResult => checkTrace(traceOf(script, fields), 'log', options);

/** Returns the first violated rule, or else the verdict. */
const outcomeOf = ({ first, verdict }: CheckResult): string => first?.rule ?? verdict;

const CHOSEN = 'n1 prepare 1; n1,n2 promise 1; n1 accept 1 x; n1,n2 accepted 1 x';
/** n2 may have proposed y in ballot 2, which outranks the vote that n1 reports. */
const REMEMBERS_Y = `n1 prepare 1; n1,n2 promise 1; n1 accepted 1 x; n2 prepare 2; n2,n3 promise 2
  n2 prepare 4; n1 promise 4 1:x; n2 promise 4; n2 accepted 4 y`;

describe('the search of the closed reading', () => {
  it.each([true, false])('runs only if the caller asks for it: %s', (shouldSearchHiddenEvents) => {
    const trace = traceOf(CHOSEN, { complete: without('accepted') });
    const { explanation } = analyzeDecision(trace, { shouldSearchHiddenEvents });
    expect(explanation !== undefined).toBe(shouldSearchHiddenEvents);
  });

  it('is not repeated after the search for a remembered proposal', () => {
    const trace = traceOf(REMEMBERS_Y, { complete: ['prepare', 'promise'] });
    const { gaps } = analyzeDecision(trace, { limits: { 'unlogged-events': 1 } });
    expect(gaps).toEqual([{ kind: 'search-limit' }]);
  });

  it('leaves no trim that it assumed in the trace', () => {
    const trace = traceOf(`${CHOSEN}; n1,n2,n3 decided x; n3 prepare 2; n3 promise 2`);
    const visibility = { spots: new BlindSpots(trace.header, 'harness', 'slot'), slot: 1 };
    expect(analyzeDecision(trace, { visibility }).trace.events).toEqual(trace.events);
  });
});

describe('the open reading', () => {
  const GAP = 'n1 prepare 1; n1,n2,n3 lost; n3 decided x ballot=1; n3 prepare 2';

  it('blames nobody for votes that a gap can hold', () => {
    expect(outcomeOf(check(`${GAP}; n1 promise 2`))).toBe('inconclusive');
  });

  it('finds that the promises of a quorum deny those votes', () => {
    expect(check(`${GAP}; n1,n2 promise 2`).first).toBeDefined();
  });

  it('keeps only the decisions of Fast Paxos, whose ballots may hold several values', () => {
    const script = 'n1,n2,n3 lost; n1 accepted 1 x; n2 accepted 1 y';
    const result = check(script, {
      profile: 'fast',
      fastQuorums: { kind: 'flexible', phase1: 2, phase2: 3 },
    });
    expect(outcomeOf(result)).toBe('inconclusive');
  });
});

describe('a node that has no log file', () => {
  const PROVENANCE: Omit<MapProvenance, 'hasInferredMembers'> = {
    map: 'map',
    files: [],
    isLossy: false,
    limits: [],
    neverLogged: [],
    unreadable: [],
  };

  it.each([true, false])(
    'may have cast the vote that the others deny, if members are inferred: %s',
    (hasInferredMembers) => {
      const header = Object.assign(
        buildHeader({ nodes: colocated(['n1', 'n2']), complete: KINDS }),
        { 'x-log': { ...PROVENANCE, hasInferredMembers } },
      );
      const script = `n1 prepare 1; n1 promise 1; n1 accept 1 x; n1 accepted 1 x; n1 decided x ballot=1
      n2 lost; n2 prepare 2; n2 promise 2`;
      const { first } = checkNodeTraces(buildNodeTraces(header, script), 'log');
      expect(first === undefined).toBe(hasInferredMembers);
    },
  );

  it('may have reported the entry that a candidate stores below its promise', () => {
    const script =
      'n1 prepare 1; n1 promise 1; n1 accept 1 x; n3 prepare 2; n3 promise 2; n3 accepted 1 x';
    const traces = buildNodeTraces(buildHeader({ complete: KINDS }), script).filter(
      ({ file }) => file !== 'n2',
    );
    expect(outcomeOf(checkNodeTraces(traces, 'log'))).toBe('inconclusive');
  });
});

describe('empty promises for a decided slot', () => {
  // The examples of "The start of a trace" in spec/evidence.md.
  const LATE = { profile: 'multi', since: 70 } as const;
  const DENIED = 'n3 prepare 7; n2,n3 promise 7';
  const NEXT_SLOT = 'n3 accept 7 y@70; n2,n3 accepted 7 y@70; n3 decided y@70';
  const PLAUSIBLE = `n1,n2,n3 decided x@69 ballot=4; ${DENIED}; ${NEXT_SLOT}`;

  it('pass after a late start if every leader knew the decision', () => {
    expect(outcomeOf(check(PLAUSIBLE, LATE))).toBe('conforms');
  });

  it('neither pass nor fail if the candidate had yet to learn it', () => {
    const script = `n1,n2 decided x@69 ballot=4; ${DENIED}; n3 decided x@69; ${NEXT_SLOT}`;
    expect(outcomeOf(check(script, LATE))).toBe('inconclusive');
  });

  it.each([
    [
      'trim',
      'a voter drops its vote before anyone decides',
      'n2,n3 accepted 4 x@69; n2 promise 6',
      'accepted',
    ],
    [
      'accepted',
      'no trim could make the decision pass',
      'n2,n3 promise 6; n1 decided x@69 ballot=4',
      'prepare',
    ],
  ])('lack only %s events if %s', (kind, _, script, unlogged) => {
    const { first, evidence } = check(script, { ...LATE, complete: without(unlogged) });
    expect(first).toBeUndefined();
    expect(evidence?.gaps).toMatchObject([{ kind: 'unresolved', needs: [kind] }]);
  });

  it('do not pass if the search for the missing votes reaches a limit', () => {
    const script = `n1 decided x@69 ballot=4; n3 prepare 7; n2 promise 7 4:x@69; n3 promise 7; ${NEXT_SLOT}`;
    expect(outcomeOf(check(script, LATE))).toBe('conforms');
    expect(outcomeOf(check(script, LATE, { limits: { 'unlogged-events': 1 } }))).toBe(
      'inconclusive',
    );
  });

  it('deny no unlogged vote if every leader knew the decision', () => {
    const script = `n1 prepare 1; n1,n2 promise 1; n1 accept 1 x; n1,n2,n3 decided x ballot=1; ${DENIED}`;
    expect(outcomeOf(check(script, { profile: 'multi', complete: without('accepted') }))).toBe(
      'conforms',
    );
  });

  it("may follow a trim if gaps can hold the leaders' decisions", () => {
    const script = `${CHOSEN}; n1 decided x; n2,n3 lost; n3 prepare 2; n2 promise 2`;
    expect(outcomeOf(check(script, { profile: 'multi' }))).toBe('inconclusive');
  });
});

describe('a guess at omitted values that another guess may better', () => {
  const OMITS_VALUE = `${CHOSEN}; n3 prepare 3; n2 promise 3 1:x; n3 promise 3; n3 accept ballot=3`;

  /** Guesses that ballot 3 proposes x, or that it does not. */
  function analyzeGuess(script: string, isX: boolean): Analysis {
    const guess = allGuesses(traceOf(script)).find(({ events }) =>
      events.some(
        ({ event }) =>
          event.kind === 'accept' && event.ballot === 3 && (event.value === 'x') === isX,
      ),
    )!;
    const supposed = { values: true, promises: false, earlyEnd: false, isOpen: true };
    return analyzeDecision({ ...guess, supposed }, {});
  }

  it('leaves a wrong value unresolved', () => {
    const { findings, unresolved } = analyzeGuess(OMITS_VALUE, false);
    expect(findings).toEqual([]);
    expect(unresolved).toMatchObject([{ finding: { rule: 'accept-takes-highest-vote' } }]);
  });

  it('does not excuse two logged decisions', () => {
    const { findings } = analyzeGuess(`${OMITS_VALUE}; n1 decided x; n2 decided y`, false);
    expect(findings.map(({ rule }) => rule)).toContain('agreement');
  });

  it('does not excuse a broken promise, but gives it no counterexample', () => {
    const analysis = analyzeGuess(
      `${OMITS_VALUE}; n3 prepare 4; n3 promise 4; n3 accepted ballot=3`,
      false,
    );
    expect(analysis.findings.map(({ rule }) => rule)).toContain('promise-kept');
    expect(analysis.unresolved).toEqual([]);
    expect(hasCounterexample(analysis)).toBe(false);
  });

  it('does not excuse a missing quorum if all ballots have one value', () => {
    const analysis = analyzeGuess(
      `${CHOSEN}; n3 prepare 3; n3 promise 3; n3 accept ballot=3`,
      true,
    );
    expect(analysis.first?.rule).toBe('accept-has-quorum');
    expect(hasCounterexample(analysis)).toBe(false);
  });
});

describe('an event that fits no interleaving', () => {
  it('is explained if its leader can remember an unlogged proposal', () => {
    const traces = buildNodeTraces(buildHeader({ complete: without('accept') }), REMEMBERS_Y);
    expect(outcomeOf(checkNodeTraces(traces, 'harness'))).toBe('conforms');
  });

  it('is listed even if the report has no room for its finding', () => {
    const traces = buildNodeTraces(
      buildHeader({ complete: KINDS }),
      'n1 prepare 1; n1 prepare 2; n2 accepted 1 x; n3 accepted 2 x',
    );
    expect(checkNodeTraces(traces, 'harness', { maxErrors: 1 }).unexplained.size).toBe(2);
  });

  it.each([
    ['', 1],
    ['n1,n2 lost', 0],
  ])('is listed only if no gap can hold its prerequisites (%j)', (gaps, count) => {
    const script = `n1 prepare 1; n1,n2 promise 1; n1 accept 1 x; ${gaps}; n1 decided x`;
    const traces = buildNodeTraces(buildHeader({ complete: KINDS }), script);
    expect(checkNodeTraces(traces, 'harness').unexplained.size).toBe(count);
  });
});
