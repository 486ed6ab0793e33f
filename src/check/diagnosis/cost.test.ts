import { describe, expect, it } from 'vitest';
import { allows } from '../../../model/guard.js';
import { referenceLeader } from '../../../model/leader.js';
import { propertyNamed } from '../../../model/properties/invariants.js';
import type { StepInvariant } from '../../../model/properties/properties.js';
import { proposalContext } from '../../../model/synod.js';
import { storedCorpus } from '../../corpus/stored-node.js';
import { eventOf, ruleEntries } from '../../corpus/rule-entries.js';
import type { CheckResult } from '../pipeline.js';
import { check } from '../testing/harness.js';

const verdictOf = (complete: readonly string[], ...texts: string[]): CheckResult =>
  check({
    file: 'test.ndjson',
    header: { ...ruleEntries()[0]!.lines[0], complete: [...complete] },
    headerLine: 1,
    warnings: [],
    events: texts.map((text, index) => ({ event: eventOf(text), line: index + 2 })),
  });

const OneVotePerBallot = propertyNamed('OneVotePerBallot') as StepInvariant;

describe('in a run with everybody correct from there on', () => {
  const rejected = storedCorpus().flatMap(([{ id }, trace]) => {
    const { consequence } = check(trace);
    return consequence?.consequence.kind === 'disagreement'
      ? [{ id, rule: consequence.finding.rule, ...consequence.consequence }]
      : [];
  });

  it('there are such runs', () => expect(rejected.length).toBeGreaterThan(60));

  it.each(rejected)(
    '$id: nobody votes twice in a ballot, and no leader passes over a reported vote or proposes twice',
    ({ rule, run, protocol }) => {
      run.transitions.forEach((transition, at) => {
        const before = run.transitions[at - 1]?.next ?? run.start;
        const { action } = transition;
        // What an acceptor has forgotten it cannot go by.
        if (rule !== 'restart-remembers')
          expect(OneVotePerBallot.holds(before, transition)).toBe(true);
        if (action.kind === 'accept')
          expect(allows(referenceLeader.mayAccept, proposalContext(protocol, before, action))).toBe(
            true,
          );
      });
    },
  );
});

describe('what a search finds first', () => {
  it('is not that a value was decided before anybody proposed it: it goes on to two values', () => {
    const early = verdictOf(
      ['promise', 'accepted', 'decided'],
      'a1 promise 1',
      'a2 promise 1',
      'l1 decided x',
      'a1 accepted 1 x',
      'a2 accepted 1 x',
    );
    expect(early).toMatchObject({
      verdict: 'unsafe',
      consequence: { consequence: { kind: 'disagreement', breaks: 'agreement' } },
    });
  });

  it('is not that votes were cast for what no leader proposed', () => {
    const { consequence } = verdictOf(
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

describe('a leader that comes back to its ballot [ballot-owned]', () => {
  const ALL = ['prepare', 'promise', 'accept', 'accepted', 'crash', 'restart'];
  const before = [
    'p1 prepare 1',
    'a1 promise 1',
    'a2 promise 1',
    'p1 accept 1 x',
    'a1 accepted 1 x',
    'p1 crash',
  ];
  const back = (...texts: string[]): CheckResult => {
    const events = [
      ...before.map(eventOf),
      { at: 'p1', kind: 'restart' } as const,
      ...texts.map(eventOf),
    ];
    return check({
      file: 'test.ndjson',
      header: { ...ruleEntries()[0]!.lines[0], complete: ALL },
      headerLine: 1,
      warnings: [],
      events: events.map((event, index) => ({ event, line: index + 2 })),
    });
  };

  it('sends its proposal again: harmless, and so is all that it sends after it', () => {
    expect(
      back('p1 accept 1 x', 'a2 accepted 1 x', 'p1 accept 1 x', 'p1 prepare 1').findings,
    ).toEqual([]);
  });

  it('begins it again, though it had proposed: it may propose another value, and two can be chosen', () => {
    const result = back('p1 prepare 1');
    expect(result).toMatchObject({
      verdict: 'unsafe',
      first: { rule: 'ballot-owned', line: 9 },
      consequence: { consequence: { kind: 'disagreement', breaks: 'agreement' } },
    });
  });

  it('proposes another value: wrong at once', () => {
    expect(back('p1 accept 1 y')).toMatchObject({ verdict: 'unsafe', first: { line: 9 } });
  });
});
