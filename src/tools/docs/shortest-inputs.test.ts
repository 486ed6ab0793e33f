import { expect, it } from 'vitest';
import { mutantNamed } from '../../../model/mutants/mutants.js';
import { shortestInputs } from './shortest-inputs.js';

it.each([
  ['A1', 'A2 A1 P3'],
  ['A2', 'P2 A1'],
  ['A15', 'A1a A2b P3'],
  ['A21', 'A1 P2 !'],
  ['A23', 'P1 A1'],
  ['A26', 'A1'],
  ['D1', 'P2 X A1'],
])('exposes mutant %s with %s (A=1 B=3 V=2)', (id, inputs) => {
  expect(shortestInputs(mutantNamed(id)!)).toBe(inputs);
});
