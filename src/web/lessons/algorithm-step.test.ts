import { describe, expect, it } from 'vitest';
import { DEFAULT_CONFIG, availableMutants } from '../run/config.js';
import { algorithmAt } from './algorithm-step.js';
import { algorithmOf } from './algorithm.js';
import { runOfLesson } from './lesson.js';
import { LESSONS } from './lessons.js';

const panelAt = (lesson: number, step: number, hidesFaults = false) =>
  algorithmAt(runOfLesson(LESSONS[lesson - 1]!.runs[0]), step, hidesFaults);

describe('the algorithm panel', () => {
  it.each([
    [1, 1, ['Phase 1a'], []],
    [1, 2, ['Phase 1b'], []],
    [1, 4, ['Phase 2a'], []],
    [1, 5, ['Phase 2b'], []],
    [1, 6, ['Phase 2b', 'Learning'], []],
    [2, 0, ['Quorums'], ['QuorumsIntersect violated from the start']],
    [5, 4, ['Phase 2a'], ['accept-takes-highest-vote not enforced']],
    [
      5,
      10,
      ['Phase 2a'],
      ['accept-takes-highest-vote violated in this step', 'SafeAt violated in step 10'],
    ],
    [6, 9, ['Phase 2b'], ['promise-kept violated in this step', 'PromiseKept violated in step 9']],
    [7, 7, ['Storage'], ['restart-remembers violated in this step']],
    [9, 11, ['Phase 2b'], ['vote-monotone violated in this step']],
    [12, 5, ['Phase 2b'], ['needless-refusal violated in this step']],
    [
      13,
      8,
      ['Phase 1b', 'Learning'],
      ['decision-has-quorum violated in this step', 'ReadIsChosen violated in step 8'],
    ],
    [3, 5, ['Phase 2a'], ['one-value-per-ballot violated in this step']],
    [15, 16, ['Phase 2b', 'Learning'], []],
  ])('lesson %i, step %i: highlights %j and marks %j', (lesson, step, names, failures) => {
    const parts = panelAt(lesson, step).parts.filter(({ isCurrent }) => isCurrent);
    expect(parts.map(({ name }) => name)).toEqual(names);
    expect(
      parts
        .flatMap(({ requirements }) => requirements)
        .flatMap(({ name, failure }) => (failure === null ? [] : `${name} ${failure}`)),
    ).toEqual(failures);
  });

  it("lists each lesson's invariant, and reveals no fault at its question", () => {
    for (const [index, { invariant, runs }] of LESSONS.entries()) {
      const { parts, departures } = panelAt(index + 1, runs[0].questionStep, true);
      const requirements = parts.flatMap((part) => part.requirements);
      expect(requirements.map(({ name }) => name)).toContain(invariant);
      expect([...departures, ...requirements.flatMap(({ failure }) => failure ?? [])]).toEqual([]);
    }
  });

  it.each([{}, { isRegister: true as const }, { slots: 2 }])(
    'lists the rule of every mutant (%j)',
    (variant) => {
      const { parts } = algorithmOf({ ...DEFAULT_CONFIG, ...variant });
      expect(Object.values(parts).flatMap(({ rules }) => rules.map(({ id }) => id))).toEqual(
        expect.arrayContaining(availableMutants(variant).flatMap(({ rule }) => rule ?? [])),
      );
    },
  );

  it('does not claim that a register keeps one value', () => {
    expect(JSON.stringify(panelAt(13, 0))).not.toMatch(/Agreement|SafeAt|adopt/);
  });
});
