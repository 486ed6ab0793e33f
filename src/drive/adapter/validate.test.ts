import { expect, test } from 'vitest';
import { findAnswerProblem } from './validate.js';

const problemWith = (links: unknown) =>
  findAnswerProblem(
    'hello',
    { id: 1, version: 1, implementation: { name: 'n' }, roles: ['node'], links },
    'node',
  );

test.each([[['fifo', 'once']], ['fifo'], [{ ordered: true }]])(
  'the error for the links %j shows a shape that is accepted',
  (links) => {
    const [, shape] = /its shape is (.*)\)/.exec(problemWith(links)!)!;
    const advised = JSON.parse(shape!.replaceAll('boolean', 'true'));
    expect(advised).toEqual({ fifo: true, once: true });
    expect(problemWith(advised)).toBeNull();
  },
);
