import { describe, expect, it } from 'vitest';
import { type AnswerOption, runOfLesson } from '../lessons/lesson.js';
import { LESSONS } from '../lessons/lessons.js';
import { ANSWER_KEY } from '../lessons/testing/answers.js';
import { actionsAfterAnswer, isFaultyConfig, lessonFlowOf, openAnswer } from './flow.js';
import { type PageState, INITIAL_PAGE_STATE, currentRun, reducePageState } from './page-state.js';

const goTo = (state: PageState, to: number): PageState =>
  reducePageState(state, { kind: 'go', to });
const advance = (state: PageState): PageState =>
  reducePageState(state, lessonFlowOf(state).next!.command);

it('the answer key covers every question', () => {
  expect(ANSWER_KEY).toHaveLength(LESSONS.flatMap(({ runs }) => runs).length);
});

describe.each(ANSWER_KEY)('lesson %i, question %i', (lesson, run, label, review, onward) => {
  const lessonRun = LESSONS[lesson - 1]!.runs[run - 1]!;
  const { answerOptions, questionStep } = lessonRun;
  const correctAnswer = answerOptions.find((answer) => answer.label === label)!;
  const pick = (answer: AnswerOption): PageState =>
    reducePageState(INITIAL_PAGE_STATE, openAnswer(lesson, lessonRun, answer));

  it('judges and explains every answer, also after a step back and a step forward', () => {
    for (const answer of answerOptions) {
      expect(answer.isCorrect).toBe(answer === correctAnswer);
      expect(answer.explanation).toMatch(/\w\.$/);
      expect(lessonFlowOf(pick(answer)).triedAnswer).toBe(answer);
      expect(advance(goTo(pick(answer), questionStep))).toEqual(pick(answer));
    }
  });

  it('leads from a wrong answer back to the question', () => {
    for (const answer of answerOptions.filter((option) => option !== correctAnswer)) {
      const { command } = actionsAfterAnswer(lesson, lessonRun, answer).at(-1)!;
      expect(lessonFlowOf(reducePageState(pick(answer), command))).toMatchObject({
        lessonRun,
        isAtQuestion: true,
        triedAnswer: null,
      });
    }
  });

  it(`leads from "${label}" through "${review}" to "${onward}"`, () => {
    expect(actionsAfterAnswer(lesson, lessonRun, correctAnswer)).toMatchObject([
      { label: review },
      { label: onward },
    ]);
    const reviewState = advance(goTo(pick(correctAnswer), Infinity));
    expect(currentRun(reviewState)).toEqual(runOfLesson(lessonRun));
    expect(review !== 'See the faulty run' || isFaultyConfig(currentRun(reviewState).config)).toBe(
      true,
    );
    expect(lessonFlowOf(goTo(reviewState, Infinity)).next!.label).toBe(onward);
  });
});
