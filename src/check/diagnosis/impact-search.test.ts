import { beforeAll, describe, expect, it } from 'vitest';
import { allows } from '../../../model/guard.js';
import { referenceLeader } from '../../../model/leader.js';
import { propertyNamed } from '../../../model/properties/invariants.js';
import type { StepInvariant } from '../../../model/properties/properties.js';
import { proposalContext } from '../../../model/synod.js';
import { storedCorpus } from '../../testing/stored.nodejs.js';
import { eventOf, eventsOf } from '../../trace-generator/notation.js';
import { ruleEntries } from '../../trace-generator/rule-entries.js';
import type { CheckResult } from '../pipeline.js';
import { check } from '../testing/harness.js';

const checkLines = (complete: readonly string[], ...texts: string[]): CheckResult =>
  check({
    file: 'test.ndjson',
    header: { ...ruleEntries()[0]!.lines[0], complete: [...complete] },
    headerLine: 1,
    warnings: [],
    events: texts.map((text, index) => ({ event: eventOf('synod', text), line: index + 2 })),
  });

const OneVotePerBallot = propertyNamed('OneVotePerBallot') as StepInvariant;

/** A disagreement makes its trace unsafe, so no other trace has one. */
const findCounterexamples = () =>
  storedCorpus().flatMap(([{ id, verdict }, trace]) => {
    if (verdict !== 'unsafe') return [];
    const { consequence } = check(trace);
    return consequence?.consequence.kind === 'disagreement'
      ? [{ id, rule: consequence.finding.rule, ...consequence.consequence }]
      : [];
  });

describe('counterexamples from the impact search', { tags: 'long' }, () => {
  // Checking a trace here would slow down every command that only collects this file's tests.
  let counterexamples: ReturnType<typeof findCounterexamples>;
  beforeAll(() => void (counterexamples = findCounterexamples()));

  it('exist for more than 60 corpus traces', () =>
    expect(counterexamples.length).toBeGreaterThan(60));

  it('let no acceptor vote twice in a ballot, and no leader ignore a reported vote or propose twice', () => {
    for (const { id, rule, run, protocol } of counterexamples)
      run.transitions.forEach((transition, index) => {
        const priorHistory = run.transitions[index - 1]?.next ?? run.start;
        const { action } = transition;
        // An acceptor that has forgotten its vote may vote again.
        if (rule !== 'restart-remembers')
          expect(OneVotePerBallot.holds(priorHistory, transition), id).toBe(true);
        if (action.kind === 'accept')
          expect(
            allows(referenceLeader.mayAccept, proposalContext(protocol, priorHistory, action)),
            id,
          ).toBe(true);
      });
  });
});

describe('the goal of the impact search', () => {
  it('is two different values, even if a value was decided before it was proposed', () => {
    const result = checkLines(
      ['promise', 'accepted', 'decided'],
      'a1 promise 1',
      'a2 promise 1',
      'l1 decided x',
      'a1 accepted 1 x',
      'a2 accepted 1 x',
    );
    expect(result).toMatchObject({
      verdict: 'unsafe',
      consequence: { consequence: { kind: 'disagreement', breaks: 'agreement' } },
    });
  });

  it('is a disagreement, even if votes were cast without a proposal', () => {
    const { consequence } = checkLines(
      ['prepare', 'promise', 'accept', 'accepted'],
      'p1 prepare 1',
      'a1 promise 1',
      'a2 promise 1',
      'a1 accepted 1 x',
      'a2 accepted 1 x',
    );
    expect(consequence?.consequence.kind).toBe('disagreement');
  });
});

describe('a restarted leader that reuses its ballot [ballot-owned]', () => {
  const COMPLETE_KINDS = ['prepare', 'promise', 'accept', 'accepted', 'crash', 'restart'];
  const priorHistory = [
    'p1 prepare 1',
    'a1 promise 1',
    'a2 promise 1',
    'p1 accept 1 x',
    'a1 accepted 1 x',
    'p1 crash',
  ];
  const checkAfterRestart = (...texts: string[]): CheckResult => {
    const events = [
      ...eventsOf('synod', priorHistory),
      { at: 'p1', kind: 'restart' } as const,
      ...eventsOf('synod', texts),
    ];
    return check({
      file: 'test.ndjson',
      header: { ...ruleEntries()[0]!.lines[0], complete: COMPLETE_KINDS },
      headerLine: 1,
      warnings: [],
      events: events.map((event, index) => ({ event, line: index + 2 })),
    });
  };

  it('may resend its proposal, and may send further messages of the ballot afterwards', () => {
    expect(
      checkAfterRestart('p1 accept 1 x', 'a2 accepted 1 x', 'p1 accept 1 x', 'p1 prepare 1')
        .findings,
    ).toEqual([]);
  });

  it('may prepare again, and then repeat its proposal', () => {
    expect(checkAfterRestart('p1 prepare 1', 'a3 promise 1', 'p1 accept 1 x').findings).toEqual([]);
  });

  it('is unsafe if it prepares again and proposes another value', () => {
    const result = checkAfterRestart('p1 prepare 1', 'p1 accept 1 y');
    expect(result).toMatchObject({
      verdict: 'unsafe',
      first: { rule: 'ballot-owned', line: 10 },
      consequence: { consequence: { kind: 'disagreement', breaks: 'agreement' } },
    });
  });

  it('is unsafe as soon as it proposes another value', () => {
    expect(checkAfterRestart('p1 accept 1 y')).toMatchObject({
      verdict: 'unsafe',
      first: { line: 9 },
    });
  });
});
