import { readFileSync, readdirSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { type Verdict, VERDICTS } from '../../model/rules/rules.js';
import { type SuiteEvidence, decideVerdict, impactsBehind } from './verdict.js';

const CLEAN: SuiteEvidence = { impacts: [], gaps: [], tested: true };
const gaps = ['events were lost'];

describe('the verdict table of drive', () => {
  it.each<readonly [Verdict, Partial<SuiteEvidence>]>([
    ['unsafe', { impacts: ['harmless', 'unknown', 'counterexample'], gaps, tested: false }],
    ['inconclusive', { tested: false }],
    ['inconclusive', { impacts: ['harmless'], tested: false }],
    ['inconclusive', { impacts: ['harmless', 'unknown'] }],
    ['inconclusive', { gaps }],
    ['inconclusive', { impacts: ['harmless'], gaps }],
    ['deviates', { impacts: ['not-searched'] }],
    ['deviates', { impacts: ['harmless'] }],
    ['deviates', { impacts: ['harmless'], hasTooFewRuns: true }],
    ['inconclusive', { hasTooFewRuns: true }],
    ['inconclusive', { impacts: ['harmless'], gaps: ['time ran out'] }],
    ['unsafe', { impacts: ['counterexample'], gaps: ['time ran out'] }],
    ['conforms', {}],
  ])('gives %s for %j', (verdict, evidence) => {
    expect(decideVerdict({ ...CLEAN, ...evidence })).toBe(verdict);
  });

  it.each(VERDICTS)('keeps the verdict %s of the only part of a test', (verdict) => {
    expect(decideVerdict({ ...CLEAN, impacts: impactsBehind(verdict) })).toBe(verdict);
  });

  it('is the only code in src/drive that chooses a verdict', () => {
    const choosesVerdict = new RegExp(
      String.raw`(?:\bverdict(?::| =)|\breturn|=>|\s[?:]|\?\?)\s+'(?:${VERDICTS.join('|')})'`,
    );
    const folder = new URL('.', import.meta.url);
    const files = readdirSync(folder, { recursive: true, encoding: 'utf8' })
      .map((file) => file.replaceAll('\\', '/'))
      .filter((file) => file.endsWith('.ts') && !/\.test\.ts$|testing\//.test(file))
      .filter((file) => choosesVerdict.test(readFileSync(new URL(file, folder), 'utf8')));
    // lost-vote.ts fills in a result of the model checker, not a report.
    expect(files.sort()).toEqual(['acceptor/suite/lost-vote.ts', 'verdict.ts']);
  });
});
