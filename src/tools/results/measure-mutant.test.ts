import { expect, it } from 'vitest';
import { REFERENCE_LENGTHS } from '../../../model/mutants/known-lengths.js';
import { mutantNamed } from '../../../model/mutants/mutants.js';
import { sampleOf } from '../../testing/sample.js';
import { measureLengths } from './measure-mutant.js';

it.each(sampleOf(2, ['A2', 'A26', 'P2', 'P10', 'Q1', 'D1', 'H8']))(
  'finds the bounds and lengths of the reference table for %s',
  (id) => {
    const expected = REFERENCE_LENGTHS.filter((row) => row.id === id);
    expect(measureLengths(mutantNamed(id)!)).toEqual(expected);
  },
);

it('rejects a bug that is declared safe', () => {
  expect(() => measureLengths({ ...mutantNamed('P9')!, breaks: 'nothing' })).toThrow('violates');
});
