import { describe, expect, it } from 'vitest';
import { storedCorpus } from '../testing/stored.nodejs.js';
import { formatItf } from './to-itf.js';
import { formatTlaRecords } from './to-tla.js';

const traces = storedCorpus().map(([, trace]) => trace);

describe.each([
  ['itf', formatItf],
  ['tla', formatTlaRecords],
])('--to %s', (_, format) => {
  it.each(['multi', 'fast', 'register', 'whole-log'])('refuses the profile %s', (profile) => {
    const trace = traces.find(({ header }) => header.profile === profile)!;
    expect(() => format(trace)).toThrow(`has the profile "${profile}"`);
  });

  it('refuses a promise that reports a value as chosen', () => {
    const trace = traces.find(({ header }) => header.id === 'design-chosen-flag-kept')!;
    expect(() => format(trace)).toThrow('a value reported as chosen');
  });
});
