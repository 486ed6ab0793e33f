import { afterEach, expect, it, vi } from 'vitest';
import { sampleOf } from './sample.js';

const CASES = [0, 1, 2, 3, 4, 5, 6, 7];

afterEach(() => void vi.unstubAllEnvs());

it('keeps every case unless the run samples', () => {
  vi.stubEnv('PAXCHECK_SAMPLES_TABLES', 'false');
  expect(sampleOf(1, CASES)).toEqual(CASES);
});

it('takes the same cases for the same key, in their order', () => {
  vi.stubEnv('PAXCHECK_SAMPLES_TABLES', 'true');
  const sample = sampleOf(5, CASES, 'key');
  expect(sample).toHaveLength(5);
  expect(sample).toEqual(CASES.filter((each) => sample.includes(each)));
  expect(sampleOf(5, CASES, 'key')).toEqual(sample);
});

it('covers a table over many calls', () => {
  vi.stubEnv('PAXCHECK_SAMPLES_TABLES', 'true');
  const samples = Array.from({ length: 40 }, () => sampleOf(2, CASES));
  expect(new Set(samples.flat())).toEqual(new Set(CASES));
});
